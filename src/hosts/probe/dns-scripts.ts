import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import { TOOL_PATH } from "#hosts/process/index.js";

const RESOLVER_FUNCTIONS = packagePath("host/read/resolver.sh");

/** Puts the functions of `host/read/resolver.sh` in front of a script that calls them. */
export function withResolverFunctions(script: string): string {
  return `${readFileSync(RESOLVER_FUNCTIONS, "utf8")}${script}`;
}

/** How long a DNS server may take. */
export const DNS_SECONDS = 2;

/**
 * Sends a query for each argument `ADDRESS/PORT/NAME`, all at once, and prints the argument with `found` (an answer), `resolves`
 * (that the name has none), `fails` (any other reply) or `silent`. getent(1) cannot tell these apart, and few hosts have dig.
 *
 * bash sends the query itself (RFC 1035, 4.1); `dd` joins what it would write line by line into one datagram. A forwarder without
 * internet may pass even `localhost` on and never reply, so that name goes with `version.bind` of class CHAOS, which is answered locally.
 */
export const QUERY_SCRIPT = `
${TOOL_PATH}
by_bash='
send() {
  {
    printf "pm\\1\\0\\0\\1\\0\\0\\0\\0\\0\\0"
    for label in \${1//./ }; do printf -v size %o "\${#label}"; printf "\\\\$size%s" "$label"; done
    printf "\\0\\0$2\\0$3"
  } | dd obs=512 >&3
}
exec 3<>"/dev/udp/$1/$3" && send "$2" "\\1" "\\1" || exit
[ "$2" != localhost ] || send version.bind "\\20" "\\3" || exit
timeout ${DNS_SECONDS} dd bs=512 count=1 <&3 | od -An -tx1 -j3 -N5
'
by_bash() {
  case $(bash -c "$by_bash" bash "$@") in
    '') echo silent ;;
    ' '?3* | ' '?0*' 00 00') echo resolves ;;
    ' '?0*) echo found ;;
    *) echo fails ;;
  esac
}
by_nslookup() {
  case $(nslookup -type=a -timeout=${DNS_SECONDS} -retry=1 -port="$3" "$2." "$1" 2>&1) in
    *Name:*) echo found ;;
    *NXDOMAIN* | *'No answer'* | *'authoritative answer'*) echo resolves ;;
    *"can't find"*) echo fails ;;
    *Usage*) ;;
    *'timed out'* | *refused* | *reach* | *'t connect'* | *permitted*) echo silent ;;
    *Server:*) echo resolves ;;
  esac
}
has() { for tool do command -v "$tool" >/dev/null 2>&1 || return; done; }
if has bash timeout dd od; then by=by_bash; elif has nslookup; then by=by_nslookup; else exit 0; fi
for query do
  server=\${query%/*}
  echo "$query $($by "\${server%/*}" "\${query##*/}" "\${server#*/}" 2>/dev/null </dev/null)" &
done
wait
`;
