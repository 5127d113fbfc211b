# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- a finished run: rolling it back later, or giving it up

# The rollback of a finished run calls this for each of its records, newest first, to find what is in the way before it
# changes anything. Changes by hand to the network are left to the controller, which sees all hosts.
recall() {
  if [ -d "$R" ]; then refuse_under_later_run; else recall_it; fi
  persisted_of
  edits=''
  [ "$persisted" = no ] || each_item note_edit
  if is_guarded && [ -e "$R/state.confirmed" ]; then
    each_file note_edit_by_others
    note_later_rules
  fi
  if [ -n "$edits" ]; then
    reason edited
    refuse "$edits"
  fi
  if [ -e "$R/state.confirmed" ]; then empty "$R/recalled" 2>/dev/null; fi
  say "recalled $ID"
  if is_guarded && [ -e "$R/state.confirmed" ]; then print_effect; fi
}
# A later phase of the run may have written the same file. Its own record notices an edit, and is rolled back first.
note_edit_by_others() {
  local other
  for other in $(later_records); do
    case ${other##*/} in
      "${ID%-p[0-9]*}"-p*) if grep -qsF "$TAB$target$TAB" "$other/guarded"; then return 0; fi ;;
    esac
  done
  note_edit
}
# Moves a confirmed record from the history back to the records.
recall_it() {
  local phase other
  lock "$S"
  R=$S/history/$ID
  [ -e "$R/state.confirmed" ] || refuse "no record \`$ID\` on this host"
  services=$(cat "$R/services")
  trouble=$(for other in $(names "$S/records" ''); do rival "$other"; done)
  [ -z "$trouble" ] || refuse "$trouble"
  refuse_under_later_run
  empty "$R/recalled" 2>/dev/null
  # A reboot during its rollback needs the copy that `release` has removed.
  if is_guarded; then
    cp "$0" "$R/program" || refuse "the state directory \`$S\` cannot be written"
    to_disk
  fi
  # Also recall the earlier steps that are replayed at boot: after this rollback, the files no longer contain them.
  for phase in $(names "$S/history" "${ID%-p[0-9]*}-p"); do
    other=$S/history/${ID%-p[0-9]*}-p$phase
    if [ "$other" != "$R" ] && [ -e "$other/repeats" ] && [ -e "$other/state.confirmed" ]; then
      empty "$other/recalled" 2>/dev/null
      mv "$other" "$S/records/"
    fi
  done
  mv "$R" "$S/records/$ID" || refuse "the state directory \`$S\` cannot be written"
  R=$S/records/$ID
}
# Refuses if a later run that is still in effect has changed the same thing as record $R. It names all, newest first.
refuse_under_later_run() {
  local run="${ID%-p[0-9]*}" later other undone edited runs='' newest=''
  later=$(later_records)
  [ -n "$later" ] || return 0
  scope_of
  undone=$(undone_facts)
  for other in $later; do
    case ${other##*/} in "$run"-p*) undone=$(missing "$undone" "$(changed_facts "$other")") ;; esac
  done
  edited=$(edited_paths)
  for other in $later; do
    case ${other##*/} in "$run"-p*) continue ;; esac
    if overlaps "$other" "$undone" "$edited"; then
      other=${other##*/}
      newest=${newest:-$other}
      case "$runs " in *" ${other%-p[0-9]*} "*) ;; *) runs="$runs ${other%-p[0-9]*}" ;; esac
    fi
  done
  if [ -n "$runs" ]; then
    reason "later$runs"
    refuse "the later change $newest has changed the same settings or files: roll it back first"
  fi
}
# Prints the directories of the confirmed records that were armed after $R, newest first.
later_records() {
  local own file
  get "$R/serial" 2>/dev/null || return 0
  own=$got
  list "$S/[rh]*/*/serial"
  for file in $paths; do
    if [ -e "${file%/*}/state.confirmed" ] && get "$file" && [ "${got:-0}" -gt "$own" ]; then say "$got ${file%/*}"; fi
  done | sort -nr | sed 's/.* //'
}
changed_facts() { # prints what the record in directory $1 has added or removed
  local R="$1" old new
  old=$(saved before 2>/dev/null)
  new=$(saved after 2>/dev/null)
  missing "$old" "$new"
  missing "$new" "$old"
}
undone_facts() { # prints what $R has added and is gone, and what it has removed and is back
  local old new present removed
  old=$(saved before 2>/dev/null)
  new=$(saved after 2>/dev/null)
  present=$(view)
  removed=$(missing "$old" "$new")
  missing "$(missing "$new" "$old")" "$present"
  missing "$removed" "$(missing "$removed" "$present")"
}
edited_paths() {
  [ -e "$R/persisted.no" ] || each_item print_if_edited
  if is_guarded; then each_file print_if_edited; fi
}
print_if_edited() { unedited || say "$target"; }
# overlaps DIRECTORY FACTS PATHS: whether that record has changed one of these.
# A NixOS system and a node are restored as a whole.
overlaps() {
  local file
  if [ -e "$R/node" ] && [ -e "$1/node" ]; then return 0; fi
  if persists "nixos-system$TAB" && grep -qs "^nixos-system$TAB" "$1/persist"; then return 0; fi
  if [ "$(missing "$2" "$(changed_facts "$1")")" != "$2" ]; then return 0; fi
  while IFS= read -r file; do
    if [ -n "$file" ] && cat "$1/persist" "$1/guarded" 2>/dev/null | grep -qF "$TAB$file$TAB"; then return 0; fi
  done <<END
$3
END
  return 1
}
# No plan says what a guarded change did to the links, addresses and routes, and so what its rollback will do.
print_effect() {
  local old new
  old=$(saved before 2>/dev/null)
  new=$(saved after 2>/dev/null)
  missing "$new" "$old" | sed -n "s/^[125]$TAB/removes$TAB&/p"
  missing "$old" "$new" | sed -n "s/^[12]$TAB/restores$TAB&/p"
}
# Days may have passed since a recalled record. What it did not change, and others have removed or set since, stays so.
accept_later_changes() {
  local new present outdated settings
  new=$(saved after) || return 0
  present=$(view) || return 0
  outdated=$(unnamed "$(missing "$(missing "$before" "$(missing "$before" "$new")")" "$present")")
  [ -n "$outdated" ] || return 0
  settings=$({ say "$outdated" && part present && say "$present"; } | awk -F "$TAB" '
    /^\001/ { now = 1; next }
    !/^[1678]/ { next }
    { key = /^[16]/ ? $1 FS $2 : $1 FS $2 FS $3 }
    !now { outdated[key] }
    now && key in outdated')
  before=$({ missing "$before" "$outdated" && say "$settings"; } | grep . | sort -u)
  store before "$before"
}
# Gives up run $ID: its unfinished records go to the history, and its claim ends. The network and its files stay.
unlock() {
  local run="$ID" suffix
  lock "$S"
  for suffix in $(names "$S/records" "$run-"); do
    ID=$run-$suffix
    open_record
    over || refuse_if_active
  done
  for suffix in $(names "$S/records" "$run-"); do
    ID=$run-$suffix
    open_record
    if over; then continue; fi
    turn_on_kube_vips
    end_retries
    become "$state" failed 2>/dev/null
    to_history
    R=$S/history/$ID
    tend_boot_unit
    say "abandoned $ID"
  done
  ID=$run
  if [ "$(readlink "$S/claim")" = "$run" ]; then
    # From now on, a controller of the run that is still alive is rejected.
    (verb=claim by=unlock && claim any) </dev/null >/dev/null
    unclaim >/dev/null
    say "unclaimed $run"
  fi
  say "unlocked $run"
}
refuse_if_active() {
  L=$R
  if held; then
    reason busy
    refuse "process $holder is still working on $ID"
  fi
  case $state in
    armed | switching | switched | reverting) ;;
    *) awaits_login || return 0 ;;
  esac
  now
  if timer_lives; then refuse "the rollback timer of $ID is still running, for $((deadline - up)) s"; fi
}
