why: Other tools have this option.
args: [apply, plan.json, --dry-run]
exit: 64
