import { type HostId, linkOf, routeText, type StatedTunnel } from "#model/index.js";
import { contains, formatIp, formatPrefix, type Ip } from "#model/ip/index.js";
import { nameOfFlow } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import { isFreed, type Judge, type JudgedChange } from "./judge.js";
import { isCollected } from "./sides.js";

/** Whether the file of a tunnel loses the network of a server in use. No proved command does that, so no simulated packet shows it. */
export function judgeTunnels(change: JudgedChange): Judge<"flow"> {
  const { before, after, intent } = change;
  // A file that only one side has may just be left out of a copy.
  const kept = [...before.snapshot.hosts.values()].flatMap((host) =>
    tunnelsOf(before, host.id)
      .filter(({ link }) => tunnelsOf(after, host.id).some((each) => each.link === link))
      .filter(({ link }) => !isCollected(before) || linkOf(host, link) !== null)
      .flatMap(({ link, networks }) => networks.map((network) => ({ host: host.id, link, network }))),
  );
  return ({ host, to, evidence }) => {
    if (to.kind !== "address" || (evidence.kind !== "file" && evidence.kind !== "connection")) return null;
    const { ip } = to;
    const lost = kept.find((each) => contains(each.network, ip) && !mayCarry(after, each.host, ip));
    if (lost === undefined || isFreed(intent, host ?? lost.host, ip) || hasNewWay(change, ip)) return null;
    const what = formatIp(ip);
    const why = `The tunnel \`${lost.link}\` of \`${lost.host}\` no longer carries \`${formatPrefix(lost.network)}\`, but \`${what}\` is in use.`;
    return { name: nameOfFlow(host, ip), effect: "cuts-off", what, why };
  };
}

function tunnelsOf({ configurations }: Network, host: HostId): readonly StatedTunnel[] {
  return configurations.get(host)?.tunnels ?? [];
}

function mayCarry(network: Network, host: HostId, ip: Ip): boolean {
  return tunnelsOf(network, host).some(
    ({ mayCarryMore, networks }) => mayCarryMore || networks.some((each) => contains(each, ip)),
  );
}

/** Whether some host gets a route or a tunnel to an address. */
function hasNewWay({ before, after }: JudgedChange, ip: Ip): boolean {
  const listRoutes = ({ snapshot }: Network, host: HostId): readonly string[] =>
    (snapshot.hosts.get(host)?.routes ?? [])
      .filter(({ type, destination }) => type === "unicast" && contains(destination, ip))
      .map((route) => routeText(route));
  return [...after.snapshot.hosts.keys()].some(
    (host) =>
      (mayCarry(after, host, ip) && !mayCarry(before, host, ip)) ||
      listRoutes(after, host).some((route) => !listRoutes(before, host).includes(route)),
  );
}
