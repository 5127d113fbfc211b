import { MAX_ISSUES } from "#formats/reading/index.js";
import { formatSource, type HostFacts, type Issue, isAtLeast } from "#model/index.js";
import { say } from "./messages.js";

/** What netplan would say of the files of one host; with one error it refuses them all. */
export interface Judge {
  readonly host: HostFacts | undefined;
  /** Each once, though an anchor or a second file leads to it again. */
  readonly issues: Map<string, Issue>;
  isRefused: boolean;
}

/** For what Debian's 0.106 and 1.1.2 decide differently, at an unknown version between them: those get the benefit of the doubt. */
export const OLDEST = { before: "0.106.1" };
export const NEWEST = { since: "1.1.2" };

/** Notes an issue; an error refuses the files. */
export function report(judge: Judge, issue: Issue): void {
  if (judge.isRefused && judge.issues.size > MAX_ISSUES) return;
  note(judge, issue);
}

/**
 * Notes what only some versions refuse: those before `before`, or those from `since` on. It is a warning where the host's version is
 * not known, since the files may well be in use.
 */
export function reportFor(
  judge: Judge,
  versions: { readonly before: string } | { readonly since: string },
  issue: Issue,
): void {
  const isOfOld = "before" in versions;
  const isNew = isAtLeast(judge.host, "netplan", isOfOld ? versions.before : versions.since);
  if (isNew === null) note(judge, say.ofSomeVersions(issue, versions));
  else if (isNew !== isOfOld) report(judge, issue);
}

function note(judge: Judge, issue: Issue): void {
  judge.isRefused ||= issue.severity === "error";
  judge.issues.set(`${issue.source === null ? "" : formatSource(issue.source)} ${issue.message}`, issue);
}
