import { describe, expect, it } from "vitest";
import type { NewJournalEntry, PreflightCheck, RunOutcome, RunPolicy } from "#apply/engine/index.js";
import { type HostId, hostId, type Unreachable } from "#model/index.js";
import { oneLine } from "#model/text/index.js";
import {
  announced,
  answered,
  begun,
  did,
  exampleProgram,
  journal,
  RUN,
} from "../../../../test/builders/run-examples.js";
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
  it("merges phases in the same state", () => {
    const lines = text({ outcome: { kind: "done" }, entries: [...WHOLE, ...did("confirm", P2, "r1")] });
    expect(lines.filter((line) => line.startsWith("Phase"))).toEqual([
      "Phases 1 to 2 of 2: confirmed on n1, n2, r1",
    ]);
  });

  it("says if the change was not written to disk", () => {
    expect(text({ outcome: { kind: "done" }, policy: { persist: "never" } })[1]).toContain("--persist never");
  });

  it("gives the cause of a rollback once", () => {
    const [probe, error] = ["n1 cannot reach 10.0.0.3", "disk full"];
    const why = `Failed: ${probe}; ${error}`;
    const summary = text({
      outcome: { kind: "rollback-incomplete", why, hosts: [N1] },
      entries: [
        { kind: "gate", phase: 1, passed: false, what: [probe] },
        { kind: "note", what: "take-all-back", detail: why },
        { kind: "decision", phase: 1, decision: "take-back", why },
        answered("revert", P1, ["n1", "failed", error]),
      ],
    }).join("\n");
    expect(summary.match(/10\.0\.0\.3|disk full/g)).toEqual(["10.0.0.3", error]);
  });

  it("has no cause to fix after a requested rollback", () => {
    expect(say.nextLines({ kind: "rolled-back", why: "" }, RUN, true)).toEqual([]);
  });

  it("promises no timer on a host that has stayed silent until its timer expired", () => {
    const silent = [announced("revert", P1, "n1"), answered("revert", P1, ["n1", "unreachable"])];
    const outcome = { kind: "unknown", why: "Silent", hosts: [N1] } as const;
    const report = text({
      outcome,
      entries: [
        ...did("arm", P1, "n1"),
        ...did("switch", P1, "n1"),
        ...silent,
        ...silent,
        { kind: "end", outcome },
      ],
    }).join("\n");
    expect(report).toContain(
      "Phase 1 on n1: state unknown; its timer has expired, so it should have rolled back",
    );
    expect(report).not.toMatch(/automatic|confirm 2026/);
    expect(report).toContain(`pointsman unlock ${RUN}`);
  });

  it("sends nobody to the console of a host that is only cut off by its jump host", () => {
    const error = { kind: "timed-out", why: "", hint: "Repair `n1`.", brief: "timed out" } as const;
    const report = renderRunText({
      ...{ runId: RUN, folder: "", program: exampleProgram({}), checks: [], notes: [] },
      outcome: { kind: "unknown", why: "Silent", hosts: [N1, hostId("n2")] },
      entries: journal(begun(), ...did("arm", P1, "n1", "n2")),
      lostLogins: new Map<HostId, Unreachable>([
        [N1, error],
        [hostId("n2"), { ...error, jump: "n1" }],
      ]),
    });
    expect(report.match(/console of .*/g)).toEqual(["console of n1:"]);
    expect(report.match(/Next: SSH.*/g)).toEqual(["Next: SSH to n1, n2 fails. Repair n1."]);
  });

  it("shows the outcome, the timers, the console commands, and the next command", () => {
    expect(
      text({
        outcome: { kind: "left", armed: [{ host: N1, secondsLeft: 92.4 }] },
        entries: [...did("arm", P1, "n1", "n2"), announced("switch", P1, "n1", "n2")],
      }).join("\n"),
    ).toMatchInlineSnapshot(`
      "Interrupted: run 20261123T031500Z-3f2a of home
      Unconfirmed hosts roll back automatically when their timers expire.

      Phase 1 of 2: state unknown on n1, n2
        n1, n2: the journal has no reply to the request to apply the change
      Phase 2 of 2: not started on r1

      Unfinished changes:
        Phase 1 on n1: state unknown; automatic rollback in 93 s
        Phase 1 on n2: state unknown; automatic rollback only if its timer is still running
      To recover manually, run as root on the console of n1, n2:
        sh /var/lib/pointsman/pointsman-host status  # show the state and the time left
        sh /var/lib/pointsman/pointsman-host revert 20261123T031500Z-3f2a-p1  # roll back now
        sh /var/lib/pointsman/pointsman-host confirm 20261123T031500Z-3f2a-p1  # keep; only if applied on ALL hosts of the phase

      Journal: /state/home/runs/R
      Next: Continue with \`pointsman resume 20261123T031500Z-3f2a\`, or undo the run with
        \`pointsman rollback 20261123T031500Z-3f2a\`.
      "
    `);
  });

  it("names what remains on the affected networkd hosts after a rollback", () => {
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
    ).toMatch(/zz-pointsman\.conf.*\(n2\).*pointsman uninstall/s);
  });

  it("promises no timer and offers no confirm if a confirmed host has not rolled back", () => {
    const back = [
      announced("revert", P1, "n1", "n2"),
      answered("revert", P1, ["n1", "failed"], ["n2", "unknown"]),
    ];
    const lines = text({
      outcome: { kind: "rollback-incomplete", why: "a file was edited", hosts: [N1] },
      entries: [...WHOLE, ...back],
    });
    expect(lines.filter((line) => line.startsWith("  Phase 1 on"))).toEqual([
      "  Phase 1 on n1: not fully rolled back; the host may try again",
      "  Phase 1 on n2: confirmed; no automatic rollback",
    ]);
    expect(lines.join("\n").match(/(?<=pointsman-host )\w+/g)).toEqual(["status", "revert"]);
  });

  it.each<[RunOutcome, string, string]>([
    [{ kind: "done" }, "and written to disk", `rollback ${RUN}`],
    [{ kind: "rolled-back", why: "w" }, "previous state", "pointsman plan"],
    [{ kind: "rollback-incomplete", why: "w", hosts: [N1] }, "on n1", `rollback ${RUN}`],
    [{ kind: "rollback-incomplete", why: "w", hosts: [] }, "the cluster", `resume ${RUN}`],
    [{ kind: "kept", phases: 1, why: "w" }, "1 of 2", `rollback ${RUN}`],
    [{ kind: "kept", phases: 2, why: "w" }, "every phase", `rollback ${RUN}`],
    [{ kind: "unknown", why: "w", hosts: [N1] }, "n1 is unknown", `resume ${RUN}`],
    [{ kind: "unknown", why: "w", hosts: [] }, "could not be verified", `status ${RUN}`],
    [{ kind: "refused", why: "w", hint: "Check n1." }, "Nothing was changed", "Check n1."],
    [{ kind: "locked", by: "R0" }, "R0", "status R0"],
    [{ kind: "taken-over", by: `${RUN}@desk-1f` }, "desk-1f", `status ${RUN}`],
    [{ kind: "left", armed: [] }, "No rollback timer", `resume ${RUN}`],
  ])(
    "of outcome %j starts with the state of the hosts and ends with the next step",
    (outcome, state, next) => {
      const blocks = text({ outcome }).join("\n").split("\n\n").map(oneLine);
      expect(blocks[0]).toContain(state);
      expect(blocks.at(-1)).toContain(next);
    },
  );

  it("repeats neither pre-flight warnings nor those of an earlier summary", () => {
    const warning = (detail: string): NewJournalEntry => ({ kind: "note", what: "pods-left", detail });
    const lines = text({
      outcome: { kind: "done" },
      checks: [{ name: "console", outcome: "warning", detail: "No console.", hint: "" }],
      entries: [
        warning("Old."),
        { kind: "end", outcome: { kind: "left", armed: [] } },
        warning("New."),
        warning("New."),
        { kind: "end", outcome: { kind: "done" } },
      ],
      notes: ["No webhook.", "No webhook."],
    });
    expect(lines.filter((line) => /^(Warning|Note)/.test(line))).toEqual([
      "Warning: New.",
      "Note: No webhook.",
    ]);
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
    expect(describeChecks(checks, PLAIN)).toEqual(["Note: No member listens.", "Warning: None for n1."]);
  });

  it("points at the work that the plan leaves for afterwards", () => {
    const run = { runId: RUN, folder: "/R", program: exampleProgram({}), checks: [], notes: [], entries: [] };
    expect(renderRunText({ ...run, outcome: { kind: "done" }, workLeft: ["mtu", "rules"] })).toMatch(
      /MTU; firewall rules.*`pointsman show \/R\/plan.json`/s,
    );
  });

  it("repeats what to set in the owner of a file", () => {
    const run = { runId: RUN, folder: "/R", program: exampleProgram({}), checks: [], notes: [], entries: [] };
    const text = renderRunText({ ...run, outcome: { kind: "done" }, forOwners: ["Set it in Ansible."] });
    expect(text).toContain("Next: Set it in Ansible.");
  });

  it("names neither phases nor a journal if the run never started", () => {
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
    expect(renderRunText(run)).not.toMatch(/Phase|Journal/);
  });
});

it("A change of routes is spared the warnings that every run of its fleet would repeat", () => {
  const checks = ["console", "etcd-snapshot", "clock-skew"].map(
    (name) => ({ name, outcome: "warning", detail: name, hint: "" }) as const,
  );
  expect(describeChecks(checks, PLAIN, true)).toEqual(["Warning: clock-skew"]);
  expect(describeChecks(checks, PLAIN, false)).toHaveLength(3);
  const entries = journal(begun(), { kind: "note", what: "workloads", detail: "The gates cover the API." });
  const run = { runId: RUN, folder: "", outcome: { kind: "done" }, checks: [], notes: [], entries } as const;
  const program = exampleProgram({});
  expect(renderRunText({ ...run, program })).toContain("The gates cover");
  expect(renderRunText({ ...run, program: { ...program, isOfRoutes: true } })).not.toContain("The gates");
});
