# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- the timer of a late rollback, which guards only the login

# Starts the timer before record $R is rolled back. `take_back` restarts it, so the operator has $1 seconds from the end of the rollback.
guard_login() {
  if [ "$state" != confirmed ] && ! awaits_login; then return 0; fi
  # The controller repeats a request whose answer was lost, but it must not repeat what has just locked it out.
  if [ -n "$by" ] && [ "$(cat "$R/returned" 2>/dev/null)" = "$by" ]; then refuse_returned; fi
  rm -f "$R/returned"
  now
  trouble="the state directory \`$S\` cannot be written"
  if renew_program && store login-by "$by" && store login-seconds "$1" &&
    store deadline $((up + $1)) && store login "$boot" && restart_timer "$1" "pointsman-${ID}_$$"; then
    return 0
  fi
  rm -f "$R/login"
  refuse "$trouble"
}
# The timer runs the record's copy of the program, which may be gone, or of a release that lacks what it must do now.
renew_program() { cp "$0" "$R/program.new" && mv -f "$R/program.new" "$R/program"; }
await_login() {
  awaits_login || return 0
  restart_timer "$(cat "$R/login-seconds")" "pointsman-${ID}_$$_login" || add_note "$trouble"
}
forget_login() {
  [ -e "$R/login" ] || return 0
  rm -f "$R/login"
  get "$R/timer" && stop_timer "$got"
}
refuse_returned() {
  reason returned
  refuse 'its timer has applied the last step again, to keep the login'
}
# The subcommand, which the controller sends over a new login.
confirm_revert() {
  lock "$R"
  open_record
  case $state in
    reverted | failed) forget_login ;;
    *) if [ -e "$R/returned" ]; then refuse_returned; else refuse "record $ID is $state"; fi ;;
  esac
  [ "$state" = reverted ] || fail "$(cat "$R/note")"
  say "reverted $ID"
}
# Called by the timer. The record's own input becomes a new record of the same name and age, which takes the usual steps.
apply_again() {
  local old="$S/history/$ID" staged="$S/staged/$ID" file
  now
  deadline_of
  if ! awaits_login || [ "$up" -lt "$deadline" ]; then return 0; fi
  if [ "$state" = confirmed ]; then
    forget_login
    return 0
  fi
  rm -rf "$old" "$staged"
  if ! { mkdir "$staged" && cp "$R/login-by" "$staged/returned" && empty "$staged/recalled"; }; then
    fail "the state directory \`$S\` cannot be written"
  fi
  list "$R/forward $R/revert $R/persist $R/keep $R/guarded $R/file-* $R/activation-timeout"
  for file in $paths; do
    if [ -f "$file" ]; then cp "$file" "$staged/" || fail "the state directory \`$S\` cannot be written"; fi
  done
  mv "$R" "$old" || fail "the state directory \`$S\` cannot be written"
  if trouble=$(/bin/sh "$old/program" arm "$ID" $(($(cat "$old/login-seconds") + 60))); then
    cp "$old/serial" "$R/serial"
    /bin/sh "$old/program" switch "$ID" && /bin/sh "$old/program" confirm "$ID"
    rm -rf "$old"
  else
    mv "$old" "$R"
    forget_login
    add_note "no new login followed the rollback, but the change cannot be applied again: ${trouble##*why }"
  fi
}
