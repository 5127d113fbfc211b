import type { Issue, Snapshot, Source } from "#model/index.js";
import { fillUnread, joinState } from "#simulate/live/index.js";
import { deriveSeeded } from "./derive-seeded.js";
import type { Network } from "./network.js";

/** Collected state as that of the fleet whose files these are; `state` is what becomes of it, where that is asked. */
export function joinLive(live: Network, files: Network, state: Snapshot = live.snapshot): Network {
  if (files.fleet === null) return live;
  const { configurations, fleet } = files;
  const read = joinState(state, fleet);
  const booted = deriveSeeded(read.snapshot, { configurations, fleet });
  const joined = fillUnread(read, fleet, booted.snapshot);
  const collected = sourcesOf(live);
  return {
    ...files,
    snapshot: joined.snapshot,
    ...(live.measurement === undefined ? {} : { measurement: live.measurement }),
    ...(live.directory === undefined ? {} : { directory: live.directory }),
    booted: booted.whole,
    issues: [...live.issues, ...joined.issues, ...files.issues.filter(isOfFiles), ...booted.issues],
    assumptions: fleet.assumptions,
    damage: [],
    placeOf: (source) =>
      collected.has(source) || COLLECTED_RULES.test(source.file)
        ? live.placeOf(source)
        : files.placeOf(source),
  };
}

/** Rules are read when they are asked for, so their places are told by the file. */
const COLLECTED_RULES =
  /^hosts\/[^/]+\/(?:(?:iptables-nft|iptables-legacy|ipset|ipvs|conntrack)\.txt|nft\.json)$/;

/** What files say; what is expected of a boot or of flannel without knowing the hosts is no matter where their state is known. */
function isOfFiles({ code }: Issue): boolean {
  return !/^(?:boot|overlay)[/]/.test(code) && code !== "fleet/no-configuration";
}

/** The places of collected facts: they start from the snapshot directory, those of configuration files from the tree. */
function sourcesOf({ snapshot, issues }: Network): ReadonlySet<Source | null> {
  const hosts = [...snapshot.hosts.values()];
  const facts = hosts.flatMap((host) => [host.links, host.addresses, host.routes, host.unmodelled]);
  return new Set([...facts, issues].flatMap((each) => each.map(({ source }) => source)));
}
