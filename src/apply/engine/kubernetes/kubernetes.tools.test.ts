import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { openLocalReach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { programWith, TEST_POLICY } from "../../../../test/builders/run-examples.js";
import { runProgram } from "../../../../test/builders/run-program.js";
import { ApiServer } from "../../../../test/kubernetes/api-server.js";
import { nodeObject } from "../../../../test/kubernetes/objects.js";
import { Controller, FakeFleet } from "../../../../test/rollout/fake-fleet.js";
import { sealEntry } from "../journal/chain.js";
import type { NewJournalEntry } from "../journal/entry.js";
import { append, closeRun, openRun, type RunContext } from "../rounds/context.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { askPods, askPodsOn } from "./ask-cluster.js";
import { drainNodes, uncordonNodes } from "./drain-nodes.js";
import { inspectNodes } from "./inspect-nodes.js";
import { renewPods } from "./renew-pods.js";

const [OLD, NEW] = ["198.51.100.1", "203.0.113.1"];
const HOST = hostId("s1");
const UNIT = { host: HOST, unit: "k3s" };
const RESTART_BATCH: ClusterBatch = {
  servers: [UNIT],
  members: [HOST],
  restarts: [{ ...UNIT, before: { address: OLD, announced: OLD }, after: { address: NEW, announced: NEW } }],
};
const PROGRAM = programWith({ hosts: [HOST], policy: { ...TEST_POLICY, requestTimeoutMs: 120_000 } });

const server = new ApiServer();
const folder = mkdtempSync(join(tmpdir(), "kube-"));
const env = { PATH: `${folder}:${process.env["PATH"]}`, HOME: folder, POINTSMAN_STATE: folder };
const reach = openLocalReach(HOST, ["env", ...Object.entries(env).map((each) => each.join("=")), "sh"]);
const fleet = new FakeFleet(PROGRAM);
/** The actions of kubelets and controllers, one for each wait of the run, and what it waited for. */
const moves: (() => Promise<unknown>)[] = [];
const waitedFor: string[] = [];
const run = openTestRun();

function openTestRun(): RunContext {
  const { ports } = new Controller(fleet);
  const write = async (entry: NewJournalEntry): Promise<void> =>
    void fleet.disk.push(sealEntry(fleet.disk.at(-1) ?? null, entry, fleet.clock.now()));
  const sleep = async (): Promise<void> => {
    const move = moves.shift();
    if (move === undefined) throw new Error(`nothing will end the wait: ${waitedFor.at(-1)}`);
    await move();
  };
  return openRun(
    PROGRAM,
    {
      ...ports,
      reach,
      hostProgram: { ...readHostProgram(), folderOf: () => folder },
      journal: { entries: () => fleet.disk, append: write },
      clock: { ...ports.clock, sleep },
      emit: (event) => void (event.kind === "waiting" && waitedFor.push(event.for)),
    },
    [],
  );
}

async function kubectl(words: string, input = ""): Promise<string> {
  const { code, stdout, stderr } = await runProgram(
    [...server.kubectl, ...words.split(" ")],
    { cwd: folder, env },
    input,
  );
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

async function kube(words: readonly string[], given: object = {}): Promise<string> {
  const place = { cwd: folder, env: { ...env, ...given } };
  const { code, stdout } = await runProgram(["sh", join(folder, "pointsman-host"), "kube", ...words], place);
  return `${code} ${stdout.trim()}`;
}

const VARIABLES = [
  { name: "A", value: "a" },
  { name: "B", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
];

function pod(name: string, kind: string | null, address: string | null, annotations = {}): object {
  const ownerReferences =
    kind === null ? [] : [{ apiVersion: "apps/v1", kind, name: "o", uid: kind, controller: true }];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { pod: name }, ownerReferences, annotations },
    spec: {
      nodeName: "one.example",
      hostNetwork: address !== null,
      containers: [
        { name: "c", image: "none" },
        { name: "d", image: "none", env: name === "traced" ? VARIABLES : [] },
      ],
      volumes: [{ name: "tmp", ...(address === null ? { emptyDir: {} } : { hostPath: { path: "/tmp" } }) }],
    },
    status: {
      phase: "Running",
      podIP: address ?? "10.42.0.9",
      startTime: "2001-01-01T00:00:00Z",
      conditions: [{ type: "Ready", status: "True", lastTransitionTime: "2001-01-01T00:00:12Z" }],
    },
  };
}

const NODE = nodeObject("one.example", {
  metadata: {
    labels: { "node-role.kubernetes.io/control-plane": "true" },
    annotations: {
      "k3s.io/internal-ip": NEW,
      "k3s.io/node-args": '["server","--advertise-address","192.0.2.77"]',
      "flannel.alpha.coreos.com/public-ip": OLD,
      "etcd.k3s.cattle.io/node-address": NEW,
    },
  },
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    addresses: [{ type: "InternalIP", address: NEW }],
  },
});

