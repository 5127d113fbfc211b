import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import type { RunEvent, RunOutcome, RunPorts, RunProgram } from "#apply/engine/index.js";
import { sha256Of } from "#model/index.js";
import { begun, journal, programWith } from "../../../test/builders/run-examples.js";
import { lanOf, runPhases, USUAL_GATE } from "../../../test/run/run-parts.js";
import { amendPlan, SMALL_PLAN, scratchRun, UNATTENDED } from "../../../test/run/scratch-run.js";
import { hostsIn } from "../../../test/run/scripted-sessions.js";
import { carryOut } from "./carry-out.js";
import { openFileJournals } from "./open-journal.js";
import type { RunSurroundings } from "./request.js";
import { keptText, readRunFile } from "./store/run-folder.js";

const LAN = lanOf({ a: "10.0.0.1/24" });
const DIGEST = sha256Of("text");
const PHASE = { number: 1, steps: [], gate: USUAL_GATE, expected: [] };

/** Ends a run with this outcome, after `work`. */
async function carry(
  outcome: RunOutcome,
  more: Partial<RunProgram> = {},
  work = async (_: RunPorts): Promise<unknown> => null,
  given: Partial<RunSurroundings> = {},
) {
  const folder = scratchRun({
    [`texts/${DIGEST}`]: "text",
    "plan.json": amendPlan(SMALL_PLAN, {
      caveats: [
        { kind: "rules", message: "x" },
        { kind: "backend", message: "x" },
        { kind: "owner", message: "Set it." },
      ],
    }),
  });
  const [program, written] = [
    programWith(more),
    await openFileJournals(UNATTENDED.clock)(folder.path, "fresh"),
  ];
  const hosts = hostsIn(LAN, { failedLogins: () => ["denied"] });
  let result: unknown;
  const report = await carryOut(
    { folder, program, journal: written, hosts, clusters: [], baseline: null, checks: [] },
    { ...UNATTENDED, ...given },
    async (ports) => {
      await written.append({ kind: "begin", program, by: "me" });
      result = await work(ports);
      await written.append({ kind: "end", outcome });
      return outcome;
    },
  );
  return { report, folder, result };
}

it.each<[RunOutcome, string | null, object]>([
  [{ kind: "done" }, null, { workLeft: ["backend", "rules"], forOwners: ["Set it."] }],
  [{ kind: "rolled-back", why: "" }, null, {}],
  [{ kind: "kept", phases: 1, why: "" }, null, {}],
  [{ kind: "refused", why: "", hint: "" }, null, { logins: ["denied"] }],
  [{ kind: "left", armed: [] }, "text", {}],
])("A run that ends as %j keeps the text %s, and reports %j", async (outcome, text, expected) => {
  const {
    report: { workLeft, forOwners, logins, notes },
    folder,
  } = await carry(outcome);
  expect([keptText(folder, DIGEST), { workLeft, forOwners, logins }, notes]).toEqual([text, expected, []]);
});

it.each<[string[], Partial<RunProgram>]>([
  [[], { phases: runPhases({}) }],
  [["learn"], { phases: runPhases({}, { isGuarded: true }) }],
  [["quorums"], { quorums: [] }],
])("A run has the optional ports %j only if it needs them", async (expected, more) => {
  const { result } = await carry({ kind: "done" }, more, async (ports) =>
    (["learn", "quorums"] as const).filter((name) => ports[name] instanceof Object),
  );
  expect(result).toEqual(expected);
});

it("Events reach the terminal, the run's directory and the webhook, and hooks reach the journal", async () => {
  const posted: string[] = [];
  const server = createServer((request, response) =>
    request.on("data", (body) => posted.push(String(body))).on("end", () => response.end()),
  );
  await new Promise<void>((listens) => server.listen(0, "127.0.0.1", listens));
  onTestFinished(() => void server.close());
  const [emit, webhook] = [vi.fn(), `http://127.0.0.1:${(server.address() as AddressInfo).port}/`];
  const events = journal(begun()).map((entry): RunEvent => ({ kind: "journal", entry }));
  const work = async (ports: RunPorts) => {
    for (const event of events) ports.emit(event);
    return ports.hooks.before(PHASE);
  };
  const { report, folder } = await carry({ kind: "done" }, {}, work, {
    emit,
    webhook,
    hooks: { before: ["true"], after: null },
  });
  expect([emit.mock.calls.flat(), [JSON.parse(readRunFile(folder, "events.ndjson") ?? "")]]).toEqual([
    events,
    events,
  ]);
  expect(report.entries[1]).toMatchObject({ kind: "note", what: "hook-before" });
  expect(posted).toEqual([expect.stringContaining('"begin"')]);
  const crash = async (ports: RunPorts) => {
    await work(ports);
    throw new Error("bug");
  };
  await expect(carry({ kind: "done" }, {}, crash, { webhook })).rejects.toThrow("bug");
  expect(posted).toHaveLength(2);
});
