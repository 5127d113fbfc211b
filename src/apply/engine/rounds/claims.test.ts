import { hostId } from "#model/index.js";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import {
  CLAIMED,
  DOWN,
  FAILED,
  REFUSED,
  record,
  status,
  TAKEN,
} from "../../../../test/rollout/scene-parts.js";
import { messages } from "../wording/messages.js";
import { claimHosts, clearForeignRecords, flushAll, giveBack, takeOver } from "./claims.js";

const hint = messages.notClaimedHint();

scenes(
  "Claiming",
  (run) => claimHosts(run, run.program.hosts),
  {},
  {
    "takes four hosts singly in name order, and then the rest": [
      { program: { hosts: [..."fedcba"].map(hostId) } },
      { journal: "claim a, claim b, claim c, claim d, claim e f" },
    ],
    "does not begin unless all have the host program": [
      { answers: { h2: [DOWN] } },
      { result: { kind: "refused", why: messages.notInstalled("h2", DOWN), hint }, journal: "" },
    ],
    "stops at a refusal": [
      { answers: { claim: [REFUSED] } },
      {
        result: { kind: "refused", why: "Cannot lock `h1` for this run: no.", hint },
        journal: "claim h1:refused",
      },
    ],
    "names the run that has a host": [
      { answers: { "h2 claim": [CLAIMED] } },
      { result: { kind: "locked", by: "other" } },
    ],
  },
);

const result = { kind: "taken-over", by: "r@c9" };

scenes(
  "A takeover",
  takeOver,
  { past: "claim, arm p1 h1" },
  {
    "learns the timers, to within a second": [
      { answers: { "h1 status": [status([record("r-p1", "armed", { left: "20" })])] } },
      { timers: { "p1 h1": [19, 21] } },
    ],
    "counts a timer that does not run as over": [{}, { timers: { "p1 h1": [0, 0] } }],
    "skips a silent host": [
      { answers: { h1: [DOWN] } },
      { requests: "h1 status, h2 status, h2 claim r", timers: {} },
    ],
    "has nothing to do without claims": [{ past: "" }, { requests: "" }],
    "is decided by the first host": [
      { answers: { claim: [TAKEN] } },
      { result, requests: "h1 status, h2 status, h1 claim r" },
    ],
    "fails at any later host too": [
      { program: { hosts: [..."abc"].map(hostId) }, past: "claim a b c", answers: { "c claim": [TAKEN] } },
      { result },
    ],
    "is not stopped by another run's claim": [{ answers: { claim: [CLAIMED] } }, {}],
  },
);

scenes(
  "Giving hosts back",
  (run) => giveBack(run),
  { past: "claim" },
  {
    "covers those that may be claimed": [{ past: "claim h1:unknown h2:refused" }, { journal: "unclaim h1" }],
    "notes those that stay claimed": [
      { answers: { h2: [DOWN] } },
      { notes: [messages.stillClaimed(["h2"])] },
    ],
  },
);

const having = (...records: string[]): Scene => ({ answers: { status: [status(records)] } });

scenes(
  "Records of other runs",
  clearForeignRecords,
  {},
  {
    "are released if they are finished": [
      having(record("x-p1", "confirmed"), record("x-p2", "reverted"), record("r-p1", "armed")),
      { journal: "release x-p1, release x-p2" },
    ],
    "block the run if they are open": [
      having(record("x-p1", "armed")),
      { result: "`h1` has change `x-p1` from another run. It is ready to apply." },
    ],
    "block the run if they are not written": [
      having(record("x-p1", "confirmed", { persisted: "failed" })),
      { result: "`h1` has change `x-p1` from another run. It is confirmed, but not fully written to disk." },
    ],
    "must be readable": [
      { answers: { h2: [DOWN] } },
      { result: "Cannot read the state of `h2`: unreachable (down)" },
    ],
  },
);

scenes(
  "Flushing the fleet",
  flushAll,
  {},
  {
    "asks all hosts, and names a failure": [
      { answers: { h2: [FAILED] } },
      { result: "Cannot flush the ARP and route caches on `h2`: broken", requests: "h1 flush, h2 flush" },
    ],
  },
);
