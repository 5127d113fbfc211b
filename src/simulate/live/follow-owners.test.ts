import { describe, expect, it } from "vitest";
import { type Host, hostId, linkName, tellOwners } from "#model/index.js";
import { mac as macOf } from "#model/ip/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { followOwners } from "./follow-owners.js";

/** A node whose pod network goes through a tunnel to one peer. */
function node({ mtu = 1500, peer = "10.1.0.2", mac = "02:42:00:00:00:01" }): Host {
  const link = linkName("flannel.1");
  return buildHost("n1", {
    links: {
      e0: { on: "main", addresses: ["10.1.0.1/24"], mtu },
      "flannel.1": {
        type: {
          kind: "vxlan",
          id: 1,
          local: ip("10.1.0.1"),
          lower: linkName("e0"),
          port: 8472,
          isLearning: false,
        },
        mac,
        mtu: mtu - 50,
        addresses: ["10.42.1.0/32"],
      },
    },
    routes: ["10.42.2.0/24 via 10.42.2.0 dev flannel.1 onlink"],
    fdb: [
      {
        mac: macOf([2, 66, 0, 0, 0, 2]),
        link,
        master: null,
        vlan: null,
        remote: ip(peer),
        isPermanent: true,
      },
    ],
  });
}

function booted(host: Host): Host {
  return tellOwners({ hosts: new Map([[host.id, host]]), segments: [] }, []).hosts.get(hostId("n1")) ?? host;
}

describe("followOwners", () => {
  it("gives the tunnel the MTU of the new files, once, and keeps its MAC address", () => {
    const live = node({ mac: "0a:00:00:00:00:07" });
    const followed = followOwners(live, { was: booted(node({})), is: booted(node({ mtu: 9000 })) });
    const tunnels = followed.links.filter(({ name }) => name === "flannel.1");
    expect(tunnels).toEqual([expect.objectContaining({ mtu: 8950, mac: "0a:00:00:00:00:07" })]);
    expect(followed.routes).toEqual(live.routes);
  });

  it("sends to a peer's new address", () => {
    const change = { was: booted(node({})), is: booted(node({ peer: "10.1.0.9" })) };
    expect(followOwners(node({}), change).fdb.map(({ remote }) => remote)).toEqual([ip("10.1.0.9")]);
  });

  it("gives a host nothing on a link that it does not have", () => {
    const other = buildHost("n1", { links: { e0: { on: "main", addresses: ["10.1.0.1/24"] } } });
    const change = { was: booted(node({})), is: booted(node({ peer: "10.1.0.9" })) };
    expect(followOwners(other, change)).toEqual(other);
  });

  it("changes nothing if the files do not affect the part that other software owns", () => {
    const live = node({ peer: "10.1.0.7" });
    expect(followOwners(live, { was: booted(node({})), is: booted(node({})) })).toEqual(live);
  });
});
