import type { DhcpRange, Host } from "#model/index.js";
import { contains, formatIp, prefix } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { addressesOf } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Several hosts serve DHCP on one segment. Clients accept the first offer, and may get a wrong gateway or a
 * duplicate address.
 *
 * **Fix:** Disable DHCP on all but the router, unless the servers share their leases.
 */
export const twoDhcpServers = defineRule({
  name: "two-dhcp-servers",
  title: "Two DHCP servers share a segment",
  explanation:
    "A client accepts the first offer. Neither server knows the other's leases or reservations, and each advertises itself as the gateway by default.",
  check: (input) => {
    if ([...input.configurations.values()].filter(({ dhcpRanges }) => dhcpRanges.length > 0).length < 2)
      return [];
    return topologyOf(input.snapshot).domains.flatMap((members) =>
      describe(members.flatMap((member) => rangesAt(input, member))),
    );
  },
});

interface Served {
  readonly host: Host;
  readonly range: DhcpRange;
}

function rangesAt({ configurations }: CheckInput, member: DomainMember): readonly Served[] {
  const { host, link } = member;
  const isHere = (range: DhcpRange): boolean =>
    range.link === null
      ? addressesOf([member]).some(({ address }) => contains(prefix(address.ip, address.length), range.first))
      : range.link === link.name;
  return (configurations.get(host.id)?.dhcpRanges ?? []).filter(isHere).map((range) => ({ host, range }));
}

function describe(served: readonly Served[]): readonly Found[] {
  const servers = [...new Set(served.map(({ host }) => host.id))];
  const last = served.at(-1);
  if (servers.length < 2 || last === undefined) return [];
  const overlaps = served.some((one) =>
    served.some(
      ({ host, range }) =>
        host !== one.host && range.first <= one.range.last && one.range.first <= range.last,
    ),
  );
  return [
    {
      severity: "warning",
      subject: formatIp(last.range.first),
      message: `${quotedAnd(servers)} run DHCP servers on the same segment: ${overlaps ? "an address can be leased twice, and " : ""}clients use the gateway of whichever replies first.`,
      host: last.host.id,
      source: last.range.source,
      evidence: fewLines(
        served.map(
          ({ host, range }) => `\`${host.id}\`: \`${formatIp(range.first)}\` to \`${formatIp(range.last)}\``,
        ),
      ),
      wayOut:
        "Disable DHCP on all hosts except the router. On OpenWrt, add `option ignore '1'` to the pool's section.",
    },
  ];
}
