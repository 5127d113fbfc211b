import type { PlanFile } from "#plan/file/index.js";
import type { Block, Page, PageSection } from "./document/page.js";
import { commands, folded, headed, leftOut, list, paragraph, sentence, value } from "./document/words.js";

/** One plan of a pull request, or the reason why there is none. */
export interface ReviewedPart {
  /** The change file; null for the config files. */
  readonly change: string | null;
  /** The report of its plan, and the path of that as HTML. */
  readonly page: Page | null;
  readonly report: string;
  /** Why that plan does not pass. */
  readonly doubts: readonly string[];
  /** What the edits of a change file leave out, or leave to the operator. */
  readonly notes: readonly string[];
  /** A refusal, an error or notes, as a terminal shows them. */
  readonly text: string;
}

/** All that the review of a pull request says. */
export interface ReviewedRequest {
  readonly isPassed: boolean;
  /** In the order in which they are applied. */
  readonly parts: readonly ReviewedPart[];
  readonly warnings: readonly string[];
  readonly unread: PlanFile["unreadFiles"];
  /** What applies the plans. */
  readonly commands: readonly string[];
}

/** Too long for a comment on a pull request. The HTML has them. */
const LONG: readonly string[] = ["Network", "Connectivity by phase", "Traces"];

/** The review of a pull request: the result first, then each part with its worst news on top. */
export function buildReviewPage(request: ReviewedRequest): Page {
  const { isPassed, parts, warnings, unread } = request;
  const sections: readonly PageSection[] = [
    { label: "Warnings", blocks: warnings.length === 0 ? [] : [{ kind: "list", lines: warnings }] },
    ...parts.map((part, index) => ({
      label: parts.length === 1 ? "The change" : `Part ${index + 1} of ${parts.length}`,
      blocks: showPart(part),
    })),
    { label: "Files that differ and were not read", blocks: listUnread(unread) },
    { label: "After the merge", blocks: request.commands.length === 0 ? [] : [commands(request.commands)] },
  ];
  return {
    subject: "Review of a pull request",
    title: isPassed ? "This change passes" : "This change does not pass",
    badges: isPassed ? parts.flatMap(({ page }) => page?.badges ?? NOT_PLANNED) : [FAILED],
    facts: [],
    isReview: true,
    sections: sections.filter(({ blocks }) => blocks.length > 0),
  };
}

const NOT_PLANNED = { label: "Checked, but not planned", tone: "open" } as const;
const FAILED = { label: "Failed", tone: "bad" } as const;

function showPart({ change, page, report, doubts, notes, text }: ReviewedPart): readonly Block[] {
  const head = [
    ...(change === null ? [] : [paragraph(`From the change file ${value(change)}.`)]),
    ...(text.trim() === "" ? [] : [commands(text.trimEnd().split("\n"))]),
  ];
  if (page === null) return head;
  const details = [
    ...page.sections.flatMap(({ label, blocks }) => (LONG.includes(label) ? [] : headed(label, blocks))),
    paragraph(`The full report, with the network and every flow, is ${value(report)}.`),
  ];
  return [
    ...head,
    ...doubts.map((doubt) => paragraph(`Refused: ${sentence(doubt)}`)),
    ...list(page.facts.map(({ label, text: fact }) => `${label}: ${fact}`)),
    ...list(notes.map((note) => `Note: ${note}`)),
    // The plan's own verdict is that of the proof alone, and would read as a pass.
    ...(doubts.length === 0
      ? details
      : folded("The refused plan. Its proof does not cover the reasons above.", details)),
  ];
}

function listUnread(unread: PlanFile["unreadFiles"]): readonly Block[] {
  if (unread === undefined) return [];
  return [
    paragraph("They are not in any host's `configuration`, so they are neither checked nor written."),
    ...list(unread.paths.map(value)),
    ...leftOut(unread.count - unread.paths.length, "file"),
  ];
}
