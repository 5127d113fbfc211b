import { originalTree, withSecretsOf } from "#formats/secrets/index.js";
import {
  attempt,
  type ConfigurationTree,
  type Failure,
  type FileTexts,
  type Fleet,
  groupBy,
  ok,
  overlayTree,
  type Result,
} from "#model/index.js";
import { deriveSnapshot, type Network, networkOf, type OpenedChange } from "#simulate/boot/index.js";
import { type HeldFile, maskedText, readAppliedFiles } from "./applied-files.js";
import { isDownIn } from "./find-working-state.js";
import { buildFileReader } from "./read-nixos-file.js";
import { openTree } from "./tree-reference.js";

/**
 * The files that a snapshot knows its hosts to have. A host that is down is taken to have what it had when it was last read, so that an
 * edit for it stops a plan. Once a run has left it out of that edit, the edit waits until it is back.
 */
export function listHeldFiles(snapshot: string, fleet: Fleet): readonly HeldFile[] {
  const hosts = new Set<string>(fleet.hosts.map(({ id }) => id));
  return (readAppliedFiles(snapshot)?.files ?? []).filter(({ host, run, isOld }) => {
    if (!hosts.has(host)) return false;
    if (!isOld) return true;
    return isDownIn(snapshot, host) ? run === undefined : run !== undefined;
  });
}

/** A config directory that stands for what the hosts have, and the snapshot that knows better. */
export interface HeldStart {
  readonly fleetFile: string;
  readonly fleet: Fleet;
  readonly tree: ConfigurationTree;
  readonly snapshot: string | undefined;
  /** The target is made from this start, by a change file. It can then have the files that the checkout lacks, too. */
  readonly isEdited?: boolean;
}

/** The start of a change with the hosts' own texts, and its fleet without the entries that lead to no file on a host yet. */
export function withHeldFiles(start: HeldStart): Result<Pick<HeldStart, "fleet" | "tree">, Failure> {
  const { fleet, snapshot, isEdited } = start;
  if (snapshot === undefined) return ok(start);
  const held = listHeldFiles(snapshot, fleet).filter(({ isUnlisted }) => isEdited || !isUnlisted);
  if (held.length === 0) return ok(start);
  const checkout = openTree(start.fleetFile);
  if (!checkout.ok) return checkout;
  return attempt((): ReturnType<typeof withHeldFiles> => {
    const texts = findOtherTexts(held, start.tree, checkout.value);
    if (texts.size === 0) return ok(start);
    const tree = overlayTree(start.tree, texts);
    const isThere = (files: ConfigurationTree, path: string): boolean =>
      files.read(path) !== null || files.list(path).length > 0;
    const hosts = fleet.hosts.map((host) => ({
      ...host,
      configuration: host.configuration.filter(
        ({ path }) => isThere(tree, path) || !isThere(start.tree, path),
      ),
    }));
    return ok({ fleet: { ...fleet, hosts }, tree });
  });
}

/** The hosts' texts, where the start has others. */
function findOtherTexts(
  held: readonly HeldFile[],
  start: ConfigurationTree,
  checkout: ConfigurationTree,
): FileTexts {
  const texts = new Map<string, string | null>();
  for (const [path, copies] of groupBy(held, (file) => file.path)) {
    // Hosts that share a file may disagree. Those that have the checkout's text already need no other start.
    const wanted = maskedText(checkout, path);
    const { text, hasOtherSecret } =
      copies.find((each) => each.text !== wanted || each.hasOtherSecret) ?? copies[0];
    const lacksSecret = hasOtherSecret === true && start.read(path) === checkout.read(path);
    if (maskedText(start, path) === text && !lacksSecret) continue;
    // A checkout may have the real secrets, and a start without them would make them look edited.
    const own = checkout.read(path);
    const isShared = text !== null && own !== null && own !== wanted && !hasOtherSecret;
    texts.set(path, isShared ? (withSecretsOf(path, own, text) ?? text) : text);
  }
  return texts;
}

/** Adds the start with which the hosts that are down will return, if an earlier run left them out. */
export function withMissedFiles(snapshot: string, ends: OpenedChange): Result<OpenedChange, Failure> {
  const { down } = ends;
  if (down === null) return ok(ends);
  const missed = (readAppliedFiles(snapshot)?.files ?? []).filter(
    ({ host, run }) => run !== undefined && down.hosts.some((id) => id === host),
  );
  if (missed.length === 0) return ok(ends);
  const held = bootHeld(down.whole.before, new Map(missed.map(({ path, text }) => [path, text])));
  return held.ok ? ok({ ...ends, down: { ...down, held: held.value } }) : held;
}

function bootHeld(network: Network, texts: FileTexts): Result<Network, Failure> {
  const { fleet, tree, placeOf } = network;
  if (fleet === null || tree === null) return ok(network);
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
