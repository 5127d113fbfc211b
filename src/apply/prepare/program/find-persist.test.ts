import { expect, it } from "vitest";
import { err, type Failure, failure, hostId, need, type Operation, ok } from "#model/index.js";
import type { PlanFile, RunStep } from "#plan/file/index.js";
import {
  activationBy,
  BUILD,
  changeBy,
  changedFile,
  DEVICE_LINK,
  guardedBy,
  guardedStep,
  hostIn,
  lanOf,
  onLan,
  PLAN_FIX,
  partOf,
  RESTART,
  readyFrom,
  runBy,
  withFields,
} from "../../../../test/run/run-parts.js";
import { findPersist } from "./find-persist.js";
import { say } from "./messages.js";
import type { ReadyPlan } from "./ready-plan.js";

const LAN = withFields(
  lanOf({
    a: onLan("10.0.0.1/24", "default via 10.0.0.8"),
    b: "10.0.0.2/24",
    r: { links: { e0: {}, ...DEVICE_LINK } },
  }),
  { a: runBy("k3s"), b: runBy(null) },
);
const ADD = "addr add 10.1.0.1/24 dev e0";
const on = (host: string, ...operations: (Operation | string)[]) => [
  partOf(changeBy(hostIn(LAN, host), ...operations)),
];
const SWITCH = guardedBy(guardedStep("a", { activations: [activationBy("nixos")] }), guardedStep("b"));
const GONE = failure("unreadable", "gone", { hint: "" });
const NO_TREE = { ...BUILD, openTree: () => err(GONE) };
const [K3S, NIXOS] = [changedFile("a", "k3s"), changedFile("a", "nixos")];

it.each<[string, ReadyPlan]>([
  ["a fix without files", readyFrom(LAN, { fix: PLAN_FIX }, on("a", ADD))],
  ["a device", readyFrom(LAN, {}, on("r", ADD))],
  ["a temporary setting", readyFrom(LAN, {}, on("a", ADD, ADD.replace("add 1", "del 1")))],
  [
    "a gateway that a lease may give",
    readyFrom(LAN, {}, on("a", "route replace default via 10.0.0.9 dev e0")),
  ],
  ["a plan without phases", readyFrom(LAN, { files: [K3S] })],
])("Nothing is read or written for %s", (_, ready) => {
  expect(findPersist(ready, NO_TREE)).toEqual(ok(new Map()));
});

it.each<[string, ReadyPlan, Failure]>([
  ["only another host has files", readyFrom(LAN, { files: [K3S] }, on("b", ADD)), say.nothingToWrite(["b"])],
  [
    "a system is missing",
    readyFrom(LAN, { files: [NIXOS, changedFile("b", "k3s")] }, on("a", ADD), on("b", ADD)),
    say.systemsMissing([hostId("a")]),
  ],
  [
    "that of a guarded step is missing",
    readyFrom(LAN, { files: [NIXOS, changedFile("b", "nixos")], ...SWITCH }),
    say.systemsMissing([hostId("a")]),
  ],
  ["the files of a fix are gone", readyFrom(LAN, { files: [K3S], fix: PLAN_FIX }, on("a", ADD)), GONE],
])("A lasting change is refused if %s", (_, ready, error) => {
  expect(findPersist(ready, NO_TREE)).toEqual(err(error));
});

it.each<[string, Partial<PlanFile>, RunStep[], string[]]>([
  [
    "a system only where the network changes",
    { files: [NIXOS, changedFile("b", "nixos"), changedFile("b", "k3s")] },
    on("a", ADD),
    ["a nixos-system", "b file"],
  ],
  ["no system that a guarded step writes", { files: [NIXOS, K3S], ...SWITCH }, on("a", ADD), ["a file"]],
  ["early for a node that they restart", { files: [K3S] }, on("a", RESTART), ["a early", "a nixos-system"]],
  ["late for a node that they do not restart", { files: [K3S] }, on("a", ADD), ["a file", "a nixos-system"]],
  [
    "late for a node that the operator restarts",
    { files: [changedFile("b", "k3s")] },
    on("b", RESTART),
    ["b file", "b nixos-system"],
  ],
])("Proved phases write %s", (_, plan, steps, expected) => {
  const persist = need(
    findPersist(readyFrom(LAN, plan, steps), {
      ...BUILD,
      systems: new Map([
        ["a", "/a"],
        ["b", "/b"],
      ]),
    }),
  );
  expect(
    [...persist].flatMap(([host, items]) =>
      items.map((item) => `${host} ${"isEarly" in item ? "early" : item.kind}`),
    ),
  ).toEqual(expected);
});
