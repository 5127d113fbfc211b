# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- comments that someone has added to a written file

# They do not stop a rollback, and stay in the restored file. The rule for a comment is that of `keepComments`, which serves the way there.
# shellcheck disable=SC2016 # for awk
MARK_COMMENTS='
  FNR == 1 { is_continued = 0 }
  { is_comment = /^[ \t\r]*(#|$)/ || /^[ \t]*;/ && ENVIRON["TARGET"] ~ /\/(systemd\/|sysctl\.)/ }
  is_continued || /\\[ \t\r]*$/ || /^[ \t]*#(!|cloud-config|include)/ { is_comment = 0 }
  { is_continued = /\\[ \t\r]*$/ }'

has_settings_of() { # whether the target differs from file $1 only in comments
  local own
  [ -f "$1" ] && [ -f "$target" ] && own=$(settings_in "$target") && [ "$own" = "$(settings_in "$1")" ]
}
settings_in() { TARGET=$target awk "$MARK_COMMENTS !is_comment" "$1"; }

# Prints the old text. Each new comment is above the line that follows it now, or above the one that takes its place.
old_with_comments() {
  # shellcheck disable=SC2016 # for awk
  TARGET=$target awk "$MARK_COMMENTS"'
    part == "known" { known[$0]; next }
    part == "own" && is_comment { if (!($0 in known)) waiting = waiting $0 "\n"; next }
    part == "own" { above[++count] = waiting; place[$0, ++in_own[$0]] = count; waiting = ""; next }
    { at = place[$0, ++in_old[$0]]; if (!was_continued) print_comments(at ? at : last + 1) }
    { print; if (at) last = at; was_continued = is_continued }
    END { print_comments(count); printf "%s", waiting }
    function print_comments(end) { while (printed < end) printf "%s", above[++printed] }
  ' part=known "$text" "$R/old-$item" part=own "$target" part=old "$R/old-$item"
}
