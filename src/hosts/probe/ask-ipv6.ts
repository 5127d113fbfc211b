import { type Address, type HostId, linkName, operation } from "#model/index.js";
import { ipv6 } from "#model/ip/index.js";
import { askHost } from "./ask-host.js";
import { STARTING_MS } from "./ask-pings.js";
import type { SessionOf } from "./session.js";

/** The file is the same under iproute2 and busybox, and is missing if the kernel has no IPv6. */
const SCRIPT = "[ ! -e /proc/net/if_inet6 ] || cat /proc/net/if_inet6";

/** The IPv6 addresses that a host has now; null if it does not answer. */
export async function askIpv6(sessionOf: SessionOf, host: HostId): Promise<readonly Address[] | null> {
  const answer = await askHost(sessionOf, host, { script: SCRIPT, words: [], timeoutMs: STARTING_MS });
  return answer.ok && answer.value.code === 0 ? parseInet6(answer.value.stdout) : null;
}

/** Address, index, length, scope, flags and name; net/ipv6/addrconf.c, if6_seq_show. */
const LINE = /^([\da-f]{32}) [\da-f]+ ([\da-f]{2}) [\da-f]+ ([\da-f]+) +(\S+)$/gm;

/** IFA_F_*; include/uapi/linux/if_addr.h. */
const FLAGS = { temporary: 0x01, failed: 0x08, deprecated: 0x20, tentative: 0x40, static: 0x80 };

function parseInet6(text: string): readonly Address[] {
  return [...text.matchAll(LINE)].map(([, address = "", length = "", flags = "", link = ""]) => {
    const has = (flag: keyof typeof FLAGS): boolean => (Number.parseInt(flags, 16) & FLAGS[flag]) !== 0;
    const dad = (["failed", "tentative"] as const).find(has);
    return operation.address({
      link: linkName(link),
      ip: ipv6(BigInt(`0x${address}`)),
      length: Number.parseInt(length, 16),
      ...(!has("static") && { origin: has("temporary") ? "temporary" : "dynamic" }),
      ...(dad && { dad }),
      ...(has("deprecated") && { isDeprecated: true }),
    });
  });
}
