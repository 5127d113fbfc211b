import { expect, it } from "vitest";
import type { Edit } from "#formats/editing/index.js";
import { ask, showEdit } from "../../test/contract/edits.js";
import { CONFIG_FORMATS } from "./index.js";

function changed(format: "netplan" | "k3s", text: string, ...edits: readonly Edit[]): readonly string[] {
  return showEdit(CONFIG_FORMATS[format].edit, { files: { "a.yaml": text }, path: "a.yaml" }, edits)
    .filter((line) => !line.startsWith("-"))
    .map((line) => line.replace(/^\+ */, ""));
}

const eth0 = (...lines: readonly string[]): string =>
  `network:\n  ethernets:\n    eth0:\n${["addresses: [10.0.0.5/24]", ...lines].map((line) => `      ${line}\n`).join("")}`;
const GATEWAY = ask.gateway("eth0", "10.0.0.254");
const MTUS = "network:\n  ethernets:\n    e0: {mtu: &m 1500}\n    e1: {mtu: *m}\n";

it("keeps the value of an alias whose anchor is edited", () => {
  const text = eth0("routes: [{to: default, via: &gw 10.0.0.1}]", "nameservers: {addresses: [*gw]}");
  expect(changed("netplan", text, GATEWAY)).toEqual([
    "routes: [{to: default, via: &gw 10.0.0.254}]",
    "nameservers: {addresses: [10.0.0.1]}",
  ]);
});

it("keeps the value of an anchor whose alias is edited", () => {
  const text = eth0("nameservers: {addresses: [&gw 10.0.0.1]}", "gateway4: *gw");
  expect(changed("netplan", text, GATEWAY)).toEqual(["gateway4: 10.0.0.254"]);
});

it("leaves an alias alone that the edit does not concern", () => {
  const text = eth0("gateway4: &gw '10.0.0.1'", "nameservers: {addresses: [ *gw ]} # router");
  expect(changed("netplan", text, ask.mtu("eth0", 9000))).toEqual(["mtu: 9000"]);
});

it("keeps an alias that is to change with its anchor", () => {
  expect(changed("netplan", MTUS, ask.mtu("e1", 9000), ask.mtu("e0", 9000))).toEqual(["e0: {mtu: &m 9000}"]);
});

it("keeps the value of an alias whose anchor is removed", () => {
  const text = eth0("gateway4: &gw 10.0.0.1", "nameservers: {addresses: [*gw]}");
  expect(changed("netplan", text, ask.gateway("eth0", null))).toEqual([
    "nameservers: {addresses: [10.0.0.1]}",
  ]);
});

it("keeps a flag of k3s that is not about the network", () => {
  const nodeIp: Edit = { subject: "node-ip", link: null, from: null, to: "10.0.0.9" };
  expect(changed("k3s", "node-ip: &ip 10.0.0.1\nnode-name: *ip\n", nodeIp)).toEqual([
    "node-ip: &ip 10.0.0.9",
    "node-name: 10.0.0.1",
  ]);
});
