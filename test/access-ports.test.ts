import { describe, expect, it } from "vitest";
import { readSnapshot, renderSnapshot } from "#formats/iproute2/index.js";
import { linkName, type Snapshot } from "#model/index.js";
import { findChanges, joinWiring, resolveWiring } from "#plan/search/index.js";
import { renderSteps } from "#plan/steps/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { buildSnapshot } from "./builders/fleet-builder.js";

/** Two hosts with VLANs 20 and 30 on one switch, which has this VLAN untagged on the port of `b`. */
function site(vlan?: number): Snapshot {
  const tagged = (id: number) => ({ type: { kind: "vlan", id, lower: linkName("e0") } }) as const;
  const host = { links: { e0: { on: "lan" }, v20: tagged(20), v30: tagged(30) } };
  const { hosts, segments } = buildSnapshot({ a: host, b: host });
  return {
    hosts,
    segments: segments.map(({ id, ports }) => ({
      id,
      ports: ports.map((port) => (port.host === "b" ? { ...port, vlan } : port)),
    })),
  };
}

function pairsOf(snapshot: Snapshot): readonly string[] {
  return topologyOf(snapshot)
    .domains.map((members) => members.filter(({ host }) => ["a", "b"].includes(host.id)))
    .filter((members) => members.length > 1)
    .map((members) => members.map(({ host, link }) => `${host.id}:${link.name}`).join(" "));
}

describe("A switch port with an untagged VLAN", () => {
  it("carries that VLAN only without a tag, and others with theirs", () => {
    expect(pairsOf(site(20))).toEqual(["a:v20 b:e0", "a:v30 b:v30"]);
  });

  it("is kept in a snapshot", () => {
    const files = renderSnapshot(site(20));
    const read = readSnapshot({ read: (path) => files.get(path) ?? null, list: () => [...files.keys()] });
    expect(read.ok && read.value.snapshot.segments).toEqual(site(20).segments);
  });

  it("can get another VLAN, as a change of the wiring", () => {
    const ends = [site(20), site(30)];
    const { before, after } = joinWiring(site(20), site(30));
    expect([before, after].map(pairsOf)).toEqual(ends.map(pairsOf));
    expect([before, after].map(resolveWiring)).toEqual(ends);
  });

  it.each([
    [30, "with VLAN 30 untagged"],
    [undefined, "instead of VLAN 20"],
  ])("changes to %s in a manual step", (vlan, words) => {
    const { before, after } = joinWiring(site(20), site(vlan));
    const found = findChanges(before, after);
    const changes = "changes" in found ? found.changes : [];
    expect(
      changes.flatMap(({ stages: [start], operations }) => (start ? renderSteps(start, operations) : [])),
    ).toEqual([expect.stringContaining(words)]);
  });
});
