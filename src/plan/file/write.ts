import { renderSnapshot } from "#formats/iproute2/index.js";
import {
  changeViews,
  type Fleet,
  foldOverlays,
  groupBy,
  hasNoLogin,
  type Invariant,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { formatIp, formatPrefix, isIPv6 } from "#model/ip/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { type MeasuredFlow, type PlanOutcome, settleEnds } from "#plan/planner/index.js";
import type { ClientInUse } from "./clients-in-use.js";
import type { DownHost } from "./down-hosts.js";
import { encodeWork } from "./encode-phases.js";
import type { Gap } from "./gaps.js";
import { type OrderFacts, orderGuarded } from "./guarded-order.js";
import type { GuardedGap, GuardedStep } from "./guarded-schema.js";
import { isOpening } from "./guarded-steps.js";
import { batchEarlySteps, findVipHolders } from "./opening-batches.js";
import type { PeerInUse } from "./peers-in-use.js";
import type { Caveat, ChangedFile, PlanFile } from "./schema.js";
import { seal } from "./seal.js";
import { storeCluster } from "./stored-clusters.js";
import { buildOverlayWriter } from "./stored-overlays.js";
import { storeRules } from "./stored-rules.js";
import { encodeUnmodelled } from "./stored-unmodelled.js";

/** What a plan is made of besides the phases. */
export interface PlanContext {
  readonly version: string;
  readonly fleet: Fleet | null;
  readonly from: string;
  readonly to: string;
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly assumptions: readonly string[];
  readonly caveats?: readonly Caveat[];
  readonly quorums?: readonly Quorum[] | undefined;
  readonly gaps?: readonly Gap[];
  readonly down?: readonly DownHost[];
  readonly peersInUse?: readonly PeerInUse[];
  readonly clientsInUse?: readonly ClientInUse[];
  readonly findings?: Readonly<NonNullable<PlanFile["findings"]>>;
  readonly unmended?: readonly string[];
  readonly commits?: PlanFile["commits"];
  readonly readWith?: PlanFile["readWith"];
  readonly snapshot?: string;
  readonly fleetFile?: PlanFile["fleetFile"];
  readonly unreadFiles?: PlanFile["unreadFiles"];
  /** The changed configuration files; missing if unknown, as between snapshots. */
  readonly files?: readonly ChangedFile[];
  /** The steps that follow the proved phases, in any order. */
  readonly guarded?: readonly GuardedStep[];
  readonly guardedGaps?: readonly GuardedGap[];
  readonly vrrp?: readonly VrrpInstance[] | undefined;
}

/** Makes the plan file of a plan, with its digest. */
export function buildPlanFile(
  outcome: Extract<PlanOutcome, { readonly kind: "proved" | "nothing-to-do" }>,
  context: PlanContext,
): PlanFile {
  const isProved = outcome.kind === "proved";
  const clusters = context.fleet?.clusters ?? [];
  const ends = settleEnds(context);
  const before = tellOwners(foldOverlays(ends.before), clusters);
  const after = tellOwners(foldOverlays(ends.after), clusters);
  const overlays = buildOverlayWriter(before, after);
  const work = isProved ? encodeWork(outcome, context.fleet, overlays) : { helpers: [], phases: [] };
  const body = {
    schemaVersion: 1,
    tool: { name: "pointsman", version: context.version },
    fleet: context.fleet?.name ?? "",
    from: context.from,
    to: context.to,
    result: outcome.kind,
    strategy: isProved ? outcome.strategy : null,
    assumptions: context.assumptions,
    ...(context.fleet?.assumptions.length ? { fleetAssumptions: context.fleet.assumptions } : {}),
    ...encodeRemarks(context),
    operator: context.fleet?.operator ?? null,
    clusters: clusters.map(storeCluster),
    invariants: (context.fleet?.invariants ?? []).map(encodeInvariant),
    ...(isProved && encodeMeasured(outcome.change.measured)),
    hosts: (context.fleet?.hosts ?? []).map((host) => ({
      name: host.id,
      role: host.role,
      os: host.os,
      ssh: host.ssh,
      ...(hasNoLogin(host) ? { device: true } : {}),
    })),
    ...work,
    files: context.files ?? [],
    network: { before: encodeSnapshot(before), after: encodeSnapshot(after) },
    ...overlays.stored,
    ...storeRules(before, after),
    unmodelled: { before: encodeUnmodelled(before), after: encodeUnmodelled(after) },
  };
  const guarded = encodeGuarded(context, { plan: body, before }, body.phases.length);
  return seal({ ...body, ...guarded, ...encodePeers(context, isProved) });
}

/** A plan without steps has no gates. */
function encodePeers(context: PlanContext, isProved: boolean): object {
  const { peersInUse = [], clientsInUse = [], guarded = [] } = context;
  const hosts = new Set(guarded.flat().map(({ host }) => host));
  const clients = clientsInUse.filter(({ host }) => hosts.has(host));
  return {
    ...(peersInUse.length > 0 && (isProved || guarded.length > 0) && { peersInUse }),
    ...(clients.length > 0 && { clientsInUse: clients }),
  };
}

function encodeGuarded(context: PlanContext, facts: OrderFacts, proved: number): object {
  const { guarded = [], guardedGaps = [], gaps = [], fleet, vrrp } = context;
  if (guarded.length === 0) return {};
  const first = proved === 0 ? [] : batchEarlySteps(guarded.filter(isOpening), context);
  const between = guarded
    .filter(({ inPhase }) => inPhase !== undefined)
    .sort((a, b) => (a.inPhase ?? 0) - (b.inPhase ?? 0));
  const rest = guarded.filter((step) => !between.includes(step) && (first.length === 0 || !isOpening(step)));
  const batches = orderGuarded(rest, facts, findVipHolders(fleet, facts.before));
  const more = guardedGaps.map(({ pass, phase, ...gap }) => {
    const ofPass = batches.filter(([step]) => step?.pass === pass);
    const [own = []] = [
      ...ofPass.filter((batch) => batch.some(({ host }) => gap.hosts.includes(host))),
      ...ofPass,
    ];
    return { ...gap, phase: phase ?? proved + 1 + batches.indexOf(own) };
  });
  const stored = {
    batches,
    ...(first.length > 0 && { first }),
    ...(between.length > 0 && { between }),
    ...(vrrp && { vrrp }),
  };
  return {
    result: "guarded",
    guarded: stored,
    ...(more.length > 0 && { gaps: inPhaseOrder([...gaps, ...more], proved) }),
  };
}

/** A gap without a phase comes when the proved phases end. */
function inPhaseOrder(gaps: readonly Gap[], proved: number): readonly Gap[] {
  return gaps.toSorted((one, other) => (one.phase ?? proved + 0.5) - (other.phase ?? proved + 0.5));
}

function encodeRemarks(context: PlanContext): object {
  const { caveats, gaps = [], findings = [], unmended = [], commits = {}, readWith, fleetFile } = context;
  return {
    ...(caveats === undefined ? {} : { caveats }),
    ...(gaps.length === 0 ? {} : { gaps }),
    ...(context.down?.length ? { down: context.down } : {}),
    ...(context.quorums?.length ? { quorums: context.quorums } : {}),
    ...(findings.length === 0 ? {} : { findings }),
    ...(unmended.length === 0 ? {} : { unmended }),
    ...(Object.keys(commits).length === 0 ? {} : { commits }),
    ...(context.snapshot === undefined ? {} : { snapshot: context.snapshot }),
    ...(readWith === undefined ? {} : { readWith }),
    ...(fleetFile === undefined ? {} : { fleetFile }),
    ...(context.unreadFiles === undefined ? {} : { unreadFiles: context.unreadFiles }),
  };
}

function encodeInvariant({ from, to, expect, why }: Invariant): PlanFile["invariants"][number] {
  return { from, to: to.kind === "prefix" ? { ...to, prefix: formatPrefix(to.prefix) } : to, expect, why };
}

function encodeMeasured(flows: readonly MeasuredFlow[]): object {
  const encode = ({ from, to, size, observed }: MeasuredFlow): object => ({
    from,
    to: formatIp(to),
    ...(size && { size }),
    observed,
  });
  const byKey = groupBy(flows, ({ to }) => (isIPv6(to) ? "measuredIpv6" : "measured"));
  return Object.fromEntries([...byKey].map(([key, own]) => [key, own.map(encode)]));
}

const FILTER_FILES = /\/(?:ip6?tables-(?:nft|legacy)|ipset|bridge|conntrack|ipvs|bpf)6?\.txt$|\/nft6?\.json$/;

function encodeSnapshot(snapshot: Snapshot): Record<string, unknown> {
  const hosts = new Map(
    [...snapshot.hosts].map(([id, host]) => [id, changeViews(host, ({ overlay: _, ...view }) => view)]),
  );
  // Rules and overlays are stored separately. A host with no firewall simply has no entry for one.
  const written = [...renderSnapshot({ ...snapshot, hosts })].filter(([path]) => !FILTER_FILES.test(path));
  return Object.fromEntries(
    written.map(([path, text]) => [path, path.endsWith(".json") ? JSON.parse(text) : text]),
  );
}
