import type { Issue, NotRead, Source } from "./issue.js";

/** What each kind of input says, as a message names it. */
export const INPUT_NAMES: Readonly<Record<NotRead["input"], string>> = {
  tunnel: "a tunnel's addresses",
  pools: "address pools",
  "pod-network": "the pod network's settings",
  vrrp: "keepalived's settings",
  quorum: "the members of corosync or Ceph",
  connections: "open connections",
  scan: "hard-coded addresses",
};

/**
 * The issue for an input that was not read, or only in part. It makes no flow unknown: `check` reports it, and it stops a change
 * that can depend on it. `why` is a clause, and must quote no secret.
 */
export function notRead(
  what: NotRead,
  source: Source | null,
  why: string,
  hint = "Correct the file, or read the live state with `pointsman collect`.",
): Issue {
  return {
    code: `not-read/${what.input}`,
    severity: "unmodelled",
    concerns: "input",
    notRead: what,
    message: `Could not read ${INPUT_NAMES[what.input]}: ${why}.`,
    source,
    hint,
  };
}
