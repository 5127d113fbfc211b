import { attributeOf, linkOf } from "#model/index.js";
import { isStaticBond } from "../layer2/bond-ends.js";
import { findIsolatedPair } from "../layer2/isolation.js";
import type { Domain } from "../layer2/layer2.js";
import { listPaths, type PortOnWay } from "../layer2/port-paths.js";
import type { SpreadFrame, SpreadLoss } from "../layer2/spread-frames.js";
import { stateOf, type Walk } from "../walk/walk.js";

/**
 * A switch floods a bond's broadcast back to its ungrouped ports. Each bridge behind the bond then learns the sender on its uplink
 * (net/bridge/br_fdb.c, br_fdb_update), and sends nothing to it until it speaks again. So a guest can answer ARP, but not ask.
 *
 * That holds for a flow by itself. Any other broadcast of the guest interrupts it, so a plan must not rely on this.
 *
 * @returns null if no such bridge misdirects the frame.
 */
export function findEchoLoss(walk: Walk, domain: Domain, frame: SpreadFrame): SpreadLoss | null {
  const { kind, from, to } = frame;
  if (walk.world.bondPorts === undefined || kind === "arp-request" || kind === "broadcast") return null;
  const ports = domain.portsBetween(from, to);
  if (!ports.some(({ doubt, forks }) => doubt ?? forks)) return null;
  const exits = listPaths(ports)
    .flat()
    .filter(({ doubt, isIncoming }) => doubt?.frames === "echoed" && !isIncoming);
  const why = exits[0]?.doubt?.why;
  if (why === undefined) return null;
  // The bridge's own host answers at once, before the echo is back.
  const isLocal = exits.every(({ host }) => host === from.host);
  if (kind === "arp-reply" ? isLocal : isLearnt(walk, domain, frame, isLocal)) {
    walk.findings.add(why);
    return null;
  }
  const bond = kind === "arp-reply" && ports.find((_, at) => isEchoFirst(walk, frame, ports, at));
  return bond
    ? { kind: "lost", host: bond.host, link: bond.link, why, isEchoed: true }
    : { kind: "unknown", why };
}

/** Whether the receiver's last frame was a unicast one towards the sender. */
function isLearnt(walk: Walk, domain: Domain, { from, to }: SpreadFrame, isLocal: boolean): boolean {
  if (!walk.lastSpeaker.get(domain)?.has(to.mac)) return false;
  const requests = walk.announcements.filter((said) => said.from.mac === to.mac);
  if (isLocal) return requests.every(({ isRepeated }) => !isRepeated);
  return requests.length === 0 && walk.announcements.some((said) => said.from === from);
}

/** Whether a request is sure to come back through this port's bond, across fewer hosts than it and its reply cross together. */
function isEchoFirst(
  walk: Walk,
  { from, to }: SpreadFrame,
  ports: readonly PortOnWay[],
  at: number,
): boolean {
  const { host, link, doubt, isIncoming, forks = [] } = ports[at] ?? {};
  if (host === undefined || link === undefined || doubt?.frames !== "bridged" || !isIncoming) return false;
  const own = stateOf(walk, host).host;
  const bond = own.links.find(({ name }) => name === linkOf(own, link)?.master);
  const uplink = ports[at + 1];
  if (!bond || !isStaticBond(bond) || to.host === host || !uplink || !learns(walk, uplink, to)) return false;
  const count = (path: readonly PortOnWay[]): number =>
    new Set(path.map((port) => port.host).filter((each) => each !== host && each !== from.host)).size;
  const nearest = Math.min(...listPaths(ports.slice(0, at + 1)).map(count));
  const isOpen = (fork: readonly PortOnWay[]): boolean =>
    fork.length > 0 && findIsolatedPair(fork) === null && fork.every((port) => !port.doubt && !port.forks);
  return nearest > 0 && forks.every((fork) => isOpen(fork) && count(fork) <= 2 * nearest);
}

function learns(walk: Walk, port: PortOnWay, { mac }: SpreadFrame["to"]): boolean {
  const { host } = stateOf(walk, port.host);
  const link = linkOf(host, port.link);
  const bridge = link?.master ? linkOf(host, link.master) : null;
  return (
    link !== null &&
    bridge !== null &&
    attributeOf(link, "bridge_slave.learning") === "on" &&
    attributeOf(bridge, "bridge.ageing_time") !== "0" &&
    !host.fdb.some((entry) => entry.mac === mac && (entry.isPermanent || entry.isSticky))
  );
}
