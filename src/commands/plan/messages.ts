import { fails } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";

function planAfresh(isSnapshotNamed: boolean): string {
  return `Plan again with \`--refresh\`${isSnapshotNamed ? " instead of `--snapshot`" : ""}, which reads the hosts first.`;
}

/** Why `apply` would refuse a plan, as far as `plan` can tell. */
export const say = {
  olderThanRun: fails("refused", (run: string, isSnapshotNamed: boolean) => ({
    message: `The snapshot is older than run \`${run}\`.`,
    hint: planAfresh(isSnapshotNamed),
  })),
  unsynced: fails("refused", (run: string) => ({
    message: `Your config files lack the edits of run \`${run}\`.`,
    hint: `Run \`pointsman sync ${run}\`, then plan again.`,
  })),
  otherFiles: fails("refused", (paths: readonly string[], isSnapshotNamed: boolean) => ({
    message: `The hosts had another version of ${fewQuoted(paths)} when they were last read.`,
    hint: planAfresh(isSnapshotNamed),
  })),
  drifted: fails("refused", (paths: readonly string[]) => ({
    message: `The hosts have another version of ${fewQuoted(paths)} than your checkout.`,
    hint: "To keep the hosts' version, run `pointsman sync`. To replace it, run `pointsman apply` without arguments.",
  })),
  otherStart: fails("refused", (paths: readonly string[]) => ({
    message: `The hosts have another version of ${fewQuoted(paths)} than the plan starts from.`,
    hint: "Commit what is applied already, or pass the commit or directory that the hosts have as `--from`. If a file was edited on its host, get it with `pointsman init` first.",
  })),
  noLogins: fails("refused", (hosts: readonly string[]) => ({
    message: `The fleet file has no login for ${fewQuoted(hosts)}.`,
    hint: "To apply this change, run `pointsman init USER@HOST` for them, then plan again.",
  })),
  unfinished: fails("refused", (run: string) => ({
    message: `Run \`${run}\` is unfinished.`,
    hint: `See \`pointsman status ${run}\`, and plan again when it has ended.`,
  })),
} as const;
