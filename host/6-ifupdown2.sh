# shellcheck shell=dash
# --- ifupdown2's saved state

# ifupdown2 saves each stanza that it brings up, and `ifreload` compares the files with that. With a stale copy, it would
# keep an address or an interface that is later removed from the files. Proxmox VE's build would also fail on a bridge
# that is gone, and recreate each VLAN that has changed (patches 0003 and 0004 of its package).

# Prints the name of each interface with the digest of its stanzas. Their text may hold secrets, and records are kept.
list_stanzas() {
  local lines name
  lines=$(ifquery -a 2>/dev/null | awk '$1 == "iface" { name = $2 } NF && $1 != "auto" { print name, $0 }')
  say "$lines" | awk 'NF && !seen[$1]++ { print $1 }' | while read -r name; do
    say "$name $(say "$lines" | awk -v name="$name" '$1 == name' | sha256sum)"
  done
}

# Call it after the files are written or restored. A failure costs no traffic, so it is only noted.
tell_ifupdown2() {
  local stanzas names
  if [ ! -e "$R/stanzas" ] || is_guarded || ! is_own_network; then return 0; fi
  stanzas=$(list_stanzas)
  if [ ! -s "$R/changed-stanzas" ]; then
    names=$(cat "$R/stanzas")
    { missing "$stanzas" "$names"; echo; missing "$names" "$stanzas"; } |
      awk 'NF && !seen[$1]++ { print $1 }' >"$R/changed-stanzas"
  fi
  names=$(cat "$R/changed-stanzas")
  if [ -z "$names" ]; then return 0; fi
  if ! save_stanzas "$names" "$(say "$stanzas" | cut -d ' ' -f 1)" >/dev/null 2>&1; then
    add_note "ifupdown2 still has the former stanzas: if \`ifreload -a\` fails, remove its file \`ifstatenew\`"
  fi
}

# $1: the interfaces to save again, or to forget. $2: those that have a stanza.
# No command of ifupdown2 saves its state without applying it. A dry run of `ifup` updates it in memory
# (ifupdown/ifupdownmain.py, run_sched_ifaceobj_posthook), so this runs one and then has the state written.
save_stanzas() {
  (umask 022 && timeout 60 /usr/bin/python3 -I - "$(readlink -f "$(command -v ifreload)")" "$1" "$2") <<'END'
import os, sys
program, changed, stated = sys.argv[1], sys.argv[2].split(), sys.argv[3].split()
sys.path.insert(0, os.path.dirname(program))
sys.argv = ["ifup", "--no-act", *([name for name in changed if name in stated] or stated[:1])]
try:
    exec(compile(open(program).read(), program, "exec"), {"__name__": "__main__", "__file__": program})
except SystemExit:
    pass
state = next(one for name, one in sys.modules.items() if name.endswith(".statemanager")).statemanager_api
for name in changed:
    if name not in stated:
        state.ifaceobjdict.pop(name, None)
state.save_state()
END
}
