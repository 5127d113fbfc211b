import { TOOL_PATH } from "#hosts/process/index.js";
/** How many `ping` processes of one host run at the same time; `fping` is one process for all. */
export const PINGS_AT_ONCE = 64;

/** What the script prints if ping has no `-M`, as in busybox. */
export const NO_SIZE = "no -M";

/**
 * Pings each argument after the first four once. The addresses are either all IPv4 or all IPv6. The first four are: the timeout in
 * milliseconds for fping(8); the timeout in whole seconds for ping(8), since busybox accepts nothing else; the interval in
 * milliseconds; and the payload size of a packet that must not be fragmented, or empty for a small one. A `-` after the size leaves
 * that to path MTU discovery. Never uses `-I`, because source address selection is part of the measurement.
 *
 * The script falls back to ping if:
 * - fping exits with anything but 0 or 1, meaning it could not probe (no /etc/protocols, no permission for a socket).
 * - fping prints no line for any address (3.13 refuses such a short interval to non-root users, and exits 1).
 * - fping is too old for an option.
 * - a reply came from a different address. fping counts it and writes ` [<- ADDRESS]` to a different stream from its line (fping.c,
 * wait_for_reply), whereas ping names the sender.
 * - fping received no reply, even from the loopback: 5.1 without `cap_net_raw` uses a ping socket and does not recognise the replies.
 */
export const PING_SCRIPT = `
${TOOL_PATH}
ms=$1; seconds=$2; interval=$3; data=\${4%-}; whole=\${4##*-}; shift 4
case \${1-} in *:*) six=-6 ;; *) six= ;; esac
if command -v fping >/dev/null 2>&1; then
  out=$(fping $six -C 1 -t "$ms" -i "$interval" \${whole:+-M} \${data:+-b "$data"} "$@" 2>&1 </dev/null); code=$?
  case $out in *"[<-"*|*"invalid option"*|*"unrecognized option"*) code=9 ;; *" : "*) ;; *) code=9 ;; esac
  case $code$out in 1*" bytes, "*) ;; 1*) fping -C 1 -t 100 127.0.0.1 >/dev/null 2>&1 </dev/null || code=9 ;; esac
  if [ "$code" -le 1 ]; then printf 'by-fping\\n%s\\n' "$out"; exit 0; fi
fi
if ! command -v ping >/dev/null 2>&1; then echo 'by-nothing'; exit 0; fi
echo 'by-ping'
nl='
'
one() {
  out=$(ping $six -n -c 1 -W "$seconds" \${whole:+-M do} \${data:+-s "$data"} "$1" 2>&1 </dev/null); code=$?
  case $out in
    *"invalid option"*|*"unrecognized option"*)
      if [ -n "$data" ]; then out='${NO_SIZE}'; else out=$(ping $six -c 1 -W "$seconds" "$1" 2>&1 </dev/null); code=$?; fi ;;
  esac
  while :; do case $out in *"$nl"*) out="\${out%%"$nl"*} \${out#*"$nl"}" ;; *) break ;; esac; done
  printf '%s %s %.500s\\n' "$1" "$code" "$out"
}
count=0
for address do
  one "$address" &
  count=$((count + 1))
  [ $((count % ${PINGS_AT_ONCE})) -ne 0 ] || wait
done
wait
`;
