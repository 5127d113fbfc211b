import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SessionOf } from "#hosts/probe/index.js";
import { openLocalReach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { ApiServer } from "../../../../test/kubernetes/api-server.js";
import { nodeObject, podObject } from "../../../../test/kubernetes/objects.js";
import { askHeartbeats } from "./heartbeats.js";
import { askKubernetes, type KubernetesView } from "./kubernetes.js";

const HOST = hostId("h1");
const server = new ApiServer();
const folder = mkdtempSync(join(tmpdir(), "health-"));

beforeAll(async () => {
  await server.open();
  const k3s = `#!/bin/sh\nshift\nexec ${server.kubectl.join(" ")} "$@"\n`;
  writeFileSync(join(folder, "k3s"), k3s, { mode: 0o755 });
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

function seen(): Promise<KubernetesView> {
  return onHost((sessionOf) => askKubernetes(sessionOf, HOST));
}

async function onHost<T>(ask: (sessionOf: SessionOf) => Promise<T>): Promise<T> {
  const reach = openLocalReach(HOST, ["env", `PATH=${folder}:${process.env["PATH"]}`, "sh"]);
  try {
    return await ask((host) => reach.open(host, "probe"));
  } finally {
    await reach.close();
  }
}

function ownedPod(name: string, kind: string): object {
  const ownerReferences = [{ apiVersion: "v1", kind, name: `${name}-h1`, uid: name, controller: true }];
  const metadata = { name, namespace: "default", ownerReferences, labels: { "pod-template-hash": "h1" } };
  return { ...podObject(name, "Failed", [false]), metadata };
}

describe("the cluster health reported by a real API server", () => {
  it("shows no problems for an empty cluster", async () => {
    expect(await seen()).toEqual({ kind: "seen", nodes: [], unreadyNodes: [], pods: [] });
  });

  it("lists the nodes that are not ready, and the pods with their controllers, except those of Jobs", async () => {
    const ready = (status: string): object => ({
      conditions: [
        { type: "MemoryPressure", status: "False" },
        { type: "Ready", status },
      ],
    });
    const addresses = [
      { type: "InternalIP", address: "10.0.0.1" },
      { type: "Hostname", address: "a" },
    ];
    await server.write([
      nodeObject("a", { status: { ...ready("True"), addresses } }),
      nodeObject("b", { status: ready("Unknown") }),
      nodeObject("new", {}),
      podObject("runs", "Running", [true, true]),
      podObject("half", "Running", [true, false]),
      podObject("waits", "Pending", []),
      podObject("done", "Succeeded", [false]),
      podObject("failed", "Failed", [false]),
      ownedPod("web", "ReplicaSet"),
      ownedPod("report", "Job"),
    ]);
    expect(await seen()).toEqual({
      kind: "seen",
      nodes: ["a", "b", "new"],
      addresses: { a: ["10.0.0.1"], b: [], new: [] },
      unreadyNodes: ["b", "new"],
      pods: [
        ...Object.entries({ done: true, failed: false, half: false, runs: true, waits: false }).map(
          ([name, isWell]) => ({ name: `default/${name}`, controller: `default/${name}`, isWell }),
        ),
        { name: "default/web", controller: "default/ReplicaSet/web", isWell: false },
      ],
    });
  });

  it("has the heartbeats of ready nodes, the failed probes, and the time of the slowest probe", async () => {
    const beats = (...known: string[]) =>
      onHost((sessionOf) =>
        askHeartbeats(sessionOf, [{ name: "home", servers: [{ host: HOST }] }], {
          kubernetes: { home: { known, nodes: ["b"], pods: [] } },
        }),
      );
    const event = (name: string, reason: string, count: number): object => ({
      ...{ apiVersion: "v1", kind: "Event", reason, count },
      metadata: { name, namespace: "default" },
      involvedObject: { kind: "Pod", namespace: "default", uid: "u1" },
    });
    const containers = [{}, { periodSeconds: 20 }].map((times, index) => ({
      name: `c${index}`,
      image: "none",
      readinessProbe: { tcpSocket: { port: 80 }, ...times },
      livenessProbe: { tcpSocket: { port: 80 }, timeoutSeconds: 3 },
    }));
    const renewTime = "2001-01-01T00:00:00.000000Z";
    const metadata = { name: "a", namespace: "kube-node-lease" };
    await server.write(
      [
        { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec: { renewTime } },
        { ...podObject("probed", "Running", []), spec: { automountServiceAccountToken: false, containers } },
        event("e1", "Unhealthy", 2),
        event("e2", "Unhealthy", 1),
        event("e3", "Pulled", 1),
      ],
      false,
    );
    expect(await beats("a", "b")).toEqual({
      renewals: [renewTime],
      failedProbes: new Map([["u1", 3]]),
      probeSeconds: 23,
    });
    expect(await beats("a", "without-lease")).toBeNull();
    await server.write([event("throttled", "Unhealthy", 25)], false);
    expect(await beats("a")).toBeNull();
  });
});
