import { type GuardedStep, restartsDnsmasq } from "#plan/file/index.js";
import { findFirewalldChanges, listDnsmasqFiles, onlyResolvesNames } from "#plan/guarded/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import type { Changed } from "./find-pins.js";

/** A change, with the guarded steps that write its files. */
export interface WritingChange extends OpenedChange {
  readonly guardedSteps?: readonly GuardedStep[];
}

/** The files of firewalld that the change writes. */
export function listZones(change: WritingChange): Changed["files"] {
  return (change.after.fleet?.hosts ?? []).flatMap((host) =>
    findFirewalldChanges(host, change).map(({ at, path }) => ({
      host: host.id,
      at,
      path,
    })),
  );
}

/** The files with names that guarded steps write. */
export function listNameFiles({ guardedSteps = [] }: WritingChange): Changed["files"] {
  return guardedSteps.flatMap((step) =>
    step.files.flatMap(({ at, source }) =>
      source !== null && (step.pass === "dns-servers" || restartsDnsmasq(step) || onlyResolvesNames({ at }))
        ? { host: step.host, at, path: source.path }
        : [],
    ),
  );
}

/** The files of dnsmasq that a change file edits, but no step writes. Their hosts keep the old text. */
export function listUndeployed(
  { before, editedFiles }: WritingChange,
  written: Changed["files"],
): readonly string[] {
  const { fleet, tree } = before;
  return (tree === null ? [] : (fleet?.hosts ?? []).flatMap((host) => listDnsmasqFiles(host, tree)))
    .map(({ path }) => path)
    .filter((path) => editedFiles.includes(path) && !written.some((file) => file.path === path));
}
