import { describe, expect, it } from "vitest";
import type { NodePods } from "#hosts/probe/index.js";
import { hostId } from "#model/index.js";
import { OVER } from "#model/probes/index.js";
import { listWorkloadTests } from "./list-tests.js";
import type { ClusterWorkloads } from "./survey-workloads.js";

it.each([
  ["service", 4],
  ["node-port", 2],
  ["load-balancer", 16],
])("A second family displaces no %s from a gate", (wanted, most) => {
  const at = (ip: string) => ({ port: 80, nodePort: 30080, isDns: false, clusterIp: ip, balancers: [ip] });
  const services = Array.from({ length: 20 }, (_, index) => [
    { ...at(`10.43.0.${index}`), name: `shop/s${index}` },
    { ...at(`fd00:43::${index}`), name: `shop/s${index}${OVER.ipv6}`, isIpv6: true as const },
  ]).flat();
  const nodes = new Map([[hostId("n1"), null]]);
  const cluster = { servers: [], nodes, api: null, dns: null, services, policed: new Set<string>() };
  const tests = listWorkloadTests(cluster, new Set(), []);
  expect(tests.filter(({ kind }) => kind === wanted)).toHaveLength(2 * most);
});

describe("A gate", () => {
  const pod = { address: "10.42.0.2", mtu: 1450 };
  const node: NodePods = {
    pods: [pod, { ...pod, namespace: "x" }],
    addresses: ["10.0.0.1", "fd00::1"],
    isRoot: true,
  };
  const clusterWith = (
    nodes: readonly (NodePods | null)[],
    more: Partial<ClusterWorkloads> = {},
  ): ClusterWorkloads => ({
    servers: [],
    api: null,
    dns: null,
    services: [],
    policed: new Set(),
    nodes: new Map(nodes.map((own, at) => [hostId(`n${at}`), own])),
    ...more,
  });
  const sentBy = (from: string, cluster: ClusterWorkloads) =>
    listWorkloadTests(cluster, new Set(), [hostId("gw")]).filter(({ cell }) => cell.from === from);
  const [ping, port, full] = [
    "a pod on n1",
    "the ports of a pod on n1",
    "a pod on n1 with full-size packets",
  ];

  it.each<[string, NodePods | null, string[]]>([
    ["and its pods", node, [ping, port, `${port} from a pod`, `${full} from a pod`]],
    ["and the pods that it did not tell of", null, [ping, port, `${port} from a pod`, `${full} from a pod`]],
    ["alone if no pod can send", { ...node, pods: [pod] }, [ping, port, full]],
  ])("probes other pods from a node %s", (_, own, expected) => {
    expect(sentBy("n0", clusterWith([own, node])).map(({ cell }) => cell.to)).toEqual(expected);
  });

  it("probes the next four nodes that have pods, in each family", () => {
    const six = { ...node, ipv6Pods: [{ ...pod, address: "fd42::2" }] };
    const tests = sentBy("n4", clusterWith([node, null, node, node, node, { ...node, pods: [] }, six]));
    expect(tests.flatMap(({ kind, cell }) => (kind === "to-pod" ? cell.to : []))).toEqual(
      ["n6", "n6 over IPv6", "n0", "n1", "n2"].map((name) => `a pod on ${name}`),
    );
  });

  it.each([
    [16, [], [...Array(16).keys()]],
    [20, [8], [8, 7, 0, 5, 10, 15]],
    [24, [...Array(24).keys()], [0, 4, 8, 12, 16, 20, 23, 3, 7, 11, 15, 19, 6, 18]],
  ])(
    "of %i nodes sends from at most 16, first from changed ones and their callers",
    (size, changed, senders) => {
      const named = (all: number[]) => all.map((at) => hostId(`n${at}`));
      const tests = listWorkloadTests(
        clusterWith(Array(size).fill(node), { api: "10.43.0.1" }),
        new Set(named(changed)),
        [],
      );
      expect(tests.flatMap(({ kind, cell }) => (kind === "api" ? cell.from : []))).toEqual(named(senders));
    },
  );

  it("calls from outside what is exposed, in its family, unless policies cover the cluster", () => {
    const inner = { name: "a/inner", port: 80, clusterIp: null, nodePort: null, balancers: [], isDns: false };
    const services = [
      inner,
      { ...inner, name: "a/four", nodePort: 1, balancers: ["10.0.0.9"] },
      { ...inner, name: "a/six", nodePort: 2, isIpv6: true as const },
    ];
    expect(
      sentBy("gw", clusterWith([node], { services })).map(({ cell, address }) => `${cell.to} ${address}`),
    ).toEqual([
      "the node port of a/four on n0 10.0.0.1",
      "the node port of a/six on n0 fd00::1",
      "the load balancer of a/four 10.0.0.9",
    ]);
    expect(sentBy("gw", clusterWith([node], { services, policed: new Set([""]) }))).toEqual([]);
  });
});
