# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- input that people read and paste

# stage ID text [SYSTEM]: stores the lists of a record from one text without tabs, which a terminal would not pass on.
# host/README.md has its syntax. SYSTEM is a link to the NixOS system that `@NEW_NIXOS_SYSTEM@` stands for.
stage_text() {
  local upload="$S/staged/$ID.$$" system=''
  if [ $# != 0 ]; then
    [ -d "$1" ] || refuse "\`$1\` does not exist: build the new system"
    system=$(readlink -f "$1")
    case $system in *[!A-Za-z0-9/+._=-]*) refuse "\`$1\` is not a NixOS system" ;; esac
  fi
  if [ -d "$R" ]; then
    open_record
    [ "$state" = reverted ] || refuse "record $ID is $state"
    # A runbook has one name for a step, also when it is tried again.
    release
  elif [ -e "$S/history/$ID/state.confirmed" ]; then
    refuse "record $ID is confirmed"
  fi
  if mkdir "$upload" && split_lists "$upload" "$system" && fill_in_digests "$upload/persist" &&
    rm -rf "${S:?}/staged/$ID" && mv "$upload" "$S/staged/$ID"; then
    say "staged $ID text"
  else
    rm -rf "$upload"
    refuse 'the text is incomplete or malformed, or cannot be saved'
  fi
}
split_lists() { # DIRECTORY SYSTEM
  awk -v folder="$1" -v new_system="$2" '
    function decode(word, text, at, code) {
      for (text = ""; match(word, /\\[0-7][0-7][0-7]/); word = substr(word, RSTART + 4)) {
        code = 0
        for (at = 1; at <= 3; at++) code = code * 8 + substr(word, RSTART + at, 1)
        text = text substr(word, 1, RSTART - 1) sprintf("%c", code)
      }
      return text word
    }
    function end_row() {
      if (row != "") print row >file
      row = ""
      joint = "\t"
    }
    new_system != "" { gsub(/@NEW_NIXOS_SYSTEM@/, new_system) }
    row != "" && sub(/^  [|] ?/, "") {
      gsub(/\\/, "&&")
      while ((at = index($0, "\t"))) $0 = substr($0, 1, at - 1) "\\t" substr($0, at + 1)
      row = row joint $0
      joint = "\\n"
      next
    }
    { end_row() }
    $0 == "[end]" { is_whole = 1; exit }
    /^\[(forward|revert|persist|keep|guarded)\]/ {
      file = folder "/" substr($0, 2, index($0, "]") - 2)
      printf "" >file
      next
    }
    file == "" || /^\[/ { exit }
    { for (at = 1; at <= NF && $at !~ /^#/; at++) row = row (at > 1 ? "\t" : "") decode($at) }
    END { exit !is_whole }'
}
# A plan may know only the masked copy of a file with secrets. Its item then says `any`, for the file as it is now.
fill_in_digests() {
  local kind target was rest s
  [ -e "$1" ] || return 0
  while IFS=$TAB read -r kind target was rest; do
    if [ "$was" = any ] && [ -f "$target" ]; then
      sum_of "$target"
      was=$s
    fi
    say "$kind$TAB$target${was:+$TAB$was}${rest:+$TAB$rest}"
  done <"$1" >"$1.new" && mv -f "$1.new" "$1"
}

