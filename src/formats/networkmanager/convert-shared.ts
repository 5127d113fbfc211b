import type { Placed } from "#formats/systemd/index.js";
import type { DhcpRange, LinkName, RuleCommand } from "#model/index.js";
import {
  addressCount,
  type Cidr,
  formatPrefix,
  hostPart,
  networkPart,
  offsetIp,
  prefix,
} from "#model/ip/index.js";

/** What dnsmasq hands out on a shared link: the larger side of the address within its /24, less a few next to it; nm-dnsmasq-utils.c. */
export function sharedRange(link: LinkName, { value, source }: Placed<Cidr>): readonly DhcpRange[] {
  if (value.length > 30) return [];
  const length = Math.max(value.length, 24);
  const base = networkPart(value.address, length);
  const [lowest, highest] = [1, addressCount(length) - 2];
  const own = Math.min(Math.max(hostPart(value.address, length), lowest), highest);
  const gap = (room: number): number => 1 + Math.min(Math.floor(room / 10), 8);
  const isHigh = own > (lowest + highest) / 2;
  const first = offsetIp(base, isHigh ? lowest : own + gap(highest - own));
  const last = offsetIp(base, isHigh ? own - gap(own - lowest) : highest);
  return [{ link, network: prefix(value.address, value.length), first, last, source }];
}

/** A shared network is masqueraded, and nothing new is forwarded into it; nm-firewall-utils.c. */
export function sharedRules(link: LinkName, { value, source }: Placed<Cidr>): readonly RuleCommand[] {
  const network = formatPrefix(prefix(value.address, value.length));
  const forward = [
    `-d ${network} -o ${link} -m state --state RELATED,ESTABLISHED -j ACCEPT`,
    `-s ${network} -i ${link} -j ACCEPT`,
    `-i ${link} -o ${link} -j ACCEPT`,
    `-i ${link} -j REJECT`,
    `-o ${link} -j REJECT`,
  ];
  const masquerade = `-s ${network} ! -d ${network} -j MASQUERADE`;
  const table = `nm_shared_${link.replace(/\W/g, "_")}`;
  return [
    { verb: "append", table: "nat", name: "POSTROUTING", text: masquerade, source },
    ...forward.map((text): RuleCommand => ({ verb: "append", table, name: "FORWARD", text, source })),
  ];
}
