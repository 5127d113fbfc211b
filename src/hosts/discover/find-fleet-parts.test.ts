import { describe, expect, it } from "vitest";
import { type FdbEntry, hostId, linkName } from "#model/index.js";
import { formatIp, formatPrefix, mac, parseMac } from "#model/ip/index.js";
import { buildHost, type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../test/builders/ipv6-builder.js";
import { realMacs } from "./cables.js";
import { describeFleet } from "./describe-fleet.js";
import { findClusters } from "./find-clusters.js";
import { addressesToAsk, findStrangers } from "./find-neighbours.js";
import { findSegments } from "./find-segments.js";
import { readKnownFleet } from "./fleet-file/known-fleet.js";
import type { FoundDevice, FoundHost } from "./found.js";
import { parseSurvey } from "./survey/parse-survey.js";

/** MAC addresses are `02:00:00:00:HOST:LINK`, with hosts numbered from 0 and links from 1. */
function found(
  sketches: Readonly<Record<string, HostSketch & { readonly survey?: string }>>,
): readonly FoundHost[] {
  return Object.entries(sketches).map(([name, { survey = "", ...sketch }], index) => {
    const parsed = parseSurvey(`${survey}end\n`);
    if (parsed === null) throw new Error("no survey");
    const state = buildHost(name, sketch, index);
    return {
      id: hostId(name),
      ssh: name,
      survey: parsed,
      state,
      macs: realMacs(state, parsed),
    };
  });
}

function learnt(mac: string, link: string, master: string): FdbEntry {
  const parsed = parseMac(mac);
  if (parsed === null) throw new Error(mac);
  return {
    mac: parsed,
    link: linkName(link),
    master: linkName(master),
    vlan: null,
    remote: null,
    isPermanent: false,
  };
}

function device(name: string, mac: string, address: string): FoundDevice {
  return {
    id: hostId(name),
    mac: parseMac(mac),
    addresses: [{ ip: ip(address), length: 24 }],
    answers: true,
    isGateway: false,
    why: "",
  };
}

function wiring(hosts: readonly FoundHost[], devices: readonly FoundDevice[] = []): readonly string[] {
  return findSegments({ hosts, devices }).segments.map(({ ports }) =>
    ports.map(({ host, link, vlan }) => `${host} ${link}${vlan ? ` in ${vlan}` : ""}`).join(", "),
  );
}

describe("Segment discovery", () => {
  it("uses neighbours, separately for each wire, and ignores tunnels and pods", () => {
    const hosts = found({
      a: {
        links: {
          eth0: { addresses: ["10.0.0.1/24"] },
          eth1: { addresses: ["10.9.0.1/24"] },
          vethab12: { master: "cni0" },
          cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.42.0.1/24"] },
        },
        neighbours: [
          "10.0.0.2 lladdr 02:00:00:00:01:01 dev eth0 nud reachable",
          "10.42.0.9 lladdr 02:00:00:00:01:01 dev cni0 nud stale",
          "10.0.0.9 lladdr 02:00:00:00:09:09 dev eth0 nud stale",
        ],
      },
      b: { links: { ens18: { addresses: ["10.0.0.2/24"] } } },
    });
    expect(wiring(hosts, [device("nas", "02:00:00:00:09:09", "10.0.0.9")])).toEqual([
      "a eth0, b ens18, nas lan",
      "a eth1",
    ]);
  });

  it("names the cables below a bond and a bridge", () => {
    const hosts = found({
      pve: {
        links: {
          eno1: { master: "bond0" },
          eno2: { master: "bond0" },
          bond0: { type: { kind: "bond", mode: "802.3ad" }, master: "vmbr0" },
          vmbr0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.0.0.1/24"] },
        },
        neighbours: ["10.0.0.2 lladdr 02:00:00:00:01:01 dev vmbr0 nud reachable"],
      },
      b: { links: { eth0: { addresses: ["10.0.0.2/24"] } } },
    });
    expect(wiring(hosts)).toEqual(["pve eno1, pve eno2, b eth0"]);
  });

  it("gives each port of a router's bridge a wire of its own", () => {
    const hosts = found({
      r: {
        links: {
          lan1: { master: "br-lan" },
          lan2: { master: "br-lan" },
          "br-lan": { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.0.0.1/24"] },
        },
        neighbours: [
          "10.0.0.2 lladdr 02:00:00:00:01:01 dev br-lan nud reachable",
          "10.0.0.3 lladdr 02:00:00:00:02:01 dev br-lan nud reachable",
        ],
        fdb: [learnt("02:00:00:00:01:01", "lan1", "br-lan"), learnt("02:00:00:00:02:01", "lan2", "br-lan")],
      },
      a: {
        links: { eth0: { addresses: ["10.0.0.2/24"] } },
        neighbours: ["10.0.0.3 lladdr 02:00:00:00:02:01 dev eth0 nud reachable"],
      },
      b: { links: { eth0: { addresses: ["10.0.0.3/24"] } } },
    });
    expect(wiring(hosts)).toEqual(["r lan1, a eth0", "r lan2, b eth0"]);
  });

  const vlan = (id: number, address: string, lower = "eth0") =>
    ({ type: { kind: "vlan", id, lower: linkName(lower) }, addresses: [address] }) as const;
  const sees = (address: string, end: string, link: string): string =>
    `${address} lladdr 02:00:00:00:${end} dev ${link} nud reachable`;
  const AWARE = { kind: "bridge", isVlanAware: true } as const;

  it("finds access ports, also those that only another access port has seen", () => {
    const hosts = found({
      a: { links: { eth0: {}, v: vlan(20, "10.20.0.1/24") }, neighbours: [sees("10.20.0.2", "01:01", "v")] },
      b: {
        links: { eth0: { addresses: ["10.20.0.2/24"] } },
        neighbours: [sees("10.20.0.9", "09:09", "eth0")],
      },
    });
    expect(wiring(hosts, [device("nas", "02:00:00:00:09:09", "10.20.0.9")])).toEqual([
      "a eth0, b eth0 in 20, nas lan in 20",
    ]);
    expect(findSegments({ hosts, devices: [] }).notes).toEqual([expect.stringMatching(/^Guessed/)]);
  });

  it("gives a router on a trunk a link in each VLAN", () => {
    const hosts = found({
      a: {
        links: { eth0: { addresses: ["10.0.0.2/24"] }, v: vlan(20, "10.20.0.2/24") },
        neighbours: [sees("10.0.0.1", "09:09", "eth0"), sees("10.20.0.1", "09:09", "v")],
      },
    });
    const addresses = ["10.0.0.1", "10.20.0.1"].map((one) => ({ ip: ip(one), length: 24 }));
    const router = { ...device("gw", "02:00:00:00:09:09", "10.0.0.1"), addresses };
    expect(wiring(hosts, [router])).toEqual(["a eth0, gw lan, gw vlan20 in 20"]);
  });

  it("knows that a bridge's VLAN leaves untagged if its uplink says so", () => {
    const eth0 = { master: "br0", bridgeVlans: { pvid: 20, untagged: [20], tagged: [] } };
    const hosts = found({
      a: {
        links: { eth0, br0: { type: AWARE }, v: vlan(20, "10.20.0.1/24", "br0") },
        neighbours: [sees("10.20.0.2", "01:01", "v")],
      },
      b: { links: { eth0: { addresses: ["10.20.0.2/24"] } } },
    });
    expect(wiring(hosts)).toEqual(["a eth0, b eth0"]);
  });

  it("places a bonded trunk without an address by what its bridge has learnt", () => {
    const bridgeVlans = { pvid: 1, untagged: [1], tagged: [20] };
    const bond0 = { type: { kind: "bond", mode: "active-backup" }, master: "br0", bridgeVlans } as const;
    const a = { links: { e1: { master: "bond0" }, e2: { master: "bond0" }, bond0, br0: { type: AWARE } } };
    const b = { links: { eth0: {}, v: { ...vlan(20, "10.20.0.2/24"), mac: "02:00:00:00:01:01" } } };
    const fdb = [{ ...learnt("02:00:00:00:01:01", "bond0", "br0"), vlan: 20 }];
    expect(wiring(found({ a, b }))).toEqual(["a e1, a e2", "b eth0"]);
    expect(wiring(found({ a: { ...a, fdb }, b }))).toEqual(["a e1, a e2, b eth0"]);
  });

  it("reports a switch that changes the VLAN tag, instead of joining ports that cannot reach each other", () => {
    const hosts = found({
      a: { links: { eth0: {}, v: vlan(20, "10.20.0.1/24") }, neighbours: [sees("10.20.0.2", "01:01", "v")] },
      b: { links: { eth0: {}, v: { ...vlan(30, "10.20.0.2/24"), mac: "02:00:00:00:01:01" } } },
    });
    const { segments, notes } = findSegments({ hosts, devices: [] });
    expect([segments.length, notes]).toEqual([2, [expect.stringMatching(/b in VLAN 20.*in VLAN 30/)]]);
  });
});

describe("A guest whose frames its hypervisor tags", () => {
  const ROUTER = "02:00:00:00:09:01";
  const GUEST = "02:00:00:00:01:01";
  const heard = (address: string, link: string): string =>
    `${address} lladdr ${ROUTER} dev ${link} nud reachable`;
  const guest = {
    links: { eth0: { addresses: ["10.20.0.11/24"] } },
    neighbours: [heard("10.20.0.1", "eth0")],
  };
  const vlan20 = (lower: string) => ({ kind: "vlan", id: 20, lower: linkName(lower) }) as const;
  const aware: HostSketch = {
    links: {
      eno1: { master: "vmbr0", bridgeVlans: { pvid: 1, untagged: [1], tagged: [20] } },
      tap1: { master: "vmbr0", bridgeVlans: { pvid: 20, untagged: [20], tagged: [] } },
      vmbr0: { type: { kind: "bridge", isVlanAware: true }, addresses: ["10.0.0.5/24"] },
    },
    neighbours: [heard("10.0.0.1", "vmbr0")],
    fdb: [{ ...learnt(GUEST, "tap1", "vmbr0"), vlan: 20 }],
  };
  const apart: HostSketch = {
    links: {
      eno1: { addresses: ["10.0.0.5/24"] },
      "eno1.20": { type: vlan20("eno1"), master: "vmbr0v20" },
      tap1: { master: "vmbr0v20" },
      vmbr0v20: { type: { kind: "bridge", isVlanAware: false } },
    },
    neighbours: [heard("10.0.0.1", "eno1")],
    fdb: [learnt(GUEST, "tap1", "vmbr0v20")],
  };

  it.each([
    ["a VLAN-aware bridge", aware],
    ["a bridge for the VLAN", apart],
  ])("is in that VLAN, with a link of the router, behind %s", (_, hv) => {
    const addresses = ["10.0.0.1", "10.20.0.1"].map((one) => ({ ip: ip(one), length: 24 }));
    const router = { ...device("gw", ROUTER, "10.0.0.1"), addresses };
    const fleet = { hosts: found({ hv, guest }), devices: [router], operator: null };
    expect(wiring(fleet.hosts, fleet.devices)).toEqual([
      "hv eno1, guest eth0 in 20, gw lan, gw vlan20 in 20",
    ]);
    expect(describeFleet(fleet, readKnownFleet({}), "f").tree).toMatchObject({
      hosts: { gw: { device: { links: { lan: ["10.0.0.1/24"], vlan20: ["10.20.0.1/24"] } } } },
    });
  });

  it("is not put on the untagged wire of a router whose VLAN link has the same MAC address", () => {
    const gw = {
      links: {
        eth0: { mac: ROUTER, addresses: ["10.0.0.1/24"] },
        "eth0.20": { mac: ROUTER, type: vlan20("eth0"), addresses: ["10.20.0.1/24"] },
      },
    };
    const hosts = found({ hv: aware, guest, gw });
    expect(wiring(hosts)).toEqual(["hv eno1, guest eth0 in 20, gw eth0"]);
  });
});

describe("Neighbours", () => {
  const hosts = found({
    a: {
      links: {
        eth0: { addresses: ["192.168.1.2/24"] },
        wg0: { type: { kind: "other", name: "wireguard" }, addresses: ["10.99.0.1/24"] },
      },
      routes: ["default via 192.168.1.1"],
      neighbours: [
        "192.168.1.1 lladdr 02:00:00:00:09:01 dev eth0 nud reachable",
        "192.168.1.7 lladdr 02:00:00:00:09:07 dev eth0 nud stale",
        "192.168.1.8 lladdr 02:00:00:00:09:08 dev eth0 nud stale",
        "192.168.1.100 lladdr 02:00:00:00:01:01 dev eth0 nud stale",
        "203.0.113.7 lladdr 02:00:00:00:09:0a dev eth0 nud stale",
      ],
    },
    b: { links: { eth0: { addresses: ["192.168.1.3/24"] } } },
  });

  it("are probed only if a host's own tables list them", () => {
    const [a] = hosts;
    const asked =
      a === undefined ? [] : addressesToAsk(a, [ip("192.168.1.3"), ip("172.16.0.1"), ip("10.99.0.2")]);
    expect(asked.map(formatIp)).toEqual([
      "192.168.1.1",
      "192.168.1.7",
      "192.168.1.8",
      "192.168.1.100",
      "203.0.113.7",
      "192.168.1.3",
    ]);
  });

  it("are strangers if they answer and belong to no host; a login is tried only in private networks", () => {
    const answered = new Set(["192.168.1.7", "192.168.1.100", "203.0.113.7"]);
    const strangers = findStrangers(hosts, answered);
    expect(
      strangers.map(({ addresses, isGateway, answers, mayBeAsked }) => [
        addresses.map((one) => formatPrefix({ address: one.ip, length: one.length })),
        isGateway,
        answers,
        mayBeAsked,
      ]),
    ).toEqual([
      [["192.168.1.1/24"], true, false, true],
      [["192.168.1.7/24"], false, true, true],
      [["203.0.113.7/32"], false, true, false],
    ]);
  });
});

describe("Clusters", () => {
  const node = (name: string, address: string, version: string, labels = "{}"): string =>
    `node\t${name}\t${address}\t\t${version}\t\t${labels}\n`;
  const SERVER = '{"node-role.kubernetes.io/control-plane":"true","node-role.kubernetes.io/etcd":"true"}';
  const links = (address: string): HostSketch => ({ links: { eth0: { addresses: [`${address}/24`] } } });

  it.each([
    ["v1.30.4+k3s1", "", "k3s", "10.43.0.0/16"],
    ["v1.30.4+rke2r1", "", "RKE2", "10.43.0.0/16"],
    ["v1.30.4", "active snap.microk8s.daemon-kubelite\n", "MicroK8s", "10.152.183.0/24"],
    ["v1.30.4", "active kubelet\n", "kubeadm", "10.96.0.0/12"],
    ["v1.30.4", "active kubelet\nflag service-cluster-ip-range=10.97.0.0/16\n", "kubeadm", "10.97.0.0/16"],
  ])(
    "are identified by their node version and running services: %s %j",
    (version, survey, title, services) => {
      const nodes = node("a", "10.0.0.1", version, SERVER) + node("b", "10.0.0.2", version);
      const hosts = found({ a: { ...links("10.0.0.1"), survey: survey + nodes }, b: links("10.0.0.2") });
      const [cluster] = findClusters({ hosts, devices: [] });
      expect(cluster).toMatchObject({
        installer: { title },
        version,
        servers: [{ host: "a" }],
        agents: [{ host: "b" }],
        etcd: ["a"],
      });
      expect(formatPrefix(cluster?.serviceCidrs[0] ?? { address: ip("0.0.0.0"), length: 0 })).toBe(services);
    },
  );

  it("include a node that cannot be logged in to", () => {
    const nodes = node("a", "10.0.0.1", "v1+k3s1", SERVER) + node("b", "10.0.0.2", "v1+k3s1");
    const hosts = found({ a: { ...links("10.0.0.1"), survey: nodes } });
    const [cluster] = findClusters({ hosts, devices: [device("b", "02:00:00:00:09:01", "10.0.0.2")] });
    expect(cluster?.agents).toEqual([{ host: "b", podCidrs: [] }]);
  });

  it("exclude unrelated clusters that a host's kubectl knows", () => {
    const hosts = found({ desk: { ...links("10.0.0.9"), survey: node("a", "10.0.0.1", "v1+k3s1", SERVER) } });
    expect(findClusters({ hosts, devices: [] })).toEqual([]);
  });

  it("have a virtual address if a server holds one that members connect to, otherwise at most a guess", () => {
    const config = (server: string): string =>
      `file /etc/rancher/k3s/config.yaml\n server: https://${server}:6443\n\n`;
    const nodes = node("a", "10.0.0.1", "v1+k3s1", SERVER) + node("b", "10.0.0.2", "v1+k3s1");
    const holder = { links: { eth0: { addresses: ["10.0.0.1/24", "10.0.0.100/32"] } }, survey: nodes };
    const vipOf = (server: string): unknown => {
      const hosts = found({ a: holder, b: { ...links("10.0.0.2"), survey: config(server) } });
      const [cluster] = findClusters({ hosts, devices: [] });
      return [formatIp(cluster?.vip ?? ip("0.0.0.0")), cluster?.notes.vip !== undefined];
    };
    expect(vipOf("10.0.0.100")).toEqual(["10.0.0.100", false]);
    expect(vipOf("10.0.0.1")).toEqual(["10.0.0.100", true]);
  });

  it.each([
    ["10.0.0.1", "", null],
    ["10.0.0.1", "vip kube-vip fd00::100\nvip kube-vip 10.0.0.100\n", ip("10.0.0.100")],
    ["fd00::1 10.0.0.1", "", ip("fd00::100")],
  ])("prefer an IPv4 virtual address unless IPv6 comes first: %s %j", (addresses, more, vip) => {
    const survey = node("a", addresses, "v1+k3s1", SERVER) + more;
    const hosts = found({ a: { ...links("10.0.0.1"), survey } }).map((host) => ({
      ...host,
      state: runIpv6(host.state, "addr fd00::100/128 dev eth0 deprecated"),
    }));
    expect(findClusters({ hosts, devices: [] })[0]?.vip).toBe(vip);
  });

  it.each([
    [{ "flannel.1": {} }, "", "vxlan", "flannel, vxlan"],
    [{ "flannel-wg": {} }, "", "wireguard-native", "flannel, wireguard"],
    [{}, "file /etc/rancher/k3s/config.yaml\n flannel-backend: host-gw\n\n", "host-gw", "flannel, host-gw"],
    [{ cilium_host: {} }, "file /etc/rancher/k3s/config.yaml\n flannel-backend: none\n\n", "none", "Cilium"],
    [{ genev_sys_6081: {}, "antrea-gw0": {} }, "", "none", "Antrea"],
    [{}, "", null, "not known"],
  ])(
    "have the pod network that their nodes report, or that is configured or present: %j %j",
    (others, files, backend, cni) => {
      const nodes = node("a", "10.0.0.1", "v1+k3s1", SERVER);
      const hosts = found({ a: { links: { ...links("10.0.0.1").links, ...others }, survey: files + nodes } });
      expect(findClusters({ hosts, devices: [] })).toMatchObject([{ backend, cni }]);
    },
  );

  it("are guessed from running services if no API server answers", () => {
    const hosts = found({
      a: { ...links("10.0.0.1"), survey: "active k3s\n" },
      b: { ...links("10.0.0.2"), survey: "active k3s-agent\n" },
    });
    expect(findClusters({ hosts, devices: [] })).toMatchObject([
      {
        installer: { distribution: "k3s" },
        servers: [{ host: "a" }],
        agents: [{ host: "b" }],
        notes: { cluster: expect.stringMatching(/^Guessed/) },
      },
    ]);
  });
});

describe("Permanent MAC addresses", () => {
  it("are found even if a bond or a setting overrides them", () => {
    const permanentMac = mac([0x52, 0x54, 0, 0, 0, 1]);
    const macs = found({ a: { links: { eno1: {}, eno2: {} } } }).flatMap(({ state, survey }) => {
      const links = state.links.map((link) => (link.name === "eno1" ? { ...link, permanentMac } : link));
      return [...realMacs({ ...state, links }, survey).values()];
    });
    expect(macs).toEqual(["52:54:00:00:00:01", "02:00:00:00:00:02"]);
  });
});

describe("The meaning of a host's files", () => {
  const VERSIONS =
    "version systemd 255 (255.4-1ubuntu8)\nversion netplan.io 1.0.1-1ubuntu2~24.04.1\nversion ifupdown2 1:3.2.0-1+pmx9\n";
  const PORTS = "hardware eno1\ndriver eno1 igb\ndriver eno2 veth\n";

  function described(survey: string): unknown {
    const hosts = found({ a: { links: { eno1: {}, eno2: {} }, survey } });
    const { tree } = describeFleet({ hosts, devices: [] }, readKnownFleet({}), "home");
    const { macs, drivers, versions } = Reflect.get(Object(tree["hosts"]), "a");
    return { ports: Object.keys(macs), drivers, versions };
  }

  it.each([
    [`${VERSIONS}file /etc/netplan/a.yaml\n`, { systemd: "255", netplan: "1.0.1" }],
    [`${VERSIONS}file /etc/network/interfaces\n iface eno1 inet dhcp\n`, { ifupdown2: "3.2.0" }],
    ["os nixos 24.10\nfile /etc/nixos/configuration.nix\n", { nixos: "24.10" }],
    ["os openwrt 23.05.3\nfile /etc/config/network\n", { openwrt: "23.05.3" }],
    ["os openwrt snapshot\nfile /etc/config/network\n", undefined],
    ["os turrisos 7.0.3\nfile /etc/config/network\n", undefined],
  ])("depends on the versions of the programs that read them (%#)", (survey, versions) => {
    expect(described(PORTS + survey)).toEqual({ ports: ["eno1"], versions });
  });

  it("depends on the drivers if a file matches by driver, and on each MAC address in a file", () => {
    const file =
      "file /etc/netplan/a.yaml\n a: {match: {driver: igb}}\n b: {match: {macaddress: 02:00:00:00:00:02}}\n";
    expect(described(PORTS + file)).toEqual({
      ports: ["eno1", "eno2"],
      drivers: { eno1: "igb", eno2: "veth" },
    });
  });
});
