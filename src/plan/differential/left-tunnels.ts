import { isPublicIp } from "#model/ip/index.js";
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

function endsInTunnel({ world }: Side, { host, link, nextHop }: PacketEnd): boolean {
  const out = stateIn(world, host).linkByName.get(link)?.link;
  if (nextHop === null || out === undefined) return false;
  return isStatedTunnel(out) || (out.type.kind === "other" && out.type.name === "wireguard");
}
