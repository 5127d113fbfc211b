# --- the subcommands that need the whole program

case $verb:$# in
  arm:3 | extend:3 | check:3 | revert:3)
    case $3 in '' | 0* | *[!0-9]* | ??????*) usage "expected seconds from 1 to 99999, found \`$3\`" ;; esac
    seconds=$3 ;;
esac
case $verb in
  allow) shift 2 && allow "$@" ;;
  arm | extend | check | revert) "$verb" "${3:-}" ;;
  confirm-revert) confirm_revert ;;
  network-at-boot) network_at_boot ;;
  *) "$verb" ;;
esac
exit # scripts may follow, which are not for this shell
