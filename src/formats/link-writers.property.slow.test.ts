import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { bootLinks, type Edit } from "#formats/editing/index.js";
import { bootHost, hostId, routeText } from "#model/index.js";
import { runs } from "../../test/builders/property-runs.js";
import { ask } from "../../test/contract/edits.js";
import { withEdits } from "../../test/contract/files.js";
import { LINK_HOSTS, layersOf } from "../../test/contract/link-hosts.js";
import { afterSteps, type HostFiles, step, treeOfHost } from "../../test/contract/link-steps.js";
import { CONFIG_FORMATS } from "./index.js";

const ID = fc.integer({ min: 6, max: 12 });

const STACKS = fc.record({
  bond: fc.constantFrom<Record<string, string> | null>(
    null,
    { "bond.primary": "eth1", "bond.updelay": "200" },
    { "bond.mode": "802.3ad", "bond.ad_lacp_rate": "fast", "bond.xmit_hash_policy": "layer3+4" },
  ),
  hasBridge: fc.boolean(),
  vlan: fc.option(ID),
  tagged: fc.array(ID, { maxLength: 3 }),
});

const SAVED = {
  plain: (text: string) => text,
  open: (text: string) => text.trimEnd(),
  dos: (text: string) => text.replaceAll("\n", "\r\n"),
};

function read(host: HostFiles) {
  return CONFIG_FORMATS[host.format].read(treeOfHost(host), host.path);
}

function routesOf(host: HostFiles): readonly string[] {
  const booted = bootHost({ id: hostId("a"), hardware: [], sysctls: new Map(), configuration: read(host) });
  return booted.host.routes.map((route) => routeText(route)).sort();
}

function afterEdits(host: HostFiles, edits: readonly Edit[]): HostFiles {
  const result = CONFIG_FORMATS[host.format].edit(treeOfHost(host), host.path, edits);
  if (!result.ok) throw new Error(result.error.message);
  return { ...host, files: withEdits(host.files, result.value) };
}

describe.each(Object.entries<HostFiles>(LINK_HOSTS))("the links of a host with %s", (name, given) => {
  const canFilter = given.format !== "netplan" && name !== "scripted";

  it("can be stacked and taken apart, which keeps its routes, DNS, comments and line ends", async () => {
    const property = fc.property(STACKS, fc.constantFrom("plain", "open", "dos"), (stack, saved) => {
      const layers = layersOf({ ...stack, tagged: canFilter ? stack.tagged : [] });
      const files = Object.entries(given.files).map(([path, text]) => [path, SAVED[saved](text)]);
      let host: HostFiles = { ...given, files: Object.fromEntries(files) };
      for (const steps of [
        ...layers.map(({ build }) => build),
        ...layers.toReversed().map(({ undo }) => undo),
      ]) {
        host = afterSteps(host, ...steps);
        const texts = Object.values(host.files);
        expect(texts.join().match(/# the node|10\.0\.0\.53/g)).toHaveLength(2);
        expect(texts.filter((text) => text.includes("\r") && /[^\r]\n/.test(text))).toEqual([]);
      }
      expect(routesOf(host)).toEqual(routesOf(given));
      expect(Object.values(host.files).join()).not.toMatch(/bond0|br0|side/);
    });
    await fc.assert(property, { numRuns: runs(60) });
  });

  it("take an MTU through a new stack, and a first address", () => {
    const layers = layersOf({ bond: {}, hasBridge: true, vlan: 20, tagged: [] });
    const stacked = afterSteps(given, ...layers.flatMap(({ build }) => build), step.nic("eth2"));
    const links = ["eth0", "eth1", "bond0", "br0", "br0.20"];
    const addresses = [ask.add("side", "10.5.0.2/24"), ask.add("eth2", "10.6.0.2/24")];
    const host = afterEdits(stacked, [...links.map((link) => ask.mtu(link, 9000)), ...addresses]);
    const jumbo = bootLinks(read(host)).filter(({ mtu }) => mtu === 9000);
    expect(jumbo.map((link) => link.name)).toEqual(expect.arrayContaining(links));
    expect(routesOf(host).join("\n")).toMatch(/10\.5\.0\.0\/24 dev side.*\n10\.6\.0\.0\/24 dev eth2/);
  });
});
