import { type LinkName, memoized } from "#model/index.js";
import { type Ip, ipv4, isUnicastIp } from "#model/ip/index.js";
import {
  buildChooser,
  buildWorld,
  type CompiledHost,
  departPacket,
  lookupRoute,
  receivePacket,
  startWalk,
  type Walk,
} from "#simulate/dataplane/index.js";

/** How one stage of a plain host handles packets to and from an address. */
export interface Treatment {
  /** A key that is equal for equal treatments. */
  readonly name: string;
  /** `odd`: too complex to summarise. */
  readonly kind: "own" | "drop" | "out" | "odd";
  /** More than one if a packet hash selects the exit. */
  readonly exits: readonly Exit[];
  /** The sources that the host gives its own packets. */
  readonly sources: readonly Ip[];
  /** The links on which it refuses packets from the address. */
  readonly refusing: readonly LinkName[];
}

/** An exit from a host, with the source address that its own packets use there. */
export interface Exit {
  readonly link: LinkName;
  readonly nextHop: Ip;
  readonly source: Ip;
}

/**
 * Evaluates a stage with empty caches; the result is kept for the stage's lifetime. A host is plain if it routes by destination alone,
 * identically for its own and forwarded packets, and no firewall sees them.
 */
export function treatmentOf(stage: CompiledHost, address: Ip): Treatment {
  const asked = askedOf(stage);
  const known = asked.treatments.get(address);
  if (known !== undefined) return known;
  const found = asked.walk !== null && isUnicastIp(address) ? treat(asked.walk, stage, address) : ODD;
  const shared = asked.byName.get(found.name) ?? found;
  asked.byName.set(shared.name, shared);
  asked.treatments.set(address, shared);
  return shared;
}

/** A unique key for an exit. */
export function nameExit({ link, nextHop, source }: Exit): string {
  return `${link} ${nextHop} ${source}`;
}

interface Asked {
  /** A walk in a world of this stage alone; null if the stage is not plain. */
  readonly walk: Walk | null;
  readonly treatments: Map<Ip, Treatment>;
  readonly byName: Map<string, Treatment>;
}

const ODD: Treatment = { name: "odd", kind: "odd", exits: [], sources: [], refusing: [] };

const askedOf = memoized((stage: CompiledHost): Asked => {
  const alone = isPlain(stage) ? buildWorld([{ id: stage.host.id, stages: [stage.host] }], []) : null;
  const walk = alone && startWalk(alone, buildChooser(), false);
  return { walk, treatments: new Map(), byName: new Map() };
});

function isPlain(stage: CompiledHost): boolean {
  return (
    !stage.isUncertain &&
    !stage.host.unmodelled.some(({ concerns }) => concerns === "forwarding") &&
    stage.leases.length === 0 &&
    (stage.host.filter ?? stage.host.firewall) === undefined &&
    !stage.needsFullSourceCheck &&
    // The routes of a pod network depend on what other hosts announce.
    stage.host.overlay === undefined &&
    !hasCompetingDefaults(stage) &&
    stage.links.every((link) => !link.acceptsLocal && !link.routesLocalnet)
  );
}

/** Whether two default routes have the same metric. If so, the host's choice depends on its cache. */
export function hasCompetingDefaults({ host }: CompiledHost): boolean {
  const defaults = host.routes.filter((route) => route.destination.length === 0 && route.gateway !== null);
  return new Set(defaults.map((route) => `${route.table} ${route.metric}`)).size < defaults.length;
}

function treat(walk: Walk, stage: CompiledHost, address: Ip): Treatment {
  const exits: Exit[] = [];
  const ends: ReturnType<typeof departPacket>[] = [];
  do {
    walk.chosen = null;
    const departure = departPacket(walk, { host: 0, source: null, destination: address });
    if (departure.kind === "ended") ends.push(departure);
    else exits.push(exitOf(departure));
  } while (walk.chooser.advance());
  const [end] = ends;
  if (end?.kind === "ended" && end.way.end === "accepted") return own(stage, address, end.way.source);
  const refusing = findRefusing(walk, stage, address);
  if (refusing === null || (end !== undefined && !isUnrouted(stage, address))) return ODD;
  const kind = end === undefined ? "out" : "drop";
  const name = `${kind} ${exits.map(nameExit).join()} ${refusing.join()}`;
  return { name, kind, exits, sources: exits.map(({ source }) => source), refusing };
}

/** The exit of a packet that leaves. */
export function exitOf({
  egress,
  source,
}: Extract<ReturnType<typeof departPacket>, { readonly kind: "leaves" }>): Exit {
  return { link: egress.link.name, nextHop: egress.nextHop, source };
}

const linkNamesOf = memoized(({ links }: CompiledHost): readonly LinkName[] => links.map(({ name }) => name));

/** A local address is a martian source on every link. */
function own(stage: CompiledHost, address: Ip, source: Ip): Treatment {
  if (!stage.ownAddresses.has(address)) return ODD;
  const refusing = linkNamesOf(stage);
  return { name: `own ${source}`, kind: "own", exits: [], sources: [source], refusing };
}

/** A packet also ends at its sender if it is for a broadcast address, or for a local address without a loopback link. */
function isUnrouted(stage: CompiledHost, destination: Ip): boolean {
  const { kind } = lookupRoute(stage, { source: ipv4(0), destination, incoming: null, outgoing: null });
  return kind === "none" || kind === "refused";
}

/**
 * Without policy rules, source validation does not depend on the destination, so one local address represents all. null if there is
 * none.
 */
function findRefusing(walk: Walk, stage: CompiledHost, source: Ip): readonly LinkName[] | null {
  const validating = stage.links.filter(
    ({ rpFilter, link }) => rpFilter !== 0 && link.type.kind !== "loopback",
  );
  if (validating.length === 0) return [];
  const destination = [...stage.ownAddresses].find((address) => treatsAsOwn(stage, address));
  if (destination === undefined) return null;
  const packet = { source, destination, isError: false };
  const isRefused = (link: LinkName): boolean => {
    const received = receivePacket(walk, { host: 0, link }, packet);
    return received.kind !== "end" || received.end !== "accepted";
  };
  return validating.map(({ name }) => name).filter(isRefused);
}

function treatsAsOwn(stage: CompiledHost, destination: Ip): boolean {
  if (!isUnicastIp(destination)) return false;
  const found = lookupRoute(stage, { source: ipv4(0), destination, incoming: null, outgoing: null });
  return found.kind === "found" && found.route.type === "local";
}
