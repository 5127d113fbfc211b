import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { type PinKind, renderScan, type ScannedPlace } from "#formats/pins/index.js";
import { planAsChange, planAsDiff } from "../../../test/builders/two-states.js";

const BOND = ["hosts: a, bond: { name: bond0, ports: [eth0, eth1] }"];
const ZONE = "a/etc/shorewall/interfaces";
const KEEPALIVED = "a/etc/keepalived/keepalived.conf";
const vrrp = (link: string): string =>
  `vrrp_instance a {\n  interface ${link}\n  virtual_ipaddress { 10.0.0.50 }\n}\n`;

/** The places that keep a plan from being proved in full. */
function placesOf(result: PlanResult | null): readonly string[] {
  expect(result?.file, JSON.stringify(result?.file ? "" : result?.outcome)).toBeTruthy();
  return (result?.caveats ?? [])
    .flatMap(({ pins, notCovered }) => (notCovered === undefined ? [] : (pins?.places ?? [])))
    .map(({ place }) => place.replace(/^.*\b(?:now|new)\//, ""));
}

function naming(place: string, kind: PinKind): ScannedPlace {
  return { place, lines: [{ kind, addresses: [], links: ["eth0"] }] };
}

const scanOf = (host: string, ...found: ScannedPlace[]) => ({
  [`hosts/${host}/pins.json`]: renderScan({ found, unread: [] }),
});

describe("An interface that loses its addresses", () => {
  it("is found in the files of its host and the objects of its cluster", () => {
    const files = {
      [ZONE]: "loc eth0\n",
      "a/etc/default/isc-dhcp-server": 'INTERFACESv4="eth0"\n',
      "a/etc/unheard-of/settings": "bind_device = eth*\n",
      "apps/l2.yaml": "kind: L2Advertisement\nspec:\n  interfaces:\n    - eth0\n",
    };
    expect(placesOf(planAsDiff({ entries: BOND, files, hasCluster: true })).toSorted()).toEqual(
      Object.keys(files).sort(),
    );
  });

  it("must be joined by the new one in an announcement beforehand, and replaced in kube-vip afterwards", () => {
    const files = {
      "apps/l2.yaml": "kind: L2Advertisement\nspec:\n  interfaces:\n    - eth0\n",
      "apps/vip.yaml": "kind: DaemonSet\nenv:\n  - name: vip_interface\n    value: eth0\n",
    };
    const groups = planAsDiff({ entries: BOND, files, hasCluster: true })?.caveats.flatMap(
      ({ pins }) => pins ?? [],
    );
    expect(groups).toMatchObject([
      { when: "before", places: [{ key: "interfaces", names: [{ new: "bond0" }] }] },
      { when: "afterwards", places: [{ key: "vip_interface", names: [{ new: "bond0" }] }] },
    ]);
  });

  it("is not reported where it does no harm", () => {
    const files = {
      [ZONE]: "loc eth0\nloc bond0\n",
      [KEEPALIVED]: "track_interface {\n  eth0\n}\n# interface eth0\n",
      "a/etc/rc.local": "ethtool -K eth0 gro off\nping -I veth0 eth0.lan\n",
      "a/etc/samba/smb.conf.bak": "interfaces = eth0\n",
      "b/etc/samba/smb.conf": "interfaces = eth0\n",
      "apps/l2.yaml": "kind: L2Advertisement\nspec:\n  interfaces: [eth0]\n",
    };
    expect(placesOf(planAsDiff({ entries: BOND, files }))).toEqual([]);
  });

  it("is found in the options of NixOS", () => {
    const text = `{\n  networking.useDHCP = false;\n  networking.interfaces.eth0.ipv4.addresses = [{ address = "10.0.0.11"; prefixLength = 24; }];\n  services.avahi.allowInterfaces = [ "eth0" ];\n}\n`;
    expect(
      placesOf(planAsDiff({ format: "nixos", entries: BOND, files: { "a/host.nix": text }, guarded: true })),
    ).toEqual(["a/host.nix"]);
  });

  it("is found in a snapshot, where objects count for each node", () => {
    const object = { ...naming("DaemonSet kube-system/kube-vip", "kube-vip"), isOfCluster: true } as const;
    const state = {
      ...scanOf("a", naming("udp port 67", "socket")),
      ...scanOf("b", naming("/etc/default/x", "other"), object),
    };
    expect(placesOf(planAsChange({ entries: BOND, state, hasCluster: true }))).toEqual([
      "udp port 67",
      object.place,
    ]);
  });

  it("is not taken for unused if the snapshot's scan had only addresses", () => {
    const count = (text: string) =>
      planAsChange({ entries: BOND, state: { "hosts/a/pins.json": text } })?.caveats.filter(
        ({ kind }) => kind === "pins",
      ).length;
    expect(count('{"version": 1, "found": [], "foundIpv6": [], "unread": []}')).toBe(1);
    expect(count(renderScan({ found: [], unread: [] }))).toBe(0);
  });

  it("still serves guests, unless it goes", () => {
    const files = {
      "a/etc/netplan/60.yaml":
        "network:\n  version: 2\n  bridges:\n    dmz:\n      addresses: [10.9.0.1/24]\n",
      "a/etc/pve/qemu-server/100.conf": "name: dmz\nnet0: virtio,bridge=dmz\n",
    };
    const placesAfter = (entry: string) => placesOf(planAsChange({ entries: [`hosts: a, ${entry}`], files }));
    expect(placesAfter("link: dmz, addresses: { remove: [10.9.0.1] }")).toEqual([]);
    expect(placesAfter("remove: dmz")).toEqual(["a/etc/pve/qemu-server/100.conf"]);
  });

  it.each([
    ["keepalived.conf", { files: { [KEEPALIVED]: vrrp("eth0") } }],
    ["vip.conf", { state: scanOf("a", naming("/etc/keepalived/vip.conf", "keepalived")) }],
    [
      "nftables.conf",
      {
        files: {
          "a/etc/nftables.conf":
            'table inet f {\n chain i {\n type filter hook input priority 0;\n iifname "eth0" tcp dport 111 drop\n }\n}\n',
        },
      },
    ],
  ])("is refused because of %s, unless that is accepted", (file, site) => {
    const change = { entries: BOND, ...site };
    expect(planAsDiff(change)?.outcome).toMatchObject({
      kind: "refused",
      why: expect.stringContaining(file),
    });
    expect(placesOf(planAsChange({ ...change, accepted: ["harmed-programs:a"] })).join()).toContain(file);
  });

  it("is not refused for a rule that follows it", () => {
    const rules = (link: string) => ({
      "a/etc/nftables.conf": `table inet f {\n chain i {\n type filter hook input priority 0;\n iifname "${link}" tcp dport 111 drop\n }\n}\n`,
    });
    expect(
      placesOf(planAsDiff({ entries: BOND, files: rules("eth0"), rewritten: rules("bond0"), guarded: true })),
    ).toEqual([]);
  });

  it("changes in one guarded step with a setting that follows it", () => {
    const result = planAsDiff({
      entries: BOND,
      files: { [KEEPALIVED]: vrrp("eth0") },
      rewritten: { [KEEPALIVED]: vrrp("bond0") },
      guarded: true,
    });
    expect(placesOf(result)).toEqual([]);
    expect(result?.outcome).toMatchObject({ kind: "guarded", proved: { kind: "nothing-to-do" } });
  });
});

describe("An address or subnet that is taken away", () => {
  it("is found in any settings of a host", () => {
    const files = {
      "a/etc/caddy/peers.xml": '<source address="10.0.0.12"/>\n<!-- 10.0.0.12 -->\n',
      "a/etc/unheard-of.ini": "peer=10.0.0.12\n",
    };
    expect(placesOf(planAsDiff({ entries: ["renumber: { b: 10.0.0.32 }"], files }))).toEqual(
      Object.keys(files),
    );
  });

  it("counts after a longer prefix only where it has to be on-link", () => {
    const vip = "virtual_ipaddress {\n  10.0.0.200/24\n  10.0.0.100/24\n}\n";
    const files = {
      [KEEPALIVED]: vip,
      "b/etc/keepalived/keepalived.conf": vip,
      "a/etc/exports": "/srv 10.0.0.0/24 10.0.0.200\n",
    };
    expect(placesOf(planAsDiff({ entries: ["hosts: a, prefix: 25"], files }))).toEqual([KEEPALIVED]);
  });
});
