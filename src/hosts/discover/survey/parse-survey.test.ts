import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import type { HostSurvey } from "./host-survey.js";
import { parseSurvey } from "./parse-survey.js";

function read(text: string): HostSurvey {
  const survey = parseSurvey(`${text}end\n`);
  if (survey === null) throw new Error("no survey");
  return survey;
}

/** What kubectl 1.31 printed for the templates of the script. */
const KUBECTL = `node\ta\t10.0.0.1 fd00::1\t10.244.0.0/24\tv1.31.2\tvxlan\t{"kubernetes.io/hostname":"a","node-role.kubernetes.io/control-plane":""}
node\tb\t10.0.0.2\t10.244.1.0/24\tv1.31.2\t\t{"kubernetes.io/hostname":"b"}\tTalos (v1.9.0)
vip kube-vip  10.0.0.101
vip kube-vip 10.0.0.100 ${""}
`;

describe("A host survey", () => {
  it("is read with the daemons that configure its links", () => {
    const survey = read(
      "hostname n1\nos ubuntu 24.04\nactive systemd-networkd\nhardware eth0\nnetworkd eth0 /run/systemd/network/10-netplan-eth0.network\nnetworkmanager wlan0 /a b\nifupdown lo\nifupdown eth1\nifupdown2\nproxmox\nunreadable /etc/netplan/50.yaml\nlease 1750000000 x\nlease 02:00:00:00:00:09 10.0.0.9 nas\n",
    );
    expect(survey).toMatchObject({
      hostname: "n1",
      os: "ubuntu",
      osVersion: "24.04",
      isProxmox: true,
      active: new Set(["systemd-networkd"]),
      hardware: new Set(["eth0"]),
      networkd: new Map([["eth0", "/run/systemd/network/10-netplan-eth0.network"]]),
      networkManager: new Map([["wlan0", "/a b"]]),
      ifupdown: ["eth1"],
      hasIfupdown2: true,
      unread: ["/etc/netplan/50.yaml"],
      leases: [{ mac: "02:00:00:00:00:09", ip: ip("10.0.0.9"), name: "nas" }],
    });
  });

  it("contains each file byte for byte, and no path that escapes the working directory", () => {
    const { files } = read(
      "file /etc/a\n x\n  y\n \n\nfile /etc/b\n open\nfile /etc/c\n\nfile /../../home/me/.bashrc\n bad\n\nfile etc/d\n bad\n\nfile /etc/../x\n bad\n\n",
    );
    expect([...files]).toEqual([
      ["/etc/a", "x\n y\n\n"],
      ["/etc/b", "open"],
      ["/etc/c", ""],
    ]);
  });

  it("has the nodes of its cluster, their networks and the virtual address", () => {
    const { kubernetes } = read(
      `${KUBECTL}calico 10.244.0.0/16 Always Never\nflag cluster-cidr=10.244.0.0/16,fd00::/56\nflag service-cluster-ip-range=10.96.0.0/12\n`,
    );
    expect(kubernetes).toMatchObject({
      nodes: [
        {
          name: "a",
          addresses: [ip("10.0.0.1"), ip("fd00::1")],
          podCidrs: [net("10.244.0.0/24")],
          isServer: true,
          flannelBackend: "vxlan",
        },
        { name: "b", isServer: false, hasEtcd: false, flannelBackend: "", isTalos: true },
      ],
      vips: [ip("10.0.0.101"), ip("10.0.0.100")],
      podNetworks: [net("10.244.0.0/16"), net("fd00::/56")],
      serviceNetworks: [net("10.96.0.0/12")],
      cni: "Calico, VXLAN",
    });
  });

  it.each([
    ["cilium 10.0.0.0/8|tunnel|geneve|\n", "Cilium, tunnel geneve"],
    ["cilium 10.0.0.0/8|native|vxlan|\n", "Cilium, native routing"],
    ["cilium |native||\n", "Cilium, native routing"],
    ["cilium 10.0.0.0/8|||disabled\n", "Cilium, native routing"],
    ["cilium 10.0.0.0/8|||geneve\n", "Cilium, tunnel geneve"],
    ["calico 10.0.0.0/8 Never Always\n", "Calico, IP in IP"],
    ["calico 10.0.0.0/8 Never Never\n", "Calico, no tunnel"],
    ["flannel 10.42.0.0/16\n", null],
  ])("names the network of pods: %j", (text, cni) => {
    expect(read(text).kubernetes.cni).toBe(cni);
  });

  it("is rejected if truncated, and never throws", async () => {
    expect(parseSurvey("hostname n1\n")).toBeNull();
    await fc.assert(fc.property(fc.string({ unit: "binary" }), (text) => void parseSurvey(`${text}\nend\n`)));
  });
});
