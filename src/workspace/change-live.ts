import {
  err,
  type Failure,
  type Host,
  type HostConfiguration,
  type Issue,
  isSameValue,
  networksOf,
  ok,
  type Result,
  type Snapshot,
  tellNetworks,
  tellOwners,
} from "#model/index.js";
import { followSessions } from "#model/pools/index.js";
import { fewQuoted } from "#model/text/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { placeLooseFiles } from "#plan/guarded/index.js";
import { renderLine } from "#plan/steps/index.js";
import {
  assume,
  assumeCables,
  collectedWithout,
  deriveSeeded,
  findDownHosts,
  followsFlannelPods,
  joinLive,
  type Network,
  type NetworkEnds,
  noteFlannelPods,
  type OpenedChange,
  type SeededNetwork,
  servicesOf,
  setHostsAside,
  sharePodRoutes,
  withIpv6Habits,
  withoutMovedVips,
} from "#simulate/boot/index.js";
import {
  type BootedFiles,
  type Conflict,
  carryOver,
  carrySysctls,
  claimStated,
  fillAttributes,
  fillIpv6,
  findUnloaded,
  listMismatches,
  notePodMtus,
  withoutPods,
} from "#simulate/live/index.js";
import { listHeldFiles, withMissedFiles } from "./held-files.js";
import { say } from "./messages.js";
import { withBalancers } from "./open-balancers.js";
import { openSnapshot } from "./open-network.js";

/**
 * Maps a change of files onto the live hosts: the start is their current state, and the target is their state with the new files
 * applied. Both keep their files, and neither has the hosts that are down.
 * `collected`: the state in that directory, if it is already open.
 */
export function changeLive(
  directory: string,
  whole: OpenedChange,
  collected = openSnapshot(directory),
): Result<OpenedChange, Failure> {
  if (!collected.ok) return collected;
  const held = withMissedFiles(
    directory,
    setHostsAside(whole, findDownHosts(whole.before, collected.value.snapshot)),
  );
  if (!held.ok) return held;
  const files = held.value;
  const running = collectedWithout(collected.value, files.down?.hosts);
  const readServices = () => withBalancers(collected.value).balancers?.services ?? [];
  const live = carryWithFlannel(directory, files, withoutMovedVips(running, files, readServices));
  const wired = live.ok ? assumeCables(files, live.value) : null;
  return wired === null ? live : changeLive(directory, wired, collected);
}

function carryWithFlannel(
  directory: string,
  files: OpenedChange,
  collected: Network,
): Result<OpenedChange, Failure> {
  const noted = noteFlannelPods(files, collected.snapshot);
  const live = carryChange(directory, noted, collected);
  return noted !== files && live.ok && !followsFlannelPods(live.value)
    ? carryChange(directory, files, collected)
    : live;
}

