import type { Snapshot } from "#model/index.js";
import type { ActivationScripts } from "#plan/activation/index.js";
import type { ChangedFile } from "#plan/file/index.js";

/**
 * The new text of a file, or why it is not fully available: it is elsewhere, its secrets are masked, or it has a secret that the old
 * text lacks.
 */
export type NewText =
  | { readonly kind: "whole"; readonly text: string }
  | { readonly kind: "missing" }
  | { readonly kind: "secret" }
  | { readonly kind: "marked"; readonly mark: string; readonly before: string; readonly text: string };

/** What a runbook needs in addition to the plan. */
export interface RunbookFacts {
  readonly textOf: (file: ChangedFile) => NewText;
  /** The texts that guarded steps write, by source path. Missing for one that has secrets or was not found. */
  readonly guardedTexts?: ReadonlyMap<string, string>;
  /** The scripts that guarded steps install. */
  readonly scripts?: ActivationScripts;
  /** What the reader must know first about the available files, if anything. */
  readonly warning?: string;
  /** The network before and after the change; null if unknown. */
  readonly before: Snapshot | null;
  readonly after: Snapshot | null;
}

/** For when only the plan is available. */
export const NO_FACTS: RunbookFacts = { textOf: () => ({ kind: "missing" }), before: null, after: null };
