import { expect, it } from "vitest";
import { eth0, planSite } from "../../../test/builders/loss-site.js";
import { writeSite } from "../../../test/builders/written-site.js";

const lan = (last: number, more = ""): string =>
  `auto eth0\niface eth0 inet static\n  address 10.0.0.${last}/24\n${more}`;
const host = (last: number, more = ""): string => lan(last, `  gateway 10.0.0.1\n${more}`);
const route = (via: number): string => `  up ip route add 10.9.0.0/24 via 10.0.0.${via}\n`;
const router = (via: number): string =>
  `${lan(1, route(via))}auto eth1\niface eth1 inet static\n  address 203.0.113.10/29\n  gateway 203.0.113.9\n`;
const nat = (rule: string): string =>
  `table ip nat {\n chain post {\n  type nat hook postrouting priority 100;\n  ${rule}\n }\n}\n`;

const NOW = { a: host(11), b: host(12), gw: router(2), nat: nat("oifname eth1 masquerade") };
const FORWARDS = "sysctls: { net.ipv4.ip_forward: 1 }";
const FLEET = `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: a }] }
  b: { os: debian, ${FORWARDS}, configuration: [{ ifupdown: b }] }
  gw: { role: router, os: debian, ${FORWARDS}, configuration: [{ ifupdown: gw }, { netfilter: nat, at: /etc/nftables.conf }] }
  vpn: { role: router, device: { links: { lan: [10.0.0.2/24], far: [10.9.0.1/24] } } }
  isp: { role: router, device: { links: { lan: [203.0.113.9/29], up: [] }, routes: { default: up } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: gw, link: eth0 }, { host: vpn, link: lan }] }
  wan: { ports: [{ host: gw, link: eth1 }, { host: isp, link: lan }] }
`;

async function plan(start: Partial<typeof NOW>, edits: Partial<typeof NOW>, fleet = ""): Promise<string> {
  const under = (folder: string, files: Partial<typeof NOW>) =>
    Object.entries({ ...NOW, ...files }).map(([path, text]) => [`${folder}/${path}`, text]);
  const { run } = writeSite({
    "pointsman.yaml": FLEET + fleet,
    ...Object.fromEntries([...under("now", start), ...under("next", edits)]),
  });
  const { stdout, stderr } = await run("plan --fleet pointsman.yaml --from now --to next");
  return (stdout + stderr).replace(/\s+/g, " ");
}

it("An asymmetric path is new only for a host that did not have it", async () => {
  const direct = { a: host(11, route(2)) };
  expect(await plan({}, direct)).toMatch(/^Proved safe/);
  expect(await plan(direct, {})).toMatch(/New warning.*asymmetric-path/);
});

it("Replies that are lost without masquerading are blamed on the rules, and not on the provider", async () => {
  const text = await plan({}, { nat: nat("") });
  expect(text).toContain("Keep the rule that masquerades");
  expect(text).not.toContain("Check the prefix length");
});

it("A loop of traffic that may be lost is not said to violate an invariant", async () => {
  const free = "invariants: [{ flow: { from: any, to: 10.9.0.0/24 }, expect: free, why: closed }]\n";
  const text = await plan({}, { gw: router(12) }, free);
  expect(text).toContain("would make packets loop");
  expect(text).not.toContain("violate");
});

it.each([
  ["10.30.0", false],
  ["10.0.0", true],
])("A device may name an old address in %s.0/24: %s", (subnet, isNamed) => {
  const link = isNamed ? "" : "auto eth1;";
  const second = (last: number): string =>
    eth0(`${link}iface ${isNamed ? "eth0" : "eth1"} inet static;address ${subnet}.${last}/24`);
  const { caveats, file } = planSite(second(61), second(62), { scanned: [] });
  expect(file).not.toBeNull();
  expect(caveats.some(({ message }) => message.includes("yourself for hard-coded"))).toBe(isNamed);
});
