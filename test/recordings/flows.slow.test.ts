import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { NetworkSource } from "#commands/index.js";
import { need } from "#model/index.js";
import { openWholeNetwork } from "#workspace/index.js";
import { follow } from "../rule-files/fleets.js";
import { liveSource } from "./recorded-fleet.js";
import { unpackRecording } from "./unpack.js";

const KUBEADM = unpackRecording("kubeadm");
const LOOPBACK = "w1 127.0.0.1 tcp 30080";

function open(fleet: string, directory: string): NetworkSource {
  return { kind: "open", network: need(openWholeNetwork(liveSource(fleet, directory))) };
}

/** The verdict that the kernel gave each flow of a `kernel.txt`. */
function readMeasured(file: string): readonly (readonly [string, string])[] {
  return readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => {
      const [from, to, port, result] = line.split(/[ :]/);
      const flow = `${from === "pod" ? "pod@w1" : from} ${to} tcp ${port}`;
      return [flow, result === "kernel=ok" ? "delivered" : "lost"];
    });
}

describe.each([
  ["iptables", "iptables-services", "20261226T200045Z"],
  ["nftables", "nftables-healthy", "20261226T195917Z"],
])("With kube-proxy in mode %s, `trace`", (_, name, snapshot) => {
  const fleet = join(KUBEADM, name);
  const source = open(fleet, join(fleet, "snapshots", snapshot));
  const measured = new Map(readMeasured(join(fleet, "kernel.txt")));

  it("gives each flow to a Service, a node port or a pod the kernel's verdict", () => {
    const flows = [...measured].filter(([flow]) => flow !== LOOPBACK);
    expect(flows).toHaveLength(44);
    expect(flows.map(([flow]) => [flow, follow(source, flow).verdicts.join()])).toEqual(flows);
  });

  // An untranslated packet arrives at the node itself. That nothing listens there is no part of a verdict.
  it("takes a node port on the loopback address to a pod only if the kernel did", () => {
    const { verdict, endpoints = [] } = follow(source, LOOPBACK);
    const reachesPod = verdict === "delivered" && endpoints.some((end) => end.includes("10.244."));
    expect(reachesPod).toBe(measured.get(LOOPBACK) === "delivered");
  });
});

describe("Under flannel, pods on different nodes", () => {
  const folder = unpackRecording("flannel");

  it.each([
    ["prefix-8", "delivered"],
    ["no-default-route", "delivered"],
    ["host-gw-after-vxlan", "delivered"],
    ["flannel-link-gone", "lost"],
  ])("have in `%s` the verdict %s", (snapshot, verdict) => {
    const source = open(join(folder, "fleet"), join(folder, snapshot));
    expect(follow(source, "pod@w1 pod@w2").verdicts).toEqual([verdict]);
  });
});

describe("The virtual IP of kube-vip", () => {
  const folder = unpackRecording("kube-vip");

  it.each([
    ["healthy", "cp3"],
    ["node-has-virtual-address", "cp1"],
  ])("is answered in `%s` by %s", (snapshot, holder) => {
    const source = open(join(folder, "fleet"), join(folder, "snapshots", snapshot));
    const { verdicts, path } = follow(source, "operator 10.10.0.100 tcp 6443");
    expect([verdicts, path.at(-1)]).toEqual([["delivered"], holder]);
  });
});
