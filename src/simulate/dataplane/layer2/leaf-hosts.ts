import { cached, type Segment } from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { HostStates } from "./domain-graph.js";
import type { Leaves } from "./find-leaves.js";
import { type Domain, indexBy, type Layer2 } from "./layer2.js";
import type { Leg } from "./leg.js";
import { type Outlet, type Probed, probeLayer2 } from "./probe-host.js";

/** The fleet without its leaves. */
export interface Trunk extends Probed {
  readonly leaves: Leaves;
  readonly hosts: ReadonlySet<number>;
  /** The domains to which leaves may be attached, with the keys of their outlets. */
  readonly keys: ReadonlyMap<Domain, readonly string[]>;
}

/** Returns null if frame paths may depend on the leaves. Every host must then be queried up front. */
export function buildTrunk(states: HostStates, segments: readonly Segment[], leaves: Leaves): Trunk | null {
  const own = new Map([...states.entries()].filter(([host]) => !leaves.hosts.has(host)));
  const probed = probeLayer2(own, segments, ({ id }) => leaves.tags.get(id));
  const keys = new Map<Domain, string[]>();
  for (const [key, { domain }] of probed.outlets) cached(keys, domain, () => []).push(key);
  const isDrawn = [...own.values()].some(({ host }) =>
    host.fdb.some(({ master, mac }) => master !== null && leaves.withMac(mac).length > 0),
  );
  if (isDrawn || [...keys.keys()].some(({ wiring }) => wiring !== null)) return null;
  return { ...probed, leaves, hosts: new Set(own.keys()), keys };
}

type InsideOf = (host: number) => Probed | undefined;

/** The domains of one walk. A leaf's stage is queried only when its legs are needed. */
export function hangLeaves(trunk: Trunk, stageOf: (host: number) => number): Layer2 {
  const { leaves, outlets } = trunk;
  const known = new Map<Domain, Domain>();
  const insideOf: InsideOf = (host) =>
    leaves.hosts.has(host) ? leaves.insideOf(host, stageOf(host)) : undefined;
  const full = (domain: Domain | null): Domain | null =>
    domain !== null && trunk.keys.has(domain)
      ? cached(known, domain, () => new FilledDomain(domain, trunk, insideOf))
      : domain;
  return {
    domainOf: (host, link) => {
      const inside = insideOf(host);
      if (inside === undefined) return full(trunk.layer2.domainOf(host, link));
      const own = inside.layer2.domainOf(host, link);
      for (const [key, { domain }] of inside.outlets)
        if (domain === own) return full(outlets.get(key)?.domain ?? null);
      return own;
    },
    isInFog: (host) =>
      (insideOf(host) ?? trunk).layer2.isInFog(host) ||
      [...(insideOf(host)?.outlets ?? [])].some(
        ([key, { domain }]) => domain.byHost.has(host) && outlets.get(key)?.domain.fog != null,
      ),
  };
}

/** Where a leg of a leaf meets the trunk. */
interface Joint extends Outlet {
  readonly anchor: Leg;
}

/** A class, since each walk makes one: a literal with a getter keeps its walk alive until a full collection. */
class FilledDomain implements Domain {
  readonly unknown: string | null;
  readonly fog: string | null;
  readonly wiring = null;
  readonly byHost = indexBy((host: number) => this.#legsOfHost(host));
  readonly byMac = indexBy((mac: Mac) => this.#legsOfMac(mac));
  readonly #bare: Domain;
  readonly #trunk: Trunk;
  readonly #keys: readonly string[];
  readonly #insideOf: InsideOf;

  constructor(bare: Domain, trunk: Trunk, insideOf: InsideOf) {
    this.unknown = bare.unknown;
    this.fog = bare.fog;
    this.#bare = bare;
    this.#trunk = trunk;
    this.#keys = trunk.keys.get(bare) ?? [];
    this.#insideOf = insideOf;
  }

  get legs(): readonly Leg[] {
    const { hosts, leaves } = this.#trunk;
    return [...hosts, ...leaves.hosts].sort((a, b) => a - b).flatMap((host) => this.#legsOfHost(host));
  }

  readonly portsBetween: Domain["portsBetween"] = (from, to) => {
    const [start, end] = [this.#jointOf(from), this.#jointOf(to)];
    if (start !== undefined && start.domain === end?.domain) return start.domain.portsBetween(from, to);
    // A port that still has an address sends without being a leg, and the full fleet has no path for it either.
    if ((!start && !this.#trunk.hosts.has(from.host)) || (!end && !this.#trunk.hosts.has(to.host))) return [];
    return [
      ...(start?.domain.portsBetween(from, start.leg) ?? []),
      ...this.#bare.portsBetween(start?.anchor ?? from, end?.anchor ?? to),
      ...(end?.domain.portsBetween(end.leg, to) ?? []),
    ];
  };

  #jointOf(leg: Leg): Joint | undefined {
    const inside = this.#insideOf(leg.host);
    for (const key of this.#keys) {
      const [own, anchor] = [inside?.outlets.get(key), this.#trunk.outlets.get(key)?.leg];
      if (anchor && own?.domain.legs.includes(leg)) return { domain: own.domain, leg: own.leg, anchor };
    }
    return undefined;
  }

  #legsOfHost(host: number): readonly Leg[] {
    const inside = this.#insideOf(host);
    if (inside === undefined) return this.#bare.byHost.get(host) ?? [];
    const legs: Leg[] = [];
    for (const key of this.#keys) legs.push(...(inside.outlets.get(key)?.domain.byHost.get(host) ?? []));
    return legs;
  }

  #legsOfMac(mac: Mac): readonly Leg[] {
    const legs = (this.#bare.byMac.get(mac) ?? []).filter(({ host }) => this.#trunk.hosts.has(host));
    for (const host of this.#trunk.leaves.withMac(mac))
      for (const leg of this.#legsOfHost(host)) if (leg.mac === mac && this.#isReached(leg)) legs.push(leg);
    return legs.length < 2 ? legs : legs.sort((a, b) => a.host - b.host);
  }

  /** A bridge accepts a port's address only from that port, and a leaf's bridge hears other hosts through a single one. */
  #isReached(leg: Leg): boolean {
    const joint = leg.port === null ? undefined : this.#jointOf(leg);
    return joint?.domain.portsBetween(joint.leg, leg).some(({ link }) => link === leg.port) ?? true;
  }
}
