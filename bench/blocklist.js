import { mkdirSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { dirname, join } from "node:path";
import { inScratchFolder, timeMedian } from "./parts/command.js";

/** The whole command `plan` for a new route, on a small cluster whose server drops the sources in an IP set of firewalld. */
const [SIZES, RUNS] = process.env["BENCH_SMOKE"] === undefined ? [[1, 6000, 60_000], 3] : [[10], 1];

const FLEET = `version: 1
name: site
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ netplan: n1/etc/netplan }] }
  n2: { role: node, os: ubuntu, configuration: [{ netplan: n2/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.5.0.1/24, 10.5.0.2/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] }
clusters:
  k3s: { servers: [n1], agents: [n2] }
`;

const results = SIZES.map((entries) =>
  inScratchFolder((folder) => {
    for (const [path, text] of Object.entries(filesOf(entries))) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    return { entries, ...timeMedian("plan --fleet pointsman.yaml --change change.yaml", folder, RUNS) };
  }),
);
const machine = { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version };
process.stdout.write(`${JSON.stringify({ bench: "blocklist", machine, results }, null, 2)}\n`);

/** @param {number} entries */
function filesOf(entries) {
  const blocked = Array.from(
    { length: entries },
    (_, index) => `  <entry>${20 + (index >> 14)}.${(index >> 6) & 255}.${(index & 63) * 4}.0/24</entry>\n`,
  );
  const trusted = ["10.5.0.0/24", "10.42.0.0/16", "10.43.0.0/16"].map(
    (each) => `<source address="${each}"/>`,
  );
  return {
    "pointsman.yaml": FLEET,
    "change.yaml":
      "version: 1\nchanges:\n  - { hosts: role=node, routes: { add: [{ to: 10.8.0.0/16, via: 10.5.0.2 }] } }\n",
    "n1/etc/netplan/50-lan.yaml": netplanOf("10.5.0.11"),
    "n2/etc/netplan/50-lan.yaml": netplanOf("10.5.0.12"),
    "n1/etc/firewalld/zones/trusted.xml": `<zone target="ACCEPT">${trusted.join("")}</zone>\n`,
    "n1/etc/firewalld/zones/drop.xml": '<zone target="DROP"><source ipset="blocklist"/></zone>\n',
    "n1/etc/firewalld/ipsets/blocklist.xml": `<ipset type="hash:net">\n${blocked.join("")}</ipset>\n`,
  };
}

/** @param {string} address */
function netplanOf(address) {
  return `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${address}/24]\n      routes: [{ to: default, via: 10.5.0.1 }]\n`;
}
