import { originalTree } from "#formats/secrets/index.js";
import {
  err,
  type FleetHost,
  groupBy,
  type HostId,
  ok,
  type RequestedFile,
  type Result,
} from "#model/index.js";
import { type Caveat, type ChangedFile, findChangedFiles, type GuardedStep } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { type AccountedLines, findNewWireguard, findUncovered } from "#plan/review/index.js";
import { findNameChange, type Network, type OpenedChange, type RenamedNic } from "#simulate/boot/index.js";
import { findIntendedChanges } from "./addresses.js";
import { chooseActivations, hasTool } from "./choose-activations.js";
import { describeSkippedServers, findNewDnsServers, listResolverChecks } from "./dns-servers.js";
import { buildFirewalldSteps, findFirewalldChanges, isOfFirewalld } from "./firewalld-steps.js";
import { findNodeRestart, findRemovedTunnels, findStaleFlannels, refuseClusterChange } from "./nodes.js";
import { buildPoolWork } from "./pool-steps.js";
import {
  type Obstacle,
  refuseBootRace,
  refuseEarlyRestart,
  refuseFile,
  refuseHost,
  refuseUnwritten,
} from "./refusals.js";
import { activateByBoot, findFollowedRenames } from "./renames.js";
import { type FileDisplay, maskDiff, storeFile } from "./store-file.js";
import { buildVipWork } from "./vip-steps.js";
import { buildWireguardWork } from "./wireguard-steps.js";
import { type FoundWork, joinWork } from "./work.js";

/** A change, and what its proved phases leave undone. */
export interface GuardedChange extends OpenedChange {
  /** The target of the proved phases, in which some hosts may keep their old files. */
  readonly proved: Network;
  /** The nodes that the proved phases restart. */
  readonly restarted: ReadonlySet<HostId>;
  /** There are proved phases, and they stop no node. */
  readonly isLive: boolean;
  readonly lines: AccountedLines;
  /** The hosts whose firewall rules change, each with the file of the first such rule. */
  readonly rules: ReadonlyMap<HostId, string>;
  /** Changed files that no reader reads. */
  readonly loose: ReadonlyMap<HostId, readonly RequestedFile[]>;
  readonly display: FileDisplay;
}

/** The steps of hosts, then those of clusters; or the first thing that no step can do. */
export function buildGuardedSteps(change: GuardedChange): FoundWork {
  const encrypted = findNewWireguard(change.before, change.after);
  const obstacle =
    refuseBootRace(change) ??
    refuseUnwritten(change.lines.unmodelled, [...change.rules.values()]) ??
    (encrypted === null ? refuseClusterChange(change.proved, change.after) : null);
  const steps = obstacle === null ? buildHostSteps(change) : err(obstacle);
  if (!steps.ok) return steps;
  const caveats = [
    ...findSkippedServers(steps.value, change),
    ...findStaleFlannels(change.proved, change.after),
    ...findRemovedTunnels(steps.value, change.before),
  ];
  return joinWork([
    encrypted === null
      ? ok({ steps: steps.value, caveats: [], gaps: [] })
      : buildWireguardWork(encrypted, steps.value, change),
    ok({ steps: [], caveats, gaps: [] }),
    buildOpeningWork(change),
    buildPoolWork(change),
    buildVipWork(change, change.isLive),
  ]);
}

/** One step for each host that has something left to write, activate or check. */
function buildHostSteps(change: GuardedChange): Result<readonly GuardedStep[], Obstacle> {
  const pending = groupBy(findPendingFiles(change), ({ host }) => host);
  const steps: GuardedStep[] = [];
  for (const host of change.after.fleet?.hosts ?? []) {
    const renamed = findFollowedRenames(findNameChange(change, host));
    const step =
      renamed.length === 0
        ? buildStep(host, pending.get(host.id) ?? [], change)
        : buildRenamingStep(host, renamed, change);
    if (!step.ok) return step;
    const { files, activations, checks } = step.value;
    if (files.length + activations.length + checks.length > 0) steps.push(step.value);
  }
  return ok(steps);
}

/** The steps of the hosts whose firewalld must allow both the old and the new traffic during the change. */
function buildOpeningWork(change: GuardedChange): FoundWork {
  return joinWork(
    (change.after.fleet?.hosts ?? []).flatMap((host): readonly FoundWork[] => {
      const opening = change.opening.get(host.id);
      if (opening === undefined || opening.files.length === 0) return [];
      const files = listOwnFiles(host, change).filter(isOfFirewalld);
      const obstacle = files.map((file) => refuseFile(host, file)).find((each) => each !== null);
      if (obstacle !== undefined) return [err(obstacle)];
      return [
        ok({ steps: buildFirewalldSteps(host.id, opening, files, change.display), caveats: [], gaps: [] }),
      ];
    }),
  );
}

