import { findFirewalldFiles } from "#formats/firewalld/index.js";
import { originalTree } from "#formats/secrets/index.js";
import type { FleetHost, HostId, RequestedFile } from "#model/index.js";
import { firewalld, whileRunning } from "#plan/activation/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { FirewallOpening } from "#simulate/boot/index.js";
import { type FileDisplay, storeFile, storeTemporaryFile } from "./store-file.js";

/** Whether firewalld reads the file at this path on a host. */
export function isOfFirewalld({ at }: Pick<RequestedFile, "at">): boolean {
  return at.startsWith("/etc/firewalld/");
}

/** The files in a host's /etc/firewalld that differ between the ends of a change. */
export function findFirewalldChanges(
  host: FleetHost,
  { before, after }: NetworkEnds,
): readonly RequestedFile[] {
  if (before.tree === null || after.tree === null) return [];
  const [start, target] = [originalTree(before.tree), originalTree(after.tree)];
  const [was, is] = [findFirewalldFiles(host, start), findFirewalldFiles(host, target)];
  return [...new Map([...was, ...is])].flatMap(([at, path]) => {
    const [old, text] = [start.read(was.get(at) ?? path), target.read(path)];
    return old === text || !isOfFirewalld({ at }) ? [] : { at, path, text, ...(old !== null && { old }) };
  });
}

/**
 * The two steps that take a host's firewalld through a change: one before everything else, which adds to its rules, and one after
 * everything else, which writes the target's files. The first has its texts in the plan, because no config directory has them.
 */
export function buildFirewalldSteps(
  host: HostId,
  { files: opened }: FirewallOpening,
  target: readonly RequestedFile[],
  display: FileDisplay,
): readonly GuardedStep[] {
  const last = target.map((file) => {
    const old = opened.find(({ at }) => at === file.at)?.text;
    return old === undefined ? file : { ...file, old };
  });
  const first = opened.map((file) => storeTemporaryFile(file, display));
  return [
    { host, pass: "new-rules", files: first, activations: [whileRunning(reloadFor(opened))], checks: [] },
    {
      host,
      pass: "old-rules",
      files: last.map((file) => storeFile(file, display)),
      activations: last.every(({ old, text }) => old === text) ? [] : [reloadFor(last)],
      checks: [],
    },
  ];
}

function reloadFor(files: readonly RequestedFile[]): GuardedStep["activations"][number] {
  return firewalld(files.map(({ at, old, text }) => ({ at, before: old, after: text })));
}
