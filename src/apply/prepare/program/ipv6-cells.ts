import type { RunProgram } from "#apply/engine/index.js";
import {
  type Cell,
  type CellReading,
  cached,
  type HostId,
  hostId,
  type Ipv6Setting,
  type Snapshot,
} from "#model/index.js";
import { formatIPv6Network, isLinkLocalIPv6, parseIPv6Cidr } from "#model/ip/index.js";
import { type HostIpv6, ipv6ByPhase } from "#plan/file/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** What of a plan says which addresses of IPv6 there are when. */
type Ipv6Plan = Pick<ReadyPlan, "plan" | "ends" | "changes" | "phases" | "states">;

/** A static address that can be asked, and the network in which it can be without a router. */
interface OwnAddress {
  readonly host: HostId;
  readonly address: string;
  readonly network: string;
}

/** Beyond this many pairs each host asks only some of the others. */
const MAX_PAIRS = 20_000;

/**
 * The addresses of IPv6 that hosts have before the change, each asked by the hosts that have one themselves: what is measured before the
 * first phase, since no model says what works.
 */
export function findIpv6Cells(ready: Ipv6Plan, { hosts }: Pick<RunProgram, "hosts">): readonly Cell[] {
  const now = new Set(addressesAt(ready, 0).map(({ address }) => address));
  return choosePairs(ready, hosts)
    .filter(({ to }) => now.has(to))
    .map((pair) => ({ ...pair, expected: "any" }));
}

/**
 * Adds them to what the gates expect: what answered before answers after, a new address answers to its neighbours, and one that is gone to
 * nobody. On the way only neighbours are expected to reach each other: a router may be behind or ahead.
 */
export function expectIpv6(
  program: RunProgram,
  ready: Ipv6Plan,
  readings: readonly CellReading[],
): RunProgram {
  const pairs = choosePairs(ready, program.hosts);
  if (pairs.length === 0) return program;
  const worked = new Set(
    readings.flatMap(({ cell, observed }) => (observed === "delivered" ? [`${cell.from} ${cell.to}`] : [])),
  );
  const expect = buildExpectation(ready, worked);
  const cellsAt = (phase: number): readonly Cell[] =>
    pairs.map((pair) => ({ ...pair, expected: expect(pair, phase) }));
  return {
    ...program,
    baseline: [...program.baseline, ...cellsAt(0)],
    phases: program.phases.map((phase) => ({
      ...phase,
      expected: [...phase.expected, ...cellsAt(phase.number)],
    })),
  };
}

type Pair = Pick<Cell, "from" | "to">;

function buildExpectation(
  ready: Ipv6Plan,
  worked: ReadonlySet<string>,
): (pair: Pair, phase: number) => Cell["expected"] {
  const states = Array.from({ length: ready.plan.phases.length + 1 }, (_, phase) =>
    addressesAt(ready, phase),
  );
  const old = new Map((states[0] ?? []).map((own) => [own.address, own]));
  const reaches = (from: HostId, host: HostId): boolean => {
    const known = [...old.values()].filter((own) => own.host === host);
    return known.length === 0 || known.some(({ address }) => worked.has(`${from} ${address}`));
  };
  return ({ from, to }, phase) => {
    const own = states[phase] ?? [];
    const owner = own.find(({ address }) => address === to);
    if (owner === undefined) return "lost";
    const isNear = own.some(({ host, network }) => host === from && network === owner.network);
    if (!old.has(to)) return isNear && reaches(from, owner.host) ? "delivered" : "any";
    const isSettled = isNear || phase === 0 || phase === states.length - 1;
    return isSettled && worked.has(`${from} ${to}`) ? "delivered" : "any";
  };
}

/** What hosts have once so many phases are over; what is on a link without a cable answers to nobody. */
function addressesAt(ready: Ipv6Plan, phase: number): readonly OwnAddress[] {
  return (ready.plan.ipv6 ?? []).flatMap((each) => {
    const host = hostId(each.host);
    const steps = cached(STEPS, each, () => ipv6ByPhase(each, ready));
    const done = steps.findLast(({ index }) => index < phase);
    const { before, after } = ready.ends;
    const snapshot = done === undefined ? before : done === steps.at(-1) ? after : ready.states[phase];
    const links = workingLinks(snapshot ?? after, host);
    return (done?.held ?? each.before).flatMap((setting) =>
      links.has(setting.link) ? readOwn(host, setting) : [],
    );
  });
}

/** They are asked for once for each phase. */
const STEPS = new WeakMap<HostIpv6, ReturnType<typeof ipv6ByPhase>>();

function workingLinks(snapshot: Snapshot, host: HostId): ReadonlySet<string> {
  const links = snapshot.hosts.get(host)?.links ?? [];
  return new Set(links.flatMap(({ name, isUp, hasCarrier }) => (isUp && hasCarrier ? [name] : [])));
}

function readOwn(host: HostId, setting: Ipv6Setting): readonly OwnAddress[] {
  if (setting.kind !== "address") return [];
  const cidr = parseIPv6Cidr(`${setting.address}/${setting.length}`);
  if (cidr === null || isLinkLocalIPv6(cidr.address)) return [];
  return [{ host, address: setting.address, network: formatIPv6Network(cidr) }];
}

/** Hosts without IPv6 of their own are not asked: theirs may be switched off. */
function choosePairs(ready: Ipv6Plan, hosts: readonly HostId[]): readonly Pair[] {
  const all = Array.from({ length: ready.plan.phases.length + 1 }, (_, phase) =>
    addressesAt(ready, phase),
  ).flat();
  const owners = new Map(all.map(({ address, host }) => [address, host]));
  const having = new Set(owners.values());
  const askers = hosts.filter((host) => having.has(host));
  const most = Math.max(1, Math.floor(MAX_PAIRS / Math.max(1, owners.size)));
  return [...owners].flatMap(([to, host]) => {
    const start = Math.max(0, askers.indexOf(host));
    const some = [...askers.slice(start), ...askers.slice(0, start)].slice(0, most);
    return some.map((from) => ({ from, to }));
  });
}
