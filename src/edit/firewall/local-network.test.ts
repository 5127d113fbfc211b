import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { runHere } from "../../../test/cli/in-process.js";

const FLEET = `version: 1
name: t
operator: desk
hosts:
  pve: { os: proxmox, configuration: [{ ifupdown: pve }, { proxmox: cluster.fw }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
segments:
  lan: { ports: [{ host: pve, link: eth0 }, { host: desk, link: eth0 }] }
`;

const ENABLED = "[OPTIONS]\nenable: 1\n";
const ALIAS = "[ALIASES]\nlocal_network 10.0.0.0/24\n";
const SET = "\n[IPSET management]\n10.0.0.0/24\n10.1.0.0/24\n";
const OUT = "OUT ACCEPT -dest 10.0.0.0/24,10.1.0.0/24 -p tcp -dport 22,3128,5900:5999,8006\n";
const DROPS = "policy_out: DROP\n[RULES]\nOUT DROP -dest 10.9.0.9\n";
const SUBNET = "renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }";

const stanza = (link: string, address: string): string =>
  `auto ${link}\niface ${link} inet static\n address ${address}/24\n`;

function open(firewall: string, entry: string, moreLinks = "") {
  const folder = saveFiles({
    "pointsman.yaml": FLEET,
    pve: stanza("eth0", "10.0.0.1") + moreLinks,
    desk: stanza("eth0", "10.0.0.2"),
    "cluster.fw": ENABLED + firewall,
    "change.yaml": `{ version: 1, changes: [{ ${entry} }] }`,
  });
  const run = async (...words: string[]): Promise<string> =>
    (await runHere(folder, [...words, "--change", "change.yaml"])).stdout.replace(/\s+/g, " ");
  return {
    plan: () => run("plan"),
    editRules: async (): Promise<string> => {
      await run("edit", "--rules-only", "--write");
      return readFileSync(join(folder, "cluster.fw"), "utf8").slice(ENABLED.length);
    },
  };
}

describe("A node of Proxmox VE that leaves `local_network`", () => {
  it.each([
    ["no rules", "", SET],
    ["the alias", ALIAS, ALIAS + SET],
    [
      "other members",
      "[IPSET management] # admins\n10.9.0.5\n\n[RULES]\n",
      "[IPSET management] # admins\n10.9.0.5\n10.0.0.0/24\n10.1.0.0/24\n\n[RULES]\n",
    ],
    ["a policy for the way out", DROPS + ALIAS, DROPS + OUT + ALIAS + SET],
  ])("is refused with advice that leads to a proof: %s", async (_, firewall, edited) => {
    const site = open(firewall, `hosts: all, ${SUBNET}`);
    expect(await site.plan()).toMatch(
      /^Refused: .* A safe plan exists if you load the new firewall rules first/,
    );
    expect(await site.editRules()).toBe(edited);
    expect(await site.editRules()).toBe(edited);
    const plan = await site.plan();
    expect(plan).toMatch(/^Proved:/);
    expect(plan).not.toContain("Not covered");
  });

  it("is not covered by a set that excludes its new address", async () => {
    const plan = await open(`${SET}!10.1.0.0/25\n`, `hosts: all, ${SUBNET}`).plan();
    expect(plan).toMatch(/^Refused: .*"built in: .* The current rules do not cover the new address/);
  });
});

describe("Nobody gets access to a node", () => {
  it.each([
    ["if it moves within its network", "renumber: { pve: 10.0.0.7 }"],
    ["if only another host leaves that network", `hosts: desk, ${SUBNET}`],
  ])("%s", async (_, entry) => {
    expect(await open("", entry).editRules()).toBe("");
  });

  it("if it is not known which of its networks is the local one", async () => {
    const entry = "hosts: pve, renumber: { from: 10.5.0.0/24, to: 10.6.0.0/24 }";
    const site = open("", entry, stanza("eth1", "10.5.0.1"));
    expect(await site.plan()).not.toContain("[IPSET management]");
    expect(await site.editRules()).toBe("");
  });
});
