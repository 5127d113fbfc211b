import { scenes } from "../../../../test/rollout/scene.js";
import { DOWN, H1, LOST, REFUSED, TAKEN } from "../../../../test/rollout/scene-parts.js";
import type { HostSubcommand } from "../journal/entry.js";
import type { RunContext } from "./context.js";
import { goRound } from "./round.js";
import { RunLeft, TakenOver } from "./stopped.js";

const round = (verb: HostSubcommand, id: string) => async (run: RunContext) => {
  await goRound(run, { verb, record: id, hosts: [H1], act: ({ client }) => client.tell([verb]) });
};
const shown = (state: string, secondsLeft: number | null) => [{ kind: "host", host: H1, state, secondsLeft }];
const timers = { "p1 h1": 20.4 };

for (const [verb, state, left] of [
  ["claim", "idle", 20],
  ["arm", "armed", 20],
  ["switch", "switched", 20],
  ["extend", "switched", 20],
  ["confirm", "confirmed", null],
  ["revert", "reverted", null],
  ["release", "idle", 20],
  ["unclaim", "idle", 20],
] as const)
  scenes(
    `A round of \`${verb}\``,
    round(verb, "r-p1"),
    { timers },
    {
      "shows the host's new state": [{}, { events: shown(state, left) }],
      "shows a silent host with its timer": [
        { answers: { h1: [LOST] } },
        { events: shown("unreachable", 20) },
      ],
      "shows nothing after a refusal": [{ answers: { h1: [REFUSED] } }, { events: [] }],
    },
  );

const entriesWith = (result: string, text: string) => [
  { kind: "intent", verb: "arm", record: "r-services", hosts: [H1] },
  { kind: "result", verb: "arm", record: "r-services", hosts: [{ host: H1, result, note: text }] },
];

scenes(
  "A round for services",
  round("arm", "r-services"),
  {},
  {
    "is journaled, but leaves the host's state": [{}, { events: [], entries: entriesWith("done", "") }],
    "shows a silent host": [
      { answers: { h1: [DOWN] } },
      { events: shown("unreachable", null), entries: entriesWith("unreachable", "down") },
    ],
    "does not begin if the operator leaves": [{ wish: "leave" }, { result: new RunLeft(), entries: [] }],
    "is journaled before a takeover ends the work": [
      { answers: { h1: [TAKEN] } },
      { result: new TakenOver("r@c9"), entries: entriesWith("refused", "no") },
    ],
  },
);
