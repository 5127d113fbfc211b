import { type Host, iptablesOf, isIpv6Read } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";

/** The sources of a family's rules: all must have been read before a packet's outcome is known. */
export function ruleFilesOf(family: Family): readonly [newer: string, legacy: string, native: string] {
  return [`${iptablesOf(family)}-nft.txt`, `${iptablesOf(family)}-legacy.txt`, "nft.json"];
}

/** The files that a host has once for both families. */
export const SHARED_FILES = ["nft.json", "ipset.txt", "bridge.txt", "conntrack.txt", "ipvs.txt", "bpf.txt"];

/** A firewall keeps only its family's part of a shared file. IPv6's part is written under this name if the two differ. */
export function ipv6NameOf(name: string): string {
  return SHARED_FILES.includes(name) ? name.replace(".", "6.") : name;
}

type Files = ReadonlyMap<string, string>;

/** The files from which `readFirewall` reads a host's firewalls again. A caller may choose those of IPv4. */
export function renderFirewalls(host: Host, ofIpv4: Files = filesOf(host, IPV4)): Files {
  const files = new Map(ofIpv4);
  for (const [name, text] of host.ipv6 && isIpv6Read(host) ? filesOf(host.ipv6, IPV6) : [])
    if (ofIpv4.get(name) !== text) files.set(ipv6NameOf(name), text);
  return files;
}

/** If there are unknown filters, no backend is written as empty, so that they stay unknown. */
function filesOf({ firewall, filter }: Pick<Host, "firewall" | "filter">, family: Family): Files {
  const [newer, legacy, native] = ruleFilesOf(family);
  const none = { [newer]: "", [legacy]: "", "ipset.txt": "", [native]: '{\n "nftables": []\n}\n' };
  const files = new Map(firewall?.files ?? (filter === undefined ? Object.entries(none) : []));
  if (filter !== undefined && files.get(legacy) === "") files.delete(legacy);
  return files;
}
