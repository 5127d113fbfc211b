import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, H1, node, stay } from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import { inspectNodes } from "./inspect-nodes.js";
import { messages } from "./messages.js";

const secondLook = (own: ClusterBatch) => async (run: RunContext) => {
  await inspectNodes(run, own, "after");
  return inspectNodes(run, own, "after");
};
const showing = (fields: Parameters<typeof node>[1], leases = ["1", "2"]): Scene => ({
  answers: {
    nodes: leases.map(
      (lease) =>
        `${node("h1", { internal: "10.0.0.1", controlPlane: "true", ...fields })}lease\th1\t${lease}\nendpoints\t10.0.0.1\n`,
    ),
  },
});

scenes("A server that keeps its address", secondLook(batch([stay("h1")])), showing({}), {
  "stays an endpoint": [{}, { result: [] }],
  "needs a Lease": [showing({}, ["1", ""]), { result: [messages.noHeartbeat("h1")] }],
  "must tell when it started": [
    { answers: { started: [DOWN] } },
    { result: [messages.startUnknown("h1", "down")] },
  ],
});

const dual = (unit: string) =>
  batch([
    {
      ...stay("h1", unit),
      after: { ...stay("h1").after, second: { address: "fd00::1", announced: "fd00::2" } },
    },
  ]);
const announcedIpv6 = "fd00::2";

scenes(
  "A dual-stack node",
  secondLook(dual("k3s")),
  {},
  {
    "passes with both addresses": [showing({ internal: "10.0.0.1 fd00::1", announcedIpv6 }), { result: [] }],
    "fails with one": [
      showing({}),
      {
        result: [
          messages.otherAddress("h1", "InternalIP", "fd00::1", ["10.0.0.1"]),
          messages.otherAddress("h1", "flannel.alpha.coreos.com/public-ip", "fd00::2", []),
        ],
      },
    ],
  },
);

scenes(
  "A dual-stack server of kubeadm",
  secondLook({ ...dual("kubelet"), members: [H1] }),
  {},
  {
    "needs neither a second address nor etcd's annotation": [showing({ announcedIpv6 }), { result: [] }],
    "must not report a wrong second address": [
      showing({ internal: "10.0.0.1 fd00::9", announcedIpv6 }),
      { result: [messages.otherAddress("h1", "InternalIP", "fd00::1", ["10.0.0.1", "fd00::9"])] },
    ],
  },
);
