import { isUnstatedWay } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { isWayOut } from "../routing/leased-route.js";
import { note, type Walk } from "../walk/walk.js";
import type { Egress } from "./resolve-neighbour.js";

/**
 * Whether a packet leaves the fleet at a device: nobody has stated its route there, and no host of the fleet has its destination in any stage. Where a
 * destination is one of the fleet's, only the device knows. All that takes the uplink of a plan leaves it too.
 */
export function leavesFleet(walk: Walk, { host, link, nextHop }: Egress): boolean {
  const isUplink = isWayOut(link);
  if (!isUplink && (!isUnstatedWay(link.link) || walk.world.owners.has(nextHop))) return false;
  note(walk, host, {
    link: link.name,
    decision: "drop",
    rule: "out of the fleet",
    why: isUplink
      ? `the packet leaves by the uplink \`${link.name}\``
      : `no host of the fleet has \`${formatIPv4(nextHop)}\``,
  });
  return true;
}
