import { describe, expect, it } from "vitest";
import { at } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { etcdEvenMembers } from "./etcd-even-members.js";

function withServers(count: number) {
  const fleet = buildIncidentFleet();
  const clusters = fleet.clusters.map((cluster) => {
    const members = [...cluster.servers, ...cluster.agents];
    return { ...cluster, servers: members.slice(0, count), agents: members.slice(count) };
  });
  return { snapshot: buildIncident(), fleet: { ...fleet, clusters } };
}

describe("etcd-even-members", () => {
  it("says what four servers survive, and what three and five would", () => {
    const [finding] = runRule(etcdEvenMembers, withServers(4));
    expect(finding?.message).toBe(
      "Cluster `nl` has 4 servers and needs 3 for quorum. It tolerates one failure, the same as with 3.",
    );
    expect(finding?.wayOut).toBe(
      "Turn one server into an agent, or add a server: 5 servers tolerate 2 failures.",
    );
  });

  it("says that two servers survive no failure", () => {
    expect(lines(runRule(etcdEvenMembers, withServers(2)))).toEqual([
      "warning fleet: Cluster `nl` has 2 servers and needs 2 for quorum. It tolerates no failures, the same as with 1.",
    ]);
  });

  it.each([
    [4, "disable-etcd", 0],
    [3, "disable-etcd", 1],
    [2, "datastore-endpoint", 0],
  ])("counts only members among %d servers, of which one has %s", (count, key, findings) => {
    const otherSettings = [{ key, value: "true", source: at("config.yaml", 1) }];
    const configurations = configure({ "nl-k8s-01": { k3s: k3s({ otherSettings }) } });
    expect(runRule(etcdEvenMembers, { ...withServers(count), configurations })).toHaveLength(findings);
  });

  it.each([1, 3])("says nothing of %d servers", (count) => {
    expect(runRule(etcdEvenMembers, withServers(count))).toEqual([]);
  });
});
