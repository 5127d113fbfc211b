import { issueIn } from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import {
  type DhcpRange,
  type DynamicLink,
  emptyConfiguration,
  type HostConfiguration,
  type LinkName,
  type RuleCommand,
} from "#model/index.js";
import {
  addressCount,
  type Cidr,
  formatPrefix,
  hostPart,
  IPV4,
  IPV6,
  networkPart,
  offsetIp,
  prefix,
} from "#model/ip/index.js";
import { addressesOf, ipSteps, type Ranked } from "./convert-ip.js";
import { daemonsOf, identitiesOf, ipv6Habits, switchesOf } from "./convert-ipv6.js";
import { linkSteps, stepOf } from "./convert-links.js";
import { findDoubtfulRoutes, stepsWithGateways } from "./gateways.js";
import { say } from "./messages.js";
import { findChances, findRaces, metricOfLease, type Routed, rankLinks } from "./metrics.js";
import type { ActiveProfile } from "./select.js";

/** Turns the profiles that a boot activates into what it does. */
export function convertProfiles(activations: readonly ActiveProfile[]): HostConfiguration {
  const sharing = activations.filter(({ profile }) => profile.ipv4.method.value === "shared");
  const unnumbered = sharing.filter(({ profile }) => profile.ipv4.addresses.length === 0);
  const configure = (ranked: Ranked) => {
    const addresses = addressesOf(
      ranked,
      unnumbered.findIndex(({ link }) => link === ranked.link),
    );
    const link = { ranked, ...ipSteps(ranked, addresses) };
    return { ...link, addresses, steps: stepsWithGateways(link) };
  };
  const links = rankLinks(activations, IPV4).map(configure);
  const links6 = rankLinks(activations, IPV6)
    .filter(({ setting }) => !/^(?:ignore|disabled)$/.test(setting.method.value))
    .map(configure);
  const shared = links.flatMap(({ ranked: { link }, addresses: [address] }) =>
    address !== undefined && sharing.some((one) => one.link === link) ? [{ link, address }] : [],
  );
  const rules = shared.flatMap(({ link, address }) => sharedRules(link, address));
  return {
    ...emptyConfiguration(),
    steps: [
      ...linkSteps(activations),
      ...sharing
        .slice(0, 1)
        .map(({ profile }) => stepOf({ kind: "sysctl", key: "ip_forward", value: 1 }, profile.source)),
      ...activations.flatMap(ipv6Habits),
      ...[...links, ...links6].flatMap(({ steps }) => steps),
    ],
    dynamicLinks: links.flatMap(({ ranked }) => dynamicLinkOf(ranked, links)),
    ipv6Daemons: links6.flatMap(({ ranked }) => daemonsOf(ranked, links6)),
    identities: activations.flatMap(identitiesOf),
    ipv6Switches: activations.flatMap(switchesOf),
    dhcpRanges: shared.flatMap(({ link, address }) => sharedRange(link, address)),
    ...(rules.length === 0 ? {} : { rules }),
    issues: [
      ...activations.flatMap(({ profile }) => profile.gaps),
      ...activations
        .filter(({ profile, lower }) => profile.device.kind === "vlan" && lower === null)
        .map(({ profile }) => say.notModelled(profile.source, "a VLAN with an unknown parent")),
      ...findRaces(links),
      ...findDoubtfulRoutes(links),
      ...[...findRaces(links6), ...findDoubtfulRoutes(links6)].map((issue) => issueIn(IPV6, issue)),
      ...findChances(activations),
    ],
  };
}

function dynamicLinkOf(ranked: Ranked, links: readonly Routed[]): readonly DynamicLink[] {
  const { link, profile } = ranked;
  const { method, table, takesLeasedDefault } = profile.ipv4;
  const { source } = method;
  if (method.value === "link-local") return [{ link, protocol: "ipv4ll", hasNoDefault: true, source }];
  if (method.value !== "auto" || profile.device.kind === "loopback") return [];
  const protocol = profile.device.kind === "dialled" ? profile.device.protocol : "dhcp";
  const routes = {
    ...(takesLeasedDefault ? {} : { hasNoDefault: true as const }),
    ...(table ? { table } : {}),
  };
  return [{ link, protocol, metric: metricOfLease(ranked, links), ...routes, source }];
}

/**
 * The range that dnsmasq hands out on a shared link: the larger part of the /24 above or below the address, minus a few addresses next
 * to it; nm-dnsmasq-utils.c.
 */
function sharedRange(link: LinkName, { value, source }: Placed<Cidr>): readonly DhcpRange[] {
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
function sharedRules(link: LinkName, { value, source }: Placed<Cidr>): readonly RuleCommand[] {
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
