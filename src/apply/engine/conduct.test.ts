import { scenes } from "../../../test/rollout/scene.js";
import { H1, H2 } from "../../../test/rollout/scene-parts.js";
import { conduct } from "./conduct.js";
import { type RunContext, speakTo } from "./rounds/context.js";
import { JournalLost, RunLeft, TakenOver } from "./rounds/stopped.js";
import { messages } from "./wording/messages.js";

const ending =
  (cause: Error) =>
  ({ program, ports }: RunContext) =>
    conduct(program, ports, async (run) => {
      await speakTo(run, H1).client.observe();
      throw cause;
    });
const past = "claim, arm p1 h1";
const LEFT = { kind: "left", armed: [{ host: H1, secondsLeft: 60 }] };

scenes(
  "A run that the operator leaves",
  ending(new RunLeft()),
  { past },
  {
    "names the armed hosts and closes its sessions": [
      {},
      { result: LEFT, journal: "end left", sessions: "h1 kept, h1 closed" },
    ],
    "does so without a journal too": [{ room: 0 }, { result: LEFT }],
  },
);

scenes(
  "A run that pauses",
  ending(new RunLeft("Why")),
  { past },
  { "says why": [{}, { result: { ...LEFT, why: "Why" } }] },
);

scenes(
  "A run that is taken over",
  ending(new TakenOver("r@c9")),
  { past },
  { "sends nothing more": [{}, { result: { kind: "taken-over", by: "r@c9" }, requests: "h1 status" }] },
);

scenes(
  "A bug",
  ending(new Error("bug")),
  { past },
  { "is no outcome": [{}, { result: new Error("bug"), journal: "" }] },
);

const why = "The journal cannot be written: full";
const REFUSAL = { kind: "refused", why, hint: messages.journalHint() };
const unknown = (timers: string) => ({
  kind: "unknown",
  why: `${why}. The run has stopped. ${timers} Check the disk on this machine, then run \`pointsman resume\`.`,
  hosts: [H1, H2],
});

scenes(
  "A run that has lost its journal",
  ending(new JournalLost(new Error("full"))),
  { past },
  {
    "is refused before its first entry": [
      { ports: { journal: { entries: () => [], append: async () => {} } } },
      { result: REFUSAL },
    ],
    "is refused before its first claim": [{ past: "" }, { result: REFUSAL }],
    "rolls back if it can write again": [{}, { result: { kind: "rolled-back", why } }],
    "can be left meanwhile": [{ wish: "leave" }, { result: LEFT }],
    "otherwise relies on the timers": [
      { room: 0 },
      { result: unknown("Hosts will roll back automatically: `h1` in 60 s."), requests: "h1 status" },
    ],
    "says if there are none": [
      { room: 0, past: "claim" },
      { result: unknown("No rollback timer is known to be running.") },
    ],
  },
);
