import { networkOf } from "#model/index.js";
import { contains, isPrivateIp, isPublicIp } from "#model/ip/index.js";
import type { PacketEnd } from "#simulate/dataplane/index.js";
import type { Compared } from "./negligible.js";
import type { Harm } from "./packet-class.js";
import { longestRoute, stateIn } from "./send.js";
import type { Side } from "./sides.js";
import { isStatedTunnel } from "./stated-tunnels.js";

/** Packets for a private address that a tunnel carries now, and that only a default route is left for. */
export function findLeftTunnel({ sides, before, after }: Compared): Harm | null {
  const [was, is] = [before.request, after.request];
  if (was === null || is?.nextHop == null || !endsInTunnel(sides.before, was)) return null;
  const { destination } = is.packet;
  const isRouted = ({ world }: Side, { host }: PacketEnd): boolean =>
    longestRoute(world, host, destination) > 0;
  if (isPublicIp(destination) || !isRouted(sides.before, was) || isRouted(sides.after, is)) return null;
  if (endsInTunnel(sides.after, is)) return null;
  const { id } = stateIn(sides.before.world, was.host).host;
  return {
    kind: "dropped",
    why: () => `it will follow the default route instead of the tunnel \`${was.link}\` on \`${id}\``,
  };
}

/** Packets for a private subnet of the fleet that is gone, and that default routes take to a public next hop. No provider routes them. */
export function findLeftSite({ sides, before, after }: Compared): Harm | null {
  const [was, is] = [before.request, after.request];
  if (was === null || is?.nextHop == null) return null;
  const { destination } = is.packet;
  if (was.nextHop !== destination || !isPrivateIp(destination)) return null;
  const { addresses = [] } = stateIn(sides.before.world, was.host).linkByName.get(was.link) ?? {};
  if (!addresses.some((own) => contains(networkOf(own), destination))) return null;
  const sent = after.transfers.filter(({ packet }) => packet.destination === destination);
  const exit = sent.find(({ nextHop }) => isPublicIp(nextHop));
  const hosts = [...sent.map(({ host }) => host), is.host];
  if (exit === undefined || hosts.some((host) => longestRoute(sides.after.world, host, destination) > 0))
    return null;
  const { id } = stateIn(sides.after.world, exit.host).host;
  return {
    kind: "dropped",
    why: () => `its subnet is gone, so it will follow the default route of \`${id}\` out of the site`,
  };
}

function endsInTunnel({ world }: Side, { host, link, nextHop }: PacketEnd): boolean {
  const out = stateIn(world, host).linkByName.get(link)?.link;
  if (nextHop === null || out === undefined) return false;
  return isStatedTunnel(out) || (out.type.kind === "other" && out.type.name === "wireguard");
}
