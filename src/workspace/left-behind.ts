import { originalTree } from "#formats/secrets/index.js";
import {
  type Failure,
  type FileTexts,
  hasDigest,
  ok,
  overlayTree,
  type Result,
  sha256Of,
} from "#model/index.js";
import {
  deriveSnapshot,
  type Network,
  type NetworkEnds,
  networkOf,
  type OpenedChange,
} from "#simulate/boot/index.js";
import { type AppliedFiles, maskedDigest, readAppliedFiles } from "./applied-files.js";
import { buildFileReader } from "./read-nixos-file.js";

/**
 * After a run that left hosts out, no config directory or commit says what all hosts have: those hosts have older files than the rest.
 * This starts a change from the files as the snapshot records them, so that it also brings those hosts up to date.
 */
export function startFromHeldFiles(directory: string, ends: OpenedChange): Result<OpenedChange, Failure> {
  const applied = readAppliedFiles(directory);
  if (applied?.behind === undefined) return ok(ends);
  const { before, down } = ends;
  const start = bootHeld(before, findHeldTexts(applied, ends));
  if (!start.ok) return start;
  if (down === null) return ok({ ...ends, before: start.value });
  const held = bootHeld(down.whole.before, findHeldTexts(applied, down.whole));
  return held.ok ? ok({ ...ends, before: start.value, down: { ...down, held: held.value } }) : held;
}

/** The texts that hosts have, where the start of a change has others. */
function findHeldTexts({ behind = [], digests }: AppliedFiles, { before, after }: NetworkEnds): FileTexts {
  if (before.tree === null || after.tree === null) return new Map();
  const start = originalTree(before.tree);
  const target = originalTree(after.tree);
  const older = behind
    .filter(({ host }) => before.fleet?.hosts.some(({ id }) => id === host))
    .filter(({ path, text }) => maskedDigest(start, path) !== (text === null ? null : sha256Of(text)));
  const newer = Object.entries(digests).filter(
    ([path, digest]) =>
      !path.endsWith(".nix") && !hasDigest(start.read(path), digest) && hasDigest(target.read(path), digest),
  );
  return new Map([
    ...newer.map(([path]) => [path, target.read(path)] as const),
    ...older.map(({ path, text }) => [path, text] as const),
  ]);
}

function bootHeld(network: Network, texts: FileTexts): Result<Network, Failure> {
  const { fleet, tree, placeOf } = network;
  if (fleet === null || tree === null || texts.size === 0) return ok(network);
  const files = overlayTree(originalTree(tree), texts);
  const booted = networkOf({ fleet, issues: [] }, files, { read: buildFileReader("never"), placeOf });
  if (!booted.ok) return booted;
  // nix evaluates only directories on disk, so NixOS hosts stay as they were read.
  const ofNixos = new Set(
    fleet.hosts
      .filter(({ configuration }) => configuration.some(({ dialect }) => dialect === "nixos"))
      .map(({ id }) => id),
  );
  const configurations = new Map([
    ...booted.value.configurations,
    ...[...network.configurations].filter(([id]) => ofNixos.has(id)),
  ]);
  return ok({
    ...network,
    ...deriveSnapshot(fleet, configurations, network.hasIpv6),
    configurations,
    tree: booted.value.tree,
  });
}
