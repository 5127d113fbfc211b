import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { oneLine } from "#model/text/index.js";
import { interfacesOf } from "../builders/link-changes.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-obstacles-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The stanzas of a host before and after the change. */
type Edit = readonly [readonly string[], readonly string[]];

const lan = (last: number, subnet = 0): string =>
  `address 10.7.${subnet}.${last}/24; gateway 10.7.${subnet}.1`;
const same = (...stanzas: readonly string[]): Edit => [stanzas, stanzas];

/** Plans the edits of hosts. Each segment lists its ports as `HOST:LINK`, and `gw:lan` is a router at 10.7.0.1. */
async function plan(hosts: Readonly<Record<string, Edit>>, ...segments: readonly string[]): Promise<string> {
  const portsOf = (text: string) =>
    text.split(" ").map((port) => ({ host: port.split(":")[0], link: port.split(":")[1] }));
  const gw = { device: { links: { lan: ["10.7.0.1/24"], wan: [] }, routes: { default: "wan" } } };
  const own = Object.keys(hosts).map((name) => [name, { os: "debian", configuration: [{ ifupdown: name }] }]);
  const fleet = {
    version: 1,
    name: "site",
    hosts: { ...Object.fromEntries(own), gw },
    segments: Object.fromEntries(segments.map((text, at) => [`net${at}`, { ports: portsOf(text) }])),
  };
  writeFiles(folder, { "pointsman.yaml": JSON.stringify(fleet) });
  for (const [name, [now, next]] of Object.entries(hosts))
    writeFiles(folder, { [`now/${name}`]: interfacesOf(now), [`new/${name}`]: interfacesOf(next) });
  return oneLine((await runHere(folder, ["plan", "--from", "now", "--to", "new"])).stdout);
}

describe("A move to a NIC that no segment lists", () => {
  const bridge = (port: string): string => `br0: ${lan(11)}; bridge-ports ${port}; bridge-stp off`;

  it.each<readonly [string, Edit]>([
    ["an address", [[`e0: ${lan(11)}`], [`e1: ${lan(11)}`]]],
    ["a host with a new address", [[`e0: ${lan(11)}`], [`e1: ${lan(21)}`]]],
    ["a bridge", [[bridge("e0")], [bridge("e1")]]],
    ["an address to a bridge", [[`e0: ${lan(11)}`], [bridge("e1")]]],
  ])("names the port to add, after which there is a plan: %s", async (_, a) => {
    const text = await plan({ a }, "a:e0 gw:lan");
    expect(text).toMatch(/^Refused: .*segment net0, add `\{ host: a, link: e1 \}`/);
    expect(text).not.toMatch(/--accept|VLAN/);
    expect(await plan({ a }, "a:e0 a:e1 gw:lan")).toMatch(/^Proved/);
  });

  it("is not blamed if it only gets a network of its own", async () => {
    const spare = "e1: address 10.9.0.11/24";
    expect(await plan({ a: [[`e0: ${lan(11)}`], [`e0: ${lan(11)}`, spare]] }, "a:e0 gw:lan")).toMatch(
      /^Proved/,
    );
    const text = await plan({ a: [[`e0: ${lan(11)}`], [`e0: ${lan(11, 4)}`, spare]] }, "a:e0 gw:lan");
    expect(text).toMatch(/^Refused/);
    expect(text).not.toContain("link: e1");
  });
});

describe("A refusal does not blame", () => {
  const IDLE = "br7: bridge-ports e2; bridge-stp off";
  const causesOf = (text: string): string => text.replace(/^.*?Cause:|New warning.*$/g, "");

  it("an unused bridge, or the router, if hosts move to a subnet that the router lacks", async () => {
    const hosts = {
      a: [[`e0: ${lan(11)}`, IDLE], [`e0: ${lan(11, 4)}`]],
      b: [[`e0: ${lan(12)}`], [`e0: ${lan(12, 4)}`]],
    } as const;
    const text = await plan(hosts, "a:e0 a:e2 b:e0 gw:lan");
    expect(text).toContain("a moves to 10.7.4.0/24, but gw has no address in that subnet");
    expect(text).not.toMatch(/br7|VLAN/);
  });

  it("an unused bridge beside the VLAN that cuts a host off", async () => {
    const text = await plan({ a: [[`e0: ${lan(11)}`, IDLE], [`e0.5: ${lan(11)}`]] }, "a:e0 a:e2 gw:lan");
    expect(causesOf(text)).toContain("e0.5");
    expect(causesOf(text)).not.toMatch(/br7|e2/);
  });

  it("the bridges of other hosts for the one between two ends", async () => {
    const hosts = {
      idle: [[`e0: ${lan(13)}`, IDLE], [`e0: ${lan(13)}`]],
      hv: [
        ["br0: bridge-ports e0 e1; bridge-stp off", IDLE],
        ["br0: bridge-ports e0; bridge-stp off", "e1: mtu 1500"],
      ],
      vm: same(`e0: ${lan(14)}`),
    } as const;
    const text = await plan(hosts, "idle:e0 hv:e0 gw:lan", "hv:e1 vm:e0", "idle:e2", "hv:e2");
    expect(causesOf(text)).toContain("e1 on hv changes its master");
    expect(causesOf(text)).not.toMatch(/br7|e2/);
  });
});