function carryChange(
  directory: string,
  files: OpenedChange,
  collected: Network,
): Result<OpenedChange, Failure> {
  const { before, after } = files;
  const { configurations, fleet } = before;
  const podNetworks = (fleet?.clusters ?? []).flatMap((cluster) =>
    networksOf(tellNetworks(cluster, configurations), "podCidr"),
  );
  const joined = joinLive(collected, before, withoutPods(collected.snapshot, podNetworks));
  const [booted, target] = bootEnds(joined.snapshot, { before, after });
  const lost = newlyFailed(booted, target);
  const { snapshot, signedByOthers } = claimStated(
    fillIpv6(fillAttributes(joined.snapshot, booted.snapshot), booted.snapshot),
    booted.snapshot,
  );
  const { hosts, conflicts, cutOff } = carryOver(snapshot, {
    before: sharePodRoutes(booted.snapshot, target.snapshot),
    after: sharePodRoutes(target.snapshot, booted.snapshot),
    describe: renderLine,
    isOverlayLost: lost.some(({ severity }) => severity === "error"),
    collected: joined.snapshot,
  });
  const advertised = conflicts.filter(({ isAdvertised }) => isAdvertised);
  if (advertised.length > 0) return err(say.alreadyAdvertised(advertised));
  if (conflicts.length > 0) return err(say.notAsItsFiles(conflicts));
  if (cutOff.length > 0) return err(say.cutsOff(cutOff));
  const isSaid = [...hosts].every(([id, host]) => host === snapshot.hosts.get(id));
  const unheld =
    isSaid && isIdle(files)
      ? compareHosts(snapshot.hosts, { ...before, snapshot: booted.whole }, findMismatch)
      : [];
  if (unheld.length > 0) return err(say.saidAndNotHeld(unheld));
  const state = {
    hosts: carrySysctls(
      followSessions(snapshot.hosts, hosts, fleet?.clusters ?? []),
      configurations,
      after.configurations,
    ),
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
  const told =
    fleet === null ? snapshot : tellOwners(snapshot, fleet.clusters, servicesOf(fleet, configurations));
  const withPods = notePodMtus(snapshot, collected.snapshot, told);
  const unloaded = compareHosts(snapshot.hosts, { ...before, snapshot: booted.snapshot }, findUnloaded);
  const start = { directory, ...joined, snapshot: withPods, assumptions };
  return ok({
    ...files,
    before: start,
    after: { ...changed, issues },
    liveStart: directory,
    heldPaths: fleet === null ? [] : listHeldFiles(directory, fleet).map(({ path }) => path),
    unloaded: {
      before: unloaded,
      after:
        unloaded.length === 0
          ? []
          : compareHosts(hosts, { ...after, snapshot: target.snapshot }, findUnloaded),
    },
    caveats: [...files.caveats, ...warnOfUnread(changed, start)],
  });
}

/** Whether a change writes no file and runs no command, not even in a guarded step. */
export function isIdle(files: OpenedChange): boolean {
  if (files.isWorkRequested || files.isLoad) return false;
  return findChangedFiles(files).length === 0 && placeLooseFiles(files, "edited").size === 0;
}

/** Compares each live host with a boot of its files. */
function compareHosts<Found>(
  hosts: Snapshot["hosts"],
  { configurations, snapshot }: Network,
  compare: (live: Host, files: BootedFiles) => readonly Found[],
): readonly Found[] {
  return [...configurations].flatMap(([id, configuration]) => {
    const [live, booted] = [hosts.get(id), snapshot.hosts.get(id)];
    return live === undefined || booted === undefined ? [] : compare(live, { configuration, booted });
  });
}

function findMismatch(host: Host, files: BootedFiles): readonly Conflict[] {
  const reasons = listMismatches(host, files);
  return reasons.length === 0 ? [] : [{ host: host.id, reasons }];
}

/** The proof starts from the live state, but the changed host is rebuilt from all its modules. */
function warnOfUnread(after: Network, { issues, configurations }: Network): readonly string[] {
  const unsettled = new Set(issues.filter(({ unread }) => unread !== undefined));
  const hosts = [...configurations].filter(
    ([id, own]) =>
      own.issues.some((issue) => unsettled.has(issue)) &&
      !isSameValue(own.steps, after.configurations.get(id)?.steps),
  );
  if (hosts.length === 0) return [];
  const caveat = `Some modules of ${fewQuoted(hosts.map(([id]) => id))} were not read, and the snapshot differs from the rest. If they set the network, they may override this change. Install \`nix\` to find out.`;
  return [caveat];
}

type BootedFleet = Omit<SeededNetwork, "issues">;

/** Both boots have IPv6 or neither: the kernel's own must not look like a difference. */
function bootEnds(live: Snapshot, { before, after }: NetworkEnds): readonly [BootedFleet, BootedFleet] {
  const hasIpv6 =
    [before, after].some(({ snapshot }) => [...snapshot.hosts.values()].some(({ ipv6 }) => ipv6)) ||
    [...after.configurations].some(
      ([id, next]) => !isSameValue(listIpv6Steps(next), listIpv6Steps(before.configurations.get(id) ?? next)),
    );
  const boot = ({ fleet, configurations, snapshot }: Network): BootedFleet =>
    fleet === null
      ? { snapshot, whole: snapshot, failedOverlay: [] }
      : deriveSeeded(live, { fleet, configurations }, before.configurations, hasIpv6 || undefined);
  const ends = { before: { ...before, ...boot(before) }, after: { ...after, ...boot(after) } };
  const both = ends.before.snapshot.hosts.values().next().value?.ipv6 ? ends : withIpv6Habits(ends);
  return [both.before, both.after];
}

function listIpv6Steps({ steps }: HostConfiguration): readonly unknown[] {
  return steps.flatMap(({ operation, habitOf }) => (operation.kind === "ipv6" && !habitOf ? operation : []));
}

/** An existing pod network does not show whether it would be recreated after the change. */
function newlyFailed(now: BootedFleet, target: BootedFleet): readonly Issue[] {
  const known = new Set(now.failedOverlay.map(({ message }) => message));
  return target.failedOverlay.filter(({ message }) => !known.has(message));
}
