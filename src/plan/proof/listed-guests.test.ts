import { expect, it } from "vitest";
import { linkName, linkOf, mapHosts } from "#model/index.js";
import { buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { runIpLines } from "../../../test/builders/run-ip-lines.js";
import { provePhase } from "./prove-phase.js";

const bare = buildSnapshot({
  pve: {
    links: {
      br0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.0.0.1/24"] },
      tap0: { master: "br0" },
      tap1: { master: "br0" },
    },
  },
  vm0: { links: { e0: { addresses: ["10.0.0.2/24", "10.0.0.9/32"] }, e1: {} } },
  vm1: { links: { e0: { addresses: ["10.0.0.3/24", "10.0.0.9/32"] } } },
});
const fdb = [...bare.hosts.values()]
  .flatMap((host) => linkOf(host, linkName("e0"))?.mac ?? [])
  .map((mac, at) => ({
    mac,
    link: linkName(`tap${at}`),
    master: linkName("br0"),
    vlan: null,
    remote: null,
    isPermanent: false,
  }));
const site = mapHosts(bare, (host) => (host.id === "pve" ? { ...host, fdb } : host));

it.each([[[]], [["link set e1 down"]]])(
  "A hypervisor remembers the guest that gave up an address, which also runs %j",
  (more) => {
    const hosts = [...site.hosts.values()].map((host) => {
      const { stages, operations } = runIpLines(
        host,
        host.id === "vm0" ? ["addr del 10.0.0.9/32 dev e0", ...more] : [],
      );
      return { id: host.id, stages, way: { operations, left: [], starts: [0] } };
    });
    const proof = provePhase({
      hosts,
      segments: site.segments,
      labels: new Map(hosts.map(({ id }) => [id, id])),
      maxWalks: 1000,
      demandOf: ({ from, to }) => (from === "pve" && to === ip("10.0.0.9") ? "delivered" : null),
    });
    expect(proof).toMatchObject({ kind: "hazard", witness: { memories: [{ host: "pve", of: "vm0" }] } });
  },
);
