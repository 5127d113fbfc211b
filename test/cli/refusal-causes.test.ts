import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { stanza } from "../rule-files/fleets.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const root = mkdtempSync(join(tmpdir(), "pointsman-causes-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** `a` and `b` share a storage network, behind which `b` has 10.7.0.1. The gateway knows neither. */
const FLEET = `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: a }] }
  b: { os: debian, configuration: [{ ifupdown: b }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: gw, link: lan }] }
  storage: { ports: [{ host: a, link: eth1 }, { host: b, link: eth1 }] }
`;

const ROUTE = "up ip route add 10.7.0.0/16 via 10.6.0.3";

function host(last: number, more: string): string {
  return `auto eth0 eth1
iface eth0 inet static
  address 10.0.0.${last}/24
  gateway 10.0.0.1
iface eth1 inet static
  address 10.6.0.${last}/24
  ${more}\n`;
}

it.each([
  ["a lost route", host(2, ""), "a uses the route `default via 10.0.0.1 dev eth0"],
  [
    "a new route",
    host(2, `${ROUTE}\n  up ip route add 10.7.0.1/32 via 10.0.0.1`),
    "a uses the route `10.7.0.1",
  ],
  ["a mistyped address", host(2, "").replace("10.6.0.2", "10.60.0.2"), "a gets the address 10.60.0.2/24"],
])("A refusal blames %s, and not the gateway that then gets the packets", async (_, edited, cause) => {
  const folder = mkdtempSync(join(root, "case-"));
  const b = host(3, "up ip address add 10.7.0.1/32 dev eth1");
  const [before, after] = [
    { "before/a": host(2, ROUTE), "before/b": b },
    { "after/a": edited, "after/b": b },
  ];
  writeFiles(folder, { "pointsman.yaml": FLEET, ...before, ...after });
  const { code, stdout } = await runHere(
    folder,
    "plan --fleet pointsman.yaml --from before --to after".split(" "),
  );
  expect([code, stdout]).toEqual([3, expect.stringContaining(`Cause: ${cause}`)]);
  expect(stdout).not.toContain("VLAN of gw");
});

it.each([
  [1500, 3, /Cause: eth1 on hv, .*MTU 1500/],
  [9000, 0, /^Proved/],
])("Jumbo frames through a bridge port with MTU %i exit with %i", async (ofPort, exit, words) => {
  const folder = mkdtempSync(join(root, "case-"));
  const tree = (name: string, mtu: number, port: number) => ({
    [`${name}/a`]: stanza("eth0", "10.0.0.2", `mtu ${mtu}`),
    [`${name}/b`]: stanza("eth0", "10.0.0.3", `mtu ${mtu}`),
    [`${name}/hv`]: `auto eth0 eth1 br0
iface eth0 inet manual
  mtu ${mtu}
iface eth1 inet manual
  mtu ${port}
iface br0 inet manual
  bridge-ports eth0 eth1\n`,
  });
  const fleet = `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: a }] }
  b: { os: debian, configuration: [{ ifupdown: b }] }
  hv: { role: hypervisor, os: debian, configuration: [{ ifupdown: hv }] }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: hv, link: eth0 }] }
  guest: { ports: [{ host: b, link: eth0 }, { host: hv, link: eth1 }] }
`;
  writeFiles(folder, {
    "pointsman.yaml": fleet,
    ...tree("before", 1500, 1500),
    ...tree("after", 9000, ofPort),
  });
  const { code, stdout } = await runHere(
    folder,
    "plan --fleet pointsman.yaml --from before --to after".split(" "),
  );
  expect([code, stdout]).toEqual([exit, expect.stringMatching(words)]);
});
