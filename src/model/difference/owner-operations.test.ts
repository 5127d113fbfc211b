import { describe, expect, it } from "vitest";
import {
  applyOperation,
  compareRoutes,
  type Host,
  hostId,
  linkName,
  makeUpMac,
  tellOwners,
} from "#model/index.js";
import { type Mac, mac as macOf } from "#model/ip/index.js";
import { renderLine } from "#plan/steps/index.js";
import { buildHost, type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { findDifference } from "./difference.js";

function told(sketch: HostSketch): Host {
  const host = buildHost("n1", sketch);
  const sorted = { ...host, routes: [...host.routes].sort(compareRoutes) };
  const id = hostId("n1");
  return tellOwners({ hosts: new Map([[id, sorted]]), segments: [] }, []).hosts.get(id) ?? sorted;
}

const PEER = macOf([2, 66, 0, 0, 0, 2]);

/** A node of a VXLAN pod network with an address of its own, whose only peer has another. */
function node(own: string, peer: string, mac: Mac = PEER): HostSketch {
  return {
    links: {
      e0: { on: "main", addresses: [`${own}/24`] },
      "flannel.1": {
        type: {
          kind: "vxlan",
          id: 1,
          local: ip(own),
          lower: linkName("e0"),
          port: 8472,
          isLearning: false,
        },
        mac: "02:42:00:00:00:01",
        mtu: 1450,
        addresses: ["10.42.1.0/32"],
      },
    },
    routes: ["10.42.2.0/24 via 10.42.2.0 dev flannel.1 onlink"],
    neighbours: [`10.42.2.0 lladdr ${mac} dev flannel.1 nud permanent`],
    fdb: [
      {
        mac,
        link: linkName("flannel.1"),
        master: null,
        vlan: null,
        remote: ip(peer),
        isPermanent: true,
      },
    ],
  };
}

function commands(before: Host, after: Host): readonly string[] {
  const difference = findDifference(before, after);
  return difference.kind === "found" ? difference.operations.map(renderLine) : difference.remaining;
}

describe("The part of a host that other software manages", () => {
  it("is recreated when its service restarts: after the additions, with the new address first, and before the removals", () => {
    const found = commands(told(node("10.1.0.1", "10.1.0.2")), told(node("10.2.0.1", "10.2.0.2")));
    expect(found).toEqual([
      "ip addr add 10.2.0.1/24 dev e0",
      "ip addr del 10.1.0.1/24 dev e0 && ip addr add 10.1.0.1/24 dev e0",
      expect.stringMatching(/^# by hand: .*restart the software .* announces 10\.2\.0\.1 /),
      "ip addr del 10.1.0.1/24 dev e0",
    ]);
  });

  it("is recreated after a new address in the same network has become the first there", () => {
    const keeps = { sysctls: { "conf.all.promote_secondaries": 1 } };
    const found = commands(
      told({ ...node("10.1.0.1", "10.1.0.2"), ...keeps }),
      told({ ...node("10.1.0.7", "10.1.0.2"), ...keeps }),
    );
    expect(found).toEqual([
      "ip addr add 10.1.0.7/24 dev e0",
      "ip addr del 10.1.0.1/24 dev e0 && ip addr add 10.1.0.1/24 dev e0",
      expect.stringMatching(/^# by hand: .* announces 10\.1\.0\.7 /),
      "ip addr del 10.1.0.1/24 dev e0",
    ]);
  });

  it("follows by itself if only a peer has moved", () => {
    const found = commands(told(node("10.1.0.1", "10.1.0.2")), told(node("10.1.0.1", "10.1.0.9")));
    expect(found).toEqual([expect.stringMatching(/^# automatic: /)]);
  });

  // Seen on a kernel: a tunnel keeps its MTU when the link below gets another; flannel sets it to 50 less when it starts.
  it.each([
    [1500, 9000],
    [1500, 1400],
  ])("gets its MTU from the link below, which changes first, from %i to %i and back", (low, high) => {
    const sized = (mtu: number): HostSketch => {
      const { links, ...rest } = node("10.1.0.1", "10.1.0.2");
      const [e0, tunnel] = [links?.["e0"] ?? {}, links?.["flannel.1"] ?? {}];
      return { ...rest, links: { e0: { ...e0, mtu }, "flannel.1": { ...tunnel, mtu: mtu - 50 } } };
    };
    const restart = expect.stringMatching(/ restart the software /);
    expect(commands(told(sized(low)), told(sized(high)))).toEqual([
      `ip link set dev e0 mtu ${high}`,
      restart,
    ]);
    expect(commands(told(sized(high)), told(sized(low)))).toEqual([`ip link set dev e0 mtu ${low}`, restart]);
  });

  it("is left to the DHCP client if a lease has a new route, and k3s stays as it is", () => {
    const leased = (gateway: string): HostSketch => {
      const sketch = node("10.1.0.1", "10.1.0.2");
      return { ...sketch, routes: [`default via ${gateway} dev e0 proto dhcp`, ...(sketch.routes ?? [])] };
    };
    const found = findDifference(told(leased("10.1.0.8")), told(leased("10.1.0.9")));
    if (found.kind !== "found") throw new Error(found.remaining.join());
    expect(found.operations.map(renderLine)).toEqual([
      "# by hand: make sure that the DHCP server offers the routes for this step, then renew the DHCP lease",
    ]);
  });

  it("loses the route of a lease only through the DHCP client when other nodes' pods have moved", () => {
    const lease = "default via 10.1.0.254 dev e0 proto dhcp metric 100";
    const [before, after] = [node("10.1.0.1", "10.1.0.2"), node("10.1.0.1", "10.1.0.9")];
    const leased = told({ ...before, routes: [...(before.routes ?? []), lease] });
    const found = findDifference(leased, told(after));
    if (found.kind !== "found") throw new Error(found.remaining.join());
    const [renew, hear, ...others] = found.operations;
    if (renew?.kind !== "owner-acts" || hear?.kind !== "owner-acts") throw new Error("other operations");
    expect([renew.isLease, hear.service, others]).toEqual([true, null, []]);
    expect(applyOperation(leased, hear)).toMatchObject({
      ok: false,
      error: { kernelMessage: "the route to 0.0.0.0/0 comes from a DHCP lease, which a plan cannot change" },
    });
  });

  it("is unchanged if only placeholder addresses differ", () => {
    const [one, other] = [makeUpMac(1), makeUpMac(2)];
    const [before, after] = [node("10.1.0.1", "10.1.0.2", one), node("10.1.0.1", "10.1.0.2", other)];
    expect(commands(told(before), told(after))).toEqual([]);
    expect(commands(buildHost("n1", before), buildHost("n1", after))).not.toEqual([]);
  });

  it("is restored by the rollback", () => {
    const [before, after] = [told(node("10.1.0.1", "10.1.0.2")), told(node("10.2.0.1", "10.2.0.2"))];
    const there = findDifference(before, after);
    if (there.kind !== "found") throw new Error(there.remaining.join());
    const back = findDifference(there.stages.at(-1) ?? after, before);
    expect(back.kind).toBe("found");
  });
});
