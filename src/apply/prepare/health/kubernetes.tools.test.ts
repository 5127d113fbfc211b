import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openLocalReach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { ApiServer } from "../../../../test/kubernetes/api-server.js";
import { nodeObject, podObject } from "../../../../test/kubernetes/objects.js";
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

async function seen(): Promise<KubernetesView> {
  const reach = openLocalReach(HOST, ["env", `PATH=${folder}:${process.env["PATH"]}`, "sh"]);
  try {
    return await askKubernetes((host) => reach.open(host, "probe"), HOST);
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
    await server.write([
      nodeObject("a", { status: ready("True") }),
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
      unreadyNodes: ["b", "new"],
      pods: [
        ...Object.entries({ done: true, failed: false, half: false, runs: true, waits: false }).map(
          ([name, isWell]) => ({ name: `default/${name}`, controller: `default/${name}`, isWell }),
        ),
        { name: "default/web", controller: "default/ReplicaSet/web", isWell: false },
      ],
    });
  });
});
