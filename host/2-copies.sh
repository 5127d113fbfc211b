# shellcheck shell=dash
# shellcheck disable=SC2154 # the other parts of the program set these variables

# --- copies of runs, from which another machine can take over

# A copy is one file for each run, to which controllers append lines. Only they know what the lines mean.
KEPT_RUNS=100

is_run_name() { case $1 in '' | -* | *[!A-Za-z0-9-]*) return 1 ;; esac; }
# Appends standard input, after its first line, to the copy of the run that this line names. It never fails the request that
# has brought it: a full disk must not stop a rollback.
take_copy() {
  local name is_new=''
  if [ -z "$by" ] || [ -t 0 ] || ! read -r name || ! is_run_name "$name"; then return 0; fi
  if [ ! -e "$S/runs/$name" ]; then
    is_new=1
    mkdir -p "$S/runs" 2>/dev/null && drop_old_copies
  fi
  { cat >>"$S/runs/$name"; } 2>/dev/null || return 0
  if [ -n "$is_new" ]; then write_out "$S/runs/$name" "$S/runs"; fi
  say copied
}
# Makes room for one more. The names of runs sort by time.
drop_old_copies() {
  local paths
  list "$S/runs/*"
  # shellcheck disable=SC2086 # the paths have no spaces
  set -- $paths
  while [ $# -ge "$KEPT_RUNS" ]; do
    rm -f "$1"
    shift
  done
}
# Prints the copy of run $1. Without one, prints the lines that describe each run.
runs() {
  local paths
  if [ $# = 0 ]; then
    list "$S/runs/*"
    # shellcheck disable=SC2086 # the paths have no spaces
    if [ -n "$paths" ]; then cat $paths | tr -d '\000' | grep '^brief '; fi
  elif ! is_run_name "$1"; then
    usage "expected letters, digits and \`-\` as the name, found \`$1\`"
  elif [ -e "$S/runs/$1" ]; then
    cat "$S/runs/$1" || fail "the copy of run $1 cannot be read"
  fi
  return 0
}
