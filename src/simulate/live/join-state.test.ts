import { describe, expect, it } from "vitest";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { joinState } from "./join-state.js";

const node = { links: { enp1s0: { on: "lan", addresses: ["10.10.0.2/16"] } } };

describe("joinState", () => {
  it("reports nothing if both have the same hosts and links", () => {
    const live = buildIncident();
    const joined = joinState(live, buildIncidentFleet());
    expect(joined.issues).toEqual([]);
    expect(joined.snapshot.hosts).toEqual(live.hosts);
  });

  it("treats a link of unknown kind as a port if the fleet file plugs it in", () => {
    const live = buildSnapshot({ "nl-k8s-01": { links: { ...node.links, spare: {} } } });
    const type = { kind: "other", name: "unknown" } as const;
    const hosts = new Map(
      [...live.hosts].map(([id, host]) => [
        id,
        { ...host, links: host.links.map((link) => ({ ...link, type })) },
      ]),
    );
    const [joined] = joinState({ ...live, hosts }, buildIncidentFleet()).snapshot.hosts.values();
    expect(joined?.links.filter((link) => link.type.kind === "ethernet")).toMatchObject([{ name: "enp1s0" }]);
  });

  it("keeps an uncollected host as unknown", () => {
    const live = buildIncident();
    const hosts = new Map([...live.hosts].filter(([id]) => id !== "nl-pve-01"));
    const { snapshot, issues } = joinState({ ...live, hosts }, buildIncidentFleet());
    expect(issues.map(({ code, message }) => `${code}: ${message}`)).toEqual([
      "live/no-state: `nl-pve-01` is in the fleet file, but missing from the snapshot.",
    ]);
    const unknown = [...snapshot.hosts.values()].find(({ id }) => id === "nl-pve-01");
    expect(unknown?.unmodelled).toEqual(issues);
    expect(unknown?.links.map(({ name, type }) => [name, type.kind])).toEqual([["vmbr0", "other"]]);
  });

  it("names a host that the fleet file does not have, and leaves it plugged in beside the others", () => {
    const live = buildSnapshot({
      "nl-k8s-01": node,
      stranger: { links: { eth0: { on: "lan", addresses: ["10.10.0.9/16"] } } },
    });
    const { snapshot, issues } = joinState(live, buildIncidentFleet());
    expect(issues.map(({ message }) => message)).toContain(
      "`stranger` is in the snapshot, but not in the fleet file. Its role, cluster and zone are unknown.",
    );
    expect(snapshot.segments).toHaveLength(1);
    expect(snapshot.segments[0]?.ports).toContainEqual({ host: "stranger", link: "eth0" });
  });

  it("keeps a cable inside of one host, unless the fleet file plugs its ends in elsewhere", () => {
    const live = buildSnapshot({
      "nl-k8s-01": { links: { ...node.links, a0: { on: "inside" }, b0: { on: "inside" } } },
    });
    const inside = live.segments.find(({ id }) => id === "inside");
    const fleet = buildIncidentFleet();
    expect(joinState(live, fleet).snapshot.segments).toContainEqual(inside);
    const [main] = fleet.segments;
    if (main === undefined || inside === undefined) throw new Error("no segment");
    const plugged = {
      ...fleet,
      segments: [{ ...main, ports: [...main.ports, ...inside.ports.slice(0, 1)] }],
    };
    expect(joinState(live, plugged).snapshot.segments.map(({ id }) => id)).toEqual([main.id]);
  });

  it("names a link that only the wiring of the fleet file has, and does not plug it in", () => {
    const live = buildIncident({ hosts: { "nl-k8s-01": { links: { eth7: { on: "main" } } } } });
    const { snapshot, issues } = joinState(live, buildIncidentFleet());
    expect(issues.map(({ message }) => message)).toEqual([
      "The fleet file connects `enp1s0` on `nl-k8s-01` to segment `main`, but the host has no such interface.",
    ]);
    expect(snapshot.segments[0]?.ports.map(({ host }) => host)).not.toContain("nl-k8s-01");
  });

  it("takes the snapshot's own wiring if the fleet file has none", () => {
    const live = buildIncident();
    expect(joinState(live, { ...buildIncidentFleet(), segments: [] }).snapshot.segments).toBe(live.segments);
  });
});
