import { addTo, grouped, type Host, type HostId, hasNoLogin, networkOf } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildScene, isRead } from "../scene/scene.js";

/** A request for a host to find out which hosts answer ARP for an address. */
export interface ArpQuestion {
  readonly observer: HostId;
  readonly ip: Ip;
}

/** A host that answers for others does not receive its own replies, so two hosts probe. */
const OBSERVERS = 2;
/** Each query is a few broadcasts, and a host sends all of its own at once. */
const MAX_OF_HOST = 3;

/** Each address in a segment is probed by the hosts that follow its owner in a ring. Addresses with lost flows come first. */
export function chooseArpQuestions(network: Network): readonly ArpQuestion[] {
  const lost = new Set(
    network.measurement?.pairs.flatMap(({ to, observed }) => (observed === "lost" ? to : [])),
  );
  const canAsk = buildCanAsk(network);
  const all = buildScene(network).lans.flatMap((lan) => {
    const ring = [...new Set(lan.map(({ host }) => host))];
    const places = new Map(ring.map((host, place) => [host, place]));
    const askers = ring.flatMap((host, place) => (canAsk(host) ? { host, place } : []));
    return lan.flatMap(({ host, address: { ip } }) => {
      const next = Math.max(
        0,
        askers.findIndex(({ place }) => place > (places.get(host) ?? 0)),
      );
      const chosen = Array.from(
        { length: Math.min(OBSERVERS, askers.length) },
        (_, turn) => askers[(next + turn) % askers.length],
      );
      return chosen.flatMap((asker) =>
        asker === undefined || asker.host === host ? [] : { observer: asker.host.id, ip },
      );
    });
  });
  const urgent = all.toSorted((one, other) => Number(lost.has(other.ip)) - Number(lost.has(one.ip)));
  return grouped(urgent, ({ observer }) => observer).flatMap((own) => own.slice(0, MAX_OF_HOST));
}

/** A colleague's workstation counts as read, because its files describe it, but nobody can log in to it. */
function buildCanAsk({ fleet }: Network): (host: Host) => boolean {
  const mute = new Set(fleet?.hosts.filter(hasNoLogin).map(({ id }) => id));
  return (host) => isRead(host) && !mute.has(host.id);
}

/** Each host sends all its requests for Services at once. */
const MAX_SERVICES = 64;
const MAX_ASKERS = 16;

/** By host: the IPv4 addresses of Services in layer 2 that lie in one of its subnets. Two holders show in what each hears of the other. */
export function chooseServiceQuestions(network: Network): ReadonlyMap<HostId, readonly Ip[]> {
  const { lans, moving } = buildScene(network);
  const announced = new Set(
    network.balancers?.services.flatMap(({ isInLayer2, assigned }) => (isInLayer2 ? assigned : [])),
  );
  const canAsk = buildCanAsk(network);
  const placed = lans.flat().filter(({ host }) => canAsk(host));
  const questions = new Map<HostId, Ip[]>();
  for (const { ip } of moving.filter((each) => announced.has(each.ip)).slice(0, MAX_SERVICES)) {
    const near = placed.flatMap(({ host, address }) => (contains(networkOf(address), ip) ? host.id : []));
    for (const host of [...new Set(near)].slice(0, MAX_ASKERS)) addTo(questions, host, ip);
  }
  return questions;
}
