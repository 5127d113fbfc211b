import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SessionOf } from "#hosts/probe/index.js";
import { openLocalReach } from "#hosts/transport/index.js";
import { type HostId, hostId } from "#model/index.js";
import { ApiServer } from "../../../../test/kubernetes/api-server.js";
import { nodeObject, podObject } from "../../../../test/kubernetes/objects.js";
import type { Unready } from "./baseline.js";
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

  it("has the heartbeats of ready nodes and pods, and sends a rare probe itself", async () => {
    const beats = (...known: string[]) => beatsOf({ known, nodes: ["b"], pods: [] });
    const event = (name: string, reason: string, count: number): object => ({
      ...{ apiVersion: "v1", kind: "Event", reason, count },
      metadata: { name, namespace: "default" },
      involvedObject: { kind: "Pod", namespace: "default", uid },
    });
    let status = 200;
    await using web = createServer(({ url }, answer) => answer.writeHead(url === "/up" ? status : 404).end());
    await once(web.listen(0, "127.0.0.1"), "listening");
    const containers = [
      { ports: [{ containerPort: 81 }], livenessProbe: { tcpSocket: { port: 81 }, timeoutSeconds: 3 } },
      {
        ports: [{ name: "http", containerPort: Object(web.address()).port }],
        readinessProbe: { httpGet: { port: "http", path: "/up" }, periodSeconds: 20, timeoutSeconds: 15 },
      },
    ].map((each, index) => ({ name: `c${index}`, image: "none", ...each }));
    const spec = { automountServiceAccountToken: false, containers };
    const ready = { podIP: "127.0.0.1", conditions: [{ type: "Ready", status: "True" }] };
    await server.write([{ ...podObject("probed", "Running", []), spec, status: ready }]);
    const renewTime = "2001-01-01T00:00:00.000000Z";
    const metadata = { name: "a", namespace: "kube-node-lease" };
    await server.write(
      [{ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec: { renewTime } }],
      false,
    );
    const [uid = ""] = (await beats("a"))?.pods.keys() ?? [];
    await server.write(
      [event("e1", "Unhealthy", 2), event("e2", "Unhealthy", 1), event("e3", "Pulled", 1)],
      false,
    );
    expect(await beats("a", "b")).toEqual({
      renewals: new Map([["a", renewTime]]),
      pods: new Map([[uid, { name: "default/probed", failures: 3, seconds: 35, dueSeconds: 13 }]]),
      starting: [],
    });
    for (status of [503, 302]) expect((await beats("a"))?.pods.get(uid)?.dueSeconds).toBe(35);
    expect(await beats("a", "without-lease")).toBeNull();
  });

  it("takes no address from a probe's path or an owner's kind, and knows the pods of Jobs", async () => {
    const asked: unknown[] = [];
    await using web = createServer(({ url }, answer) => answer.end(String(asked.push(url))));
    await once(web.listen(0, "127.0.0.1"), "listening");
    const fields = `\tTrue\t0\t127.0.0.1\t\t\t55,1,3,HTTP,${Object(web.address()).port},,/other\t`;
    const httpGet = { port: 81, path: `/\npod\tother\tdefault/odd-other\t${fields}` };
    const containers = [{ name: "c", image: "none", readinessProbe: { httpGet } }];
    const spec = { automountServiceAccountToken: false, containers };
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    await server.write([
      { ...ownedPod("odd-kind", fields), status },
      { ...ownedPod("odd-path", "DaemonSet"), spec, status },
      { ...ownedPod("odd-job", "Job"), status },
    ]);
    const beats = await beatsOf({ known: ["a"], nodes: [], pods: [] });
    const names = [...(beats?.pods.values() ?? [])].flatMap(({ name }) => name.match(/odd-.*/) ?? []);
    expect([names, asked]).toEqual([["odd-kind", "odd-path"], []]);
  });

  it.each([
    ["Tue 2030-01-01 00:00:09 UTC", []],
    ["Tue 2030-01-01 00:00:11 UTC", [HOST]],
    ["", []],
  ])("tells whether flannel has written its file since k3s started at `%s`", async (began, starting) => {
    writeFileSync(join(folder, "stat"), `#!/bin/sh\necho ${Date.UTC(2030, 0, 1, 0, 0, 10) / 1000}\n`, {
      mode: 0o755,
    });
    writeFileSync(join(folder, "systemctl"), `#!/bin/sh\necho ${began}\n`, { mode: 0o755 });
    expect(await beatsOf({ known: ["a"], nodes: [], pods: [] }, [HOST])).toMatchObject({ starting });
  });
});

function beatsOf(home: Unready, started: readonly HostId[] = []) {
  const baseline = { kubernetes: { home }, units: { [HOST]: ["k3s.service"] } };
  const clusters = [{ name: "home", servers: [{ host: HOST }] }];
  return onHost((sessionOf) =>
    askHeartbeats({ sessionOf, clusters, baseline, started }, { sendsProbes: true }),
  );
}
