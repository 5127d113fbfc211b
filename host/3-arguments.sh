# --- arguments

open_state() {
  [ -d "$S/records" ] && [ -d "$S/staged" ] && [ -d "$S/history" ] && [ -d "$S/claims" ] ||
    mkdir -p "$S/records" "$S/staged" "$S/history" "$S/claims" 2>/dev/null || [ -d "$S/records" ] || refuse "the state directory \`$S\` cannot be created"
  [ -O "$S" ] || refuse "the state directory \`$S\` is owned by another user"
  case $verb in claim | stage) chmod 700 "$S" 2>/dev/null ;; esac # each run and each record begins with these
  heard
}
# A sudo user limited to this program cannot kill root's processes, so `within SECONDS COMMAND...` kills itself and its children on timeout.
if [ "$verb" = within ]; then
  case ${2:-} in '' | *[!0-9]*) usage "expected seconds, found \`${2:-}\`" ;; esac
  s=$2
  shift 2
  if command -v timeout >/dev/null; then
    { timeout -s KILL "$s" /bin/sh "$0" "$@" <&3 3<&- & } 3<&0
    wait $! 2>/dev/null
    code=$?
    [ "$code" != 124 ] || kill -9 "-$!" 2>/dev/null # the Rust coreutils kill only the command, and leave the rest of its group
    exit "$code"
  fi
  start_of $$ && born=$start
  (end_after "$s" $$ "$born" </dev/null >/dev/null 2>&1 &) # OpenWrt has no `timeout`
  exec /bin/sh "$0" "$@"
fi
case $S in
  /*[!A-Za-z0-9/._-]* | [!/]* | */../* | *//* | */ | '') usage "POINTSMAN_STATE: expected an absolute path of letters, digits and ./_-, found \`$S\`" ;;
esac
read_caller "${2:-}"
R=$S/records/$ID
case $verb:$# in
  version:1) sum_of "$0" && printf 'pointsman-host 2 %.12s\nscripts%s\n' "$s" "$(list_scripts)" && exit ;; # hashes itself, because a sudo user cannot compare the file
  runs:[12]) shift && runs "$@"; exit ;;
  network:1 | network-at-boot:1) ;;
  status:1 | holder:1 | flush:1 | kept:1 | uninstall:1 | booted:1 | restore:1 | guardable:1 | unloaded:1 | by-hand:*) open_state ;;
  kube:* | trial-boot:[34] | claim:* | copy:2 | unclaim:2 | unlock:2 | stage:3 | stage:4 | armable:2 | arm:3 | switch:2 | extend:3 | allow:[34] | check:3 | confirm:2 | revert:[23] | confirm-revert:2 | recall:2 | release:2 | expire:2 | watch:3)
    case $ID$by in '' | -* | *[!A-Za-z0-9-]*) usage "expected letters, digits and \`-\` as the name, found \`${2:-}\`" ;; esac
    [ "${#ID}" -le 100 ] && [ "${#by}" -le 100 ] || usage 'expected a name of at most 100 characters'
    open_state ;;
  *) is_script "requests/$verb.sh" || usage 'expected version, status, holder, node, connections, holds, flush, guardable, unloaded, uninstall, claim, unclaim, unlock, stage, armable, arm, switch, check, extend, allow, confirm, revert, confirm-revert, recall or release, with arguments' ;;
esac
# A shell reads its script as it goes, and reading the rest takes longer than these subcommands do. So they end here, and nothing above
# may use what is defined below.
case $verb in expire | watch | revert | trial-boot) use_local_programs ;; esac
[ "$verb" != copy ] || [ "$(readlink "$S/claims/last")" = "$ID@$by" ] || refuse "run $ID has not claimed this host"
read_request
case $verb in claim | stage | trial-boot) ;; *) take_copy ;; esac # a claim takes it once it is granted; the other two have other input
[ -z "$request" ] || exec /bin/sh -c "$request" "$0" "$@"
case $verb in
  copy) exit 0 ;;
  status) if [ -t 1 ]; then status | in_words; else status; fi; exit ;;
  holder) print_holder; exit ;;
  unclaim | release) "$verb"; exit ;;
  claim | stage) shift 2 && "$verb" "$@"; exit ;;
  switch | confirm | revert) apart "$2" ${3:+"$3"} ;;
esac

