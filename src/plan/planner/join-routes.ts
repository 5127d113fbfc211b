import {
  everyStage,
  firstPlace,
  type Host,
  type HostId,
  isSameList,
  LOCAL_TABLE,
  memoized,
  type Route,
  type StagedHost,
  soleRouteChange,
} from "#model/index.js";
import { comparePrefixes, contains, type Ip, overlaps, type Prefix } from "#model/ip/index.js";
import type { PhaseQuestion } from "#plan/search/index.js";
import { hasSameParts } from "./one-family.js";
import { findUsedAddresses } from "./used-addresses.js";

type Hosts = Pick<PhaseQuestion, "hosts" | "whole">;

/** The hosts of a question without the stages between independent routes. */
export interface JoinedHosts extends Hosts {
  /** Of the hosts that have fewer stages now. */
  readonly joinings: ReadonlyMap<HostId, Joining>;
}

/** Stages are numbered over the host's whole change. */
export interface Joining {
  /** The stages that remain, ascending. */
  readonly kept: readonly number[];
  readonly networks: Networks;
}

/** For each stage, the network of the one route in which it differs from the stage before, if only flows to that network can tell. */
type Networks = readonly (Prefix | null)[];

/** A host with fewer route commands costs too little to search the fleet for its addresses. */
const MANY = 16;

/**
 * Makes one stage of consecutive commands for independent routes: their networks overlap neither each other nor `findUsedAddresses`. A
 * flow then meets at most one of them, so it sees each stage between as the one before all of them or the one after. The first and last
 * stage of each phase remain. The question must be about one family.
 */
export function joinRoutes({ hosts, whole }: Hosts): JoinedHosts {
  const all = findNetworks(whole);
  const joinings = new Map<HostId, Joining>();
  if (all.size === 0 || !hosts.every((host, index) => isPartOf(host, whole[index])))
    return { hosts, whole, joinings };
  const lives = whole.map((life, index) => {
    const [host = life, found] = [hosts[index], all.get(life.id)];
    if (found === undefined) return life;
    const own = host.way ? life : { id: life.id, stages: life.stages };
    const networks = found.slice(-everyStage(own).length);
    joinings.set(life.id, {
      networks,
      kept: chooseStages(networks, new Set([host, own].flatMap(boundariesOf))),
    });
    return own;
  });
  const join = (host: StagedHost): StagedHost => keepStages(host, joinings.get(host.id)?.kept);
  return { hosts: hosts.map(join), whole: lives.map(join), joinings };
}

/** For each stage, the number among the remaining stages of one that treats flows to this address alike. */
export function numberJoined({ kept, networks }: Joining, to: Ip): readonly number[] {
  let [next, number] = [0, 0];
  return networks.map((network, stage) => {
    if (stage === kept[next]) number = next++;
    else if (network !== null && contains(network, to)) number = next;
    return number;
  });
}

const findNetworks = memoized((whole: Hosts["whole"]): ReadonlyMap<HostId, Networks> => {
  const busy = whole.filter(
    ({ way }) => way && way.operations.filter((each) => "route" in each).length >= MANY,
  );
  const addresses = busy.length === 0 ? null : findUsedAddresses(whole.flatMap(everyStage));
  if (addresses === null) return new Map();
  const used: Prefix[] = [];
  // A network sorts before those inside it.
  for (const network of addresses.toSorted(comparePrefixes))
    if (placeAmong(used, network) >= 0) used.push(network);
  const networksOf = (stages: readonly Host[]): Networks =>
    stages.map((stage, at) => {
      const network = changedNetwork(stages[at - 1] ?? stage, stage);
      return network !== null && placeAmong(used, network) >= 0 ? network : null;
    });
  const found = busy.map((host) => [host.id, networksOf(everyStage(host))] as const);
  return new Map(found.filter(([, networks]) => networks.filter(Boolean).length >= MANY));
});

/** A network's place in a sorted list of disjoint ones, or -1 if it overlaps one. */
function placeAmong(sorted: readonly Prefix[], network: Prefix): number {
  const place = firstPlace(sorted, (other) => comparePrefixes(other, network) > 0);
  return [sorted[place - 1], sorted[place]].some((other) => other && overlaps(other, network)) ? -1 : place;
}

function changedNetwork(before: Host, after: Host): Prefix | null {
  const change = soleRouteChange(before.routes, after.routes);
  if (change === null || !hasSameParts({ ...before, routes: after.routes }, after)) return null;
  const isPlain =
    change.added.every((route) => actsOnlyByLookups(route, before)) &&
    change.removed.every((route) => actsOnlyByLookups(route, after));
  return isPlain ? change.route.destination : null;
}

/**
 * Local and source-specific routes change how all sources are validated. Without `shared_media`, a redirect is accepted only to the
 * gateway of some route; net/ipv4/route.c, __ip_do_redirect.
 */
function actsOnlyByLookups({ type, table, from, gateway, link }: Route, without: Host): boolean {
  if (type === "local" || table === LOCAL_TABLE || from !== undefined) return false;
  return (
    without.sysctls.get("conf.all.shared_media") !== 0 ||
    without.routes.some((other) => other.gateway === gateway && other.link === link)
  );
}

function isPartOf(host: StagedHost, life: StagedHost | undefined): boolean {
  if (life?.id !== host.id) return false;
  const own = everyStage(host);
  return isSameList(own, (host.way ? everyStage(life) : life.stages).slice(0, own.length));
}

function boundariesOf({ stages, way }: StagedHost): readonly number[] {
  const start = way?.left.length ?? 0;
  return [0, ...(way?.starts ?? []), start, start + stages.length - 1];
}

function chooseStages(networks: Networks, boundaries: ReadonlySet<number>): readonly number[] {
  let joined: Prefix[] = [];
  return [...networks.keys()].filter((stage) => {
    const [own, next] = [networks[stage], networks[stage + 1]];
    if (own) joined.splice(placeAmong(joined, own), 0, own);
    const isKept = !own || !next || boundaries.has(stage) || placeAmong(joined, next) < 0;
    if (isKept) joined = [];
    return isKept;
  });
}

/** The last of the joined commands stands for all, because none clears a cache. */
function keepStages(host: StagedHost, kept: readonly number[] | undefined): StagedHost {
  if (kept === undefined) return host;
  const [{ id, way }, all] = [host, everyStage(host)];
  const stages = kept.flatMap((stage) => all[stage] ?? []);
  if (way === undefined) return { id, stages };
  const first = kept.indexOf(way.left.length);
  const operations = kept.flatMap((stage) => way.operations[stage - 1] ?? []);
  const starts = way.starts.map((stage) => kept.indexOf(stage));
  return {
    id,
    stages: stages.slice(first),
    way: { ...way, operations, starts, left: stages.slice(0, first) },
  };
}
