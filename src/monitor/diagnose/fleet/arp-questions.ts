import { grouped, type HostId } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildScene, isRead } from "../scene/scene.js";

/** A request for a host to find out which hosts answer ARP for an address. */
export interface ArpQuestion {
  readonly observer: HostId;
  readonly ip: Ip;
}

/** A host that answers for others does not receive its own replies, so two hosts probe. */
const OBSERVERS = 2;
/** Each query takes two seconds, and a host runs them in sequence. */
const MAX_OF_HOST = 3;

/** Each address in a segment is probed by the hosts that follow its owner in a ring. Addresses with lost flows come first. */
export function chooseArpQuestions(network: Network): readonly ArpQuestion[] {
  const lost = new Set(
    network.measurement?.pairs.flatMap(({ to, observed }) => (observed === "lost" ? to : [])),
  );
  const all = buildScene(network).lans.flatMap((lan) => {
    const ring = [...new Set(lan.map(({ host }) => host))];
    const places = new Map(ring.map((host, place) => [host, place]));
    const askers = ring.flatMap((host, place) => (isRead(host) ? { host, place } : []));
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
