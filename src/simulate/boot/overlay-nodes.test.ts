import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { openNetwork } from "#workspace/index.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { makeScratch } from "../../../test/run/incident-plan.js";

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
