import { expect, it } from "vitest";
import { ACTIVATION_VARIANTS, type Activation, type OperatingSystem } from "#model/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import {
  AGENT_RESTART,
  changeObjects,
  copyKubeVip,
  copyVrrpInstance,
  EXPECT_WIREGUARD,
  explainActivation,
  findActivations,
  REMOVE_VXLAN,
  releaseServers,
  removeVrrpInstance,
  restartCoreDns,
  retireKubeVip,
  SEND_BY_WIREGUARD,
  swapServers,
} from "./index.js";

function edited(name: string, before: string, after: string | null, os: OperatingSystem = "debian") {
  return findActivations({ os, files: [{ at: `/etc/${name}`, before, after }] }).activations;
}

const bridge = (stp: boolean): string =>
  `network:\n  bridges:\n    br0:\n      parameters:\n        stp: ${stp}\n`;
const VIPS = [["10.0.0.9", "10.0.0.10"]] as const;
const MOVE = { from: "10.0.0.9", to: "10.0.0.10", kubectl: "kubectl", daemonSet: null } as const;

const BY_PASS: Readonly<Record<string, readonly Activation[]>> = {
  "": [
    ...edited("netplan/50.yaml", "", "network: {}\n"),
    ...edited("netplan/50.yaml", bridge(true), bridge(false)),
    ...edited("netplan/50.yaml", "", "wakeonlan: true\n"),
    ...edited("systemd/network/10.network", "", "[Match]\n"),
    ...edited("systemd/network/v.netdev", "[NetDev]\nName=v\nKind=dummy\n", null),
    ...edited("NetworkManager/NetworkManager.conf", "", "[main]\n"),
    ...edited("NetworkManager/system-connections/lan", "", "[ipv4]\n"),
    ...edited("config/network", "", "", "openwrt"),
    ...edited("config/dhcp", "", "", "openwrt"),
    ...edited("resolv.conf", "", ""),
    ...edited("systemd/resolved.conf", "", ""),
    ...edited("wireguard/wg0.conf", "", "ListenPort = 1\n"),
    ...edited("wireguard/wg0.conf", "", "MTU = 1400\n"),
    ...edited("keepalived/keepalived.conf", "", ""),
    ...edited("keepalived/keepalived.conf", "", null),
    ...edited("rancher/k3s/config.yaml", "", ""),
    copyVrrpInstance(VIPS),
    copyKubeVip(MOVE),
  ],
  prepare: [EXPECT_WIREGUARD, AGENT_RESTART.back],
  "new-tunnel": [SEND_BY_WIREGUARD],
  "old-tunnel": [REMOVE_VXLAN],
  pools: [changeObjects("kubectl", [], { lost: [], carried: [], edited: [] })],
  "old-vip": [removeVrrpInstance(VIPS), retireKubeVip(MOVE)],
};
const SAMPLES = Object.entries(BY_PASS).flatMap(([pass, all]) => all.map((each) => ({ pass, each })));

it("Each variant has a builder", () => {
  const swaps = [{ old: ip("10.0.0.1"), next: ip("10.1.0.1") }];
  const ofNames = [
    ...edited("hosts", "", ""),
    swapServers(swaps),
    releaseServers(swaps),
    ...Object.values(restartCoreDns("kubectl", "coredns")),
  ];
  const all = [...SAMPLES.map(({ each }) => each), ...ofNames];
  expect(new Set(all.map(({ variant }) => variant))).toEqual(new Set(ACTIVATION_VARIANTS));
});

it("An activation is explained by its fields, however its command is worded, and that of an older plan by its command", () => {
  for (const { pass, each } of SAMPLES) {
    const { variant: _, deletesLinks: __, ...released } = each;
    const explained = explainActivation({ ...each, activate: "reworded" }, {});
    expect(explained, each.variant).not.toBeNull();
    expect(explainActivation(released, { pass }), each.variant).toEqual(explained);
  }
});

it("The operator's command, or one with another tool's variant, is not put into words", () => {
  const own = { tool: "command", activate: "reboot", undo: ":" } as const;
  expect(explainActivation(own, {})).toBeNull();
  expect(explainActivation({ ...own, variant: "wg-reload" }, {})).toBeNull();
});
