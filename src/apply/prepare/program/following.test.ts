import { expect, it } from "vitest";
import { hostId, mapHosts, type PodNetworkSetup } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import {
  changeBy,
  hostIn,
  lanOf,
  partOf,
  RESTART,
  readyFrom,
  runBy,
} from "../../../../test/run/run-parts.js";
import { findFollowing } from "./following.js";

const [OLD, NEW] = ["10.0.0.1", "10.1.0.1"];

/** The node adds its new address, restarts with it in front, and removes the old one. */
function followingOf(settings: Partial<PodNetworkSetup>) {
  const podNetwork = { name: "Calico", origin: "", modes: ["VXLAN"], ...settings };
  const start = mapHosts(lanOf({ a: `${OLD}/24` }), (host) => ({
    ...(changeBy(host, "route add default via 10.0.0.254 dev e0").stages.at(-1) ?? host),
    ...runBy("kubelet", { nodeIp: ip(OLD) }),
    podNetwork,
  }));
  const change = changeBy(
    hostIn(start, "a"),
    `addr add ${NEW}/24 dev e0`,
    `addr del ${OLD}/24 dev e0`,
    `addr add ${OLD}/24 dev e0`,
    { ...RESTART, nodeIp: ip(NEW) },
    `addr del ${OLD}/24 dev e0`,
  );
  const ready = readyFrom(start, {}, [partOf(change, 0, 1)], [partOf(change, 1, 4)], [partOf(change, 4, 5)]);
  return [0, 1, 2].map((index) => findFollowing(ready, [hostId("a")], index));
}

it.each(["first-found", "interface=e0", "cidr=10.0.0.0/8", "kubernetes-internal-ip"])(
  "With %s, Calico is awaited in the phase of the restart, in both directions",
  (detection) => {
    const leaves = { before: [NEW], after: [OLD] };
    expect(followingOf({ detection })).toEqual([
      undefined,
      { name: "Calico", detectionSeconds: 60, settleSeconds: 15, leaves },
      undefined,
    ]);
  },
);

it("BGP's sessions get more time than a tunnel", () => {
  expect(followingOf({ detection: "first-found", modes: ["BGP"] })[1]?.settleSeconds).toBe(35);
});

it("If Calico moves as soon as an address is added, the rollback that removes it does not wait", () => {
  const [first, ...later] = followingOf({ detection: "can-reach=10.1.0.254" });
  expect([first?.leaves, ...later]).toEqual([{ before: [], after: [OLD] }, undefined, undefined]);
});

it.each<[string, Partial<PodNetworkSetup>]>([
  ["has a fixed address", {}],
  ["gets its address when its pod starts", { detection: "status.hostIP" }],
  ["looks only in the old subnet", { detection: "cidr=10.0.0.0/24" }],
  ["asks for the route to a name", { detection: "can-reach=example.org" }],
  ["is Cilium", { name: "Cilium", detection: "first-found" }],
])("A pod network that %s is not awaited", (_, settings) => {
  expect(followingOf(settings)).toEqual([undefined, undefined, undefined]);
});
