import { expect, it } from "vitest";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { runHere } from "../../../test/cli/in-process.js";

/** For each format: a file with a rule in line 2, and a selector that is not modelled. */
const FILES = {
  netplan: [
    "network: { version: 2, ethernets: { eth0: { addresses: [10.0.0.1/24],\n  routing-policy: [{ from: 10.0.0.1, table: 7, priority: 9SELECTOR }] } } }\n",
    ", type-of-service: 16",
  ],
  networkd: [
    "#\n[RoutingPolicyRule]\nFrom=10.0.0.1\nTable=7\nPriority=9\nSELECTOR\n[Match]\nName=eth0\n[Network]\nAddress=10.0.0.1/24\n",
    "DestinationPort=443",
  ],
  ifupdown: [
    "iface eth0 inet static\n up ip rule add from 10.0.0.1 SELECTOR table 7 priority 9\n address 10.0.0.1/24\nauto eth0\n",
    "tos 0x10",
  ],
  uci: [
    "#\nconfig rule\n option lookup 7\n SELECTOR\nconfig interface lan\n option device eth0\n option proto static\n option ipaddr 10.0.0.1/24\n",
    "option tos 16",
  ],
} as const;

async function listNotes(format: string, text: string): Promise<readonly unknown[]> {
  const folder = saveFiles({
    "pointsman.yaml": `version: 1
name: t
hosts: { a: { configuration: [{ ${format}: a.network }] } }
segments: { lan: { ports: [{ host: a, link: eth0 }] } }
`,
    "a.network": text,
  });
  const { stdout } = await runHere(folder, ["check", "--json"]);
  return JSON.parse(stdout).findings.filter(({ rule }: { rule: string }) => rule === "unmodelled");
}

it.each(Object.entries(FILES))(
  "`check` names a policy rule of %s once, and only if it is not modelled",
  async (format, [text, selector]) => {
    const notes = await listNotes(format, text.replace("SELECTOR", selector));
    expect(notes).toMatchObject([{ severity: "note", host: "a", source: { line: 2 } }]);
    expect(await listNotes(format, text.replace("SELECTOR", ""))).toEqual([]);
  },
);
