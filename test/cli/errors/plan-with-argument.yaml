why: A change file is given without its option.
args: [plan, change.yaml]
exit: 64
