import { TOOL_PATH } from "#hosts/process/index.js";

/**
 * Opens a TCP connection to each `ADDRESS:PORT` argument concurrently, and closes it without sending data. The first argument is the
 * timeout in seconds. bash(1) connects by itself (`/dev/tcp`, REDIRECTION) and names the address on failure. `wait` returns after the
 * last attempt; attempts still pending at the timeout are killed and print no line. `end` means that all were started.
 *
 * Without bash, nc is used. OpenBSD and traditional nc send nothing with `-z`; busybox nc has `-e` instead, whose program exits at
 * once. OpenWrt's nc has no options: it is killed at the timeout, and has failed if its socket is still waiting for the first reply.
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
