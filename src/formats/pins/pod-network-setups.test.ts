import { describe, expect, it } from "vitest";
import { factsOfSetup } from "#model/nodes/index.js";
import { settings } from "../../../test/builders/pod-network-manifests.js";
import { readPodNetworkSettings } from "./pod-network-settings.js";
import { findPodNetworkSetups } from "./pod-network-setups.js";

const { argo, calico, configMap, flux, installation, node, pool, rke2 } = settings;
const read = (text: string, file = "net.yaml") => findPodNetworkSetups(readPodNetworkSettings(text, file));

describe("The modes of a pod network", () => {
  it.each([
    ["Calico: IPIP, BGP", pool("ipipMode: Always")],
    ["Calico: VXLAN, CrossSubnet", pool("vxlanMode: CrossSubnet")],
    ["Calico: direct routes, BGP", pool("ipipMode: Never")],
    ["Calico: native routing, BGP", pool("") + calico("BGPPeer", "peerIP: 10.0.0.1")],
    ["Calico: native routing", pool("") + calico("BGPConfiguration", "nodeToNodeMeshEnabled: false")],
    ["Calico: IPIP, BGP, Typha", installation("")],
    ["Calico: VXLAN, Typha", installation("bgp: Disabled, ipPools: [{ encapsulation: VXLAN }]")],
    ["Calico: VXLAN", node({ CALICO_IPV4POOL_IPIP: "Always" }) + pool("vxlanMode: Always")],
    [
      "Calico: VXLAN, WireGuard",
      pool("vxlanMode: Always") + calico("FelixConfiguration", "wireguardEnabled: true"),
    ],
    ["Calico: IPIP, BGP, Typha", flux("tigera-operator", "installation: { enabled: true }")],
    ["Calico: WireGuard, Typha", rke2("rke2-calico", "felixConfiguration: { wireguardEnabled: true }")],
    ["Canal: VXLAN", rke2("rke2-canal", "calico: { vethuMTU: 1400 }")],
    [
      "Canal: direct routes",
      configMap("canal-config", { "net-conf.json": '{"Backend": {"Type": "host-gw"}}' }),
    ],
    ["Cilium: VXLAN, health checks", flux("cilium", "ipam: { mode: kubernetes }")],
    ["Cilium: VXLAN, health checks, host firewall", flux("cilium", "hostFirewall: { enabled: true }")],
    ["Cilium: VXLAN, health checks", flux("cilium", "MTU: 0") + settings.agent("v1.16.5")],
    ["Cilium: VXLAN, health checks, 1.17 or later", flux("cilium", "MTU: 0") + settings.agent("v1.17.0")],
    ["Cilium: Geneve", argo("cilium", "tunnelProtocol: geneve, healthChecking: false")],
    [
      "Cilium: direct routes, health checks",
      rke2("rke2-cilium", "tunnel: disabled, autoDirectNodeRoutes: true"),
    ],
    ["Cilium: native routing, health checks", configMap("cilium-config", { "routing-mode": "native" })],
    ["Cilium: VXLAN, IPsec, health checks", flux("cilium", "encryption: { enabled: true }")],
    [
      "Cilium: VXLAN, WireGuard, health checks",
      flux("cilium", "encryption: { enabled: true, type: wireguard }"),
    ],
  ])("are %s", (expected, text) => {
    const [setup, second] = read(text);
    expect([`${setup?.name}: ${setup?.modes.join(", ")}`, second]).toEqual([expected, undefined]);
    expect(factsOfSetup(setup).modes?.map(({ name }) => name)).toEqual(
      expect.arrayContaining([...(setup?.modes ?? [])]),
    );
  });

  it.each([
    ["a variable", flux("cilium", 'routingMode: "{{ mode }}"')],
    ["files that disagree", flux("cilium", "routingMode: native") + flux("cilium", "routingMode: tunnel")],
    ["a template", "{% if native %}\nroutingMode: native\n{% endif %}\n"],
  ])("are not guessed from %s", (_, text) => {
    expect(read(text, "cilium/values.yaml")).toMatchObject([
      { isPartlyRead: true, modes: ["health checks"] },
    ]);
  });
});

describe("The other settings", () => {
  it("are read from a file of Helm values as Windows saves it", () => {
    const text = "\uFEFF# ours\r\nMTU: 9000\r\ntunnelPort: 4790\r\ndevices: [eth0, bond+]\r\n";
    expect(read(text, "apps/cilium/values.yaml")).toMatchObject([
      { mtu: 9000, devices: ["eth0", "bond+"], ports: { VXLAN: 4790 } },
    ]);
  });

  it.each([
    rke2("rke2-canal", "flannel: { backend: wireguard, backendPort: 51000 }"),
    configMap("canal-config", { "net-conf.json": '{"Backend": {"Type": "wireguard", "ListenPort": 51000}}' }),
  ])("give the port of Canal's WireGuard", (text) => {
    expect(read(text)[0]?.ports?.["WireGuard"]).toBe(51000);
  });

  it.each([
    ["first-found", node({ IP: "autodetect" })],
    ["interface=eth.*", node({ IP: "autodetect" }) + node({ IP_AUTODETECTION_METHOD: "interface=eth.*" })],
    [
      "cidr=10.0.0.0/24,10.1.0.0/24",
      installation("nodeAddressAutodetectionV4: { cidrs: [10.0.0.0/24, 10.1.0.0/24] }"),
    ],
    ["kubernetes-internal-ip", installation("nodeAddressAutodetectionV4: { kubernetes: NodeInternalIP }")],
    [
      "status.hostIP",
      node({ IP: "x" }).replace('"value":"x"', '"valueFrom":{"fieldRef":{"fieldPath":"status.hostIP"}}'),
    ],
    [undefined, pool("ipipMode: Always")],
  ])("give the address detection %s", (expected, text) => {
    expect(read(text)[0]?.detection).toBe(expected);
  });
});

it.each([
  ["an empty file", ""],
  ["a policy", calico("GlobalNetworkPolicy", "order: 1")],
  ["Calico for policies only", node({ CALICO_NETWORKING_BACKEND: "none", IP: "autodetect" })],
  ["Cilium on top of another plugin", flux("cilium", "cni: { chainingMode: generic-veth }")],
  ["Cilium's image alone", settings.agent("v1.16.5")],
  ["another chart", flux("cilium-dashboards", "MTU: 1")],
  ["other values", "replicas: 2\n"],
])("No pod network follows from %s", (_, text) => {
  expect(read(text, "cilium/net.yaml")).toEqual([]);
});
