import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { hostId, type NodeMove } from "#model/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import type { NodeOperation } from "./action.js";
import { describeKubeadmStep } from "./render-kubeadm.js";

const moveOf = (node: number): NodeMove => ({ oldIp: ip(`10.0.0.${node}`), newIp: ip(`10.1.0.${node}`) });
const SERVERS = [moveOf(1), moveOf(2)];
const NOTHING = { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [] };

function wordsOf(node: number, operation: NodeOperation): string {
  const moves = { own: moveOf(node), servers: SERVERS };
  const owners = { service: "kubelet", podNetworks: [], virtualAddresses: [], announced: null, moves };
  const host = { ...NOTHING, id: hostId("n"), sysctls: new Map(), unmodelled: [], owners };
  return describeKubeadmStep(host, operation) ?? "";
}

function restartAt(address: string): NodeOperation {
  const acts = { kind: "owner-acts", service: "kubelet", isRestart: true, announced: null } as const;
  return { ...acts, nodeIp: ip(address), expected: NOTHING };
}

const commandsOf = (words: string): readonly string[] => words.split("`").filter((_, at) => at % 2 === 1);

describe("The commands for a node of kubeadm", () => {
  const close = (node: number): string => wordsOf(node, { kind: "etcd-urls", ...moveOf(node), names: "new" });

  it("name the ConfigMaps and the endpoint of the cluster at one server", () => {
    expect(wordsOf(2, restartAt("10.1.0.2"))).not.toContain("cluster-info");
    expect(wordsOf(1, restartAt("10.1.0.1"))).toMatch(
      /controlPlaneEndpoint.*kube-proxy,kubeadm-config.*cluster-info/,
    );
  });

  it("leave etcd alone on a control plane that has none", () => {
    const words = wordsOf(1, restartAt("10.1.0.1"));
    expect(words).toContain("kubeadm init phase certs");
    expect(words).not.toContain("etcd");
  });

  it("are valid bash, and each step has a check", () => {
    const steps = [
      wordsOf(2, { kind: "etcd-certificates", ...moveOf(2), names: "both" }),
      wordsOf(2, { kind: "etcd-certificates", ...moveOf(2), names: "old" }),
      wordsOf(2, { kind: "etcd-urls", ...moveOf(2), names: "both" }),
      close(2),
      wordsOf(1, restartAt("10.1.0.1")),
    ];
    expect(steps.filter((words) => !/\(\d\) check /.test(words))).toEqual([]);
    const input = steps.flatMap(commandsOf).join("\n");
    expect(() => execFileSync("bash", ["-n"], { input })).not.toThrow();
  });
});