/** The changed config files that the proved phases do not put into effect. A tool reads all of its files, so they go together. */
function findPendingFiles(change: GuardedChange): readonly ChangedFile[] {
  const { before, proved, after, lines, rules, restarted } = change;
  const pending = new Set([
    ...(proved === after ? [] : findChangedFiles({ ...change, before: proved })).map(
      ({ host, dialect }) => `${host} ${dialect}`,
    ),
    ...[...lines.unmodelled, ...lines.dns].flatMap(({ hosts, dialect }) =>
      hosts.map((host) => `${host} ${dialect}`),
    ),
    ...findUncovered({ before, after }, restarted)
      .filter(({ host, followsHosts }) => !(followsHosts && restarted.has(host)))
      .flatMap(({ host }) => [`${host} k3s`, `${host} nixos`]),
  ]);
  const ruled = new Set<string>(rules.keys());
  return findChangedFiles(change).filter(
    ({ host, dialect }) => pending.has(`${host} ${dialect}`) || (ruled.has(host) && dialect !== "k3s"),
  );
}

const OWN_COMMANDS =
  "Correct the file, or list it under `files` in a change file, with `activate` and `undo`.";

function buildStep(
  host: FleetHost,
  pending: readonly ChangedFile[],
  change: GuardedChange,
  isForBoot = false,
): Result<GuardedStep, Obstacle> {
  const { before, proved, after, display } = change;
  const asked = change.requested.get(host.id);
  const modules = pending.filter(({ dialect }) => dialect === "nixos").map((file) => readFile(file, change));
  const isOpened = (change.opening.get(host.id)?.files.length ?? 0) > 0;
  const own = listOwnFiles(host, change).filter((file) => !isOpened || !isOfFirewalld(file));
  const read = pending.filter(
    ({ dialect, at }) => dialect !== "nixos" && !own.some((file) => file.at === at),
  );
  const files = [...read.map((file) => readFile(file, change)), ...own].map((file) =>
    isForBoot && !hasTool(host, file.at) ? { ...file, hasCommand: true } : file,
  );
  const obstacle = files
    .map((file) => refuseHost(host) ?? refuseFile(host, file))
    .find((each) => each !== null);
  if (obstacle !== undefined) return err(obstacle);
  const activations = chooseActivations(host, {
    files,
    switchesSystem: modules.length > 0,
    restarts: findNodeRestart(host.id, proved, after),
    requested: asked?.activations ?? [],
  });
  if (!activations.ok) return err({ message: activations.error, hint: OWN_COMMANDS });
  const early = change.restarted.has(host.id)
    ? refuseEarlyRestart(host.id, activations.value, { before, after })
    : null;
  if (early !== null) return err(early);
  const newDnsServers = [...findNewDnsServers(host, change, own).queried];
  const created = new Set(read.flatMap((file) => (file.before === null ? file.path : [])));
  return ok({
    host: host.id,
    files: files.map((file) => ({
      ...(created.has(file.path) && { before: null }),
      ...storeFile(file, display),
    })),
    ...(modules.length > 0 && {
      modules: modules.map((file) => ({ path: file.path, diff: maskDiff(file, display) })),
    }),
    activations: activations.value,
    checks: [...(modules.length > 0 ? listResolverChecks(host.id, change) : []), ...(asked?.checks ?? [])],
    ...(newDnsServers.length > 0 && { newDnsServers }),
    ...findIntendedChanges(host.id, proved, after),
  });
}

/** The model sees no difference, since the NICs keep their old names in it. So the step has all changed files of the host. */
function buildRenamingStep(
  host: FleetHost,
  renamed: readonly RenamedNic[],
  change: GuardedChange,
): Result<GuardedStep, Obstacle> {
  const pending = findChangedFiles(change).filter((file) => file.host === host.id);
  const step = buildStep(host, pending, change, true);
  if (!step.ok) return step;
  return ok({
    ...step.value,
    activations: activateByBoot(step.value.activations, renamed),
    renames: renamed.map(({ nic, name }) => ({ from: nic, to: name })),
  });
}

/** The files that a change file or the host's directory adds to its config files. */
function listOwnFiles(host: FleetHost, change: GuardedChange): readonly RequestedFile[] {
  const named = [...(change.requested.get(host.id)?.files ?? []), ...(change.loose.get(host.id) ?? [])];
  const edited = findFirewalldChanges(host, change);
  return [...named, ...edited.filter(({ at }) => !named.some((file) => file.at === at))];
}

function findSkippedServers(steps: readonly GuardedStep[], change: GuardedChange): readonly Caveat[] {
  const changed = new Set(steps.map(({ host }) => host));
  const hosts = change.after.fleet?.hosts.filter(({ id }) => changed.has(id)) ?? [];
  return describeSkippedServers(
    hosts.flatMap((host) => findNewDnsServers(host, change, listOwnFiles(host, change)).skipped),
  );
}

/** A file without a known place on its host keeps its relative path, which `refuseFile` rejects. */
function readFile(file: ChangedFile, ends: NetworkEnds): RequestedFile {
  const [old = null, text = null] = (["before", "after"] as const).map((end) => {
    const { tree } = ends[end];
    return tree === null || file[end] === null ? null : originalTree(tree).read(file.path);
  });
  return { at: file.at ?? file.path, path: file.path, text, ...(old !== null && { old }) };
}
