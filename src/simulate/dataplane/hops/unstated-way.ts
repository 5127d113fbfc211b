import { networkOf } from "#model/index.js";
import { contains, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";

/** Says which route a device lacks, and what to write in the fleet file. */
export function sayUnstatedWay(walk: Walk, { host, nextHop }: Egress): string {
  const lacks = `this device has no known route to \`${formatIp(nextHop)}\``;
  const everything = isIPv6(nextHop) ? "::/0" : "default";
  // Only an explained walk shows the text.
  const gateway = walk.hops === null ? undefined : findGateway(walk, host);
  const advice =
    gateway === undefined
      ? `if it has an uplink, add \`wan: []\` to its \`links\` and \`routes: { ${everything}: wan }\``
      : `if its gateway is \`${formatIp(gateway)}\`, add \`routes: { ${everything}: ${formatIp(gateway)} }\``;
  return `${lacks}: ${advice} below its \`device\` in the fleet file`;
}

/** The address of a router in the subnet of a device that does not route itself. Nodes forward too, but have a gateway there. */
function findGateway(walk: Walk, device: number): Ip | undefined {
  const { links, host } = stateOf(walk, device);
  if (links.some(({ forwards }) => forwards)) return undefined;
  const subnets = host.addresses.filter(({ scope }) => scope === "global").map(networkOf);
  const isNear = (ip: Ip | null): boolean => ip !== null && subnets.some((subnet) => contains(subnet, ip));
  return walk.world.hosts
    .flatMap(({ stages }) => stages.slice(0, 1))
    .filter((other) => !other.host.routes.some(({ gateway }) => isNear(gateway)))
    .flatMap((other) => other.links.flatMap(({ forwards, addresses }) => (forwards ? addresses : [])))
    .find(({ ip }) => isNear(ip))?.ip;
}
