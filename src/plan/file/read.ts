import { readSnapshot, wiringSchema } from "#formats/iproute2/index.js";
import { withoutMark } from "#formats/reading/index.js";
import {
  type Cluster,
  type ConfigurationTree,
  err,
  type Failure,
  type Fleet,
  groupBy,
  type Host,
  type HostId,
  hostId,
  type Invariant,
  type Issue,
  linkName,
  ok,
  type Result,
  type Snapshot,
  tryParseJson,
  viewOf,
  withView,
} from "#model/index.js";
import { IPV6, parseIp, parseIpPrefix } from "#model/ip/index.js";
import { findSshPorts, type SshPorts } from "#model/nodes/index.js";
import type { MeasuredFlow, PlanIntent } from "#plan/planner/index.js";
import { say } from "./messages.js";
import { type PlanFile, planFileSchema } from "./schema.js";
import { digestOf } from "./seal.js";
import { restoreCluster } from "./stored-clusters.js";
import { completeMatrices } from "./stored-matrices.js";
import { restoreOverlays } from "./stored-overlays.js";
import { restoreRules } from "./stored-rules.js";
import { refuseNewer, type UpgradedPlan, upgradePlan } from "./upgrade.js";

/** A plan file with its networks, and whether its digest matches. */
export interface ReadPlan extends UpgradedPlan {
  readonly isIntact: boolean;
  /** Hosts that are wired but have no state in one of the networks; they are dropped from the wiring. */
  readonly missing: readonly HostId[];
}

