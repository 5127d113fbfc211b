import {
  type Activation,
  err,
  type FleetHost,
  groupBy,
  isNetworkTool,
  isSameValue,
  ok,
  type Result,
} from "#model/index.js";
import { RESTART_DNSMASQ, releaseServers, type ServerSwap } from "#plan/activation/index.js";
import { type Caveat, type ChangedFile, findChangedFiles, type GuardedStep } from "#plan/file/index.js";
import { findNewWireguard } from "#plan/review/index.js";
import { findNameChange, type RenamedNic } from "#simulate/boot/index.js";
import { findIntendedChanges } from "./addresses.js";
import { findChangedValues } from "./changed-values.js";
import { chooseActivations, hasTool } from "./choose-activations.js";
import { describeSkippedServers, findNewDnsServers, listResolverChecks } from "./dns-servers.js";
import { buildFirewalldSteps, isOfFirewalld } from "./firewalld-steps.js";
import type { NameSteps } from "./name-steps.js";
import { findNodeRestart, findStaleFlannels, refuseClusterChange } from "./nodes.js";
import { findPendingFiles, type GuardedChange, listOwnFiles, readFile } from "./pending-files.js";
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
import { maskDiff, storeFile } from "./store-file.js";
import { buildVipWork } from "./vip-steps.js";
import { buildWireguardWork } from "./wireguard-steps.js";
import { type FoundWork, joinWork } from "./work.js";

/** A change whose steps for names are known. */
interface NamedChange extends GuardedChange {
  readonly names: NameSteps;
}

/** The steps of hosts, then those of clusters; or the first thing that no step can do. */
export function buildGuardedSteps(change: NamedChange): FoundWork {
  const encrypted = findNewWireguard(change.before, change.after);
  const served = new Set([...change.dnsmasq.values()].flat().map(({ path }) => path));
  const unmodelled = change.lines.unmodelled.filter(({ file }) => !served.has(file));
  const obstacle =
    refuseBootRace(change) ??
    refuseUnwritten(unmodelled, [...change.rules.values()]) ??
    (encrypted === null ? refuseClusterChange(change.proved, change.after) : null);
  const steps = obstacle === null ? buildHostSteps(change) : err(obstacle);
  if (!steps.ok) return steps;
  const caveats = [
    ...findSkippedServers([...change.names.steps, ...steps.value], change),
    ...findStaleFlannels(change.proved, change.after),
  ];
  return joinWork([
    encrypted === null
      ? ok({ steps: steps.value, caveats: [], gaps: [] })
      : buildWireguardWork(encrypted, steps.value, change),
    ok({ steps: change.names.steps, caveats, gaps: [] }),
    buildOpeningWork(change),
    buildPoolWork(change),
    buildVipWork(change, change.isLive),
  ]);
}

/** One step for each host that has something left to write, activate or check. */
function buildHostSteps(change: NamedChange): Result<readonly GuardedStep[], Obstacle> {
  const open = findPendingFiles(change).filter(
    ({ host, path }) => !change.names.settled.has(`${host} ${path}`),
  );
  const pending = groupBy(open, ({ host }) => host);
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
  // A check is for what its change file does, so it does not run if nothing is left of that.
  const hasWork = steps.some(({ files, activations }) => files.length + activations.length > 0);
  return ok(!hasWork && isDone(change) ? [] : steps);
}

/** Whether the hosts, the devices and the clusters are as the change wants them already. */
function isDone(change: NamedChange): boolean {
  const { before, after, names } = change;
  return findChangedFiles(change).length + names.steps.length === 0 && isSameValue(before.fleet, after.fleet);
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

const OWN_COMMANDS =
  "Correct the file, or list it under `files` in a change file, with `activate` and `undo`.";

function buildStep(
  host: FleetHost,
  pending: readonly ChangedFile[],
  change: NamedChange,
  isForBoot = false,
): Result<GuardedStep, Obstacle> {
  const { before, proved, after, display } = change;
  const asked = change.requested.get(host.id);
  const modules = pending.filter(({ dialect }) => dialect === "nixos").map((file) => readFile(file, change));
  const isOpened = (change.opening.get(host.id)?.files.length ?? 0) > 0;
  const own = listOwnFiles(host, change).filter(
    (file) => !(isOpened && isOfFirewalld(file)) && !change.names.settled.has(`${host.id} ${file.path}`),
  );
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
  const served = (change.dnsmasq.get(host.id) ?? []).filter(
    ({ path }) => !change.names.settled.has(`${host.id} ${path}`),
  );
  const activations = chooseActivations(host, {
    files,
    switchesSystem: modules.length > 0,
    restarts: findNodeRestart(host.id, proved, after),
    k3s: before.configurations.get(host.id)?.k3s ?? null,
    requested: [...(served.length > 0 ? [RESTART_DNSMASQ] : []), ...(asked?.activations ?? [])],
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
    files: [...files, ...served].map((file) => ({
      ...(created.has(file.path) && { before: null }),
      ...storeFile(file, display),
    })),
    ...(modules.length > 0 && {
      modules: modules.map((file) => ({ path: file.path, diff: maskDiff(file, display) })),
    }),
    activations: withRelease(activations.value, change.names.swaps.get(host.id)),
    checks: [...(modules.length > 0 ? listResolverChecks(host.id, change) : []), ...(asked?.checks ?? [])],
    ...(newDnsServers.length > 0 && { newDnsServers }),
    ...findIntendedChanges(host.id, proved, after),
    ...findChangedValues(host, change, own),
  });
}

/**
 * A reload of the network files takes over from the servers that an earlier step has set. networkd needs to be told so afterwards. Other
 * tools overwrite them, also in a rollback, so there the activation comes first and its undo last.
 */
function withRelease(activations: Activation[], swaps: readonly ServerSwap[] | undefined): Activation[] {
  const index = activations.findIndex(({ tool }) => isNetworkTool(tool));
  if (swaps === undefined || index === -1) return activations;
  const isOfNetworkd = ["netplan", "networkd"].includes(activations[index]?.tool ?? "");
  return activations.toSpliced(isOfNetworkd ? index + 1 : index, 0, releaseServers(swaps));
}

/** The model sees no difference, since the NICs keep their old names in it. So the step has all changed files of the host. */
function buildRenamingStep(
  host: FleetHost,
  renamed: readonly RenamedNic[],
  change: NamedChange,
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

function findSkippedServers(steps: readonly GuardedStep[], change: GuardedChange): readonly Caveat[] {
  const changed = new Set(steps.map(({ host }) => host));
  const hosts = change.after.fleet?.hosts.filter(({ id }) => changed.has(id)) ?? [];
  return describeSkippedServers(
    hosts.flatMap((host) => findNewDnsServers(host, change, listOwnFiles(host, change)).skipped),
  );
}
