import { describe, expect, it } from "vitest";
import type { NewJournalEntry, PreflightCheck, RunOutcome, RunPolicy } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import {
  announced,
  answered,
  begun,
  did,
  exampleProgram,
  journal,
  RUN,
} from "../../../../test/run-examples.js";
import { PLAIN } from "../style-text.js";
import { say } from "./messages.js";
import { describeChecks, renderRunText } from "./render-run-text.js";

const P1 = `${RUN}-p1`;
const P2 = `${RUN}-p2`;
const WHOLE: readonly NewJournalEntry[] = [
  ...did("arm", P1, "n1", "n2"),
  ...did("switch", P1, "n1", "n2"),
  { kind: "gate", phase: 1, passed: true, what: [] },
  ...did("confirm", P1, "n1", "n2"),
];

interface Example {
  readonly outcome: RunOutcome;
  readonly entries?: readonly NewJournalEntry[];
  readonly checks?: readonly PreflightCheck[];
  readonly policy?: Partial<RunPolicy>;
  readonly notes?: readonly string[];
}

function text({ outcome, entries = [], checks = [], policy = {}, notes = [] }: Example): readonly string[] {
  const run = {
    runId: RUN,
    folder: "/state/home/runs/R",
    program: exampleProgram(policy),
    outcome,
    checks,
    notes,
    entries: journal(begun(policy), ...entries),
  };
  return renderRunText(run).split("\n");
}

const N1 = hostId("n1");

