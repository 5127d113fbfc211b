import { TOOL_PATH } from "./ping-script.js";

/**
 * Prints resolv.conf(5), the servers behind systemd-resolved's stub, and the `hosts` line of nsswitch.conf(5). A namespace of
 * ip-netns(8) without its own resolv.conf sees that of the machine around it, which describes another network, so nothing is printed there.
 */
export const RESOLVER_SCRIPT = `
for named in /run/netns/*; do
  if [ "$named" -ef /proc/self/ns/net ] && [ ! -e "/etc/netns/\${named##*/}/resolv.conf" ]; then exit 0; fi
done
printf 'by-files\\n%s\\n' "$(cat /etc/resolv.conf 2>/dev/null)"
sed 's/^/upstream /' /run/systemd/resolve/resolv.conf 2>/dev/null
! grep -qsE '^ *DNSOverTLS *= *(yes|true|on|1)' /etc/systemd/resolved.conf /etc/systemd/resolved.conf.d/*.conf || echo over-tls
sed -n 's/^[[:space:]]*hosts:/hosts /p' /etc/nsswitch.conf 2>/dev/null
`;

/** How long a DNS server may take. */
export const DNS_SECONDS = 2;

/**
 * Sends a query for each argument `SERVER/NAME`, all at once, and prints the argument with `resolves` (an answer, or that the name does
 * not exist), `fails` (any other reply) or `silent`. getent(1) cannot tell these apart, and few hosts have dig.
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
exec 3<>"/dev/udp/$1/53" && send "$2" "\\1" "\\1" || exit
[ "$2" != localhost ] || send version.bind "\\20" "\\3" || exit
timeout ${DNS_SECONDS} dd bs=512 count=1 <&3 | od -An -tx1 -j3 -N1
'
by_bash() {
  case $(bash -c "$by_bash" bash "$1" "$2") in '') echo silent ;; *[03]) echo resolves ;; *) echo fails ;; esac
}
by_nslookup() {
  case $(nslookup -type=a -timeout=${DNS_SECONDS} -retry=1 "$2." "$1" 2>&1) in
    *NXDOMAIN* | *Name:* | *'No answer'* | *'authoritative answer'*) echo resolves ;;
    *"can't find"*) echo fails ;;
    *Usage*) ;;
    *'timed out'* | *refused* | *reach* | *'t connect'* | *permitted*) echo silent ;;
    *Server:*) echo resolves ;;
  esac
}
has() { for tool do command -v "$tool" >/dev/null 2>&1 || return; done; }
if has bash timeout dd od; then by=by_bash; elif has nslookup; then by=by_nslookup; else exit 0; fi
for query do echo "$query $($by "\${query%/*}" "\${query#*/}" 2>/dev/null </dev/null)" & done
wait
`;
