import { expect, it } from "vitest";
import { node, pod } from "../../../../test/rollout/scene-parts.js";
import { type KubePod, parseNodes, parsePods } from "./parse-objects.js";

it("A node has the addresses of both families, its Lease and its marks", () => {
  const full = node("a", {
    internal: "10.0.0.1 fd00:0::1",
    external: "192.0.2.1",
    annotated: "10.0.0.2,fd00::2",
    announced: "10.0.0.3",
    announcedIpv6: "fd00::3",
    member: "10.0.0.4",
    controlPlane: "true",
    unschedulable: "true",
    mark: "r",
    args: '["--advertise-address=10.0.0.5"]',
    backend: "vxlan",
    detected: "10.0.0.7/24",
  });
  expect(parseNodes(`${full}node\tb\nlease\ta\tnoon\nlease\tb\t\nendpoints\t10.0.0.6\n`)).toEqual({
    endpoints: ["10.0.0.6"],
    nodes: [
      {
        name: "a",
        isReady: true,
        internal: ["10.0.0.1", "fd00::1"],
        annotated: ["10.0.0.2", "fd00::2"],
        announced: ["10.0.0.3", "fd00::3"],
        backend: ["vxlan"],
        detected: "10.0.0.7",
        member: ["10.0.0.4"],
        hasApiServer: true,
        advertised: ["10.0.0.5", "192.0.2.1"],
        isCordoned: true,
        cordonedBy: "r",
        heartbeat: "noon",
      },
      {
        name: "b",
        isReady: false,
        internal: [],
        annotated: [],
        announced: [],
        backend: [],
        detected: null,
        member: [],
        hasApiServer: false,
        advertised: [],
        isCordoned: false,
        cordonedBy: null,
        heartbeat: null,
      },
    ],
  });
});

const PLAIN: KubePod = {
  namespace: "ns",
  name: "a",
  uid: "a",
  node: "h1",
  state: "ready",
  hostAddresses: [],
  usesNodeAddress: false,
  graceSeconds: 0,
  startSeconds: 0,
  controller: { kind: "ReplicaSet", uid: "o" },
  isMirror: false,
  app: "",
  agent: null,
  isServiceLb: false,
  hasEmptyDir: false,
};
const TIMES = { started: "2026-01-01T00:00:00Z", readySince: "2026-01-01T00:00:09Z" };

it.each([
  [{ addresses: "10.42.0.1" }, {}],
  [
    { hostNetwork: "true", addresses: "10.0.0.1" },
    { hostAddresses: ["10.0.0.1"], usesNodeAddress: true },
  ],
  [{ initVariables: "status.hostIP" }, { usesNodeAddress: true }],
  [
    { ...TIMES, grace: "30" },
    { startSeconds: 9, graceSeconds: 30 },
  ],
  [{ ...TIMES, ready: "False" }, { state: "unready" }],
  [{ phase: "Succeeded" }, { state: "succeeded" }],
  [{ phase: "Failed" }, { state: "failed" }],
  [{ deleted: "noon" }, { state: "leaving" }],
  [{ kind: "" }, { controller: null }],
])("A pod with %j has %j", (fields, facts) => {
  expect(parsePods(pod("a", fields))).toEqual([{ ...PLAIN, ...facts }]);
});
