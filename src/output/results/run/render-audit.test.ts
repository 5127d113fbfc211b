import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { announced, answered, begun, did, journal, RUN } from "../../../../test/builders/run-examples.js";
import { renderAudit } from "./render-audit.js";

const P1 = `${RUN}-p1`;

describe("The audit of a run", () => {
  it("says who did what, when, to which plan, and what came of it", () => {
    const entries = journal(
      begun(),
      ...did("claim", RUN, "n1", "n2"),
      announced("arm", P1, "n1", "n2"),
      answered("arm", P1, ["n1", "done"], ["n2", "refused", "disk full"]),
      { kind: "decision", phase: 1, decision: "take-back", why: "n2 is not armed" },
      { kind: "resume", by: "other@laptop" },
      ...did("revert", P1, "n1"),
      { kind: "gate", phase: 1, passed: true, what: ["12 of 12 cells"] },
      { kind: "note", what: "hook-after", detail: "line 1\nline | 2" },
      { kind: "end", outcome: { kind: "rolled-back", why: "n2 is not armed" } },
    );
    expect(renderAudit(entries).split("\n")).toEqual([
      `# Audit of run ${RUN}`,
      "",
      "| what | |",
      "| --- | --- |",
      "| fleet | home |",
      "| plan | `sha256:0123456789abcdef` |",
      "| strategy | live |",
      "| by | ops@desk, other@laptop |",
      "| started | 2026-11-23T03:15:00.000Z |",
      "| ended | 2026-11-23T03:15:11.000Z |",
      "| outcome | Rolled back |",
      `| journal | 12 entries, last hash \`${entries.at(-1)?.hash}\` |`,
      "",
      "| entry | time | event |",
      "| --- | --- | --- |",
      `| 1 | 2026-11-23T03:15:00.000Z | Started run ${RUN} (2 phases), by ops@desk |`,
      "| 2 | 2026-11-23T03:15:01.000Z | Run: request to take the lock on n1, n2 |",
      "| 3 | 2026-11-23T03:15:02.000Z | Run: lock taken on n1, n2 |",
      "| 4 | 2026-11-23T03:15:03.000Z | Phase 1: request to start the rollback timer on n1, n2 |",
      "| 5 | 2026-11-23T03:15:04.000Z | Phase 1: rollback timer started on n1; refused to start the rollback timer on n2 (disk full) |",
      "| 6 | 2026-11-23T03:15:05.000Z | Phase 1: will be rolled back. n2 is not armed |",
      "| 7 | 2026-11-23T03:15:06.000Z | Read the journal of the run, by other@laptop |",
      "| 8 | 2026-11-23T03:15:07.000Z | Phase 1: request to roll back on n1 |",
      "| 9 | 2026-11-23T03:15:08.000Z | Phase 1: rolled back on n1 |",
      "| 10 | 2026-11-23T03:15:09.000Z | Phase 1: connectivity test passed: 12 of 12 cells |",
      "| 11 | 2026-11-23T03:15:10.000Z | Hook after line 1 / line \\| 2 |",
      "| 12 | 2026-11-23T03:15:11.000Z | Run ended: Rolled back |",
      "",
    ]);
  });

  it("says if the run is still in progress", () => {
    expect(renderAudit(journal(begun()))).toContain("| ended | not yet |\n| outcome | none yet |");
  });

  it("shows names literally, whatever special characters they contain", () => {
    const text = renderAudit(
      journal(begun(), { kind: "intent", verb: "flush", record: RUN, hosts: [hostId("<b>*x*")] }),
    );
    expect(text).toContain("caches on \\<b\\>\\*x\\*");
  });

  it("omits the content to be written to hosts", () => {
    expect(renderAudit(journal(begun()))).not.toContain("token");
  });
});
