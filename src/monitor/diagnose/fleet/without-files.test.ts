import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { MeasuredPair, Probe } from "#model/probes/index.js";
import { renderDiagnosisText } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import type { Diagnosis } from "../diagnosis.js";
import { diagnoseNetwork } from "./diagnose-network.js";

const DOCKER = {
  docker0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.2.0.129/16"] },
} as const;

function pair(
  from: string,
  to: string,
  observed: "lost" | "delivered",
  probe: Probe = { kind: "echo" },
): MeasuredPair {
  return { from: hostId(from), to: ip(to), probe, observed, why: "" };
}

/** `a` and `b` with the router `r` between them. */
function diagnose(
  pairs: readonly MeasuredPair[],
  { forwards = 1, mtu = 1500, hasDocker = false } = {},
): Diagnosis {
  const snapshot = buildSnapshot({
    a: {
      links: { e0: { on: "x", addresses: ["10.1.0.2/24"] }, ...(hasDocker ? DOCKER : {}) },
      routes: ["default via 10.1.0.1"],
    },
    r: {
      links: {
        e0: { on: "x", addresses: ["10.1.0.1/24"] },
        e1: { on: "y", addresses: ["10.2.0.1/24"], mtu },
      },
      sysctls: { ip_forward: forwards },
    },
    b: { links: { e0: { on: "y", addresses: ["10.2.0.2/24"] } }, routes: ["default via 10.2.0.1"] },
  });
  const network: Network = {
    ...{ snapshot, fleet: null, tree: null, configurations: new Map(), placeOf: (source) => source },
    ...{ issues: [], assumptions: [], damage: [], measurement: { at: "2026-12-01T03:00:00Z", pairs } },
  };
  return diagnoseNetwork({ network, tryChange: () => false }).diagnosis;
}

describe("On a measured snapshot without a fleet, `diagnose`", () => {
  it("reports a gateway that does not forward, with one command as the fix", () => {
    expect(diagnose([pair("a", "10.2.0.2", "lost")], { forwards: 0 }).causes).toMatchObject([
      {
        class: "forward-drop",
        sure: "certain",
        wayOut: { commands: [{ host: "r", command: "sysctl -w net.ipv4.ip_forward=1" }] },
      },
    ]);
  });

  it("names a bridge of containers that hides a network", () => {
    expect(diagnose([pair("a", "10.2.0.2", "lost")], { hasDocker: true }).causes).toMatchObject([
      { class: "docker-bridge-overlaps-route", hosts: ["a"] },
    ]);
  });

  it("treats a lost full-size packet as a symptom if a small one arrives", () => {
    const pairs = [
      pair("b", "10.1.0.2", "delivered"),
      pair("b", "10.1.0.2", "lost", { kind: "full-size", bytes: 1500 }),
    ];
    expect(diagnose(pairs, { mtu: 1400 }).symptoms).toMatchObject([{ from: "b", probe: "full-size ping" }]);
  });

  it("gives no all-clear while anything was lost", () => {
    const text = renderDiagnosisText(diagnose([pair("a", "10.9.0.2", "lost")]));
    expect(text).toMatch(/^No known fault found\.\n.*ping\s+from\s+a\s+to\s+10\.9\.0\.2\n$/s);
    expect(renderDiagnosisText(diagnose([pair("a", "10.2.0.2", "delivered")]))).toContain(
      "No expected flow fails",
    );
  });
});
