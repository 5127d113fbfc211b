# shellcheck shell=dash
# kubeadm by hand, for a node that `movable` refuses.
# renumber files FROM TO...: replaces the addresses in the files that `kubeadm-move` would, and restarts nothing.
# renumber NAME FROM TO...: does the same from standard input to standard output, for a ConfigMap or any other file.
. lib/renumber.sh

renumber_by_hand() {
  local name="${1:-}" outdated file text
  [ $# = 0 ] || shift
  if [ $# = 0 ] || [ $(($# % 2)) != 0 ] || ! are_addresses "$@"; then
    usage "expected \`files\` or a name, and then pairs of addresses, found \`$name $*\`"
  fi
  open_kubeadm "$@"
  open_notes "$@"
  if [ "$name" = files ]; then
    outdated=$(outdated_files "$1" "$2")
    # shellcheck disable=SC2094 # note_listed writes a note, not the file
    for file in $outdated; do renew_note "$file" && note_listed "$file" <"$file"; done
    rewrite_files "$1" "$2" "$outdated" || fail "\`$file\` cannot be written"
    for file in $outdated; do say "renumbered $file"; done
  else
    text=$(cat)
    [ -n "$text" ] || refuse 'standard input is empty'
    renew_note "$name"
    say "$text" 2>/dev/null | note_listed "$name" # which may read nothing
    say "$text" | renumber "$name" || [ $? = 1 ] # 1: it has none of the addresses
  fi
}
# Sets R to the directory for `note_listed`, and state. The reverse of an earlier call is its rollback, which must leave
# alone the lines that named a new address before.
open_notes() {
  local there='' back=''
  while [ $# != 0 ]; do
    there="$there $1 $2" back="$back $2 $1"
    shift 2
  done
  R=$(notes_of "$back") state=reverting
  if [ ! -d "$R" ]; then
    R=$(notes_of "$there") state=switching
    mkdir -p "$R" || refuse "the state directory \`$S\` cannot be written"
  fi
}
# A rollback may be repeated, so its note stays. The next attempt takes a new one, because the file may have been edited by then.
renew_note() {
  local note
  note=$(listed_in "$1")
  if [ "$state" = reverting ]; then
    empty "$note.spent"
  elif [ -e "$note.spent" ]; then
    rm -f "$note" "$note.spent"
  fi
}
notes_of() { say "$S/staged/renumber.$(say "$1" | sha256sum | cut -c 1-12)"; }

shift && renumber_by_hand "$@"
