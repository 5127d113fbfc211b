import { expect, it } from "vitest";
import type { Operation } from "#model/index.js";
import type { Strategy } from "#plan/search/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { changeBy, onLan, partOf, RESTART, runBy } from "../../../../test/run/run-parts.js";
import { findMixedManualSteps } from "./mixed-manual-steps.js";

const A = buildHost("a", onLan("10.0.0.1/24"));
const MTU = "link set e0 mtu 1400";
const { routes } = buildHost("a", onLan("", "default via 10.0.0.9 dev e0 proto dhcp"));
const RENEWAL = { ...RESTART, isRestart: false, isLease: true } as const;

it.each<[string | null, Strategy, Operation | string, string | null]>([
  [null, "rolling-stop", MTU, null],
  [
    "k3s",
    "live",
    { kind: "etcd-peer", ip: ip("10.0.0.1") },
    "its etcd peer URL must change in a single step",
  ],
  [null, "live", RESTART, "its CNI must restart with the new configuration"],
  ["k3s", "full-stop", RESTART, null],
  ["k3s", "live", RESTART, null],
  ["kubelet", "live", RESTART, null],
  ["kubelet", "full-stop", RESTART, "kubelet must restart while the entire cluster is stopped"],
  [null, "live", RENEWAL, "its lease changes only in metrics or on-link routes"],
  [null, "live", { ...RENEWAL, expected: { ...RESTART.expected, routes } }, null],
])(
  "A step of the unit %s under `%s` says what a run cannot wait for (%#)",
  (service, strategy, operation, why) => {
    expect(
      findMixedManualSteps(partOf(changeBy({ ...A, ...runBy(service) }, MTU, operation)), strategy),
    ).toBe(why && `\`a\`: ${why}`);
  },
);

it("A run waits for the switch, but not while it has stopped one host", () => {
  const step = { ...partOf(changeBy(A, MTU)), place: "switch" } as const;
  expect(findMixedManualSteps(step, "live")).toBeNull();
  expect(findMixedManualSteps(step, "rolling-stop")).toContain("a switch port or cable must change");
});