const BUDGET = {
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name: "speaker", namespace: "default" },
  spec: { minAvailable: 1, selector: { matchLabels: { pod: "speaker" } } },
  status: {
    observedGeneration: 1,
    disruptionsAllowed: 0,
    currentHealthy: 1,
    desiredHealthy: 1,
    expectedPods: 1,
  },
};

const LEASE = {
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { name: "one.example", namespace: "kube-node-lease" },
  // Years behind any other clock.
  spec: { renewTime: "2001-01-01T00:00:00.000000Z" },
};

const ENDPOINTS = {
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  metadata: { name: "servers", namespace: "default", labels: { "kubernetes.io/service-name": "kubernetes" } },
  addressType: "IPv4",
  endpoints: [{ addresses: ["192.0.2.77"] }, { addresses: [OLD] }],
};

beforeAll(async () => {
  await server.open();
  const program = (name: string, text: string): void =>
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  // The last option counts: a busy machine is no failure.
  program("k3s", `#!/bin/sh\nshift\nexec ${server.kubectl.join(" ")} "$@" --request-timeout=100s $ELSE\n`);
  program("systemctl", "#!/bin/sh\necho InvocationID=0123abcd\n");
  program("pointsman-host", readHostProgram().text);
  const mirror = pod("etcd", null, OLD, { "kubernetes.io/config.mirror": "hash" });
  await server.write([
    NODE,
    BUDGET,
    mirror,
    pod("speaker", "DaemonSet", NEW),
    pod("web", "ReplicaSet", null),
  ]);
  await kubectl("create -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items: [LEASE, ENDPOINTS] }));
  await append(run, { kind: "begin", program: PROGRAM, by: "" });
});

afterAll(async () => {
  await closeRun(run);
  await reach.close();
  await server.close();
  rmSync(folder, { recursive: true });
});

function notes(what: string): readonly string[] {
  return fleet.disk.flatMap((entry) => (entry.kind === "note" && entry.what === what ? [entry.detail] : []));
}

describe("With the host program and a real API server,", () => {
  it("a check reports what is stale, and passes once it is renewed", async () => {
    expect(await inspectNodes(run, RESTART_BATCH, "after")).toEqual([
      "Node `one.example` has not renewed its Lease yet",
      `Node \`one.example\`: expected \`${NEW}\` as \`flannel.alpha.coreos.com/public-ip\`, found \`${OLD}\``,
      `The \`kubernetes\` endpoints still list \`${OLD}\`, the previous address of \`s1\``,
    ]);
    await kubectl(`annotate --overwrite node one.example flannel.alpha.coreos.com/public-ip=${NEW}`);
    const items = [
      { ...LEASE, spec: { renewTime: "2001-01-01T00:00:10.000000Z" } },
      { ...ENDPOINTS, endpoints: ENDPOINTS.endpoints.slice(0, 1) },
    ];
    await kubectl("replace -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    expect(await inspectNodes(run, RESTART_BATCH, "after")).toEqual([]);
  });

  it("a pod on the host network waits for its budget, its end and its replacement", async () => {
    moves.push(
      () =>
        kubectl('patch pdb speaker --subresource=status --type=merge -p {"status":{"disruptionsAllowed":1}}'),
      () => kubectl("delete pod speaker --force --wait=false"),
      () => server.write([pod("speaker-2", "DaemonSet", NEW)]),
    );
    expect(await renewPods(run, RESTART_BATCH, "after")).toBeNull();
    expect(waitedFor).toEqual([
      "The disruption budget of pod `default/speaker` allows no eviction",
      "Evicted pods are still terminating: `default/speaker`",
      "The replacement of pod `default/speaker` is not ready",
    ]);
    expect(notes("pods-left")).toEqual([expect.stringContaining("not evicted: `default/etcd`.")]);
  });

  it("an eviction hits no other pod of the same name", async () => {
    expect(await kube(["run", "k3s", "evict", "default", "web", "another-uid"])).toBe("0 gone");
    expect(await kube(["run", "k3s", "evict", "default", "nobody", "uid"])).toBe("0 gone");
    expect(await kubectl("get pod web -o jsonpath={.metadata.deletionTimestamp}")).toBe("");
  });

  it("a node is drained, and uncordoned by its own run alone", async () => {
    const cordon =
      "get node one.example -o jsonpath={.spec.unschedulable}/{.metadata.annotations.pointsman/cordoned-by}";
    moves.push(() => kubectl("delete pod web --force --wait=false"));
    expect(await drainNodes(run, RESTART_BATCH)).toBeNull();
    expect(notes("evicted").at(-1)).toBe("`default/web` on `one.example`; its emptyDir data is lost");
    expect(await kube(["other", "k3s", "uncordon", "one.example"])).toMatch(/^4 why kubectl: /);
    expect(await kube(["run@replaced", "k3s", "uncordon", "one.example"])).toBe(
      "3 reason taken-over run@c1\nwhy taken over by run@c1",
    );
    expect(await kubectl(cordon)).toBe("true/run");
    expect(await uncordonNodes(run, RESTART_BATCH)).toBeNull();
    expect(await kubectl(cordon)).toBe("/");
  });

  it("a pod shows its times, and that its environment has the node's address", async () => {
    await server.write([pod("traced", "ReplicaSet", null)]);
    const pods = await askPods(run, RESTART_BATCH);
    expect(pods.ok && pods.value.at(-1)).toMatchObject({
      name: "traced",
      usesNodeAddress: true,
      graceSeconds: 30,
      startSeconds: 12,
    });
  });

  it("only the pods of one node are listed, or those that wait for one", async () => {
    await kubectl("run unplaced --image=none");
    const nodesOn = async (node: string | null) => {
      const pods = await askPodsOn(run, RESTART_BATCH, node);
      return pods.ok && [...new Set(pods.value.map((each) => `${each.node}/${each.name === "unplaced"}`))];
    };
    expect(await nodesOn("one.example")).toEqual(["one.example/false"]);
    expect(await nodesOn("two")).toEqual([]);
    expect(await nodesOn(null)).toEqual(["/true"]);
  });

  it("a server that rejects kubectl fails", async () => {
    expect(await kube(["run", "k3s", "nodes"], { ELSE: "--token=wrong" })).toMatch(
      /^4 why kubectl: .*logged in/,
    );
  });

  // On a machine with RKE2 its own cluster would be asked.
  it.skipIf(["/etc/rancher/rke2", "/var/lib/rancher/rke2"].some(existsSync))(
    "a server without kubectl says so",
    async () => {
      expect(await kube(["run", "rke2-server", "nodes"])).toBe("0 absent");
    },
  );

  it.each([
    [["sshd", "nodes"]],
    [["k3s", "delete", "web"]],
    [["k3s", "nodes", "wide"]],
    [["k3s", "pods", "--all-namespaces"]],
    [["k3s", "pods-on", "one,status.phase=Failed"]],
    [["k3s", "cordon", "one two"]],
    [["k3s", "evict", "..", "web", "uid"]],
    [["k3s", "evict", "default", "web", 'a"b']],
  ])("the words %j are refused", async (words) => {
    expect(await kube(["run", ...words])).toMatch(/^64 why expected /);
  });
});
