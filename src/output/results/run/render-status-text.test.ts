import { describe, expect, it } from "vitest";
import type { HostRecord, RunStatus } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { begun, did, exampleProgram, journal, RUN } from "../../../../test/builders/run-examples.js";
import { renderStatus } from "./render-status-text.js";

const [N1, N2, R1] = [hostId("n1"), hostId("n2"), hostId("r1")];
const P1 = `${RUN}-p1`;

function status(given: Partial<RunStatus>): readonly string[] {
  const entries = journal(
    begun(),
    ...did("claim", RUN, "n1", "n2"),
    ...did("arm", P1, "n1", "n2"),
    ...did("switch", P1, "n1", "n2"),
  );
  const base = { runId: RUN, folder: "/f", program: exampleProgram(), entries };
  return renderStatus({ ...base, outcome: null, controller: null, hosts: [], ...given }).split("\n");
}

function record(given: Partial<HostRecord>): HostRecord {
  return {
    id: P1,
    state: "switched",
    hasRebooted: false,
    secondsLeft: 40,
    persisted: "no",
    note: "",
    ...given,
  };
}

const answer = (...records: readonly HostRecord[]): NonNullable<RunStatus["hosts"][number]["status"]> => ({
  bootId: "b",
  uptimeSeconds: 1,
  claim: RUN,
  records,
});

describe("The status of a run", () => {
  it("says what the journal and the hosts know, and how to roll back each host manually", () => {
    expect(
      status({
        hosts: [
          { host: N1, status: answer(record({})), why: "" },
          { host: N2, status: null, why: "connection timed out" },
          { host: R1, status: { ...answer(), claim: null }, why: "" },
        ],
      }).join("\n"),
    ).toMatchInlineSnapshot(`
      "Not finished: run 20261123T031500Z-3f2a of home
      No process is running it. Hosts with a rollback timer will roll back. Last activity:
        2026-11-23T03:15:06.000Z.

      Phase 1 of 2: applied, not confirmed on n1, n2
      Phase 2 of 2: not started on r1

      Hosts now:
        n1: locked by this run
          Phase 1: applied, not confirmed
        n2: no answer (connection timed out)
        r1: not locked, no change in progress

      Unfinished changes:
        Phase 1 on n1: applied, not confirmed; automatic rollback in 40 s
        Phase 1 on n2: applied, not confirmed; automatic rollback only if its timer is still running
      To recover manually, run as root on the console of n1, n2:
        sh /var/lib/pointsman/pointsman-host status  # show the state and the time left
        sh /var/lib/pointsman/pointsman-host revert 20261123T031500Z-3f2a-p1  # roll back now
        sh /var/lib/pointsman/pointsman-host confirm 20261123T031500Z-3f2a-p1  # keep; only if applied on ALL hosts of the phase

      Plan: sha256:0123456789abcdef
      Journal: /f
      Next: Continue with \`pointsman resume 20261123T031500Z-3f2a\`, or undo the run with
        \`pointsman rollback 20261123T031500Z-3f2a\`.
      "
    `);
  });

  it("names each host program's directory if it differs between hosts", () => {
    const stateFolders = [{ host: N2, folder: "/etc/pointsman" }];
    const lines = status({
      program: { ...exampleProgram(), stateFolders },
      hosts: [N1, N2].map((host) => ({ host, status: answer(record({})), why: "" })),
    });
    expect(lines.join("\n").match(/(?<=console of )\w+|\S+(?=\/pointsman-host revert)/g)).toEqual([
      "n1",
      "/var/lib/pointsman",
      "n2",
      "/etc/pointsman",
    ]);
  });

  it("promises no rollback if the host's timer is not running", () => {
    const stuck = answer(record({ secondsLeft: null, reason: "no-timer" }));
    expect(status({ hosts: [{ host: N1, status: stuck, why: "" }] })).toContain(
      "  Phase 1 on n1: applied, not confirmed; no automatic rollback",
    );
  });

  it("names the controller of a run in progress", () => {
    const lines = status({ controller: { pid: 7, machine: "desk" } });
    expect(lines[0]).toBe(`Running: run ${RUN} of home`);
    expect(lines[1]).toContain("Process 7 on desk");
    expect(lines.filter((line) => line.startsWith("Next: "))).toEqual([
      expect.stringContaining(`pointsman abort ${RUN}`),
    ]);
  });

  it("reports a pending confirmation while it is pending", () => {
    const entries = journal(begun(), { kind: "note", what: "asked-to-confirm", detail: "" });
    const lines = status({ controller: { pid: 7, machine: "desk" }, entries });
    expect(lines.at(-2)).toContain(`pointsman confirm ${RUN}`);
  });

  it("says that a paused run is prompting at its terminal", () => {
    const entries = journal(begun(), {
      kind: "note",
      what: "asked",
      detail: "permission to continue with `n2`",
    });
    const lines = status({ controller: { pid: 7, machine: "desk" }, entries });
    expect(lines.at(-2)).toMatch(/terminal.* n2/);
  });

  it("does not offer to resume what the operator confirmed at a console, as that would be refused", () => {
    const confirmed = answer(record({ state: "confirmed", secondsLeft: null }));
    const lines = status({ hosts: [{ host: N1, status: confirmed, why: "" }] });
    expect(lines.join("\n").match(/pointsman \w+/g)).toEqual(["pointsman rollback"]);
  });

  it("trusts the hosts over the journal: a record they rolled back is not open", () => {
    const reverted = answer(record({ state: "reverted", hasRebooted: true, secondsLeft: null }));
    const lines = status({
      hosts: [
        { host: N1, status: reverted, why: "" },
        { host: N2, status: reverted, why: "" },
      ],
    });
    expect(lines).toContain("    Phase 1: rolled back; rebooted since");
    expect(lines).toContain("  n1, n2: locked by this run");
    expect(lines.join("\n")).not.toContain("Unfinished changes");
  });

  it("says what is written, and what a host says of a record that failed", () => {
    const lines = status({
      outcome: { kind: "rollback-incomplete", why: "w", hosts: [] },
      hosts: [
        {
          host: N1,
          status: answer(record({ state: "confirmed", secondsLeft: null, persisted: "yes" })),
          why: "",
        },
        {
          host: N2,
          status: answer(
            record({ state: "failed", secondsLeft: null, persisted: "failed", note: "disk full" }),
          ),
          why: "",
        },
      ],
    });
    expect(lines).toContain("    Phase 1: confirmed; written to disk");
    expect(lines).toContain("    Phase 1: not fully rolled back; not written to disk; disk full");
    expect(lines).toContain("  Phase 1 on n2: not fully rolled back; the host may try again");
  });

  it("has nothing open for a finished run, even if its journal ends early", () => {
    const lines = status({ outcome: { kind: "done" } });
    expect(lines[0]).toBe(`Done: run ${RUN} of home`);
    expect(lines.join("\n")).not.toContain("Unfinished changes");
  });
});
