import { IPV6, type Ip, type Mac } from "#model/ip/index.js";
import type { Leg } from "../layer2/leg.js";
import { neighbourKey } from "../routing/compiled-host.js";
import type { UnknownWay } from "../routing/stop.js";
import { learn, stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";
import type { NeighbourQuestion } from "./filter-discovery.js";

/** Where the answer to a request goes. Unlike an ARP reply, an advertisement is an IP packet, and follows a permanent entry. */
export function answerMac(
  walk: Walk,
  { host, link }: Leg,
  asker: { readonly ip: Ip; readonly mac: Mac },
): Mac {
  const entry =
    walk.world.family === IPV6 ? stateOf(walk, host).neighbours.get(neighbourKey(link, asker.ip)) : undefined;
  return entry?.isPermanent ? entry.mac : asker.mac;
}

/** A router forwards an advertisement that is misdirected to it. Mostly nothing comes of that, but it may fill caches on its way. */
export function doubtStray(
  walk: Walk,
  { domain, own, sender }: NeighbourQuestion,
  answers: readonly { readonly leg: Leg }[],
): UnknownWay | null {
  if (walk.world.family !== IPV6) return null;
  const router = answers
    .map(({ leg }) => answerMac(walk, leg, { ip: sender, mac: own.mac }))
    .flatMap((mac) => (mac === own.mac ? [] : (domain.byMac.get(mac) ?? [])))
    .find(({ host, link }) => stateOf(walk, host).linkByName.get(link)?.forwards);
  if (router === undefined || walk.chooser.choose(2) === 0) return null;
  const { id } = stateOf(walk, router.host).host;
  return {
    kind: "unknown",
    why: `a permanent neighbour entry misdirects the advertisement to \`${id}\`, which forwards it`,
  };
}

/** Whether the link has this IPv6 address, usable or not. It then learns nothing from an advertisement for it; ndisc_recv_na. */
export function holdsIpv6(walk: Walk, { host, link }: Leg, address: Ip): boolean {
  return (
    walk.world.family === IPV6 &&
    stateOf(walk, host).host.addresses.some((own) => own.ip === address && own.link === link)
  );
}

/** The waiting packet follows the first advertisement. That of an owner among the others then overrides the entry; RFC 4861, 7.2.5. */
export function expectOverride(walk: Walk, egress: Egress, others: readonly Leg[]): void {
  const owners = others.filter((leg) => holdsIpv6(walk, leg, egress.nextHop));
  const last = owners[walk.chooser.choose(owners.length)];
  if (last !== undefined) walk.learnt.set(lateKey(egress), last.mac);
}

/** Before each later packet, that advertisement may have arrived. */
export function receiveOverride(walk: Walk, egress: Egress): void {
  const mac = walk.world.family === IPV6 ? walk.learnt.get(lateKey(egress)) : undefined;
  if (mac === undefined || walk.chooser.choose(2) === 0) return;
  walk.learnt.delete(lateKey(egress));
  learn(walk, egress.host, egress.link.name, { ip: egress.nextHop, mac });
}

function lateKey({ host, link, nextHop }: Egress): string {
  return `late ${host} ${neighbourKey(link.name, nextHop)}`;
}
