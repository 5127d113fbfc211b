import { describe, expect, it } from "vitest";
import type { PersistItem } from "#apply/engine/index.js";
import { err, hostId, need } from "#model/index.js";
import type { PlanFile, RunStep } from "#plan/file/index.js";
import type { Action } from "#plan/steps/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import {
  asLines,
  changeBy,
  changedFile,
  guardedBy,
  guardedStep,
  hostIn,
  lanOf,
  memberMove,
  onLan,
  PLAN_FIX,
  partOf,
  readyFrom,
  readyWith,
  runBy,
} from "../../../../test/run/run-parts.js";
import { buildHostStep, type PlacedStep } from "./host-step.js";
import { say } from "./messages.js";

const LAN = lanOf({ a: onLan("10.0.0.1/24", "default via 10.0.0.8") });
const PLAIN = hostIn(LAN, "a");
const NODE = { ...buildHost("a", onLan("10.0.0.1/24")), ...runBy("k3s") };
const MOVE = memberMove(NODE);
const MTUS = changeBy(PLAIN, "link set e0 mtu 1400", "link set e0 mtu 1300");
const LATE = { kind: "file", path: "/late", before: null, text: "" } as const;
const EARLY = { ...LATE, isEarly: true } as const;
const SYSTEM = { kind: "nixos-system", system: "/s" } as const;
const PLACE = { index: 0, persist: [], outlivesBoot: false, isTemporary: false, skipsSnapshot: false };

function build(step: RunStep, placed: Partial<PlacedStep> = {}, plan: Partial<PlanFile> = {}) {
  const built = need(buildHostStep(readyFrom(LAN, plan, [step]), { ...PLACE, step, ...placed }));
  return { ...built, forward: asLines(built.forward), revert: asLines(built.revert) };
}

it("The IPv6 commands of an older plan come last, and run even in a manual step", () => {
  const six = (word: string): Action => ({ kind: "shell", operation: null, commands: [["ip", "-6", word]] });
  const plain = partOf(MTUS, 1);
  const step = {
    ...plain,
    forward: [six("do"), ...plain.forward],
    rollback: [six("undo"), ...plain.rollback],
  };
  expect(build({ ...step, isWaiting: true })).toEqual({
    host: "a",
    isWaiting: true,
    persist: [],
    forward: ["ip link set dev e0 mtu 1300", "ip -6 do"],
    revert: ["ip link set dev e0 mtu 1400", "ip -6 undo"],
  });
  expect(build({ ...step, isManual: true }, { persist: [LATE] })).toEqual({
    host: "a",
    persist: [LATE],
    forward: ["ip -6 do"],
    revert: ["ip -6 undo"],
  });
  expect(build(plain)).not.toHaveProperty("isWaiting");
});

it("A step without rollback commands is refused", () => {
  expect(
    buildHostStep(readyWith([LAN]), { ...PLACE, step: { ...partOf(MTUS), lacksRollback: true } }),
  ).toEqual(err(say.noWayBack(hostId("a"), 1)));
});

it.each([
  [1, true, "b", true],
  [1, false, "b", false],
  [2, true, "b", false],
  [2, true, "a", true],
])(
  "A step to stage %i of 2, with restarts (%s) and a guarded step on `%s`, is repeated at boot: %s",
  (stage, outlivesBoot, guarded, expected) => {
    expect(
      build(
        partOf(MTUS, 0, stage),
        { outlivesBoot },
        guardedBy(guardedStep("z"), guardedStep(guarded)),
      ).forward.includes("repeat-at-boot"),
    ).toBe(expected);
  },
);

describe("A new gateway", () => {
  const change = changeBy(PLAIN, "route replace default via 10.0.0.9 dev e0", { kind: "route-cache-flush" });

  it("that is in no file of its host is first checked against the lease", () => {
    for (const files of [[], [changedFile("b", "netplan")]])
      expect(build(partOf(change), {}, { files }).forward[0]).toBe("lease-gateway e0 10.0.0.9");
  });

  it.each<[string, Parameters<typeof build>]>([
    ["in a temporary change", [partOf(change), { isTemporary: true }]],
    ["in a fix", [partOf(change), {}, { fix: PLAN_FIX }]],
    ["in a later step", [partOf(change, 1)]],
    ["if a file has it", [partOf(change), {}, { files: [changedFile("a", "netplan")] }]],
  ])("is not checked %s", (_, given) => {
    expect(build(...given).forward[0]).toMatch(/^ip route/);
  });
});

describe("A node that moves", () => {
  const persist = [LATE, EARLY, SYSTEM];
  const configuring = (lines: readonly string[]) =>
    lines.filter((line) => /^node-(?:files|system|unit)/.test(line));

  it.each<[RunStep["system"], PersistItem[][]]>([
    ["whole", [[], [EARLY, SYSTEM], [LATE]]],
    ["unit", [[], [EARLY], [LATE, SYSTEM]]],
  ])(
    "gets what its last restart needs with that restart, and the rest last (system: %s)",
    (system, expected) => {
      expect(
        [0, 2, 4].map((from) => build({ ...partOf(MOVE, from, from + 2), system }, { persist }).persist),
      ).toEqual(expected);
    },
  );

  it.each<[RunStep["system"], Partial<PlacedStep>, string[]]>([
    [undefined, { persist, system: "/s" }, ["node-files new", "node-files old"]],
    ["whole", { persist: [LATE] }, []],
    ["whole", { system: "/s" }, ["node-system k3s /s", "node-system k3s old"]],
    ["unit", { system: "/s" }, ["node-unit k3s /s", "node-unit k3s old"]],
  ])("is configured for its last restart alone, in both directions (%#)", (system, placed, expected) => {
    const { forward, revert } = build({ ...partOf(MOVE, 2, 4), system }, placed);
    expect(configuring([...forward, ...revert])).toEqual(expected);
    expect(configuring(build({ ...partOf(MOVE, 0, 1), system }, placed).forward)).toEqual([]);
  });

  it.each([
    [4, 6, ["10.0.0.1"]],
    [4, 5, undefined],
    [3, 6, undefined],
    [6, 6, undefined],
  ])("waits from stage %i to %i for the connections of %j", (from, to, released) => {
    expect(build(partOf(MOVE, from, to)).released).toEqual(released);
  });

  it("loses our settings in its last step, and gets them back unless the rollback restarts it", () => {
    expect(build(partOf(MOVE, 4)).forward.at(-1)).toBe("node-settings k3s");
    expect(build(partOf(MOVE, 4)).revert[0]).toBe("node-settings k3s 10.1.0.1 10.0.0.1 10.1.0.1");
    expect(build(partOf(MOVE, 3)).revert[0]).not.toContain("node-settings");
    expect(build(partOf(MOVE, 4, 5)).forward).toEqual(["etcd-urls k3s 10.1.0.1"]);
    expect(build(partOf(MOVE, 5), {}, { strategy: "full-stop" }).forward).toEqual([
      "ip addr del 10.0.0.1/24 dev e0",
    ]);
  });
});

it("Running pods follow the MTU of their bridge in both directions", () => {
  const node = {
    ...buildHost("a", { links: { cni0: { type: { kind: "bridge", isVlanAware: false } } } }),
    ...runBy("k3s"),
  };
  const { forward, revert } = build(partOf(changeBy(node, "link set cni0 mtu 1400")));
  expect([forward.at(-1), revert.at(-1)]).toEqual(["node-pods k3s 1400 cni0", "node-pods k3s 1500 cni0"]);
});
