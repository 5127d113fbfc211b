import { bootOperation, habitStep, ipv6Sysctl } from "#formats/reading/index.js";
import {
  type BootStep,
  type DeviceFacts,
  type DeviceLink,
  emptyConfiguration,
  type HostConfiguration,
  type LinkName,
  linkName,
  type Operation,
  operation,
  type Source,
  UNSTATED_WAY,
} from "#model/index.js";
import { DEFAULT_PREFIX, defaultPrefix, IPV6 } from "#model/ip/index.js";

/** Larger than any hand-written metric, so every stated route wins over the catch-all route. */
const LAST_METRIC = 999_999;

const LINK = "elsewhere";

/**
 * Converts a device's facts into an ordinary host configuration: links with addresses, routes, and whether it forwards and answers.
 * Packets that no fact covers take an unknown path: they leave by an unmodelled link.
 */
export function deviceConfiguration(device: DeviceFacts, source: Source): HostConfiguration {
  const step = (made: Operation, from: Source): BootStep => ({
    operation: bootOperation(made),
    source: from,
    unit: "device",
    onRefusal: "continue",
  });
  const sysctl = (key: string, isOn: boolean): BootStep =>
    step({ kind: "sysctl", key, value: isOn ? 1 : 0 }, source);
  return {
    ...emptyConfiguration(),
    steps: [
      sysctl("ip_forward", device.forwards),
      sysctl("icmp_echo_ignore_all", !device.answers),
      // An operator who removes an address by hand means only that one, not the secondaries that Linux deletes with the primary.
      sysctl("conf.all.promote_secondaries", true),
      ...device.links.flatMap((link) => vlanLink(link).map((made) => step(made, link.source))),
      ...device.links.map((link) => step({ kind: "link-up", link: link.name }, link.source)),
      ...device.links.flatMap(({ name, addresses, source: from }) =>
        addresses.map(({ ip, length }) =>
          step(
            { kind: "address-add", address: operation.address({ link: name, ip, length, source: from }) },
            from,
          ),
        ),
      ),
      ...device.routes.map(({ destination, gateway, link, source: from }) => {
        const route = operation.route({ destination, gateway, link, source: from });
        return step({ kind: "route-add", route }, from);
      }),
      ...unstatedRoute(unstatedLink(device), source).map((made) => step(made, source)),
      ...implicitIpv6(device, source).map((made) => habitStep("device", made, { unit: "device", source })),
    ],
  };
}

/** These do not make a fleet dual stack. */
function implicitIpv6(device: DeviceFacts, source: Source): readonly Operation[] {
  const route = operation.route({
    destination: defaultPrefix(IPV6),
    link: unstatedLink(device),
    metric: LAST_METRIC,
    source,
  });
  return [
    ipv6Sysctl("all", "forwarding", Number(device.forwards)),
    bootOperation({ kind: "sysctl", key: "icmp.echo_ignore_all", value: Number(!device.answers) }, IPV6),
    bootOperation({ kind: "route-add", route }),
  ];
}

function vlanLink({ name, vlan, source }: DeviceLink): readonly Operation[] {
  if (vlan === undefined) return [];
  return [{ kind: "link-add", link: operation.link({ name, type: { kind: "vlan", ...vlan }, source }) }];
}

/** The link by which a device sends packets that its facts do not cover; its name differs from all the device's links. */
function unstatedLink({ links }: Pick<DeviceFacts, "links">): LinkName {
  const taken = new Set<string>(links.map(({ name }) => name));
  let name = LINK;
  for (let number = 2; taken.has(name); number += 1) name = `${LINK}${number}`;
  return linkName(name);
}

function unstatedRoute(link: LinkName, source: Source): readonly Operation[] {
  const type = { kind: "other", name: UNSTATED_WAY } as const;
  const added = operation.link({ name: link, type, mtu: 65_535, isNoArp: true, source });
  const route = operation.route({ destination: DEFAULT_PREFIX, link, metric: LAST_METRIC, source });
  return [
    { kind: "link-add", link: added },
    { kind: "link-up", link },
    { kind: "route-add", route },
  ];
}
