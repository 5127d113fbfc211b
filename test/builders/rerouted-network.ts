import { isDeepStrictEqual } from "node:util";
import type { Host, Operation, Segment, StagedHost } from "#model/index.js";
import { type Ip, isLoopbackIp } from "#model/ip/index.js";
import { type HostSketch, ip, type LinkSketch } from "./fleet-builder.js";
import { buildStaged } from "./random-network.js";
import { seededNumbers } from "./seeded-numbers.js";

/** A routed network and the phases of a change to it. Each phase lists every host's possible stages and the history that leads to them. */
export interface Rerouted {
  readonly segments: readonly Segment[];
  readonly whole: readonly StagedHost[];
  readonly phases: readonly (readonly StagedHost[])[];
  /** All addresses of all stages, and one of no host. */
  readonly targets: readonly Ip[];
}

/** An address behind the default routes. */
export const OUTSIDE = ip("198.51.100.9");

/**
 * Up to five hosts on segments of two or three, with shortest-path routes. Stages redirect routes, remove them or give them two next
 * hops; in half of the networks they also change addresses, MTUs and sysctls. Some hosts validate sources, accept redirects or have a
 * neighbour entry.
 */
export function reroutedNetwork(seed: number): Rerouted {
  const numbers = seededNumbers(seed, MOST_ROLLS);
  const roll: Roll = (below) => (numbers.pop() ?? 0) % below;
  const segments = setUpSegments(roll);
  const count = Math.max(...segments.flat()) + 1;
  const fleet = { segments, roll, isCalm: roll(2) === 0, hasMtus: roll(2) === 0 };
  const staged = buildStaged(Array.from({ length: count }, (_, host) => sketchStages(fleet, host)));
  const whole = staged.hosts.map(({ id, stages }) => ({ id, stages: shareParts(stages.map(joinNextHops)) }));
  const owned = whole.flatMap(({ stages }) =>
    stages.flatMap(({ addresses }) => addresses.map(({ ip }) => ip)),
  );
  const targets = [...new Set(owned.filter((address) => !isLoopbackIp(address))), OUTSIDE];
  return { segments: staged.segments, whole, phases: cutPhases(whole, roll), targets };
}

const MOST_ROLLS = 256;

type Roll = (below: number) => number;

interface Fleet {
  /** The hosts of each segment. */
  readonly segments: readonly (readonly number[])[];
  readonly roll: Roll;
  readonly isCalm: boolean;
  readonly hasMtus: boolean;
}

function setUpSegments(roll: Roll): readonly (readonly number[])[] {
  const segments = [[0, 1]];
  const count = 3 + roll(3);
  for (let host = 2; host < count; host += 1) {
    const shared = roll(2) === 0 ? segments.find(({ length }) => length === 2) : undefined;
    if (shared === undefined) segments.push([roll(host), host]);
    else shared.push(host);
  }
  return roll(2) === 0 ? [...segments, [0, count - 1]] : segments;
}

function sketchStages(fleet: Fleet, host: number): readonly HostSketch[] {
  const stages = [sketchHost(fleet, host)];
  for (let more = fleet.roll(3); more > 0; more -= 1) {
    const last = stages.at(-1) ?? {};
    stages.push(fleet.isCalm || fleet.roll(2) === 0 ? reroute(fleet, host, last) : alter(fleet, last));
  }
  return stages;
}

function sketchHost(fleet: Fleet, host: number): HostSketch {
  const { segments, roll, hasMtus } = fleet;
  const own = [...segments.keys()].filter((segment) => segments[segment]?.includes(host));
  const links = own.map((segment): readonly [string, LinkSketch] => {
    const mtu = hasMtus && (segment === 1 || roll(8) === 0) ? 1400 : 1500;
    return [`e${segment}`, { on: `s${segment}`, addresses: [`10.0.${segment}.${host + 1}/24`], mtu }];
  });
  const far = [...segments.keys()].filter((segment) => !own.includes(segment));
  const routes = far.map((segment) => `10.0.${segment}.0/24 ${nearestWay(fleet, host, segment)}`);
  const [stale = 0] = own;
  const entry = `10.0.${stale}.${1 + roll(3)} lladdr 02:00:00:00:0${roll(3)}:01 dev e${stale} nud stale`;
  return {
    links: Object.fromEntries(links),
    routes: roll(3) === 0 ? routes : [...routes, `default ${anyWay(fleet, host)}`],
    neighbours: roll(10) === 0 ? [entry] : [],
    sysctls: {
      ip_forward: Number(own.length > 1 || roll(2) === 0),
      "conf.all.rp_filter": Math.max(0, roll(7) - 4),
      "conf.all.arp_ignore": Math.max(0, roll(12) - 9),
    },
  };
}

