import {
  err,
  type Failure,
  type Issue,
  ipv6Settings,
  networksOf,
  ok,
  type Result,
  type Snapshot,
  staticIpv6,
  tellNetworks,
  tellOwners,
} from "#model/index.js";
import { findChangedFiles, findUnlistedIpv6 } from "#plan/file/index.js";
import { renderLine } from "#plan/steps/index.js";
import {
  assume,
  assumeCables,
  deriveSeeded,
  joinLive,
  type Network,
  type SeededNetwork,
  servicesOf,
  sharePodRoutes,
  withoutMovedVips,
} from "#simulate/boot/index.js";
import {
  type Conflict,
  carryOver,
  carrySysctls,
  claimStated,
  fillAttributes,
  findLinkStages,
  findUnheld,
  notePodMtus,
  withoutPods,
} from "#simulate/live/index.js";
import { say } from "./messages.js";
import { openSnapshot } from "./open-network.js";

/** The start and target of a change, from files or from the hosts that have them. */
export interface ChangeEnds {
  readonly before: Network;
  readonly after: Network;
}

/**
 * Maps a change of files onto the live hosts: the start is their current state, and the target is their state with the new files
 * applied. Both keep their files. `collected`: the state in that directory, if it is already open.
 */
export function changeLive(
  directory: string,
  files: ChangeEnds,
  collected = openSnapshot(directory),
): Result<ChangeEnds, Failure> {
  if (!collected.ok) return collected;
  const live = carryChange(directory, files, withoutMovedVips(collected.value, files.after));
  const wired = live.ok ? assumeCables(files, live.value) : null;
  return wired === null ? live : changeLive(directory, wired, collected);
}

function carryChange(
  directory: string,
  { before, after }: ChangeEnds,
  collected: Network,
): Result<ChangeEnds, Failure> {
  const { configurations, fleet } = before;
  const podNetworks = (fleet?.clusters ?? []).flatMap((cluster) =>
    networksOf(tellNetworks(cluster, configurations), "podCidr"),
  );
  const joined = joinLive(collected, before, withoutPods(collected.snapshot, podNetworks));
  const booted = bootFiles(joined.snapshot, before);
  const target = bootFiles(joined.snapshot, after, before.configurations);
  const lost = newlyFailed(booted, target);
  const { snapshot, signedByOthers } = claimStated(
    fillAttributes(joined.snapshot, booted.snapshot),
    booted.snapshot,
  );
  const { hosts, conflicts, cutOff } = carryOver(snapshot, {
    before: sharePodRoutes(booted.snapshot, target.snapshot),
    after: sharePodRoutes(target.snapshot, booted.snapshot),
    describe: renderLine,
    isOverlayLost: lost.length > 0,
    collected: joined.snapshot,
  });
  if (conflicts.length > 0) return err(say.notAsItsFiles(conflicts));
  const unlisted = [...cutOff, ...findLostIpv6({ ...before, snapshot }, hosts)];
  if (unlisted.length > 0) return err(say.cutsOff(unlisted));
  const isSaid = [...hosts].every(([id, host]) => host === snapshot.hosts.get(id));
  const unheld =
    isSaid && after.requested === undefined && findChangedFiles(before, after).length === 0
      ? findUnheld(snapshot, booted.whole)
      : [];
  if (unheld.length > 0) return err(say.saidAndNotHeld(unheld, directory));
  const state = {
    hosts: carrySysctls(hosts, configurations, after.configurations),
    segments: collected.snapshot.segments,
  };
  const shared = signedByOthers.filter((id) => hosts.get(id) !== snapshot.hosts.get(id));
  const assumptions = [
    ...joined.assumptions,
    assume.liveState(directory),
    ...(shared.length === 0 ? [] : [assume.nobodyBesideFiles(shared)]),
  ];
  // A measurement describes the current network, not the future one.
  const { measurement: _, ...rest } = collected;
  const changed = joinLive(rest, after, state);
  const issues = [...changed.issues, ...lost];
  const told = fleet === null ? snapshot : tellOwners(snapshot, fleet.clusters, servicesOf(fleet));
  const withPods = notePodMtus(snapshot, collected.snapshot, told);
  const start = { ...joined, snapshot: withPods, assumptions, liveStart: directory };
  return ok({ before: start, after: { ...changed, issues } });
}

function findLostIpv6(live: Network, changed: Snapshot["hosts"]): readonly Conflict[] {
  return [...live.snapshot.hosts.values()].flatMap((host) => {
    const target = changed.get(host.id) ?? host;
    const stages = staticIpv6(host.measuredIpv6?.addresses).length > 0 ? findLinkStages(host, target) : null;
    if (stages === null) return [];
    const listed = ipv6Settings(live.configurations.get(host.id) ?? { ipv6: [] });
    const reasons = findUnlistedIpv6(host, stages, listed);
    return reasons.length === 0 ? [] : [{ host: host.id, reasons }];
  });
}

type BootedFiles = Omit<SeededNetwork, "issues">;

function bootFiles(
  live: Snapshot,
  { fleet, configurations, snapshot }: Network,
  running = configurations,
): BootedFiles {
  return fleet === null
    ? { snapshot, whole: snapshot, failedOverlay: [] }
    : deriveSeeded(live, { fleet, configurations }, running);
}

/** An existing pod network does not show whether it would be recreated after the change. */
function newlyFailed(now: BootedFiles, target: BootedFiles): readonly Issue[] {
  const known = new Set(now.failedOverlay.map(({ message }) => message));
  return target.failedOverlay.filter(({ message }) => !known.has(message));
}
