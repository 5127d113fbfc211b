import type { Snapshot } from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";

/** The new text of a file, or why nobody has it whole here: it is elsewhere, its secrets are marked, or it has one that the old text lacks. */
export type NewText =
  | { readonly kind: "whole"; readonly text: string }
  | { readonly kind: "missing" }
  | { readonly kind: "secret" }
  | { readonly kind: "marked"; readonly mark: string; readonly before: string; readonly text: string };

/** What a runbook needs beside what a plan says of itself. */
export interface RunbookFacts {
  readonly textOf: (file: ChangedFile) => NewText;
  /** What the reader has to know first of the files at hand; missing: nothing. */
  readonly warning?: string;
  /** The network at both ends; null: not known. */
  readonly before: Snapshot | null;
  readonly after: Snapshot | null;
}

/** Of a plan alone. */
export const NO_FACTS: RunbookFacts = { textOf: () => ({ kind: "missing" }), before: null, after: null };
