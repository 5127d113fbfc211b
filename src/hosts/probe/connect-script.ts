import { TOOL_PATH } from "./ping-script.js";

/**
 * Opens one TCP connection to each argument behind the first, `ADDRESS:PORT`, all at once, and closes it again without a word. The first is
 * how many seconds it may take. bash(1) connects by itself (`/dev/tcp`, REDIRECTION) and names the address where it cannot; `wait` ends with
 * the last of them, and what is left when the time is up is ended, so that it has no line. `end` says that all were begun.
 *
 * Without bash it is nc: `-z` of OpenBSD's and the traditional one sends nothing, and busybox's has `-e` instead, whose program ends at once.
 * OpenWrt's has no option at all: it is ended when the time is up, and has failed if its socket still waits for the first answer.
 */
export const CONNECT_SCRIPT = `
${TOOL_PATH}
seconds=$1; shift
by_bash='
seconds=$1; shift
all=
for pair do
  ( exec 3<>"/dev/tcp/\${pair%:*}/\${pair##*:}" && echo "$pair open" ) 2>&1 &
  all="$all $!"
done
{ sleep "$seconds" & sleeper=$!; trap "kill $sleeper; exit" TERM; wait "$sleeper"; kill $all; } >/dev/null 2>&1 &
watcher=$!
wait $all 2>/dev/null
kill "$watcher"; wait "$watcher"
echo end
'
if command -v bash >/dev/null 2>&1; then
  echo 'by-bash'
  bash -c "$by_bash" bash "$seconds" "$@" 2>/dev/null </dev/null
  exit 0
fi
if ! command -v nc >/dev/null 2>&1; then echo 'by-nothing'; exit 0; fi
echo 'by-nc'
bare() {
  nc "\${1%:*}" "\${1##*:}" 2>&1 >/dev/null </dev/null & nc=$!
  left=$seconds
  while [ "$left" -gt 0 ] && kill -0 "$nc" 2>/dev/null; do sleep 1; left=$((left - 1)); done
  kill -0 "$nc" 2>/dev/null || { wait "$nc"; return; }
  waiting=$(netstat -tn 2>/dev/null | grep -c " $1  *SYN_SENT")
  kill "$nc"
  [ "$waiting" = 0 ]
}
one() {
  out=$(nc -z -w "$seconds" "\${1%:*}" "\${1##*:}" 2>&1 </dev/null); code=$?
  case $out in
    *"invalid option"*|*"unrecognized option"*) out=$(nc -w "$seconds" "\${1%:*}" "\${1##*:}" -e true 2>&1 </dev/null); code=$? ;;
    *"nc [IPADDR PORT]"*) out=$(bare "$1"); code=$? ;;
  esac
  printf '%s %s %.300s\\n' "$1" "$code" "$(printf %s "$out" | tr '\\n' ' ')"
}
for pair do one "$pair" & done
wait
`;
