/** The entries of docs/troubleshooting.md in their order, each by the anchor of its heading. */
export const TOPICS = [
  "a-host-does-not-answer",
  "a-host-key-is-not-trusted",
  "the-login-is-refused",
  "a-file-has-a-mistake",
  "a-file-is-missing",
  "an-input-is-too-large",
  "unknown-not-modelled",
  "unknown-a-lease",
  "unknown-the-version",
  "unknown-packet-filters",
  "unknown-state-is-missing",
  "a-check-finds-an-error",
  "a-probe-is-not-as-expected",
  "no-cause-is-found",
  "an-edit-is-refused",
  "hosts-differ-from-their-files",
  "a-check-refuses-the-target",
  "the-target-breaks-flows",
  "the-change-is-refused",
  "no-order-is-safe",
  "the-plan-is-unknown",
  "the-search-gave-up",
  "a-plan-file-does-not-hold",
  "this-machine-cannot-run-a-lab",
  "no-twin-can-be-built",
  "a-rehearsal-fails",
  "the-new-files-cannot-be-written",
  "a-nixos-system-is-missing",
  "the-plan-needs-its-runbook",
  "the-window-is-too-short",
  "hosts-have-changed-since-the-plan",
  "sudo-refuses",
  "a-pre-flight-check-fails",
  "another-run-holds-the-fleet",
  "the-run-is-refused",
  "the-run-was-taken-back",
  "the-way-back-is-incomplete",
  "the-outcome-is-unknown",
  "the-run-was-left",
  "the-journal-is-damaged",
] as const;

/** Where the manual describes a key of the change file or the fleet file. Without a key, it is the whole page. */
export interface KeyEntry {
  readonly page: string;
  readonly key: string | null;
}

/** Where the manual says what a refusal or an unknown result means, and what to do. */
export type Topic = (typeof TOPICS)[number];