describe("The report of a run", () => {
  it("says what was done, in each phase, and how to take it back", () => {
    expect(
      text({
        outcome: { kind: "done" },
        entries: [...WHOLE, ...did("arm", P2, "r1"), ...did("confirm", P2, "r1")],
      }),
    ).toEqual([
      `Done: run ${RUN} of home`,
      "",
      "Every host is as the plan wants it, also after a reboot.",
      "",
      "Phase 1 of 2: confirmed n1, n2",
      "  gate passed",
      "Phase 2 of 2: confirmed r1",
      "",
      "Journal: /state/home/runs/R",
      `Next: \`pointsman rollback ${RUN}\` takes it back.`,
      "",
    ]);
  });

  it("says of a trial that a reboot ends it", () => {
    expect(text({ outcome: { kind: "done" }, policy: { persist: "never" } })[2]).toBe(
      "Every host is as the plan wants it, in its kernel alone: a reboot brings the old network back, as `--persist never` asks.",
    );
  });

  it("says why all was taken back, and what the gate saw", () => {
    expect(
      text({
        outcome: { kind: "rolled-back", why: "the gate of phase 1 failed" },
        entries: [
          ...did("arm", P1, "n1", "n2"),
          ...did("switch", P1, "n1", "n2"),
          { kind: "gate", phase: 1, passed: false, what: ["n1 to 10.0.0.3: lost, expected delivered"] },
          { kind: "decision", phase: 1, decision: "take-back", why: "the gate failed" },
          ...did("revert", P1, "n1", "n2"),
        ],
      }),
    ).toEqual([
      `Rolled back: run ${RUN} of home`,
      "",
      "The gate of phase 1 failed. Every changed host is as it was before the first phase; that was measured.",
      "",
      "Phase 1 of 2: taken back n1, n2",
      "  gate failed",
      "    n1 to 10.0.0.3: lost, expected delivered",
      "  taken back: the gate failed",
      "Phase 2 of 2: not touched r1",
      "",
      "Journal: /state/home/runs/R",
      "Next: Fix the cause, then apply the same plan again. If the plan is the cause, make a new one with `pointsman plan`.",
      "",
    ]);
  });

  it("has no cause to fix where the operator took it back", () => {
    expect(say.nextLines({ kind: "rolled-back", why: "It was asked for" }, RUN, true)).toEqual([
      "`pointsman init` asks the hosts for their state as it is now.",
    ]);
  });

  it("says what stays where confirmed phases are kept", () => {
    const lines = text({ outcome: { kind: "kept", phases: 1, why: "r1 was not armed" }, entries: WHOLE });
    expect(lines[0]).toBe(`Kept in part: run ${RUN} of home`);
    expect(lines[2]).toBe(
      "r1 was not armed. The phase that failed is taken back; 1 of 2 phases before it stay confirmed, as `--on-failure keep-confirmed` asks.",
    );
  });

  it("shows a person what is armed, until when, and how it is taken back without Pointsman", () => {
    expect(
      text({
        outcome: { kind: "left", armed: [{ host: N1, secondsLeft: 92.4 }] },
        entries: [...did("arm", P1, "n1", "n2"), announced("switch", P1, "n1", "n2")],
      }),
    ).toEqual([
      `Left: run ${RUN} of home`,
      "",
      "What is armed stays armed: its hosts take it back by themselves when their time is up.",
      "",
      "Phase 1 of 2: not known n1, n2",
      "  n1: `switch` was announced, and no answer is in the journal",
      "  n2: `switch` was announced, and no answer is in the journal",
      "Phase 2 of 2: not touched r1",
      "",
      "Open on 2 hosts:",
      `  n1  unclear, taken back by the host itself in 93 s (${P1})`,
      `  n2  unclear, taken back by the host itself when its time is up (${P1})`,
      "By hand, as root on the console of each of them, without Pointsman:",
      "  on n1, n2:",
      "    sh /var/lib/pointsman/pointsman-host status  # shows its state and the seconds left",
      `    sh /var/lib/pointsman/pointsman-host revert ${P1}  # takes it back at once`,
      `    sh /var/lib/pointsman/pointsman-host confirm ${P1}  # keeps it: only if all hosts of its phase are switched`,
      "",
      "Journal: /state/home/runs/R",
      `Next: \`pointsman resume ${RUN}\` finishes the run, \`pointsman rollback ${RUN}\` takes it back.`,
      "",
    ]);
  });

  it("names what stays after a way back on hosts with networkd that were touched", () => {
    const { phases, ...rest } = exampleProgram();
    const persist = [{ kind: "check", platform: "netplan" }] as const;
    const program = {
      ...rest,
      phases: phases.map((phase) => ({
        ...phase,
        steps: phase.steps.map((step) => (step.host === N1 ? step : { ...step, persist })),
      })),
    };
    const entries = journal(begun(), ...WHOLE, ...did("revert", P1, "n1", "n2"));
    const outcome = { kind: "rolled-back", why: "Taken back as the operator asked" } as const;
    expect(
      renderRunText({ runId: RUN, folder: "", program, outcome, checks: [], notes: [], entries }),
    ).toContain(
      "that was measured.\n\nLeft on purpose where systemd-networkd runs (`n2`): drop-ins `zz-pointsman.conf` under `/run/systemd`, which make it keep the routes and addresses of other software. The next boot or `pointsman uninstall` removes them.\n",
    );
  });

  it("promises no timer, and offers no confirm, where a confirmed host has not gone back", () => {
    const back = [
      announced("revert", P1, "n1", "n2"),
      answered("revert", P1, ["n1", "failed"], ["n2", "unknown"]),
    ];
    const lines = text({
      outcome: { kind: "rollback-incomplete", why: "a file was edited", hosts: [N1] },
      entries: [...WHOLE, ...back],
    });
    expect(lines).toContain("Phase 1 of 2: not all back n1; not known n2");
    expect(lines.slice(lines.indexOf("Open on 2 hosts:") + 1, -5)).toEqual([
      `  n1  failed, and no timer takes it back (${P1})`,
      `  n2  confirmed, and no timer takes it back (${P1})`,
      "By hand, as root on the console of each of them, without Pointsman:",
      "  on n1, n2:",
      "    sh /var/lib/pointsman/pointsman-host status  # shows its state, and what stands in the way",
      `    sh /var/lib/pointsman/pointsman-host revert ${P1}  # takes it back, once that is mended`,
    ]);
  });

  it.each<[RunOutcome, string, string]>([
    [
      { kind: "rollback-incomplete", why: "a file is read-only", hosts: [N1] },
      "A file is read-only. Not every host could be brought back: a person is needed on `n1`.",
      "Next: On each host that is named, mend what is said of it above; use its console if SSH fails.",
    ],
    [
      { kind: "rollback-incomplete", why: "The network is as before. The cluster is not healthy", hosts: [] },
      "The network is as before. The cluster is not healthy. No host is left half changed; the cluster needs a person.",
      `Next: Repair the cluster; then \`pointsman resume ${RUN}\` looks again and ends the run.`,
    ],
    [
      { kind: "kept", phases: 2, why: "n1 cannot reach n2" },
      "n1 cannot reach n2. Nothing is taken back: every phase stays confirmed, as `--on-failure keep-confirmed` asks.",
      `Next: \`pointsman rollback ${RUN}\` takes the confirmed phases back; \`pointsman plan\` from the network as it is now makes a plan for the rest.`,
    ],
    [
      { kind: "unknown", why: "n1 is silent", hosts: [N1] },
      "n1 is silent. Nothing is known for certain of `n1`: an armed host takes its change back by itself at its deadline.",
      `Next: \`pointsman status ${RUN}\` asks the hosts again; \`pointsman resume ${RUN}\` finishes the run when they answer.`,
    ],
    [
      { kind: "unknown", why: "the journal cannot be written", hosts: [] },
      "The journal cannot be written.",
      `Next: \`pointsman status ${RUN}\` asks the hosts again; \`pointsman resume ${RUN}\` finishes the run when they answer.`,
    ],
    [
      { kind: "refused", why: "the baseline differs", hint: "Look at n1." },
      "The baseline differs. Nothing was changed.",
      "Next: Look at n1.",
    ],
    [
      { kind: "locked", by: "R0" },
      "Run `R0` has the fleet or one of its hosts. Nothing was changed.",
      "Next: `pointsman status R0` shows its state, `pointsman resume R0` finishes it.",
    ],
    [
      { kind: "taken-over", by: `${RUN}@desk-1f` },
      `\`${RUN}@desk-1f\` has taken this run over and will finish it. The hosts now refuse this controller.`,
      `Next: \`pointsman status ${RUN}\` asks the hosts for their state; the current journal is on the machine that took over.`,
    ],
    [
      { kind: "left", armed: [] },
      "Nothing is armed: no host changes any more by itself.",
      `Next: \`pointsman resume ${RUN}\` finishes the run, \`pointsman rollback ${RUN}\` takes it back.`,
    ],
  ])("of outcome %j says the state that hosts are in and what to do next", (outcome, sentence, next) => {
    const lines = text({ outcome });
    expect(lines[2]).toBe(sentence);
    expect(lines).toContain(next);
  });

  it("names the checks that were not fine, and every note", () => {
    const lines = text({
      outcome: { kind: "done" },
      checks: [
        { name: "sessions", outcome: "ok", detail: "3 hosts", hint: "" },
        {
          name: "console",
          outcome: "warning",
          detail: "none is noted for n1",
          hint: "Note one in the fleet file.",
        },
        { name: "git", outcome: "skipped", detail: "as --skip-check asks", hint: "" },
        {
          name: "old-system",
          outcome: "skipped",
          detail: "No host that changes is a NixOS host.",
          hint: "",
          reason: "no-host",
        },
      ],
      entries: [{ kind: "note", what: "hook-before", detail: "ended with 0" }],
      notes: ["The webhook was not told."],
    });
    expect(lines).toEqual(
      expect.arrayContaining([
        "warning: console: none is noted for n1",
        "  Next: Note one in the fleet file.",
        "Not checked: git",
        "2 notes:",
        "  hook-before: ended with 0",
        "  The webhook was not told.",
      ]),
    );
    expect(lines.join("\n")).not.toContain("sessions");
  });

  it("is preceded by the checks that were missed, and then the warnings", () => {
    const checks = [
      { name: "console", outcome: "warning", detail: "None for n1.", hint: "" },
      {
        name: "old-system",
        outcome: "skipped",
        detail: "No host that changes is a NixOS host.",
        hint: "",
        reason: "no-host",
      },
      { name: "etcd-members", outcome: "skipped", detail: "No member listens.", hint: "" },
    ] as const;
    expect(describeChecks(checks, PLAIN)).toEqual([
      "skipped: etcd-members: No member listens.",
      "warning: console: None for n1.",
    ]);
  });

  it("points at the work that the plan leaves for afterwards", () => {
    const run = { runId: RUN, folder: "/R", program: exampleProgram({}), checks: [], notes: [], entries: [] };
    expect(renderRunText({ ...run, outcome: { kind: "done" }, workLeft: ["mtu", "rules"] })).toContain(
      "Next: The plan leaves work to you (running pods with their old MTU; firewall rules): `pointsman show /R/plan.json` lists it.\n",
    );
  });

  it("of a run that never began names neither phases nor a journal", () => {
    const run = {
      runId: RUN,
      folder: "",
      program: exampleProgram(),
      outcome: {
        kind: "refused",
        why: "Nobody said yes.",
        hint: "To start, run the command again and give your consent.",
      },
      checks: [],
      notes: [],
      entries: [],
    } as const;
    expect(renderRunText(run)).toBe(
      `Refused: run ${RUN} of home\n\nNobody said yes. Nothing was changed.\n\nNext: To start, run the command again and give your consent.\n`,
    );
  });
});