function waysOf({ segments }: Fleet, host: number): readonly (readonly [other: number, way: string])[] {
  return segments.flatMap((hosts, segment) =>
    hosts.includes(host)
      ? hosts
          .filter((other) => other !== host)
          .map((other) => [other, `via 10.0.${segment}.${other + 1} dev e${segment}`] as const)
      : [],
  );
}

function anyWay(fleet: Fleet, host: number): string {
  const ways = waysOf(fleet, host);
  return ways[fleet.roll(ways.length)]?.[1] ?? "";
}

function nearestWay(fleet: Fleet, host: number, segment: number): string {
  const reached = new Set(fleet.segments[segment]);
  for (const near of reached) {
    const way = waysOf(fleet, host).find(([other]) => other === near);
    if (way !== undefined) return way[1];
    for (const [other] of waysOf(fleet, near)) reached.add(other);
  }
  return anyWay(fleet, host);
}

function reroute(fleet: Fleet, host: number, last: HostSketch): HostSketch {
  const routes = last.routes ?? [];
  const at = fleet.roll(routes.length + 1);
  const to = routes[at]?.split(" ")[0] ?? "198.51.100.0/24";
  const others = routes.filter((route) => !route.startsWith(`${to} `));
  const way = `${to} ${anyWay(fleet, host)}`;
  const choices = [[], [way], [way], [way], [way, `${to} ${anyWay(fleet, host)} metric ${SECOND_HOP}`]];
  return { ...last, routes: [...others, ...(choices[fleet.roll(choices.length)] ?? [])] };
}

/** The metric of a route that stands for the second next hop of the one before it. */
const SECOND_HOP = 7;

function joinNextHops(host: Host): Host {
  const routes = host.routes.flatMap((route, at) => {
    const next = host.routes[at + 1];
    if (next?.metric !== SECOND_HOP) return route.metric === SECOND_HOP ? [] : [route];
    const nextHops = [route, next].map(({ gateway, link }) => ({ gateway, link, isOnlink: false }));
    return [{ ...route, nextHops }];
  });
  return { ...host, routes };
}

function alter({ roll }: Fleet, last: HostSketch): HostSketch {
  const links = Object.entries(last.links ?? {});
  const [name = "e0", link = {}] = links[roll(links.length)] ?? [];
  const address = `10.0.${name.slice(1)}.${1 + roll(6)}/24`;
  const withLink = (change: LinkSketch): HostSketch => ({
    ...last,
    links: { ...last.links, [name]: { ...link, ...change } },
  });
  const keys = ["ip_forward", "conf.all.rp_filter", "icmp_echo_ignore_all"];
  const key = keys[roll(keys.length)] ?? "";
  const changes = [
    withLink({ addresses: [address] }),
    withLink({ addresses: [...new Set([...(link.addresses ?? []), address])] }),
    withLink({ mtu: [1300, 1398, 9000][roll(3)] ?? 1500 }),
    { ...last, sysctls: { ...last.sysctls, [key]: Number(!last.sysctls?.[key]) } },
  ];
  return changes[roll(changes.length)] ?? last;
}

/** As operations do, a stage shares with the one before it what has not changed. */
function shareParts(stages: readonly Host[]): readonly Host[] {
  const shared: Host[] = [];
  for (const stage of stages) {
    const last = shared.at(-1) ?? stage;
    const part = <K extends keyof Host>(key: K): Host[K] =>
      (isDeepStrictEqual(last[key], stage[key]) ? last : stage)[key];
    const routes = stage.routes.map(
      (route) => last.routes.find((old) => isDeepStrictEqual(old, route)) ?? route,
    );
    shared.push({
      ...last,
      routes,
      links: part("links"),
      addresses: part("addresses"),
      sysctls: part("sysctls"),
    });
  }
  return shared;
}

const KEEPS_CACHES: Operation = { kind: "sysctl", key: "ip_forward", value: 1 };
const FLUSH: Operation = { kind: "route-cache-flush" };

/** Three phases and the end. */
function cutPhases(whole: readonly StagedHost[], roll: Roll): readonly (readonly StagedHost[])[] {
  const hosts = whole.map(({ id, stages }) => {
    const operations = stages.slice(1).map(() => (roll(6) === 0 ? FLUSH : KEEPS_CACHES));
    const phases = operations.map(() => roll(3));
    const starts = [0, 1, 2, 3, 4].map((phase) => phases.filter((at) => at < phase).length);
    return { id, stages, operations, starts };
  });
  return [0, 1, 2, 3].map((phase) =>
    hosts.map(({ id, stages, operations, starts }) => {
      const [from = 0, to = 0] = starts.slice(phase);
      const way = { operations, left: stages.slice(0, from), starts: starts.slice(0, phase + 1) };
      return { id, stages: stages.slice(from, to + 1), ...(operations.length === 0 ? {} : { way }) };
    }),
  );
}
