# shellcheck shell=dash
# node.sh save UNIT...|restart|undo: restarts the first of these units that runs. Its name is saved, because it may no longer run when the
# undo needs it. The host program limits the time.
. lib/restart.sh

LONGEST=999999

save_unit() {
  for unit; do
    if systemctl -q is-active "$unit"; then
      say "$unit" >"$SAVED/unit"
      return
    fi
  done
  say "neither $(say "$*" | sed 's/ / nor /g') is running"
  return 1
}
restart_saved() { # STARTS
  unit=$(cat "$SAVED/unit") || return
  if ! restart_unit "$LONGEST" "$1"; then
    journalctl -u "$unit" -o cat -n 10
    say "$unit is not ready after its restart${active:+, but $active}"
    return 1
  fi
}

# New files that fail once are rolled back. The old ones are known to work.
case $1 in
  save) shift && save_unit "$@" ;;
  restart) restart_saved 1 ;;
  undo) restart_saved 4 ;;
esac
