import type { Host, HostId, Segment, StagedHost } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import {
  buildWorld,
  evaluateExits,
  evaluateFlow,
  ownedAddresses,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { withEntries } from "./flannel-entries.js";

/** Returns what is wrong in a state of the fleet, or null. */
export type Evaluator = (state: readonly StagedHost[]) => string | null;

/** The stages to check, and unowned addresses that represent the outside world. */
export interface Evaluated {
  readonly staged: readonly StagedHost[];
  readonly segments: readonly Segment[];
  readonly outside: readonly Ip[];
  /** Flows that may break during the change. They still must not loop. */
  readonly isFree?: (from: HostId, to: Ip) => boolean;
}

/** Returns what is wrong in a state. Implements the relational invariant literally, without classes, folding or shared walks. */
export function buildEvaluator({ staged, segments, outside, isFree }: Evaluated): Evaluator {
  const targets = ownedAddresses(staged.flatMap(({ stages }) => stages));
  const asked = { targets, sizes: hasSeveralMtus(staged) ? SIZES : SIZES.slice(0, 1) };
  const first = evaluateState(
    staged.map(({ id, stages }) => ({ id, stages: stages.slice(0, 1) })),
    segments,
    asked,
  );
  const last = evaluateState(
    staged.map(({ id, stages }) => ({ id, stages: stages.slice(-1) })),
    segments,
    asked,
  );
  const ends = [0, -1].map((at) =>
    staged.map(({ id, stages }) => ({ id, stages: [stages.at(at)].filter((one) => one !== undefined) })),
  );
  const [firstExits, lastExits] = ends.map((state) => exitsOf(state, segments, outside));
  const free = new Set(
    staged.flatMap(({ id }) =>
      [...targets, ...outside]
        .filter((to) => isFree?.(id, to) === true)
        .flatMap((to) => SIZES.map((size) => flowName(id, to, size))),
    ),
  );
  return (state) => {
    for (const [flow, { exits, isLoop }] of exitsOf(state, segments, outside)) {
      const old = firstExits?.get(flow);
      const allowed = [...(old?.exits ?? []), ...(lastExits?.get(flow)?.exits ?? [])];
      if (old?.isLoop === true) continue;
      if (isLoop) return `${flow} loops`;
      if (!free.has(flow) && exits.some((exit) => !allowed.includes(exit)))
        return `${flow} leaves by ${exits.join()}`;
    }
    for (const [flow, verdicts] of evaluateState(state, segments, asked)) {
      const [old, next] = [first.get(flow) ?? [], last.get(flow) ?? []];
      if (verdicts.includes("loop") && !old.includes("loop")) return `${flow} loops`;
      const mustArrive = isDelivered(old) && isDelivered(next) && !free.has(flow);
      if (mustArrive && !isDelivered(verdicts)) return `${flow} is ${verdicts.join()}`;
    }
    return null;
  };
}

/** Adds a check: a sender that reaches a host at an address being removed must reach it throughout, at that address or a successor. */
export function followHosts(
  evaluator: Evaluator,
  { staged, segments }: Pick<Evaluated, "staged" | "segments">,
): Evaluator {
  const asked = {
    targets: ownedAddresses(staged.flatMap(({ stages }) => stages)),
    sizes: hasSeveralMtus(staged) ? SIZES : SIZES.slice(0, 1),
  };
  const [first, last] = [0, -1].map((at) =>
    evaluateState(
      staged.map(({ id, stages }) => ({ id, stages: [stages.at(at) ?? []].flat() })),
      segments,
      asked,
    ),
  );
  const moves = listMoves(staged);
  const senders = staged.flatMap(({ id }) => asked.sizes.map((size) => ({ from: id, size })));
  const owed = moves.flatMap(({ host, ip, successors }) =>
    senders.flatMap(({ from, size }) => {
      const works = (verdicts: typeof first) => (to: Ip) =>
        isDelivered(verdicts?.get(flowName(from, to, size)) ?? []);
      const next =
        successors.map((group) => group.filter(works(last))).find(({ length }) => length > 0) ?? [];
      const isKept = next.some((to) => works(first)(to) && !moves.some((move) => move.ip === to));
      return from === host || !works(first)(ip) || next.length === 0 || isKept
        ? []
        : [{ from, size, host, ips: [ip, ...next] }];
    }),
  );
  return (state) => {
    const wrong = evaluator(state);
    if (wrong !== null || owed.length === 0) return wrong;
    const verdicts = evaluateState(state, segments, asked);
    const lost = owed.find(({ from, size, host, ips }) => {
      const held = globalAddresses(state.find(({ id }) => id === host)?.stages[0]).filter(({ ip }) =>
        ips.includes(ip),
      );
      return !held.some(({ ip }) => isDelivered(verdicts.get(flowName(from, ip, size)) ?? []));
    });
    return lost === undefined ? null : `${lost.from} loses ${lost.host}`;
  };
}

/** Addresses that their only holder removes. Their successors are the link's new addresses, else all new addresses, else all addresses. */
function listMoves(
  staged: readonly StagedHost[],
): readonly { host: HostId; ip: Ip; successors: readonly (readonly Ip[])[] }[] {
  const has = (host: Host | undefined, ip: Ip): boolean => globalAddresses(host).some((one) => one.ip === ip);
  return staged.flatMap(({ id, stages }) => {
    const held = globalAddresses(stages.at(-1));
    const added = held.filter(({ ip }) => !has(stages[0], ip));
    return globalAddresses(stages[0])
      .filter(
        ({ ip }) =>
          !has(stages.at(-1), ip) && staged.filter((other) => has(other.stages[0], ip)).length === 1,
      )
      .map(({ ip, link }) => {
        const groups = [added.filter((one) => one.link === link), added, held];
        return { host: id, ip, successors: groups.map((group) => group.map((one) => one.ip)) };
      });
  });
}

function globalAddresses(host: Host | undefined): Host["addresses"] {
  return host?.addresses.filter(({ scope }) => scope === "global") ?? [];
}

function worldOf(state: readonly StagedHost[], segments: readonly Segment[]): World {
  const hosts = withEntries(state.flatMap(({ stages }) => stages));
  return buildWorld(
    hosts.map((host) => ({ id: host.id, stages: [host] })),
    segments,
  );
}

/** Where each host's packets to the world outside end. */
function exitsOf(
  state: readonly StagedHost[],
  segments: readonly Segment[],
  outside: readonly Ip[],
): ReadonlyMap<string, { readonly exits: readonly string[]; readonly isLoop: boolean }> {
  const world = worldOf(state, segments);
  return new Map(
    state.flatMap(({ id }, host) =>
      outside.map((to) => {
        const isLoop = evaluateFlow(world, { host, to }, false).verdicts.includes("loop");
        const exits = evaluateExits(world, { host, to }).map((exit) => (exit === "self" ? id : exit));
        return [`${id} ${to}`, { exits, isLoop }] as const;
      }),
    ),
  );
}

function isDelivered(verdicts: readonly Verdict[]): boolean {
  return String(verdicts) === "delivered";
}

function evaluateState(
  state: readonly StagedHost[],
  segments: readonly Segment[],
  { targets, sizes }: { readonly targets: readonly Ip[]; readonly sizes: readonly Size[] },
): ReadonlyMap<string, readonly Verdict[]> {
  const world = worldOf(state, segments);
  return new Map(
    state.flatMap(({ id }, host) =>
      targets.flatMap((to) =>
        sizes.map((size) => {
          const key = size === "small" ? { host, to } : { host, to, size };
          return [flowName(id, to, size), evaluateFlow(world, key, false).verdicts] as const;
        }),
      ),
    ),
  );
}

type Size = "small" | "full";
const SIZES: readonly Size[] = ["small", "full"];

function flowName(from: HostId, to: Ip, size: Size): string {
  return size === "small" ? `${from} ${to}` : `${from} ${to} in full size`;
}

/** If all links have the same MTU, packet size makes no difference. */
function hasSeveralMtus(staged: readonly StagedHost[]): boolean {
  const links = staged.flatMap(({ stages }) => stages.flatMap((stage) => stage.links));
  return new Set(links.filter(({ type }) => type.kind !== "loopback").map(({ mtu }) => mtu)).size > 1;
}

/** Every combination of stages. */
export function allStates(staged: readonly StagedHost[]): readonly (readonly StagedHost[])[] {
  return staged.reduce<readonly (readonly StagedHost[])[]>(
    (states, { id, stages }) =>
      states.flatMap((state) => stages.map((stage) => [...state, { id, stages: [stage] }])),
    [[]],
  );
}

/** Whether a path of good states leads from start to finish, one operation on one host at a time. */
export function hasSafeOrder(staged: readonly StagedHost[], evaluator: Evaluator): boolean {
  const seen = new Set<string>();
  const open = [staged.map(() => 0)];
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    const done = at;
    if (seen.has(done.join())) continue;
    seen.add(done.join());
    const state = staged.map(({ id, stages }, host) => ({
      id,
      stages: stages.slice(done[host], (done[host] ?? 0) + 1),
    }));
    if (evaluator(state) !== null) continue;
    if (done.every((stage, host) => stage === (staged[host]?.stages.length ?? 1) - 1)) return true;
    open.push(
      ...done.flatMap((stage, host) =>
        stage + 1 < (staged[host]?.stages.length ?? 1) ? [done.with(host, stage + 1)] : [],
      ),
    );
  }
  return false;
}
