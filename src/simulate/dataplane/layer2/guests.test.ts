import { describe, expect, it } from "vitest";
import { type FdbEntry, linkName, type PortVlans } from "#model/index.js";
import {
  buildSnapshot,
  type HostSketch,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { evaluateMatrix } from "../flows/matrix.js";

const [FIRST, SECOND, NAS] = ["02:00:00:00:0a:01", "02:00:00:00:0a:02", "02:00:00:00:0a:03"] as const;
const BRIDGE = { kind: "bridge", isVlanAware: false } as const;
const TRUNK: PortVlans = { pvid: 1, untagged: [1], tagged: [20] };

function learnt(mac: string, link: string, more: Partial<FdbEntry> = {}): FdbEntry {
  const port = { link: linkName(link), master: linkName("br0") };
  return { mac: mac as FdbEntry["mac"], ...port, vlan: null, remote: null, isPermanent: false, ...more };
}

function plain(on: string, address: string, mac: string): HostSketch {
  return { links: { eth0: { on, addresses: [address], mac } } };
}

function lost(sketch: SnapshotSketch): readonly string[] {
  return evaluateMatrix(buildSnapshot(sketch)).flatMap(({ from, to, verdict }) =>
    verdict === "delivered" ? [] : [`${from} ${to}`],
  );
}

describe("A guest that the segments put beside its hypervisor", () => {
  const site = (entry: FdbEntry): SnapshotSketch => ({
    hv: {
      links: {
        br0: { type: BRIDGE, addresses: ["10.0.0.5/24"] },
        eno1: { on: "lan", master: "br0" },
        tap1: { master: "br0" },
      },
      fdb: [entry],
    },
    guest: plain("lan", "10.0.0.11/24", FIRST),
  });

  it("is reached, though the bridge has learnt it on its tap", () => {
    expect(lost(site(learnt(FIRST, "tap1")))).toEqual([]);
  });

  it("is not reached if a sticky entry sends its frames there", () => {
    expect(
      lost(site(learnt(FIRST, "tap1", { isPermanent: true, isStatic: true, isSticky: true }))),
    ).toContain("hv 10.0.0.11");
  });
});

describe("Guests whose frames the hypervisor tags", () => {
  const access = (vlan: number): LinkSketch => ({
    master: "br0",
    bridgeVlans: { pvid: vlan, untagged: [vlan], tagged: [] },
  });
  const site = (uplink: PortVlans, vlan = 20): SnapshotSketch => ({
    hv: {
      links: {
        br0: { type: { kind: "bridge", isVlanAware: true }, bridgeVlans: TRUNK },
        eno1: { on: "lan", master: "br0", bridgeVlans: uplink },
        tap1: access(vlan),
        tap2: access(vlan),
      },
      fdb: [learnt(FIRST, "tap1", { vlan }), learnt(SECOND, "tap2", { vlan }), learnt(NAS, "eno1", { vlan })],
    },
    gw: {
      links: {
        eth0: { on: "lan" },
        "eth0.20": { type: { kind: "vlan", id: 20, lower: linkName("eth0") }, addresses: ["10.20.0.1/24"] },
      },
    },
    first: plain("guests", "10.20.0.11/24", FIRST),
    second: plain("guests", "10.20.0.12/24", SECOND),
    nas: plain("guests", "10.20.0.13/24", NAS),
  });
  const lostOfVlan = (sketch: SnapshotSketch): readonly string[] =>
    lost(sketch).filter((flow) => !flow.startsWith("hv "));

  it("reach a host that sends with the tag, and so does a host on an access port beside them", () => {
    expect(lostOfVlan(site(TRUNK))).toEqual([]);
  });

  it("do not if the uplink lacks the VLAN, or their taps are in another one", () => {
    expect(lostOfVlan(site({ ...TRUNK, tagged: [] }))).toContain("first 10.20.0.1");
    expect(lostOfVlan(site(TRUNK, 1))).toContain("second 10.20.0.1");
  });
});

it("A guest on a bridge without a cable reaches its hypervisor.", () => {
  const links = { br0: { type: BRIDGE, addresses: ["10.9.0.1/24"] }, vnet0: { master: "br0" } };
  const guest = plain("inside", "10.9.0.11/24", FIRST);
  expect(lost({ hv: { links, fdb: [learnt(FIRST, "vnet0")] }, guest })).toEqual([]);
  expect(lost({ hv: { links }, guest })).toEqual(["hv 10.9.0.11", "guest 10.9.0.1"]);
});
