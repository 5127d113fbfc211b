import { scenes } from "../../../../test/rollout/scene.js";
import { AT_SWITCH, FAILED, H1, H2, LOST, REFUSED } from "../../../../test/rollout/scene-parts.js";
import type { RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import type { RunContext } from "./context.js";
import { goRound } from "./round.js";
import { withCueForSwitch } from "./switch-turn.js";

const turn =
  (way: "there" | "back") =>
  async (run: RunContext, { steps }: RunPhase) => {
    await withCueForSwitch(run, { phase: 1, way, steps }, (hear) =>
      goRound(run, {
        verb: "flush",
        record: "r",
        hosts: [H1, H2],
        act: ({ client }, host) => hear(host, client.tell(["flush"])),
      }),
    );
  };
const cues = (...all: string[][]) => ({ notes: all.map(messages.nowAtSwitch) });
const phases = [{ steps: AT_SWITCH }];
const takes = { flush: 4 };

scenes(
  "The cue to change switch ports",
  turn("there"),
  { phases },
  {
    "follows quick answers": [{ takes: { flush: 2 } }, { journal: "flush, at-switch-there-1" }],
    "does not wait for hosts that are cut off": [{ takes }, { journal: "at-switch-there-1, flush" }],
    "leaves out a host that refuses": [{ answers: { h1: [REFUSED], h2: [LOST] } }, cues(["tag h2"])],
    "is not given if all fail": [{ answers: { flush: [FAILED] } }, cues()],
    "leaves a late refusal to the rollback": [
      { takes, answers: { h1: [REFUSED] } },
      cues(["tag h1", "tag h2"]),
    ],
  },
);

scenes(
  "The cue to restore switch ports",
  turn("back"),
  { phases },
  {
    "is withdrawn for a late refusal, but not for a failure": [
      { takes, answers: { h1: [REFUSED], h2: [FAILED] } },
      cues(["untag h1", "untag h2"], ["tag h1"]),
    ],
  },
);
