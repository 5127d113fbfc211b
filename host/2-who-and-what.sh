# shellcheck shell=dash
# shellcheck disable=SC2154 # the other parts of the program set these variables

# --- the state of a host, for people

# Prints the controller of the run that has claimed the host. It is no line of `status`, because earlier controllers
# reject lines that they do not know.
print_holder() {
  local run last
  run=$(readlink "$S/claim") || return 0
  last=$(readlink "$S/claims/last") || return 0
  if [ "${last%%@*}" = "$run" ]; then say "holder $last"; fi
}
# Turns the answer of `status` on standard input into sentences, for a terminal.
in_words() {
  local key name now has_rebooted seconds written remark last
  while read -r key name now _ has_rebooted _ seconds _ written _ remark; do
    case $key:$name in
      claim:-) say 'No run has locked this host.' ;;
      claim:*)
        last=$(print_holder)
        say "Run $name has locked this host${last:+ (${last#*@})}." ;;
      record:*)
        say "Change $name is $(state_in_words "$now")."
        if [ "$has_rebooted" = yes ]; then say '  The host has rebooted since it began.'; fi
        case $now:$seconds in
          *:-) ;;
          failed:*) say "  The host tries again in $seconds s. \`confirm $name\` stops that." ;;
          *) say "  Its timer expires in $seconds s." ;;
        esac
        case $written in
          yes) say '  It is written to disk.' ;;
          failed) say '  It is only partly written to disk.' ;;
        esac
        remark=${remark#'[no-timer] '}
        remark=${remark#'[stalled] '}
        if [ -n "$remark" ]; then say "  Note: ${remark#'[loaded] '}"; fi ;;
    esac
  done
}
state_in_words() {
  case $1 in
    armed) say 'ready to apply' ;;
    switching) say 'being applied' ;;
    switched) say 'applied, but not confirmed' ;;
    reverting) say 'being rolled back' ;;
    reverted) say 'rolled back' ;;
    failed) say 'not fully rolled back' ;;
    *) say "$1" ;;
  esac
}
