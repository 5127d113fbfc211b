/** Where tools lie that an unprivileged shell does not look for: `/run/wrappers` has NixOS's ping that may open its socket. */
export const TOOL_PATH =
  "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/run/wrappers/bin:/run/current-system/sw/bin LC_ALL=C; export PATH LC_ALL";

/** How many `ping` processes of one host run at the same time; `fping` is one process for all. */
export const PINGS_AT_ONCE = 64;

/** What the script says in place of a ping that has no `-M`, as busybox's. */
export const NO_SIZE = "no -M";

/**
 * Sends one echo request to each argument behind the first four, which are all of IPv4 or all of IPv6. Those are how long to wait, in milliseconds for fping(8) and in whole
 * seconds for ping(8), whose busybox kind knows no other; the milliseconds from one request to the next; and how many bytes of data to send
 * in a packet that must not be cut, or nothing for a small one. Never `-I`: which source address is taken is part of what is measured.
 *
 * fping ends with 0 or 1 where it could ask; with anything else (no /etc/protocols, no right to a socket) ping is asked instead. So it is
 * where fping has no line for any address (3.13 refuses so short an interval to who is not root, and ends with 1), where it is too old for an option, and where anybody answered from another address than the one that was asked: fping counts that as an
 * answer and writes ` [<- ADDRESS]` to another stream than the line that it belongs to (fping.c, wait_for_reply), while ping says who answered.
 * And where it heard nobody, not even the loopback: 5.1 without `cap_net_raw` sends by a ping socket and does not know the replies.
 */
export const PING_SCRIPT = `
${TOOL_PATH}
ms=$1; seconds=$2; interval=$3; data=$4; shift 4
case \${1-} in *:*) six=-6 ;; *) six= ;; esac
if command -v fping >/dev/null 2>&1; then
  out=$(fping $six -C 1 -t "$ms" -i "$interval" \${data:+-M -b "$data"} "$@" 2>&1 </dev/null); code=$?
  case $out in *"[<-"*|*"invalid option"*|*"unrecognized option"*) code=9 ;; *" : "*) ;; *) code=9 ;; esac
  case $code$out in 1*" bytes, "*) ;; 1*) fping -C 1 -t 100 127.0.0.1 >/dev/null 2>&1 </dev/null || code=9 ;; esac
  if [ "$code" -le 1 ]; then printf 'by-fping\\n%s\\n' "$out"; exit 0; fi
fi
if ! command -v ping >/dev/null 2>&1; then echo 'by-nothing'; exit 0; fi
echo 'by-ping'
one() {
  out=$(ping $six -n -c 1 -W "$seconds" \${data:+-M do -s "$data"} "$1" 2>&1 </dev/null); code=$?
  case $out in
    *"invalid option"*|*"unrecognized option"*)
      if [ -n "$data" ]; then out='${NO_SIZE}'; else out=$(ping $six -c 1 -W "$seconds" "$1" 2>&1 </dev/null); code=$?; fi ;;
  esac
  printf '%s %s %.500s\\n' "$1" "$code" "$(printf %s "$out" | tr '\\n' ' ')"
}
count=0
for address do
  one "$address" &
  count=$((count + 1))
  [ $((count % ${PINGS_AT_ONCE})) -ne 0 ] || wait
done
wait
`;
