import { describe, expect, it } from "vitest";
import { type Host, mapHosts } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { buildHost, buildSnapshot, type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { carryOver } from "./carry-over.js";

/** A host with one uplink, and extra state that is not in its files. */
function node(address: string, routes: readonly string[], others: HostSketch["links"] = {}): HostSketch {
  return { links: { eth0: { on: "lan", addresses: address.split(" and ") }, ...others }, routes };
}

function carry(live: HostSketch, was: HostSketch, is: HostSketch) {
  return carryOver(buildSnapshot({ n: live }), {
    before: buildSnapshot({ n: was }),
    after: buildSnapshot({ n: is }),
    describe: ({ kind }) => kind,
  });
}

function factsOf(hosts: ReadonlyMap<unknown, Host>): readonly string[] {
  const [host] = [...hosts.values()];
  const addresses = host?.addresses.map(({ ip, length, link }) => `${formatIp(ip)}/${length} ${link}`) ?? [];
  const routes = host?.routes.filter(({ table }) => table === 254) ?? [];
  return [
    ...addresses.filter((text) => !text.endsWith(" lo")),
    ...routes.map(({ destination, gateway, link }) =>
      [formatPrefix(destination), gateway === null ? link : formatIp(gateway)].join(" via "),
    ),
  ].sort();
}

const docker = {
  docker0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["172.17.0.1/16"] },
} as const;
const GATEWAY = "default via 10.0.0.1";

describe("carryOver", () => {
  it.each([
    ["etcd", ip("10.0.0.6")],
    ["kube-apiserver", undefined],
  ] as const)("gives a server a new etcd peer only if it has a member: %s", (name, etcdPeer) => {
    const server = (address: string, more: Partial<Host> = { etcdPeer: ip(address) }) =>
      mapHosts(buildSnapshot({ n: node(`${address}/24`, []) }), (host) => ({ ...host, ...more }));
    const live = server("10.0.0.5", { components: [{ name, state: "running" }] });
    const { hosts } = carryOver(live, {
      before: server("10.0.0.5"),
      after: server("10.0.0.6"),
      describe: String,
    });
    expect([...hosts.values()].map((host) => host.etcdPeer)).toEqual([etcdPeer]);
  });

  it("changes the default route, and keeps state that is not in the files", () => {
    const learnt = "10.9.0.0/16 via 10.0.0.7 proto bird";
    const { hosts, conflicts } = carry(
      node("10.0.0.5/24", [GATEWAY, learnt], docker),
      node("10.0.0.5/24", [GATEWAY]),
      node("10.0.0.5/24", ["default via 10.0.0.2"]),
    );
    expect(conflicts).toEqual([]);
    expect(factsOf(hosts)).toEqual([
      "0.0.0.0/0 via 10.0.0.2",
      "10.0.0.0/24 via eth0",
      "10.0.0.5/24 eth0",
      "10.9.0.0/16 via 10.0.0.7",
      "172.17.0.0/16 via docker0",
      "172.17.0.1/16 docker0",
    ]);
  });

  it("changes the prefix length of the host's own address, and keeps a virtual one of its network", () => {
    const { hosts } = carry(
      node("10.0.0.5/24 and 10.0.0.100/24", [GATEWAY]),
      node("10.0.0.5/24", [GATEWAY]),
      node("10.0.0.5/22", [GATEWAY]),
    );
    expect(factsOf(hosts)).toContain("10.0.0.5/22 eth0");
    expect(factsOf(hosts)).toContain("10.0.0.100/24 eth0");
    expect(factsOf(hosts)).not.toContain("10.0.0.5/24 eth0");
  });

  // Without promote_secondaries a kernel deletes 10.0.0.7 with 10.0.0.5, and the default route that prefers 10.0.0.5 as its source.
  it("renumbers a host within its network when its default route has the old address as its source", () => {
    const { hosts, conflicts } = carry(
      node("10.0.0.5/24", [`${GATEWAY} src 10.0.0.5`]),
      node("10.0.0.5/24", [GATEWAY]),
      node("10.0.0.7/24", [GATEWAY]),
    );
    expect(conflicts).toEqual([]);
    expect(factsOf(hosts)).toEqual(["0.0.0.0/0 via 10.0.0.1", "10.0.0.0/24 via eth0", "10.0.0.7/24 eth0"]);
    expect([...hosts.values()][0]?.routes.map(({ preferredSource }) => preferredSource)).not.toContain(
      ip("10.0.0.5"),
    );
  });

  it("returns the same host object if its files do not change", () => {
    const live = buildSnapshot({ n: node("10.0.0.9/24", ["default via 10.0.0.3"]) });
    const files = buildSnapshot({ n: node("10.0.0.5/24", [GATEWAY]) });
    const { hosts } = carryOver(live, { before: files, after: files, describe: String });
    expect([...hosts.values()][0]).toBe([...live.hosts.values()][0]);
  });

  it("does nothing if the host already matches the new files", () => {
    const done = node("10.0.0.5/24", ["default via 10.0.0.2"]);
    const { hosts, conflicts } = carry(done, node("10.0.0.5/24", [GATEWAY]), done);
    expect(conflicts).toEqual([]);
    expect(factsOf(hosts)).toEqual(["0.0.0.0/0 via 10.0.0.2", "10.0.0.0/24 via eth0", "10.0.0.5/24 eth0"]);
  });

  it.each([
    {
      name: "another gateway",
      live: node("10.0.0.5/24", ["default via 10.0.0.9"]),
      is: node("10.0.0.5/24", ["default via 10.0.0.2"]),
      reason:
        "its config files set `default via 10.0.0.1 dev eth0`, but it has `default via 10.0.0.9 dev eth0`",
    },
    {
      name: "the same gateway at another metric",
      live: node("10.0.0.5/24", [`${GATEWAY} metric 100`]),
      is: node("10.0.0.5/24", ["default via 10.0.0.2"]),
      reason:
        "its config files set `default via 10.0.0.1 dev eth0`, but it has `default via 10.0.0.1 dev eth0 metric 100`",
    },
    {
      name: "another address",
      live: node("10.0.0.6/24", [GATEWAY]),
      is: node("10.0.0.5/22", [GATEWAY]),
      reason: "its config files set `10.0.0.5/24 dev eth0`, but it has `10.0.0.6/24 dev eth0`",
    },
    {
      name: "a route of somebody else in the place of the new one",
      live: node("10.0.0.5/24", [GATEWAY, "10.9.0.0/16 via 10.0.0.7 proto bird"]),
      is: node("10.0.0.5/24", [GATEWAY, "10.9.0.0/16 via 10.0.0.2"]),
      reason: "`route-add`: RTNETLINK answers: File exists",
    },
  ])("refuses to guess if the host has $name", ({ live, is, reason }) => {
    const { hosts, conflicts } = carry(live, node("10.0.0.5/24", [GATEWAY]), is);
    expect(conflicts).toEqual([{ host: "n", reasons: [reason] }]);
    expect([...hosts.values()][0]?.routes).toEqual(buildHost("n", live).routes);
  });

  it("says that a host was not collected, if its files change", () => {
    const unmodelled = [
      { code: "live/no-state", severity: "unmodelled", message: "", source: null, hint: "" },
    ] as const;
    const { conflicts } = carry({ unmodelled }, node("10.0.0.5/24", [GATEWAY]), node("10.0.0.5/24", []));
    expect(conflicts).toEqual([{ host: "n", reasons: ["its state was not collected"] }]);
  });
});
