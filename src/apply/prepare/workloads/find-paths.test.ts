import { expect, it } from "vitest";
import type { NodePods } from "#hosts/probe/index.js";
import { err, hostId, ok } from "#model/index.js";
import type { ProbePath, WorkloadTarget } from "#model/probes/index.js";
import { cellNamed } from "../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import type { ProbedService } from "./ask-services.js";
import { findPaths, viewWorkloads, type WorkloadView } from "./find-paths.js";

const NODES: Readonly<Record<string, Pick<NodePods, "pods" | "ipv6Pods">>> = {
  n1: {
    pods: [
      { address: "a", namespace: "A", mtu: 1400 },
      { address: "b", namespace: "B", mtu: 1500 },
      { address: "c", mtu: 1500 },
    ],
  },
  n2: {
    pods: [
      { address: "x", mtu: 1450 },
      { address: "y", mtu: 1450 },
    ],
    ipv6Pods: [{ address: "x6", mtu: 1450 }],
  },
  empty: { pods: [] },
};
const WEB = {
  name: "web",
  port: 80,
  clusterIp: "inner",
  nodePort: 30080,
  balancers: ["outer"],
  isDns: false,
};
const SERVICES: readonly ProbedService[] = [
  WEB,
  { ...WEB, name: "local", clusterIp: null, nodePort: null, balancers: null },
  { ...WEB, name: "six", isIpv6: true, balancers: [] },
];
const VIEW: WorkloadView = {
  podsOn: async (node) => {
    const found = NODES[node];
    return found
      ? ok({ ...found, addresses: ["10.0.0.2", "fd00::2"], isRoot: true })
      : err({ why: "silent" });
  },
  servicesOf: async ({ from }) => (from === "alone" ? null : SERVICES),
  mayIsolate: async () => false,
};

it.each<[from: string, WorkloadTarget["kind"], subject: string, ProbePath | null, string]>([
  ["n1", "address", "z", null, "z"],
  ["n1", "cluster-dns", "z", null, "z"],
  ["pod@n1", "api", "z", null, "z A 443; z B 443"],
  ["n1", "to-pod", "n2", null, "x,y"],
  ["n1", "to-pod-port", "n2", { address: "y" }, "y"],
  ["n1", "to-pod", "n2", { address: "ended" }, "x,y; other pods"],
  ["pod@n1", "to-pod-full", "n2", { address: "y", namespace: "B" }, "y B 1450"],
  ["pod@n1", "to-pod-full", "n2", { address: "y", namespace: "ended" }, "y A 1400; y B 1450; other pods"],
  ["pod@n1", "to-pod", "empty", null, ""],
  ["n1", "to-pod", "n2 over IPv6", null, "x6"],
  ["n2", "to-pod", "n1 over IPv6", { address: "a6" }, "a6"],
  ["n2", "to-pod", "n1 over IPv6", null, ""],
  ["n2", "to-pod", "empty over IPv6", { address: "a6" }, "other pods"],
  ["n1", "to-pod", "silent", null, "no answer"],
  ["pod@silent", "api", "z", null, "no answer"],
  ["n1", "service", "web", { address: "older" }, "inner 80"],
  ["n1", "service", "local", null, ""],
  ["n1", "service", "deleted", null, ""],
  ["alone", "service", "web", { address: "older" }, "older"],
  ["alone", "service", "web", null, "no answer"],
  ["n1", "load-balancer", "web", null, "outer 80"],
  ["n1", "load-balancer", "local", null, ""],
  ["n1", "load-balancer", "six", null, "no answer"],
  ["n1", "node-port", "web on n2", null, "10.0.0.2 30080"],
  ["n1", "node-port", "six on n2", null, "fd00::2 30080"],
  ["n1", "node-port", "local on n2", null, ""],
  ["n1", "node-port", "web on silent", null, "no answer"],
])(
  "From %s, the %s `%s` that last worked as %j has the paths `%s`",
  async (...[from, kind, subject, path, expected]) => {
    const target = { kind, subject, isFromPod: from.startsWith("pod@") };
    const found = await findPaths(VIEW, {
      from: hostId(from.replace("pod@", "")),
      to: "",
      expected: "any",
      target,
      ...(path && { path }),
    });
    const texts = found.ok
      ? found.value.paths.map((paths) => paths.map((each) => Object.values(each).join(" ")))
      : ["no answer"];
    expect([...texts, ...(found.ok && found.value.hasOtherPods ? ["other pods"] : [])].join("; ")).toBe(
      expected,
    );
  },
);

it("A node without root looks for the pods that answered on it before, and for no others", async () => {
  const asked: string[] = [];
  const sessionOf = sessionsAnswering((host) => {
    asked.push(host);
    return "1000\n7: cali0123456789a@if2: <UP> mtu 1480\n";
  });
  const ends = [
    ["to-pod", "n1"],
    ["to-pod", "n2"],
    ["service", "n1"],
  ] as const;
  const view = viewWorkloads(
    sessionOf,
    ends.map(([kind, subject], at) => ({
      ...cellNamed("a b"),
      target: { kind, subject, isFromPod: false },
      path: { address: `10.42.${at}.2` },
    })),
  );
  expect(await view.podsOn(hostId("n1"))).toMatchObject({ value: { pods: [{ address: "10.42.0.2" }] } });
  expect(new Set(asked)).toEqual(new Set(["n1"]));
});
