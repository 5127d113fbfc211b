import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runAcceptingAll } from "../../../../test/builders/accept-all.js";
import { runHere } from "../../../../test/cli/in-process.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-ovs-"));

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const FLEET = `version: 1
name: pve
hosts:
  pve: { os: proxmox, configuration: [{ ifupdown: interfaces }] }
  gw: { device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: pve, link: e0 }, { host: gw, link: lan }] }
`;

function writeTree(tree: string, ports: readonly string[], more = ""): void {
  const stanzas = ports.map(
    (port) => `auto ${port}\niface ${port} inet manual\n ovs_type OVSPort\n ovs_bridge v\n`,
  );
  const bridge = `auto v\niface v inet static\n address 10.0.0.2/24\n ovs_type OVSBridge\n ovs_ports ${ports.join(" ")}\n`;
  mkdirSync(join(folder, tree));
  writeFileSync(join(folder, tree, "interfaces"), `${stanzas.join("")}${bridge}${more}`);
}

describe("A plan for a host with Open vSwitch", () => {
  writeFileSync(join(folder, "pointsman.yaml"), FLEET);
  writeTree("now", ["e0"]);
  writeTree("port", ["e0", "e1"]);
  writeTree("route", ["e0"], " up ip route add 10.7.0.0/16 via 10.0.0.1\n");
  const plan = (to: string) =>
    runAcceptingAll((more) => runHere(folder, ["plan", "--from", "now", "--to", to, ...more]));

  it("changes its routes", async () => {
    expect(await plan("route")).toMatchObject({ code: 0, stdout: expect.stringContaining("ip route add") });
  });

  it("does not change its ports, whatever is accepted", async () => {
    expect(await plan("port")).toMatchObject({ code: 3, stdout: expect.stringContaining("ovs-vsctl") });
  });
});
