import { err, ok } from "#model/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { batch, stay } from "../../../../test/rollout/scene-parts.js";
import { RunLeft } from "../rounds/stopped.js";
import { askNodes } from "./ask-cluster.js";
import { messages } from "./messages.js";

const without = (...servers: string[]) =>
  ({ kind: "note", what: "", detail: "", data: { kind: "no-kubectl", servers } }) as const;

scenes(
  "The list of nodes",
  (run, { turns: [own = batch([stay("h1"), stay("h3")], ["h1", "h2"])] = [] }) => askNodes(run, own),
  {},
  {
    "is first asked of a server that does not restart": [
      { entries: [without("h9")] },
      { result: ok(null), requests: "h2 nodes, h1 nodes" },
    ],
    "is not asked for again without kubectl": [
      { entries: [without("h9"), without("h1", "h2")] },
      { result: ok(null), requests: "" },
    ],
    "needs a server": [{ phases: [{ turns: [batch([], [])] }] }, { result: err(messages.noAnswer([])) }],
    "is not asked for if the operator leaves": [{ wish: "leave" }, { result: new RunLeft() }],
  },
);
