import type { RunbookProgram } from "#apply/engine/index.js";
import type { Snapshot } from "#model/index.js";

/** The new text of a file: all of it, an edit of a file whose secrets stay, or only its path in the target's config. */
export type NewText =
  | { readonly kind: "whole"; readonly text: string }
  | { readonly kind: "marked"; readonly before: string; readonly text: string }
  | { readonly kind: "hidden"; readonly source: string }
  /** The checkout lacks it, so only the plan's digest can vouch for what the operator uploads. */
  | { readonly kind: "missing"; readonly source: string; readonly sha256: string };

/** What is known about a file that the plan changes. */
export interface RunbookFile {
  readonly content: NewText;
  /** The old file may have secrets, so the plan's digest may be that of a masked copy. */
  readonly mayBeMasked: boolean;
}

/** What a runbook needs in addition to the plan. */
export interface RunbookFacts {
  readonly program: RunbookProgram;
  readonly hostProgramSha256: string;
  /** By its path on the host. Undefined for a file that Pointsman generates, whose text is in its step. */
  readonly fileOf: (host: string, at: string) => RunbookFile | undefined;
  /** What the reader must know first about the available files. */
  readonly warning: string | null;
  /** The network before and after the change. */
  readonly before: Snapshot;
  readonly after: Snapshot;
}
