import { expect, it } from "vitest";
import { linkName, mapHosts, type Snapshot } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { buildSnapshot, ip, type LinkSketch } from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow } from "../flows/flow.js";
import { buildSnapshotWorld } from "../walk/world.js";

const macOf = (number: number) => mac([0x52, 0, 0, 0, 0, number]);

/** Guests 1 and 2 are on isolated ports of hypervisor 4; 3 is on the LAN. */
function site(isCabled: boolean): Snapshot {
  const host = (number: number) => ({
    links: {
      e0: {
        on: isCabled && number < 3 ? `c${number}` : "lan",
        mac: macOf(number),
        addresses: [`10.0.0.${number}/24`],
      },
    },
  });
  const tap = (on: string): LinkSketch => ({
    ...(isCabled && { on }),
    master: "br0",
    attributes: { "bridge_slave.isolated": "on" },
  });
  const br0 = { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.0.0.4/24"] } as const;
  const links = { br0, e0: { on: "lan", master: "br0" }, tap1: tap("c1"), tap2: tap("c2") };
  return buildSnapshot({ a: host(1), b: host(2), c: host(3), pve: { links } });
}

function verdicts(snapshot: Snapshot): readonly string[] {
  const world = buildSnapshotWorld(snapshot);
  return [2, 3, 4].map((to) => evaluateFlow(world, { host: 0, to: ip(`10.0.0.${to}`) }, true).verdict);
}

it("A guest on an isolated port reaches all but other isolated guests", () => {
  expect(verdicts(site(true))).toEqual(["lost", "delivered", "delivered"]);
});

it("Its trace ends at the bridge", () => {
  const { hops } = evaluateFlow(buildSnapshotWorld(site(true)), { host: 0, to: ip("10.0.0.2") }, true);
  expect(hops.at(-1)).toMatchObject({ host: "pve", link: "tap2", decision: "drop" });
});

it.each([undefined, 20])("Isolation holds if the segments put the guests on the LAN (VLAN %s)", (vlan) => {
  const fdb = [1, 2].map((number) => ({
    mac: macOf(number),
    link: linkName(`tap${number}`),
    master: linkName("br0"),
    vlan: null,
    remote: null,
    isPermanent: false,
  }));
  const learnt = mapHosts(site(false), (host) => (host.id === "pve" ? { ...host, fdb } : host));
  const segments = learnt.segments.map((each) => ({
    ...each,
    ports: each.ports.map((port) => ({ ...port, vlan })),
  }));
  expect(verdicts({ ...learnt, segments })).toEqual(["lost", "delivered", "delivered"]);
});
