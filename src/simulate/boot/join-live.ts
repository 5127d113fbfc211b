import type { Issue, Snapshot, Source } from "#model/index.js";
import { fillUnread, joinState } from "#simulate/live/index.js";
import { assume, assumeOf } from "./assumptions.js";
import { deriveSeeded } from "./derive-seeded.js";
import type { Network } from "./network.js";
import { sharePodRoutes } from "./pod-routes.js";
import { findSettledHosts } from "./unread-modules.js";

/** Joins collected state with the fleet of these files. `state` is the resulting state, if the caller needs that instead. */
export function joinLive(live: Network, files: Network, state: Snapshot = live.snapshot): Network {
  if (files.fleet === null) return live;
  const { configurations, fleet } = files;
  const read = joinState(state, fleet);
  const booted = deriveSeeded(read.snapshot, { configurations, fleet });
  const joined = fillUnread(read, fleet, booted.snapshot);
  const collected = sourcesOf(live);
  const settled = findSettledHosts(read.snapshot, booted.snapshot, configurations);
  const dropped = new Set(settled.flatMap(({ unmodelled }) => unmodelled.filter(({ unread }) => unread)));
  const ofFiles = files.issues.filter((issue) => isOfFiles(issue) && !dropped.has(issue));
  return {
    ...files,
    snapshot: sharePodRoutes(joined.snapshot, booted.snapshot),
    ...(live.measurement === undefined ? {} : { measurement: live.measurement }),
    ...(live.directory === undefined ? {} : { directory: live.directory }),
    booted: booted.whole,
    issues: [...live.issues, ...joined.issues, ...ofFiles, ...booted.issues],
    assumptions: [...fleet.assumptions, ...assumeOf(settled, assume.settledModules)],
    damage: [],
    placeOf: (source) =>
      collected.has(source) || COLLECTED_RULES.test(source.file)
        ? live.placeOf(source)
        : files.placeOf(source),
  };
}

/** Rules, scans and objects are read lazily, so their locations are recognised by file name. */
const COLLECTED_RULES =
  /^(?:\.\.\/\w+\/)?hosts\/[^/]+\/(?:(?:ip6?tables-(?:nft|legacy)|ipset|ipvs|conntrack|corosync|ceph|ha)\.txt|(?:nft|pins)\.json|(?:pools|pod-network)\.yaml)$/;

/** Whether an issue is about the files. Predictions about a boot or flannel are irrelevant once the hosts' state is known. */
function isOfFiles({ code }: Issue): boolean {
  return !/^(?:boot|overlay)[/]/.test(code) && code !== "fleet/no-configuration";
}

/**
 * The locations of collected facts. They are relative to the snapshot directory; those in configuration files are relative to the
 * config directory.
 */
function sourcesOf({ snapshot, issues }: Network): ReadonlySet<Source | null> {
  const hosts = [...snapshot.hosts.values()];
  const facts = hosts.flatMap((host) => [
    host.links,
    host.addresses,
    host.routes,
    host.unmodelled,
    host.ipv6?.addresses ?? [],
    host.ipv6?.routes ?? [],
  ]);
  return new Set([...facts, issues].flatMap((each) => each.map(({ source }) => source)));
}
