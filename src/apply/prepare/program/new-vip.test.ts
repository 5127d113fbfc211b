import { expect, it } from "vitest";
import type { HostStep } from "#apply/engine/index.js";
import { type CommandWords, hostId } from "#model/index.js";
import { buildHost } from "../../../../test/fleet-builder.js";
import { findNewVipOf, withRenumberedVip } from "./new-vip.js";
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
