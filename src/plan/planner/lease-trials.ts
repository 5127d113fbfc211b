import {
  addTo,
  distinctBy,
  type Host,
  type HostId,
  type LinkName,
  LOCAL_TABLE,
  leasesOf,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import {
  contains,
  formatPrefix,
  type Ip,
  ipv4,
  offsetIp,
  type Prefix,
  prefix,
  prefixKey,
  spanOf,
} from "#model/ip/index.js";
import { buildWires, type Hearer } from "#simulate/boot/index.js";
import { compileHost } from "#simulate/dataplane/index.js";

/** A possible lease. The address is a placeholder for all addresses that the fleet's routes and rules treat the same. */
export interface LeaseSample {
  readonly host: HostId;
  readonly link: LinkName;
  readonly ip: Ip;
  readonly length: number;
  readonly router: Ip | null;
}

/** One sample for each lease that is tried. */
export type LeaseTrial = readonly LeaseSample[];

/** Each trial costs as much as the proof of a plan. */
const MAX_TRIALS = 32;

/** For a wire on which no host has an address; RFC 2544. */
const NOWHERE = prefix(ipv4(0xc6120000), 16);

/** The hosts with a lease that a plan tries. */
export function findTriedHosts({ hosts }: Snapshot): readonly HostId[] {
  return [...hosts.values()].flatMap((host) => (triedLinks(host).length > 0 ? host.id : []));
}

/** Trials that give each lease every combination of address kind and router on its wire once; null if that needs too many. */
export function findTrials(before: Snapshot, staged: readonly StagedHost[]): readonly LeaseTrial[] | null {
  const { hearersOf } = buildWires(before);
  const stages = staged.flatMap((host) => host.stages);
  const owned = new Set(stages.flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
  const gateways = new Set(stages.flatMap(({ routes }) => routes.flatMap(({ gateway }) => gateway ?? [])));
  const fleet = { before, owned, gateways, prefixes: distinctBy(stages.flatMap(prefixesOf), prefixKey) };
  const leases = staged.flatMap(({ id: host, stages: [now, ...later] }) =>
    (now === undefined ? [] : triedLinks(now)).map((link) => {
      const offers = findOffers(hearersOf(host, link), fleet, later.length > 0);
      return { host, link, offers, left: new Set(offers) };
    }),
  );
  const trials: LeaseTrial[] = [];
  while (leases.some(({ left }) => left.size > 0)) {
    if (trials.length === MAX_TRIALS) return null;
    const taken = new Set<Ip>();
    const trial = leases.flatMap(({ host, link, offers, left }) => {
      const isFree = (ip: Ip): boolean => !taken.has(ip);
      const offer = [...left, ...offers].find(({ addresses }) => addresses.some(isFree));
      const ip = offer?.addresses.find(isFree);
      if (offer === undefined || ip === undefined) return [];
      left.delete(offer);
      taken.add(ip);
      return { host, link, ip, length: offer.length, router: offer.router };
    });
    trials.push(trial);
  }
  return trials.length === 0 ? [[]] : trials;
}

function triedLinks(host: Host): readonly LinkName[] {
  return [...new Set(leasesOf(host).flatMap(({ link, isTried }) => (isTried ? link : [])))];
}

function prefixesOf({ routes, rules }: Host): readonly Prefix[] {
  return [
    ...routes.flatMap(({ table, destination }) => (table === LOCAL_TABLE ? [] : destination)),
    ...rules.flatMap(({ from, to }) => [from ?? [], to ?? []].flat()),
  ];
}

interface Known {
  readonly before: Snapshot;
  readonly owned: ReadonlySet<Ip>;
  readonly gateways: ReadonlySet<Ip>;
  readonly prefixes: readonly Prefix[];
}

interface Offer extends Pick<LeaseSample, "length" | "router"> {
  readonly addresses: readonly Ip[];
}

/** A changing host may also be a gateway that the fleet knows only by address. */
function findOffers(hearers: readonly Hearer[], fleet: Known, isMoving: boolean): readonly Offer[] {
  const heard = hearers.flatMap(({ addresses }) => addresses.filter(({ length }) => length < 31));
  const connected = heard.map(({ ip, length }) => prefix(ip, length));
  const networks = distinctBy(connected, prefixKey);
  return (networks.length === 0 ? [NOWHERE] : networks).flatMap((network) => {
    const routers =
      network === NOWHERE ? [offsetIp(NOWHERE.address, 1)] : findRouters(hearers, network, fleet);
    const strangers = [...fleet.gateways].filter(
      (ip) => isMoving && contains(network, ip) && !fleet.owned.has(ip) && !routers.includes(ip),
    );
    const kinds = [...splitNetwork(network, fleet), ...strangers.map((ip) => [ip])];
    return kinds.flatMap((addresses) =>
      (routers.length === 0 ? [null] : routers).map((router) => ({
        addresses,
        length: network.length,
        router,
      })),
    );
  });
}

/** The neighbours' default gateways, and the neighbours that forward and have no gateway there. */
function findRouters(hearers: readonly Hearer[], network: Prefix, { before }: Known): readonly Ip[] {
  const found = hearers.flatMap(({ host: id, link, addresses }) => {
    const host = before.hosts.get(id);
    if (host === undefined) return [];
    const used = host.routes.flatMap(({ destination, gateway }) =>
      destination.length === 0 && gateway !== null && contains(network, gateway) ? gateway : [],
    );
    const isRouter = used.length === 0 && compileHost(host).linkByName.get(link)?.forwards === true;
    return isRouter ? addresses.flatMap(({ ip }) => (contains(network, ip) ? ip : [])) : used;
  });
  return [...new Set(found)];
}

/** This many addresses from one range are enough for all leases on a wire. */
const MAX_SAMPLES = 1024;

/** The free addresses of a network, the highest first, in groups that lie in the same prefixes. */
function splitNetwork(network: Prefix, { prefixes, owned, gateways }: Known): readonly (readonly Ip[])[] {
  const inner = prefixes.filter(
    ({ address, length }) => length > network.length && contains(network, address),
  );
  const [low, high] = [spanOf(network).from + 1, spanOf(network).to];
  const edges = inner
    .map(spanOf)
    .flatMap(({ from, to }) => [from, to + 1])
    .filter((at) => at > low && at < high);
  const cuts = [...new Set([low, high, ...edges])].sort((one, other) => other - one);
  const groups = new Map<string, Ip[]>();
  for (const [index, start] of cuts.slice(1).entries()) {
    const end = cuts[index] ?? start;
    const key = inner
      .filter((each) => contains(each, ipv4(start)))
      .map(formatPrefix)
      .join();
    for (let at = end - 1; at >= Math.max(start, end - MAX_SAMPLES); at -= 1) {
      if (!owned.has(ipv4(at)) && !gateways.has(ipv4(at))) addTo(groups, key, ipv4(at));
    }
  }
  return [...groups.values()];
}
