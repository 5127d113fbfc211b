import { describe, expect, it } from "vitest";
import { hostId, mapHosts, type PodNetworkSetup } from "#model/index.js";
import { findPlan } from "#plan/planner/index.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import { findGuardedPodGaps, findPodNetworkGaps } from "./pod-network-gaps.js";

const POD = "cali0123456789a";
const PLAIN = "e0 on=lan mac=1 10.0.0.1/24; e1 on=san";
const SECOND = "e0 on=lan mac=1 10.0.0.1/24; e1 on=san 10.7.0.1/24";
const BRIDGED = "e0 on=lan mac=1 master=br0; e1 on=san; br0 bridge mac=1 10.0.0.1/24";

/** The gaps of a change of the node `a`, as `cause seconds`. */
function gapsOf(from: string, to: string, settings: Partial<PodNetworkSetup> = {}): readonly string[] {
  const podNetwork = { name: "Calico", origin: "", modes: ["VXLAN"], detection: "first-found", ...settings };
  const build = (own: string) =>
    mapHosts(fleet(`a: ${own}; ${POD}; b: e0 on=lan 10.0.0.2/24; ${POD}`), (host) => ({
      ...host,
      podNetwork,
    }));
  const outcome = findPlan({
    ...{ before: build(from), after: build(to) },
    ...{ clusters: [], invariants: [], strategies: ["live"] },
  });
  if (outcome.kind !== "proved") throw new Error(`no plan: ${JSON.stringify(outcome).slice(0, 300)}`);
  return findPodNetworkGaps({ ...outcome, ...outcome.change, clusters: [], files: [] }).map(
    ({ cause, seconds }) => `${cause} ${seconds}`,
  );
}

describe("The pods of a node under Calico", () => {
  it.each<[string, string, string, string[], Partial<PodNetworkSetup>?]>([
    ["wait for its tunnel to follow a bridge", PLAIN, BRIDGED, ["pod-network-link 17"]],
    [
      "wait for its direct routes too",
      PLAIN,
      BRIDGED,
      ["pod-network-link 17"],
      { modes: ["direct routes", "BGP"] },
    ],
    ["do not wait for IPIP, which is bound to no interface", PLAIN, BRIDGED, [], { modes: ["IPIP", "BGP"] }],
    [
      "wait when it takes a new address, and longer when a rollback removes that",
      PLAIN,
      SECOND,
      ["pod-network-address 15", "pod-network-rolled-back 75"],
    ],
    [
      "wait for its BGP sessions",
      PLAIN,
      SECOND,
      ["pod-network-address 35", "pod-network-rolled-back 95"],
      { modes: ["IPIP", "BGP"] },
    ],
    ["wait for its next detection if its address goes", SECOND, PLAIN, ["pod-network-address 75"]],
    ["go on if its detection passes over a new address", PLAIN, SECOND, [], { detection: "interface=e0" }],
    ["go on under a new route", PLAIN, `${PLAIN}; route 10.8.0.0/16 via 10.0.0.2`, []],
  ])("%s", (_, ...[from, to, gaps, settings]) => {
    expect(gapsOf(from, to, settings)).toEqual(gaps);
  });
});

it.each([
  [BRIDGED, ["pod-network-link 25"]],
  [SECOND, ["pod-network-address 75"]],
  [PLAIN, []],
])("A guarded step to `%s` declares %j", (to, gaps) => {
  const podNetwork = { name: "Calico", origin: "", modes: ["VXLAN"], detection: "first-found" };
  const [start, end] = [PLAIN, to].map((own) => fleet(`a: ${own}; ${POD}`).hosts.get(hostId("a")));
  const found = start && end && findGuardedPodGaps({ ...start, podNetwork }, { ...end, podNetwork });
  expect(found?.map(({ cause, seconds }) => `${cause} ${seconds}`)).toEqual(gaps);
});

it("No length is promised for a pod network that is not known to follow its node", () => {
  expect(gapsOf(PLAIN, BRIDGED, { name: "Cilium" })).toEqual([]);
});
