import { type FoundDevice, type FoundFleet, type FoundHost, inBothFamilies } from "#hosts/discover/index.js";
import { contains, DEFAULT_PREFIX, type Ip, isIPv6, prefix } from "#model/ip/index.js";

/** The fleet with this machine as its operator. A machine whose network cannot be read, such as a Mac, is among the devices. */
export function withOperator(
  hosts: readonly FoundHost[],
  devices: readonly FoundDevice[],
  isHere: (ip: Ip) => boolean,
): FoundFleet {
  const host = hosts.find(({ state }) =>
    inBothFamilies(state).addresses.some(({ ip, scope }) => scope === "global" && isHere(ip)),
  );
  if (host !== undefined) return { hosts, devices, operator: host.id };
  const own = devices.find(({ addresses }) => addresses.some(({ ip }) => isHere(ip)));
  if (own === undefined) return { hosts, devices, operator: null };
  const gateway = guessGateway(own, hosts);
  const { routes = [] } = own;
  // It must reach every host, also those that have not pinged it.
  const routed: FoundDevice =
    gateway === undefined || routes.some(({ to }) => to.length === 0)
      ? own
      : { ...own, routes: [...routes, { to: DEFAULT_PREFIX, way: { kind: "via", ip: gateway } }] };
  return { hosts, devices: devices.map((one) => (one === own ? routed : one)), operator: own.id };
}

/** The default gateway of the hosts in its subnet, or else the address there of a host that is the gateway of others. */
function guessGateway({ addresses }: FoundDevice, hosts: readonly FoundHost[]): Ip | undefined {
  const gateways = hosts.flatMap(({ state }) =>
    state.routes.flatMap(({ destination, gateway }) => (destination.length === 0 ? (gateway ?? []) : [])),
  );
  const ofRouters = hosts.flatMap(({ state }) => {
    const held = state.addresses.map(({ ip }) => ip);
    return held.some((ip) => gateways.includes(ip)) ? held : [];
  });
  return [...gateways, ...ofRouters].find((other) =>
    addresses.some(({ ip, length }) => !isIPv6(ip) && ip !== other && contains(prefix(ip, length), other)),
  );
}
