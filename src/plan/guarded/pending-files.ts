import { originalTree } from "#formats/secrets/index.js";
import type { FleetHost, HostId, RequestedFile } from "#model/index.js";
import { type ChangedFile, findChangedFiles } from "#plan/file/index.js";
import type { NetworkEnds, PlanOutcome } from "#plan/planner/index.js";
import { type AccountedLines, findUncovered } from "#plan/review/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findFirewalldChanges } from "./firewalld-steps.js";
import { findOtherFlags } from "./other-flags.js";
import type { FileDisplay } from "./store-file.js";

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
  /** The edited files of dnsmasq that can be written last. */
  readonly dnsmasq: ReadonlyMap<HostId, readonly RequestedFile[]>;
  /** Changed files that no proved phase writes. */
  readonly unwritten: readonly ChangedFile[];
  readonly display: FileDisplay;
}

/** The changed config files that the proved phases do not put into effect. A tool reads all of its files, so they go together. */
export function findPendingFiles(change: GuardedChange): readonly ChangedFile[] {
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
    ...change.unwritten.map(({ host, dialect }) => `${host} ${dialect}`),
    ...[...findOtherFlags(change, restarted).keys()].map((host) => `${host} k3s`),
  ]);
  const ruled = new Set<string>(rules.keys());
  return findChangedFiles(change).filter(
    ({ host, dialect }) => pending.has(`${host} ${dialect}`) || (ruled.has(host) && dialect !== "k3s"),
  );
}

/**
 * The files that hosts lack although their running network needs no command, as after someone has deleted a line. Files are written with
 * the proved phases, so without one they are left to a guarded step. Modules of NixOS are deployed by their owner.
 */
export function findStaleFiles(change: OpenedChange, outcome: PlanOutcome): readonly ChangedFile[] {
  if (outcome.kind !== "nothing-to-do" || change.heldPaths.length === 0) return [];
  const held = new Set(change.heldPaths);
  return findChangedFiles(change).filter(
    ({ path, dialect, before, after }) => held.has(path) && dialect !== "nixos" && before !== after,
  );
}

/** The files that a change file or the host's directory adds to its config files. */
export function listOwnFiles(host: FleetHost, change: GuardedChange): readonly RequestedFile[] {
  const named = [...(change.requested.get(host.id)?.files ?? []), ...(change.loose.get(host.id) ?? [])];
  const edited = findFirewalldChanges(host, change);
  return [...named, ...edited.filter(({ at }) => !named.some((file) => file.at === at))];
}

/** A file without a known place on its host keeps its relative path, which `refuseFile` rejects. */
export function readFile(file: ChangedFile, ends: NetworkEnds): RequestedFile {
  const [old = null, text = null] = (["before", "after"] as const).map((end) => {
    const { tree } = ends[end];
    return tree === null || file[end] === null ? null : originalTree(tree).read(file.path);
  });
  return { at: file.at ?? file.path, path: file.path, text, ...(old !== null && { old }) };
}
