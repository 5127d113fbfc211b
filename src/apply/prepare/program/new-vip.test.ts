import { describe, expect, it } from "vitest";
import type { HostStep } from "#apply/engine/index.js";
import { type CommandWords, hostId } from "#model/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import {
  asLines,
  cellNamed,
  changeBy,
  hostIn,
  lanOf,
  memberMove,
  partOf,
  RESTART,
  readyFrom,
  runBy,
  withFields,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import {
  endpointCommands,
  findNewVipOf,
  findNewVips,
  holderIn,
  probeNewVips,
  withRenumberedVip,
} from "./new-vip.js";
import type { ReadyPlan } from "./ready-plan.js";

/** The server `s` moves the virtual address of its cluster from OLD to NEW. */
function planWith(moved: object = {}): ReadyPlan {
  const movedVip = { from: "OLD", to: "NEW", beside: "10.1.0.1", start: { tool: "keepalived" }, ...moved };
  const guarded = { batches: [[{ host: "s" }, { host: "s", movedVip }]] };
  return { plan: { clusters: [{ servers: ["s"], agents: ["a"] }], guarded } } as unknown as ReadyPlan;
}

function adapt(
  host: string,
  line: string,
  moved: object = {},
  more: Partial<HostStep> = {},
): readonly string[] {
  const [first = "", ...rest] = line.split(" ");
  const commands: readonly CommandWords[] = [[first, ...rest]];
  const step = withRenumberedVip(planWith(moved), {
    host: hostId(host),
    forward: commands,
    revert: commands,
    persist: [],
    ...more,
  });
  return [step.forward, step.revert].map((all) =>
    all
      .map((words) => words.join(" "))
      .join("; ")
      .replace(line, "~"),
  );
}

it.each([
  ["a", "kubeadm-move 1 2", "~ OLD NEW", "~ NEW OLD"],
  ["s", "kubeadm-cluster 1 2", "~ OLD NEW", "~ NEW OLD"],
  ["other", "kubeadm-move 1 2", "~", "~"],
  ["s", "kubeadm-certify 2", "~ NEW", "~ OLD"],
  ["s", "kubeadm-certify", "~", "~"],
  ["s", "node-settings k3s 2", "~ OLD NEW", "~ OLD NEW"],
  ["s", "node-settings k3s", "~", "~"],
  ["a", "node-settings k3s-agent 2", "~", "~"],
  ["s", "ip addr del 1 dev e0", "~", "~"],
  [
    "s",
    "ip-batch addr del 1 dev e0",
    "~; ip addr flush dev e0 to OLD/32",
    "~; ip addr flush dev e0 to NEW/32",
  ],
])(
  "If a renumbering moves the virtual address, `%s` runs `%s` as `%s`, and back as `%s`",
  (host, line, ...expected) => {
    expect(adapt(host, line)).toEqual(expected);
    expect(adapt(host, line, { beside: undefined })).toEqual(["~", "~"]);
  },
);

it("An IPv6 virtual address is never flushed", () => {
  expect(adapt("s", "ip-batch addr del 1 dev e0", { from: "fd00::9", to: "fd01::9" })).toEqual(["~", "~"]);
});

it.each([
  ["s", "keepalived", "~; service-stop keepalived; service-start keepalived"],
  ["s", "command", "~"],
  ["a", "keepalived", "~"],
])("A released address of `%s` with the holder %s comes back by `%s`", (host, tool, expected) => {
  expect(adapt(host, "ip", { start: { tool } }, { released: ["10.0.0.1"] })).toEqual(["~", expected]);
});

it.each([
  ["s", "10.1.0.1/24", "NEW"],
  ["s", "10.0.0.1/24", undefined],
  ["a", "10.1.0.1/24", undefined],
])("`%s` at %s takes part in the virtual address %s", (host, address, expected) => {
  expect(findNewVipOf(planWith(), buildHost(host, { links: { e0: { addresses: [address] } } }))).toBe(
    expected,
  );
});

describe("A new virtual address", () => {
  const from = {
    kind: "endpoint",
    tlsSans: [],
    earlySans: [],
    server: "https://10.0.0.1:6443",
    holder: null,
  } as const;
  const holder = {
    program: "keepalived",
    address: "10.0.0.9",
    port: 6443,
    link: "e0",
    own: "10.0.0.1",
    peers: [],
    isAutomatic: true,
  } as const;
  const node = runBy("kubelet", { settings: from });
  const lan = withFields(lanOf({ s: "10.0.0.1/24", a: "10.0.0.2/24" }), { s: node, a: node });
  const clusters = [clusterOf(["s"], ["a", "b"]), clusterOf(["x"], [])];
  const setting = (host: string, to: object) =>
    partOf(
      changeBy(hostIn(lan, host), "link set e0 mtu 1400", {
        ...RESTART,
        settings: { from, to: { ...from, ...to } },
      }),
    );
  const step = setting("s", { holder });
  const ready = readyFrom(lan, { clusters }, [step]);

  it("is silent until it is up, and then answers the members that reach its first server", () => {
    const cells = [
      cellNamed("a 10.0.0.1"),
      cellNamed("b 10.0.0.1", "lost"),
      cellNamed("x 10.0.0.1"),
      cellNamed("s 10.0.0.2"),
    ];
    const probe = probeNewVips(ready);
    expect([findNewVips(ready), probe.gates]).toEqual([["10.0.0.9"], ["start", "manual", "phase"]]);
    expect([0, 1].map((phase) => probe.expect({ kind: "phase", phase, cells }, () => true))).toEqual([
      [...cells, cellNamed("a 10.0.0.9", "lost")],
      [...cells, cellNamed("a 10.0.0.9")],
    ]);
  });

  it("comes up with keepalived's file, in the step that starts its holder", () => {
    expect(holderIn(ready, step).guarded).toMatchObject({
      files: [{ text: expect.stringContaining("10.0.0.9") }],
      activations: [{ tool: "keepalived" }],
    });
    expect(holderIn(ready, partOf(step.change, 0, 1))).toEqual({});
  });

  it("comes up in a renumbering with the server's own new address", () => {
    const move = memberMove(hostIn(lan, "s"));
    expect(holderIn(planWith(), partOf(move, 1, 2))).toEqual({
      guarded: { files: [], activations: [{ tool: "keepalived" }], checks: [], timeoutSeconds: 60 },
    });
    expect(holderIn(planWith(), partOf(move, 2, 3))).toEqual({});
  });

  it.each([
    ["s", { holder }, []],
    ["s", { tlsSans: ["10.0.0.9"] }, ["kubeadm-certify 10.0.0.9"]],
    [
      "s",
      { server: "https://10.0.0.9:6443" },
      ["kubeadm-move 10.0.0.1 10.0.0.1 10.0.0.1 10.0.0.9", "kubeadm-cluster 10.0.0.1 10.0.0.9"],
    ],
    ["a", { server: "https://10.0.0.9:6443" }, ["kubeadm-move 10.0.0.2 10.0.0.2 10.0.0.1 10.0.0.9"]],
  ])("reaches kubeadm on `%s` by the commands for %j", (host, to, expected) => {
    const restart = partOf(changeBy(hostIn(lan, host), RESTART));
    expect(asLines(endpointCommands(ready, [...setting(host, to).forward, ...restart.forward]))).toEqual(
      expected,
    );
  });
});
