import { attributeSteps } from "#formats/reading/index.js";
import {
  bootSteps,
  type DeclaredLink,
  type DeclaredRule,
  type DeclaredSysctl,
  fitVlans,
  followPorts,
  hasStaticIpv6,
  IPV6_MTU,
  ipv6Habits,
  listensToRouters,
  networkdAddress,
  networkdRoute,
  type Placed,
  rankRules,
  type UnrankedRule,
} from "#formats/systemd/index.js";
import {
  dnsOnLinks,
  emptyConfiguration,
  type HostConfiguration,
  type HostFacts,
  type Ipv6Daemon,
  type Ipv6Switch,
  type Issue,
  type LinkName,
  type LinkType,
  linkName,
  linkSysctlKey,
  MAIN_TABLE,
  mergeConfigurations,
  statesDns,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { attributesOf, portAttributesOf } from "./attributes.js";
import { convertDns } from "./convert-dns.js";
import { convertManaged } from "./convert-managed.js";
import type { NetplanDevice, NetplanDocument, NetplanRule } from "./document.js";
import { booleanOf, type Fields, fieldsOf, nodeOf, numberOf, scalarsIn } from "./fields.js";
import { isInHardware, isWired, reportGaps, reportKeyfiles } from "./gaps.js";
import { say } from "./messages.js";
import { isHardware, type NetplanNames, nameDevices } from "./names.js";
import { findMasters, type Master } from "./ports.js";
import { reportStrays } from "./profile-files.js";

/** One link of the host with its definition. */
interface Bound {
  readonly device: NetplanDevice;
  readonly name: LinkName;
  readonly master: Master | null;
  readonly created: LinkType | null;
}

/** Turns the document into what a cold boot does. */
export function convertNetplan(document: NetplanDocument, host: HostFacts | undefined): HostConfiguration {
  const issues: Issue[] = [...document.issues];
  const { devices } = document;
  const names = nameDevices(devices, host, issues);
  const links = bindDevices(
    devices.filter((each) => each.renderer === "networkd" && !isInHardware(each)),
    names,
    host,
  );
  issues.push(...reportGaps(devices, links), ...reportKeyfiles(document, host), ...reportStrays(devices));
  const rules = links.flatMap((link) =>
    link.device.rules.map((rule) => convertRule(rule, ruleTableOf(link))),
  );
  const createdWith = new Map(devices.map(({ id, mtu }) => [id, mtu?.value]));
  const { links: declared, issues: ofVlans } = fitVlans(
    links.map((link) => convertLink(link, names)),
    { createdWith, isPinned: ({ mtu }) => mtu !== null, issue: say.vlanMtu },
  );
  const steps = bootSteps({
    links: declared,
    rules: rankRules(rules),
    sysctls: [],
  });
  const ofBridges = followPorts(declared, { createdWith, issue: say.bridgeMtu });
  const managed = convertManaged(devices, names, host);
  const dns = devices.flatMap((device) => dnsOnLinks(convertDns(device), managed.names.get(device.id) ?? []));
  const own = {
    ...emptyConfiguration(),
    steps: [...steps, ...ofBridges.steps],
    dynamicLinks: links.flatMap(dynamicLinks),
    ipv6Daemons: links.flatMap(convertListener),
    ipv6Switches: links.flatMap(convertSwitches),
    dns: dns.filter(statesDns),
    issues: [...issues, ...ofVlans, ...ofBridges.issues],
  };
  return mergeConfigurations([own, managed.configuration]);
}

/** A link is not created if its lower link is missing. */
function bindDevices(
  devices: readonly NetplanDevice[],
  names: NetplanNames,
  host: HostFacts | undefined,
): readonly Bound[] {
  const isThere = (id: string): boolean => names.get(id)?.length !== 0;
  const masters = findMasters(devices.filter(({ id }) => isThere(id)));
  return devices.flatMap((device) => {
    const lower = "lower" in device.own ? device.own.lower : null;
    if (lower !== null && !isThere(lower.value)) return [];
    const master = masters.get(device.id) ?? null;
    const created = linkTypeOf(device, names, host);
    return (names.get(device.id) ?? []).map((name) => ({
      device: asConfigured(master, device),
      name,
      master,
      created,
    }));
  });
}

/**
 * Hardware that stays down has no carrier, so networkd does not configure it. A bond port has no addresses or routes
 * (networkd-network.c, network_verify), and no port has a link-local address.
 */
function asConfigured(master: Master | null, device: NetplanDevice): NetplanDevice {
  const bare = { ...device, addresses: [], routes: [], dynamic: [] };
  if (device.activation !== "up") {
    const needsCarrier = isHardware(device) && booleanOf(device.fields, "ignore-carrier") !== true;
    return needsCarrier ? { ...bare, rules: [] } : { ...device, dynamic: [] };
  }
  if (master?.kind === "bonds") return bare;
  if (master?.kind !== "bridges") return device;
  return { ...device, dynamic: device.dynamic.filter(({ protocol }) => protocol !== "ipv4ll") };
}

function convertListener(link: Bound): readonly Ipv6Daemon[] {
  const { fields, source } = link.device;
  if (link.name === "lo" || !listensToRouters(convertSwitches(link), false)) return [];
  const table = numberOf(fieldsOf(fields, "ra-overrides"), "table")?.value;
  // netplan writes `RouteMetric=` for DHCP, and networkd takes it for advertised routes too.
  const hasDhcp = booleanOf(fields, "dhcp4") || booleanOf(fields, "dhcp6");
  const overrides = fieldsOf(fields, booleanOf(fields, "dhcp4") ? "dhcp4-overrides" : "dhcp6-overrides");
  const metric = hasDhcp ? (numberOf(overrides, "route-metric")?.value ?? 100) : 0;
  return [
    {
      link: link.name,
      role: "listens",
      protocol: "ra",
      ...(metric && { metric }),
      ...(table && { table }),
      source,
    },
  ];
}

function convertSysctls(link: Bound): readonly DeclaredSysctl[] {
  const mtu = numberOf(link.device.fields, "ipv6-mtu");
  return [
    ...ipv6Habits(link.name, link.device, convertSwitches(link)),
    ...(mtu?.value
      ? [{ ...mtu, value: { key: linkSysctlKey(link.name, "mtu"), value: mtu.value }, family: IPV6 }]
      : []),
  ];
}

function convertSwitches({ name: link, device: { fields } }: Bound): readonly Ipv6Switch[] {
  const switchOf = (feature: Ipv6Switch["feature"], isOn: boolean | null): readonly Ipv6Switch[] => {
    const source = nodeOf(fields, feature)?.source;
    return source === undefined || isOn === null ? [] : [{ link, feature, isOn, source }];
  };
  return [
    ...switchOf("accept-ra", booleanOf(fields, "accept-ra")),
    ...switchOf("link-local", asksLinkLocal(fields)),
  ];
}

function asksLinkLocal(fields: Fields): boolean {
  const families = nodeOf(fields, "link-local");
  return families === null || scalarsIn(families).some(({ value }) => /^ipv6$/i.test(value));
}

function dynamicLinks(link: Bound): HostConfiguration["dynamicLinks"] {
  const table = tableOf(link);
  return link.device.dynamic.map((dynamic) => ({
    link: link.name,
    ...dynamic,
    ...(table === null ? {} : { table }),
  }));
}

function convertLink(link: Bound, names: NetplanNames): DeclaredLink {
  const { device, name, master, created } = link;
  return {
    name,
    unit: `netplan ${device.id}`,
    source: device.source,
    created,
    mtu: mtuOf(link),
    mac: device.mac,
    master: master === null ? null : { value: master.name, source: master.source },
    attributes: attributesOf(device, (id) => names.get(id)?.[0] ?? id),
    entries: attributeSteps(name, portAttributesOf(device, master)).map((value) => ({
      value,
      source: device.source,
    })),
    activation: device.activation,
    isManaged: true,
    sysctls: convertSysctls(link),
    addresses: device.addresses.map((address) => networkdAddress(address, name)),
    routes: device.routes.map((route) => networkdRoute(route, name, tableOf(link))),
    // Applies if there is no static address, even with a lease; networkd-route.c, route_section_verify.
    hasGatewaysOnLink: device.addresses.length === 0,
  };
}

/** On a link with IPv6, networkd raises the MTU to the IPv6 minimum. */
function mtuOf({ device, master }: Bound): DeclaredLink["mtu"] {
  const { mtu, fields } = device;
  const hasIpv6 =
    hasStaticIpv6(device) || (asksLinkLocal(fields) && (master === null || master.kind === "vrfs"));
  return mtu === null ? null : { ...mtu, value: Math.max(mtu.value, hasIpv6 ? IPV6_MTU : 68) };
}

/** networkd puts the routes of a VRF, and of its ports, into the VRF's table unless they name one. */
function tableOf(link: Bound): number | null {
  return ruleTableOf(link) ?? link.master?.vrfTable ?? null;
}

function ruleTableOf({ device: { own } }: Bound): number | null {
  return own.kind === "vrf" ? own.table : null;
}

function linkTypeOf(
  { id, own, kind }: NetplanDevice,
  names: NetplanNames,
  host: HostFacts | undefined,
): LinkType | null {
  const lowerOf = ({ value }: Placed<string>): LinkName => names.get(value)?.[0] ?? linkName(value);
  switch (own.kind) {
    case "bond":
    case "vrf":
      return own;
    case "vlan":
      return { kind: "vlan", id: own.id, lower: lowerOf(own.lower) };
    case "vxlan":
      return { ...own, lower: own.lower === null ? null : lowerOf(own.lower) };
    case "tunnel":
      return { kind: "other", name: own.mode };
    case "veth":
      return isWired(id, host) ? { kind: "ethernet" } : { kind: "other", name: "veth" };
    case "plain":
      if (kind === "bridges") return { kind: "bridge", isVlanAware: false };
      return kind === "dummy-devices" ? { kind: "dummy" } : null;
  }
}

function convertRule(rule: NetplanRule, ownTable: number | null): DeclaredRule<UnrankedRule> {
  const table = rule.table ?? ownTable ?? MAIN_TABLE;
  const value: UnrankedRule = {
    priority: rule.priority,
    isInverted: false,
    from: rule.from,
    to: rule.to,
    incoming: null,
    outgoing: null,
    mark: rule.mark === null ? null : { value: rule.mark, mask: 0xffffffff },
    action:
      rule.typeOfService === null
        ? { kind: "lookup", table, suppressPrefixLength: null }
        : { kind: "unmodelled", text: `tos ${rule.typeOfService} lookup ${table}` },
  };
  return { value, source: rule.source, family: rule.family };
}
