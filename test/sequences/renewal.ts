import type { Site } from "../everyday/site.js";
import type { Facts } from "./state.js";

/** Type 133 to all routers (RFC 4861, 4.1). The kernel fills in the checksum. */
const SOLICIT = `import socket as s
c = s.socket(s.AF_INET6, s.SOCK_RAW, s.IPPROTO_ICMPV6)
c.setsockopt(s.IPPROTO_IPV6, s.IPV6_MULTICAST_HOPS, 255)
c.sendto(bytes([133] + [0] * 7), ("ff02::2", 0, 0, s.if_nametoindex("eth0")))`;

/** An address was renewed if less of its two minutes has passed than this script has run, give or take the rounding. */
const RENEW = String.raw`start=$(date +%s)
is_new() {
  left=$(ip -o "$1" address show dev eth0 dynamic | sed 's/.*preferred_lft \([0-9]*\).*/\1/' | sort -n | tail -n 1)
  [ "0$left" != 0 ] && [ $((120 - left)) -le $(($(date +%s) - start + 1)) ]
}
retry() {
  for _ in 1 2 3 4 5 6 7 8; do "$@" >/dev/null 2>&1 && return; sleep 1; done
  return 1
}
lease() { networkctl renew eth0; sleep 0.2; is_new -4; }
advertisement() { python3 -c '${SOLICIT}'; sleep 0.2; is_new -6; }
name() { resolvectl flush-caches; timeout 3 ping -4 -c 1 -W 1 nas.home; }
retry lease || echo "its lease is not renewed" &
retry advertisement || echo "no advertisement arrives" &
wait
retry ping -c 1 -W 1 10.9.0.91 || echo "it does not reach the office" &
retry ping -c 1 -W 1 fd00:7::1 || echo "it does not reach the LAN over IPv6" &
retry name || echo "the name of its mount does not lead to the server" &
wait`;

/** Has `pc` renew its lease and ask for an advertisement, as it would within two minutes. Names what then does not work. */
export async function renew(site: Site): Promise<Facts> {
  const complaints = await site.feed("pc", RENEW);
  return complaints.split("\n").flatMap((line) => (line === "" ? [] : `pc: ${line}`));
}
