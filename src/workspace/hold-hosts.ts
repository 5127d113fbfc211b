import { originalTree } from "#formats/secrets/index.js";
import {
  type ConfigurationTree,
  type Failure,
  type Fleet,
  groupBy,
  type HostId,
  ok,
  overlayTree,
  type Result,
} from "#model/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import {
  alignIpv6,
  changeBetween,
  type Network,
  networkOf,
  type OpenedChange,
} from "#simulate/boot/index.js";
import { changeLive } from "./change-live.js";
import { buildFileReader, type NixUse } from "./read-nixos-file.js";

/** The same change, but these hosts keep their old files. So do the hosts that share a changed file with them. */
export function holdHosts(
  ends: OpenedChange,
  hosts: readonly HostId[],
  nix: NixUse,
): Result<OpenedChange, Failure> {
  const { before, after } = ends;
  if (before.tree === null || after.tree === null || before.fleet === null || after.fleet === null)
    return ok(ends);
  const files = findChangedFiles(ends);
  const [byHost, byPath] = [groupBy(files, ({ host }) => host), groupBy(files, ({ path }) => path)];
  const start = originalTree(before.tree);
  const held = new Set<string>(hosts);
  const texts = new Map<string, string | null>();
  for (const host of held) {
    for (const { path } of (byHost.get(host) ?? []).filter((file) => !texts.has(file.path))) {
      texts.set(path, start.read(path));
      for (const reader of byPath.get(path) ?? []) held.add(reader.host);
    }
  }
  const old = new Map(before.fleet.hosts.map((host) => [host.id, host.configuration]));
  const fleetHosts = after.fleet.hosts.map((host) =>
    held.has(host.id) ? { ...host, configuration: old.get(host.id) ?? [] } : host,
  );
  // nix evaluates only directories on disk, so the old one is used itself if it has all that is needed.
  const mixed = overlayTree(originalTree(after.tree), texts);
  const named = fleetHosts
    .flatMap(({ configuration }) => configuration.filter(({ dialect }) => dialect !== "nixos"))
    .flatMap(({ path }) => [path, ...start.list(path)]);
  const tree =
    texts.size === byPath.size && named.every((path) => mixed.read(path) === start.read(path))
      ? start
      : mixed;
  const target = boot(after, { ...after.fleet, hosts: fleetHosts }, tree, nix);
  if (!target.ok) return target;
  const part = partOf(ends, target.value);
  if (ends.liveStart === null) return ok(alignIpv6(part));
  const booted = boot(before, before.fleet, start, nix);
  if (!booted.ok) return booted;
  return changeLive(ends.liveStart, { ...part, before: booted.value });
}

/** A part has the start and the notes of the whole change. Its rules, subnets and unread files are left to the guarded steps. */
function partOf(whole: OpenedChange, after: Network): OpenedChange {
  const { before, down, quorums, opening, requested, caveats, remarks } = whole;
  return {
    ...changeBetween(before, after),
    ...{ down, quorums, opening, requested, caveats, remarks },
    isWorkRequested: true,
  };
}

function boot(
  { placeOf }: Network,
  fleet: Fleet,
  tree: ConfigurationTree,
  nix: NixUse,
): Result<Network, Failure> {
  const network = networkOf({ fleet, issues: [] }, tree, { read: buildFileReader(nix), placeOf });
  return network.ok ? ok({ ...network.value, placeOf }) : network;
}