/** Reads a plan file. A malformed file is `altered`: nothing can be concluded from it. `release` is this program's version. */
export function parsePlanFile(text: string, path: string, release?: string): Result<ReadPlan, Failure> {
  const json = parseJson(withoutMark(text));
  if (json === undefined && /^\s*[^\s{]/.test(text)) return err(say.noPlan(path));
  if (json === undefined) return err(say.damagedPlan(path, "the JSON is incomplete or invalid"));
  const read = readPlan(json, path);
  if (read.ok) return ok(upgradePlan(read.value, release));
  return err((release === undefined ? null : refuseNewer(json, path, release)) ?? read.error);
}

function readPlan(json: unknown, path: string): Result<ReadPlan, Failure> {
  const parsed = planFileSchema.safeParse(json);
  if (!parsed.success) return err(say.damagedPlan(path, describeIssue(parsed.error.issues[0])));
  const phases = completeMatrices(parsed.data.phases);
  if (!phases.ok) return err(say.damagedPlan(path, phases.error));
  const plan = { ...parsed.data, phases: phases.value };
  const before = readNetwork(plan, "before");
  if (!before.ok) return err(say.damagedPlan(path, `in the current state, ${before.error}`));
  const after = readNetwork(plan, "after");
  if (!after.ok) return err(say.damagedPlan(path, `in the desired state, ${after.error}`));
  const digest = tryDigest(json as object);
  if (digest === null) return err(say.damagedPlan(path, "a value is too large"));
  const missing = [plan.network.before, plan.network.after].flatMap((files) => findUnknownPorts(files));
  return ok({
    plan,
    before: before.value,
    after: after.value,
    isIntact: digest === plan.digest,
    missing: [...new Set(missing)].map(hostId),
  });
}

function describeIssue(
  issue: { readonly path: readonly PropertyKey[]; readonly message: string } | undefined,
): string {
  const message = (issue?.message ?? "the value is invalid").replace(/^Invalid input: /, "");
  const place = issue?.path.map(String).join(".") ?? "";
  return `${place === "" ? "at the top level" : `at \`${place}\``}, ${message}`;
}

/** The same plan with its hosts in planning order, because a large matrix has lines for the first hosts of each class. */
export function inWrittenOrder(read: ReadPlan): ReadPlan {
  const names = Object.keys(read.plan.network.before).map((path) => path.split("/")[1]);
  const places = new Map([...new Set(names)].map((name, place) => [name, place]));
  const sorted = (snapshot: Snapshot): Snapshot => ({
    ...snapshot,
    hosts: new Map([...snapshot.hosts].sort(([a], [b]) => (places.get(a) ?? 0) - (places.get(b) ?? 0))),
  });
  return { ...read, before: sorted(read.before), after: sorted(read.after) };
}

/** What the plan was made to keep, as far as its file says. */
export function intentOf(plan: PlanFile): PlanIntent {
  return {
    clusters: clustersOf(plan),
    quorums: plan.quorums,
    operator: operatorOf(plan),
    sshPorts: sshPortsOf(plan),
    invariants: invariantsOf(plan),
  };
}

/** The host that the operator works from, or null. */
export function operatorOf({ operator }: PlanFile): HostId | null {
  return operator === null ? null : hostId(operator);
}

/** The hosts whose SSH port is not 22. */
function sshPortsOf({ hosts }: PlanFile): SshPorts {
  return findSshPorts(hosts.map(({ name, ssh }) => ({ id: hostId(name), ssh })));
}

/** The clusters as far as a plan file knows them. */
export function clustersOf(plan: Pick<PlanFile, "clusters">): readonly Cluster[] {
  return plan.clusters.map(restoreCluster);
}

/** The same with the etcd members that the plan does not cover, since they still count for the quorum. */
export function wholeClustersOf({ clusters, down = [] }: PlanFile): readonly Cluster[] {
  return clusters.map((cluster) => {
    const members = down.flatMap(({ host, etcdOf }) => (etcdOf === cluster.name ? host : []));
    return restoreCluster({ ...cluster, servers: [...cluster.servers, ...members] });
  });
}

/** The invariants of the fleet that the plan was made for. */
export function invariantsOf(plan: PlanFile): Fleet["invariants"] {
  return plan.invariants.flatMap(({ from, to, expect, why }): readonly Invariant[] => {
    const source = readSource(from);
    const target = readTarget(to);
    return target === null
      ? []
      : [{ from: source, to: target, expect, why, source: { file: "", line: 1, column: 1 } }];
  });
}

/** The flows that did not behave as modelled when the plan was made. */
export function measuredOf({ measured = [], measuredIpv6 = [] }: PlanFile): readonly MeasuredFlow[] {
  return [...measured, ...measuredIpv6].flatMap(({ from, to: text, ...rest }) => {
    const to = parseIp(text);
    return to === null ? [] : [{ ...rest, from: hostId(from), to }];
  });
}

function readSource(from: PlanFile["invariants"][number]["from"]): Invariant["from"] {
  if (from.kind === "guests") return { kind: from.kind, of: hostId(from.of), link: linkName(from.link) };
  return from.kind === "host" ? { kind: from.kind, host: hostId(from.host) } : { kind: "any" };
}

function readTarget(to: PlanFile["invariants"][number]["to"]): Invariant["to"] | null {
  switch (to.kind) {
    case "any":
      return { kind: "any" };
    case "host":
      return { kind: "host", host: hostId(to.host) };
    case "prefix": {
      const prefix = parseIpPrefix(to.prefix);
      return prefix === null ? null : { kind: "prefix", prefix };
    }
  }
}

function parseJson(text: string): unknown {
  // An array is never a plan, and V8 would take half a minute to parse 100 MB of brackets.
  if (/^\s*\[/.test(text)) return [];
  return tryParseJson(text);
}

/** `JSON.parse` accepts numbers such as `1e999`, which have no canonical form. */
function tryDigest(json: object): string | null {
  try {
    return digestOf(json);
  } catch {
    return null;
  }
}

type Unmodelled = PlanFile["unmodelled"]["before"];

function readNetwork(plan: PlanFile, end: "before" | "after"): Result<Snapshot, string> {
  const [files, unmodelled, rules] = [plan.network[end], plan.unmodelled[end], restoreRules(plan.rules, end)];
  if (rules === null) return err("its firewall rules refer to missing lines, or to too many");
  const texts = new Map(
    Object.entries({ ...files, ...rules, ...knownWiring(files) }).map(([path, value]) => [
      path,
      typeof value === "string" ? value : JSON.stringify(value),
    ]),
  );
  const tree: ConfigurationTree = {
    read: (path) => texts.get(path) ?? null,
    list: (folder) =>
      [...texts.keys()].filter((path) => folder === "." || path.startsWith(`${folder}/`)).sort(),
  };
  const reading = readSnapshot(tree);
  if (!reading.ok) return err(reading.error[0]?.message.replace(/[.]$/, "") ?? "it cannot be read");
  const { hosts, segments } = reading.value.snapshot;
  const marked = [...hosts.values()].map((host) => markFamilies(host, notedOf(unmodelled, host.id)));
  return restoreOverlays(plan, end, {
    hosts: new Map(marked.map((host) => [host.id, host])),
    segments,
  });
}

type Files = Readonly<Record<string, unknown>>;

function findUnknownPorts(files: Files): readonly string[] {
  const wiring = wiringSchema.safeParse(files["wiring.json"]);
  if (!wiring.success) return [];
  const hosts = Object.values(wiring.data.segments).flatMap((ports) => ports.map(([host]) => host));
  const folders = new Set(Object.keys(files).map((path) => path.slice(0, path.lastIndexOf("/"))));
  return [...new Set(hosts)].filter((host) => !folders.has(`hosts/${host}`));
}

/** The wiring without the ports of missing hosts, so that the rest of the plan can still be checked. Empty if all hosts are known. */
function knownWiring(files: Files): Files {
  const unknown = new Set(findUnknownPorts(files));
  const wiring = wiringSchema.safeParse(files["wiring.json"]);
  if (unknown.size === 0 || !wiring.success) return {};
  const segments = Object.entries(wiring.data.segments).map(([name, ports]) => [
    name,
    ports.filter(([host]) => !unknown.has(host)),
  ]);
  return { "wiring.json": { segments: Object.fromEntries(segments) } };
}

/** A host may be called `constructor`, a property that every object inherits. */
function notedOf(unmodelled: Unmodelled, host: HostId): Unmodelled[string] {
  return Object.hasOwn(unmodelled, host) ? (unmodelled[host] ?? []) : [];
}

function markFamilies(host: Host, noted: Unmodelled[string]): Host {
  const marked = markUnmodelled(
    host,
    noted.filter(({ isIpv6 }) => !isIpv6),
  );
  if (host.ipv6 === undefined) return marked;
  const view = { ...viewOf(marked, IPV6), unmodelled: host.ipv6.unmodelled };
  return withView(
    marked,
    markUnmodelled(
      view,
      noted.filter(({ isIpv6 }) => isIpv6),
    ),
  );
}

/**
 * Reservations and firewalls are stored in the notes. A plan that mentions no firewalls was made as if there were none, and is checked
 * that way.
 */
function markUnmodelled({ filter: _, ...bare }: Host, noted: Unmodelled[string]): Host {
  const reserved = noted.flatMap(({ lease, message }) =>
    lease?.kind === "reserved" ? { link: lease.link, message } : [],
  );
  const host = reserved.length === 0 ? bare : { ...bare, reserved };
  const filter = noted.find(({ seesBridged }) => seesBridged !== undefined);
  if (filter === undefined) return markUncertain(host, noted);
  const { seesBridged = true, isIpv6: _isIpv6, ...issue } = filter;
  const others = noted.filter((each) => each !== filter);
  return { ...markUncertain(host, others), filter: { issue: toIssue(issue), seesBridged } };
}

function toIssue(issue: Pick<Issue, "code" | "message">): Issue {
  return { ...issue, severity: "unmodelled", source: null, hint: "" };
}

/** Keeps what the file reader found itself. Older plans have notes on multipath routes, which are now modelled. */
function markUncertain(host: Host, noted: Unmodelled[string]): Host {
  const found = groupBy(host.unmodelled, ({ code }) => code);
  // Notes are counted by code, because their wording varies between releases.
  const isKnown = new Set(
    [...groupBy(noted, ({ code }) => code)].flatMap(([code, notes]) =>
      notes.slice(0, found.get(code)?.length ?? 0),
    ),
  );
  const issues = noted
    .filter((note) => note.code !== "iproute2/multipath" && !isKnown.has(note))
    .flatMap(({ code, message, lease, concerns }): readonly Issue[] => {
      if (lease === undefined) return [{ ...toIssue({ code, message }), ...(concerns && { concerns }) }];
      const { kind } = lease;
      return kind === "reserved"
        ? []
        : [{ ...toIssue({ code, message }), concerns: "lease", lease: { ...lease, kind } }];
    });
  return issues.length === 0 ? host : { ...host, unmodelled: [...host.unmodelled, ...issues] };
}
