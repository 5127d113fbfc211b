import { describe, expect, it } from "vitest";
import { type HostId, hostId, isPlaceholder, linkName, makeUpMac, type Snapshot } from "#model/index.js";
import { ipv4, type Mac, parseMac } from "#model/ip/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { buildIncident, buildIncidentFleet } from "../../../test/builders/incident-fleet.js";
import { fillUnread } from "./fill-unread.js";
import { joinState } from "./join-state.js";

const ROUTER = hostId("r5c");
const LEARNT = "0a:00:00:00:00:99";
const fleet = buildIncidentFleet();
const booted = buildIncident();

/** The incident's hosts without the router; one of them has a neighbour entry for it. */
function withoutRouter(): Snapshot {
  const { hosts, segments } = buildIncident();
  const received = buildSnapshot({
    x: {
      links: { enp1s0: {} },
      neighbours: [`10.10.0.1 lladdr ${LEARNT} dev enp1s0 nud reachable`],
    },
  });
  const neighbours = [...received.hosts.values()].flatMap((host) => host.neighbours);
  const live = [...hosts].flatMap(([id, host]) =>
    id === ROUTER ? [] : [[id, id === "nl-k8s-01" ? { ...host, neighbours } : host] as const],
  );
  return { hosts: new Map(live), segments };
}

describe("fillUnread", () => {
  it("lets an uncollected host answer for the addresses in its files, and keeps it unknown", () => {
    const files = {
      ...fleet,
      hosts: fleet.hosts.map((host) => ({
        ...host,
        configuration: [{ dialect: "uci", path: "r5c", source: host.source } as const],
      })),
    };
    const read = joinState(withoutRouter(), files);
    const { snapshot, issues } = fillUnread(read, files, booted);
    const router = snapshot.hosts.get(ROUTER);
    expect(router?.addresses).toEqual(booted.hosts.get(ROUTER)?.addresses);
    expect(router?.unmodelled).toEqual(issues);
    expect(issues).toHaveLength(1);
  });

  it("uses the description of a host that only the fleet file describes", () => {
    const { snapshot, issues } = fillUnread(joinState(withoutRouter(), fleet), fleet, booted);
    expect(snapshot.hosts.get(ROUTER)?.unmodelled).toEqual([]);
    expect(snapshot.hosts.get(ROUTER)?.links.find(({ name }) => name === "br-lan")?.mac).toBe(LEARNT);
    expect(issues).toEqual([]);
  });
});

describe("The MAC address of a host that was not reached", () => {
  const [ONE, OTHER, READ] = ["nl-k8s-01", "nl-k8s-02", "nl-k8s-03"].map(hostId) as [HostId, HostId, HostId];
  const files = {
    ...fleet,
    hosts: fleet.hosts.map((host) => ({
      ...host,
      configuration: [{ dialect: "uci", path: "x", source: host.source } as const],
    })),
  };
  const linkAt = ({ hosts }: Snapshot, id: HostId) => {
    const host = hosts.get(id);
    const address = host?.addresses.find(({ scope }) => scope === "global");
    return {
      ip: address?.ip ?? ipv4(0),
      mac: host?.links.find(({ name }) => name === address?.link)?.mac ?? null,
    };
  };
  const unstated: Snapshot = {
    ...booted,
    hosts: new Map(
      [...booted.hosts].map(([id, host], index) => [
        id,
        { ...host, links: host.links.map((link) => ({ ...link, mac: makeUpMac(index) })) },
      ]),
    ),
  };

  /** The result for the first of two unreached hosts, if a third has these MAC addresses for them. */
  function macOfOne(expected: Snapshot, received: readonly (readonly [HostId, Mac | null])[]): Mac | null {
    const neighbours = received.map(([id, mac]) => ({
      link: linkName("e"),
      ip: linkAt(booted, id).ip,
      mac,
      state: "reachable",
      isProxy: false,
    }));
    const live = [...booted.hosts].filter(([id]) => id !== ONE && id !== OTHER);
    const hosts = new Map(
      live.map(([id, host]) => [id, { ...host, neighbours: id === READ ? neighbours : [] }]),
    );
    return linkAt(fillUnread(joinState({ ...booted, hosts }, files), files, expected).snapshot, ONE).mac;
  }

  it("is the one that others have learnt, if nothing contradicts it", () => {
    expect(macOfOne(unstated, [[ONE, parseMac(LEARNT)]])).toBe(LEARNT);
  });

  it("is the stated one, whatever others have learnt", () => {
    expect(macOfOne(booted, [[ONE, parseMac(LEARNT)]])).toBe(linkAt(booted, ONE).mac);
  });

  it.each([
    ["is that of another host", [[ONE, linkAt(booted, READ).mac]]],
    [
      "stands for two hosts",
      [
        [ONE, parseMac(LEARNT)],
        [OTHER, parseMac(LEARNT)],
      ],
    ],
    [
      "is not the only one",
      [
        [ONE, parseMac(LEARNT)],
        [ONE, parseMac("0a:00:00:00:00:98")],
      ],
    ],
  ] as const)("stays unknown if the learnt one %s", (_, received) => {
    expect(isPlaceholder(macOfOne(unstated, received))).toBe(true);
  });
});
