import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { changeLive, openNetwork } from "#workspace/index.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { folderOf, open } from "../../../test/rule-files/fleets.js";
import { makeScratch } from "../../../test/run/incident-plan.js";
import { changeBetween } from "./change.js";

const scratch = makeScratch();
afterAll(scratch.remove);

const fleet = (cluster: string): string => `version: 1
name: home
hosts:
  s1: { role: node, os: debian, configuration: [{ networkd: s1.network }] }
  gw: { role: router, os: debian, configuration: [{ networkd: gw.network }, { dnsmasq: dnsmasq.conf }] }
segments:
  lan: { ports: [{ host: s1, link: e0 }, { host: gw, link: e0 }] }
clusters:
  home: { servers: [s1]${cluster} }
`;

it.each([
  ["DHCP=ipv4", ", vip: 10.0.0.9", true],
  ["DHCP=ipv4\nAddress=10.5.0.2/24", "", true],
  ["DHCP=ipv4", "", false],
  ["Address=10.0.0.2/24\nGateway=10.0.0.1", ", vip: 10.0.0.9", false],
])("flannel may prefer another address only to a lease: %j%s", (network, cluster, isReported) => {
  writeFiles(scratch.path, {
    "pointsman.yaml": fleet(cluster),
    "s1.network": `[Match]\nName=e0\n[Network]\n${network}\n`,
    "gw.network": "[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\n",
    "dnsmasq.conf": "interface=e0\ndhcp-range=10.0.0.100,10.0.0.200\ndhcp-host=s1,10.0.0.2\n",
  });
  const opened = openNetwork({ kind: "fleet", file: join(scratch.path, "pointsman.yaml"), tree: null });
  if (!opened.ok) throw new Error(JSON.stringify(opened.error));
  expect(opened.value.issues.some(({ code }) => code === "overlay/lease-outranked")).toBe(isReported);
});

it.each([
  ["10.5.0.2/24", "error"],
  ["10.0.0.50/24", "warning"],
  ["203.0.113.7/32", "warning"],
])("A live node that gets %s beside its lease has a new %s", (address, severity) => {
  const siteWith = (line: string) =>
    open({
      "pointsman.yaml": fleet(", agents: [gw]"),
      "s1.network": `[Match]\nName=e0\n[Network]\nDHCP=ipv4\n${line}\n`,
      "gw.network": "[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\nGateway=10.0.0.254\n",
      "dnsmasq.conf": "interface=e0\ndhcp-range=10.0.0.100,10.0.0.200\ndhcp-host=s1,10.0.0.2\n",
    }).network;
  const before = siteWith("");
  const state = folderOf(Object.fromEntries(renderSnapshot(before.snapshot)));
  const ends = changeLive(state, changeBetween(before, siteWith(`Address=${address}`)));
  if (!ends.ok) throw new Error(ends.error.message);
  expect(ends.value.after.issues.filter(({ code }) => code === "overlay/lease-outranked")).toMatchObject([
    { severity },
  ]);
});

it.each([
  ["a host outside the cluster", ["nas"], "vxlan", "error"],
  ["one of two other nodes", ["a1"], "vxlan", "error"],
  ["both other nodes", ["a1", "a2"], "vxlan", "warning"],
  ["both other nodes", ["a1", "a2"], "host-gw", "warning"],
  ["the router", ["gw"], "vxlan", "warning"],
  ["the router", ["gw"], "host-gw", "error"],
])("If the second subnet is also on %s (%j), %s gives a %s", (_, holders, backend, severity) => {
  const others = ["gw", "a1", "a2", "nas"].map((host, index) => {
    const role = host === "gw" ? "IPForward=yes\nIPv4Forwarding=yes" : "Gateway=10.0.0.11";
    const second = holders.includes(host) ? `Address=10.5.0.${11 + index}/24` : "";
    return [
      `${host}.network`,
      `[Match]\nName=e0\n[Network]\nAddress=10.0.0.${11 + index}/24\n${second}\n${role}\n`,
    ];
  });
  writeFiles(scratch.path, {
    ...Object.fromEntries(others),
    "pointsman.yaml": `version: 1
name: home
hosts:
  s1: { role: node, os: debian, configuration: [{ networkd: s1.network }] }
  a1: { role: node, os: debian, configuration: [{ networkd: a1.network }] }
  a2: { role: node, os: debian, configuration: [{ networkd: a2.network }] }
  nas: { role: other, os: debian, configuration: [{ networkd: nas.network }] }
  gw: { role: router, os: debian, configuration: [{ networkd: gw.network }, { dnsmasq: dnsmasq.conf }] }
segments:
  lan: { ports: [${["s1", "a1", "a2", "nas", "gw"].map((host) => `{ host: ${host}, link: e0 }`)}] }
clusters:
  home: { servers: [s1], agents: [a1, a2], backend: ${backend} }
`,
    "s1.network": "[Match]\nName=e0\n[Network]\nDHCP=ipv4\nAddress=10.5.0.2/24\n",
    "dnsmasq.conf": "interface=e0\ndhcp-range=10.0.0.100,10.0.0.200\ndhcp-host=s1,10.0.0.2\n",
  });
  const opened = openNetwork({ kind: "fleet", file: join(scratch.path, "pointsman.yaml"), tree: null });
  if (!opened.ok) throw new Error(JSON.stringify(opened.error));
  expect(opened.value.issues.filter(({ code }) => code === "overlay/lease-outranked")).toMatchObject([
    { severity },
  ]);
});
