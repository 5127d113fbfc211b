import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { findAnnounced, isAnnounced } from "./announcement.js";
import type { WatchFinding } from "./finding.js";

const stage = (...addresses: readonly string[]) => buildHost("a", { links: { eth0: { addresses } } });
const cell = (to: string, expected: Cell["expected"]): Cell => ({ from: hostId("b"), to, expected });

/** `a` goes from 10.0.0.1 to 10.0.0.11 by way of a third address, and restarts; `b` stops reaching 10.0.0.4. */
const RUN = {
  ...findAnnounced({
    stages: [[stage("10.0.0.1/24"), stage("10.0.0.1/24", "10.9.0.1/24"), stage("10.0.0.11/24")]],
    cells: [
      cell("10.0.0.4", "delivered"),
      cell("10.0.0.4", "lost"),
      cell("10.0.0.3", "any"),
      cell("10.0.0.3", "any"),
    ],
    clusters: [],
  }),
  ...{ run: "r", phase: 1, restarts: ["a"], writes: [], stopsAll: false },
};

const of = (kind: WatchFinding["kind"], host: string, more: Partial<WatchFinding> = {}): WatchFinding => ({
  key: "",
  kind,
  id: "",
  hosts: [host],
  text: "",
  round: 0,
  ...more,
});
const fact = (host: string, subject: string, wanted: string | null, found: string | null) =>
  of("route", host, { difference: { subject, wanted, found } });
const flow = (to: string, address: string, probe: string, isOwned = false) =>
  of("flow", to, { flow: { from: "b", to, address, probe, expected: "delivered", isOwned } });

describe("A run announces", () => {
  it.each([
    [
      "an address that it holds for a while",
      fact("a", "address 10.9.0.1 dev eth0", null, "10.9.0.1/24"),
      true,
    ],
    ["not the same on another host", fact("b", "address 10.9.0.1 dev eth0", null, "10.9.0.1/24"), false],
    ["not another fact of its host", fact("a", "mtu eth0", "1500", "1400"), false],
    [
      "a tunnel that follows the address",
      fact("b", "vtep 10.42.0.0 dev flannel.1", "at 10.0.0.1", "at 10.0.0.11"),
      true,
    ],
    [
      "not one that leads elsewhere",
      fact("b", "vtep 10.42.0.0 dev flannel.1", "at 10.0.0.1", "at 10.0.0.66"),
      false,
    ],
    ["the loss of an address that goes", flow("a", "10.0.0.1", "ping"), true],
    ["the loss that its gates expect", flow("d", "10.0.0.4", "ping"), true],
    ["not one of which they expect nothing", flow("c", "10.0.0.3", "ping"), false],
    ["the ports of a node that restarts", flow("a", "10.5.0.1", "TCP 10250"), true],
    ["its pods", flow("a", "10.42.0.0", "ping", true), true],
    ["not its other addresses", flow("a", "10.5.0.1", "ping"), false],
    ["its etcd member", of("etcd", "a", { id: "down" }), true],
    ["not another member", of("etcd", "b", { id: "down" }), false],
    ["its kubelet", of("component", "a", { id: "kubelet" }), true],
    ["not another kubelet", of("component", "b", { id: "kubelet" }), false],
    ["not the quorum", of("quorum", "a"), false],
    ["the session of a host that moves", of("host", "a"), true],
    ["not that of another one", of("host", "b"), false],
  ])("%s", (_, finding, isSo) => {
    expect(isAnnounced(RUN, finding)).toBe(isSo);
  });
});
