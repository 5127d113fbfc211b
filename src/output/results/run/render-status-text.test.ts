import { describe, expect, it } from "vitest";
import type { HostRecord, RunStatus } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { begun, did, exampleProgram, journal, RUN } from "../../../../test/run-examples.js";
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
  it("says what the journal and the hosts know, and how each is taken back by hand", () => {
    expect(
      status({
        hosts: [
          { host: N1, status: answer(record({})), why: "" },
          { host: N2, status: null, why: "connection timed out" },
          { host: R1, status: { ...answer(), claim: null }, why: "" },
        ],
      }),
    ).toEqual([
      `Not finished: run ${RUN} of home, plan sha256:0123456789abcdef`,
      "",
      "Nobody works on it. Its last entry is 7, of 2026-11-23T03:15:06.000Z. A host that is not confirmed takes its change back by itself.",
      "",
      "Phase 1 of 2: switched, not confirmed n1, n2",
      "Phase 2 of 2: not touched r1",
      "",
      `n1: claimed by ${RUN}, 1 record`,
      `  ${P1}: switched, 40 s until the host takes it back`,
      "n2: no answer, connection timed out",
      "r1: not claimed, no records",
      "",
      "Open on 2 hosts:",
      `  n1  switched, taken back by the host itself in 40 s (${P1})`,
      `  n2  switched, taken back by the host itself when its time is up (${P1})`,
      "By hand, as root on the console of each of them, without Pointsman:",
      "  on n1, n2:",
      "    sh /var/lib/pointsman/pointsman-host status  # shows its state and the seconds left",
      `    sh /var/lib/pointsman/pointsman-host revert ${P1}  # takes it back at once`,
      `    sh /var/lib/pointsman/pointsman-host confirm ${P1}  # keeps it: only if all hosts of its phase are switched`,
      "",
      "Journal: /f",
      `Next: \`pointsman resume ${RUN}\` finishes the run, \`pointsman rollback ${RUN}\` takes it back.`,
      "",
    ]);
  });

  it("names the folder of each host program, where a host has it elsewhere than others", () => {
    const stateFolders = [{ host: N2, folder: "/etc/pointsman" }];
    const lines = status({
      program: { ...exampleProgram(), stateFolders },
      hosts: [N1, N2].map((host) => ({ host, status: answer(record({})), why: "" })),
    });
    const commands = lines.filter((line) => /^ {2}on |pointsman-host revert/.test(line));
    expect(commands).toEqual([
      "  on n1:",
      `    sh /var/lib/pointsman/pointsman-host revert ${P1}  # takes it back at once`,
      "  on n2:",
      `    sh /etc/pointsman/pointsman-host revert ${P1}  # takes it back at once`,
    ]);
  });

  it("names the controller of a run that goes on", () => {
    const lines = status({ controller: { pid: 7, machine: "desk" } });
    expect(lines[0]).toBe(`Running: run ${RUN} of home, plan sha256:0123456789abcdef`);
    expect(lines[2]).toBe("Process 7 on desk works on it. Its last entry is 7, of 2026-11-23T03:15:06.000Z.");
    expect(lines.filter((line) => line.startsWith("Next: "))).toEqual([
      `Next: \`pointsman abort ${RUN}\` takes it back.`,
    ]);
  });

  it("says that a confirmation is waited for, while it is", () => {
    const entries = journal(begun(), { kind: "note", what: "asked-to-confirm", detail: "" });
    const lines = status({ controller: { pid: 7, machine: "desk" }, entries });
    expect(lines).toContain(
      `Next: It waits for a confirmation: \`pointsman confirm ${RUN}\` keeps what is switched and measured.`,
    );
  });

  it("says that it asks at its terminal, where it pauses", () => {
    const entries = journal(begun(), { kind: "note", what: "asked", detail: "whether `n2` may be next" });
    const lines = status({ controller: { pid: 7, machine: "desk" }, entries });
    expect(lines).toContain(
      "Next: It asks at its own terminal whether `n2` may be next, and waits for the answer.",
    );
  });

  it("does not offer to resume what a person confirmed at a console: that would be refused", () => {
    const confirmed = answer(record({ state: "confirmed", secondsLeft: null }));
    const lines = status({ hosts: [{ host: N1, status: confirmed, why: "" }] });
    expect(lines.filter((line) => line.startsWith("Next: "))).toEqual([
      `Next: \`n1\` has confirmed \`${P1}\`, and the journal never announced that. So \`pointsman resume\` would refuse; \`pointsman rollback ${RUN}\` takes back whatever hosts hold of the run.`,
    ]);
  });

  it("believes the hosts more than the journal: what they took back is not open", () => {
    const reverted = answer(record({ state: "reverted", hasRebooted: true, secondsLeft: null }));
    const lines = status({
      hosts: [
        { host: N1, status: reverted, why: "" },
        { host: N2, status: reverted, why: "" },
      ],
    });
    expect(lines).toContain(`  ${P1}: reverted, rebooted since`);
    expect(lines.join("\n")).not.toContain("Open on");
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
    expect(lines).toContain(`  ${P1}: confirmed, written to disk`);
    expect(lines).toContain(`  ${P1}: failed, not written to disk, disk full`);
    expect(lines).toContain("Open on 1 host:");
  });

  it("of a run that is done has nothing open, though its journal ends early", () => {
    const lines = status({ outcome: { kind: "done" } });
    expect(lines[0]).toBe(`Done: run ${RUN} of home, plan sha256:0123456789abcdef`);
    expect(lines.join("\n")).not.toContain("Open on");
  });
});
