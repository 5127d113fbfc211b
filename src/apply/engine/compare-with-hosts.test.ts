import { expect, it } from "vitest";
import { journal, programWith } from "../../../test/builders/run-examples.js";
import { H1, H2, record, status } from "../../../test/rollout/scene-parts.js";
import { parseShort } from "../../../test/rollout/short-journal.js";
import { contradictions } from "./compare-with-hosts.js";
import { parseStatus } from "./protocol/parse-answers.js";
import { messages } from "./wording/messages.js";

const entriesOf = (past: string) =>
  journal({ kind: "begin", program: programWith({ runId: "r" }), by: "" }, ...parseShort(past));

it.each<[string, string, string[], string | null]>([
  ["", "-", [record("x-p1", "armed")], null],
  ["", "r", [], messages.claimUnannounced("h1")],
  ["claim", "-", [], "According to the journal, `h1` is locked by this run, but it is not locked."],
  ["claim", "x", [], "According to the journal, `h1` is locked by this run, but it is locked by `x`."],
  ["claim h1:unknown", "-", [], null],
  ["claim, arm p1, unclaim h1:unknown", "x", [], null],
  ["claim, arm p1 h2", "r", [], null],
  ["claim, arm p1 h2", "r", [record("r-p1", "armed")], messages.recordUnannounced("h1", "r-p1")],
  ["claim, arm p1", "r", [record("r-p1", "confirmed")], messages.confirmUnannounced("h1", "r-p1")],
  [
    "claim, arm p1, confirm p1 h1:unknown, arm p2",
    "r",
    [record("r-p1", "confirmed"), record("r-p2", "armed")],
    null,
  ],
  ["claim, arm p1, arm p2", "r", [record("r-p2", "armed")], messages.recordVanished("h1", "r-p1")],
  ["claim, arm p1 h1:unknown", "r", [], null],
  ["claim, arm p1, release p1 h1:unknown", "r", [], null],
])("The journal %j is compared with the claim %j and the records %j", (past, run, records, problem) => {
  const now = parseStatus(status(records, run));
  const hosts = [
    { host: H1, status: now.ok ? now.value : expect.unreachable(), why: "" },
    { host: H2, status: null, why: "down" },
  ];
  expect(contradictions(entriesOf(past), hosts)).toEqual(problem === null ? [] : [problem]);
  expect(contradictions([], hosts)).toEqual([]);
});
