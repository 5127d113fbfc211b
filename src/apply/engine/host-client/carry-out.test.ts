import { scenes } from "../../../../test/rollout/scene.js";
import {
  applied,
  DOWN,
  FAILED,
  H1,
  LOST,
  REFUSED,
  record,
  status,
  TAKEN,
} from "../../../../test/rollout/scene-parts.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import { carryOut, type Order } from "./carry-out.js";
import { effectOfSwitch } from "./effects.js";
import { recordOf } from "./subcommands.js";

const shows = (state: string) => status([record("r-p1", state)]);
const sent = (count: number) => Array.from({ length: count }, () => "h1 switch p1, h1 status").join(", ");
const UNKNOWN = { kind: "unknown", why: "the reply was lost: reset" };
const BUSY = { kind: "unknown", why: "the host is still working on it" };
const order = (more: Partial<Order>) => async (run: RunContext) => {
  const { client, clock, onWork } = speakTo(run, H1);
  await clock.sleep(100_000);
  const reply = await carryOut(
    client,
    {
      send: () => client.tell(["switch", "r-p1"]),
      effect: (now) => effectOfSwitch(recordOf(now, "r-p1")),
      onWork,
      ...more,
    },
    clock,
  );
  return reply.kind === "done" ? `${reply.value.kind} ${reply.value.sentMs}` : reply;
};

scenes(
  "An order at second 100",
  order({ workMs: 2000 }),
  { past: "arm p1", answers: { switch: [LOST] } },
  {
    "is done by its answer": [{ answers: { switch: [""] } }, { result: "answered 100000" }],
    "is not checked after a failure": [
      { answers: { switch: [FAILED] } },
      { result: { kind: "failed", why: "broken" }, requests: "h1 switch p1" },
    ],
    "is not checked after a refusal": [
      { answers: { switch: [REFUSED] } },
      { result: { kind: "refused", why: "no" }, requests: "h1 switch p1" },
    ],
    "is done by the host's status": [
      { answers: { status: [shows("switching"), shows("switched")] } },
      { result: "observed 100500" },
    ],
    "is sent at most three times": [{}, { result: UNKNOWN, requests: sent(3) }],
    "has certainly not arrived without a connection": [
      { answers: { switch: [DOWN] } },
      { result: DOWN, requests: sent(3) },
    ],
    "may have arrived if one request may have": [
      { answers: { switch: [LOST, DOWN] } },
      { result: { kind: "unknown", why: "down" } },
    ],
    "is not sent again to a silent host": [
      { answers: { status: [DOWN] } },
      {
        result: { kind: "unknown", why: "down" },
        requests: `${sent(1)}, h1 status, h1 status`,
        countdown: [],
      },
    ],
    "waits for a working host": [
      { answers: { status: [shows("switching")] } },
      { result: BUSY, countdown: [2, 2, 1, 1], seconds: 102 },
    ],
    "counts silence from the last answer": [
      { answers: { status: [shows("switching"), shows("switching"), DOWN] } },
      { result: { kind: "unknown", why: "down" }, seconds: 101.5 },
    ],
  },
);

scenes(
  "Long work",
  order({ workMs: 70_000, patienceMs: 0 }),
  { answers: { switch: [LOST], status: [shows("switching")] } },
  {
    "is polled after a tenth of its time, up to 5 s": [
      { takes: { status: 30 } },
      { result: BUSY, seconds: 100 + 30 + 3 + 30 + 5 + 30 },
    ],
  },
);

scenes(
  "A refusal that may mean `already done`",
  order({ looksBehindRefusal: true }),
  { past: applied("p1"), answers: { switch: [REFUSED] } },
  {
    "yields to the status": [{}, { result: "observed 100000" }],
    "stands if the work is not done": [
      { past: "arm p1" },
      { result: { kind: "refused", why: "no" }, requests: sent(1) },
    ],
    "stands after a takeover": [
      { answers: { switch: [TAKEN] } },
      { result: { kind: "refused", why: "no", reason: { code: "taken-over", by: "r@c9" } } },
    ],
  },
);
