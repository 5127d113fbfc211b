import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { type Host, hostId, treeOf } from "#model/index.js";
import { checkChange, evaluateNetwork } from "#plan/review/index.js";
import { type Network, networkOf, readFormat } from "#simulate/boot/index.js";
import { classifyHosts, foldFlows, indexHosts } from "#simulate/dataplane/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { need } from "../../../test/builders/saved-fleet.js";

const FLEET = parseFleet(
  `version: 1
name: t
hosts: { a: { configuration: [{ ifupdown: a }] }, b: { configuration: [{ ifupdown: b }] } }
segments: { lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }] } }
`,
  "pointsman.yaml",
);

const COMMANDS = [
  "route add 10.0.0.0/8 via 192.0.2.2",
  "route add 10.7.0.0/25 via 192.0.2.9",
  "route append 10.0.0.0/8 via 192.0.2.3",
  "route add default via 192.0.2.2",
  "-6 addr add 2001:db8::1/64 dev eth0",
  "addr add 192.0.2.2/24 dev eth0",
  "link add br9 type bridge",
  "link set eth0 mtu 1400",
];

/** A host with 32 VLANs below some commands, and the same with one command more or less. */
const CHANGES = (
  await fc.sample(fc.subarray(COMMANDS), { numRuns: Math.ceil(runs(100) / 100) * COMMANDS.length })
).map(
  (own, at) =>
    [own, COMMANDS.filter((each, place) => own.includes(each) !== (place === at % COMMANDS.length))] as const,
);

function open(commands: readonly string[]): Network {
  if (!FLEET.ok) throw new Error(FLEET.error[0]?.message);
  const stanza = (link: string, ip: string) => `auto ${link}\niface ${link} inet static\naddress ${ip}/24\n`;
  const vlans = Array.from({ length: 32 }, (_, n) => stanza(`eth0.${n + 1}`, `10.${n}.0.1`));
  const a = [stanza("eth0", "192.0.2.1"), ...commands.map((each) => `up ip ${each}\n`), ...vlans].join("");
  const tree = treeOf(new Map(Object.entries({ a, b: stanza("eth0", "192.0.2.2") })));
  return need(networkOf(FLEET.value, tree, { read: readFormat, placeOf: (same) => same }));
}

function routerOf({ snapshot }: Network): Host {
  const host = snapshot.hosts.get(hostId("a"));
  if (host === undefined) throw new Error("no router");
  return host;
}

describe.each(CHANGES)("Change %# of a host with many VLANs", (old, young) => {
  const [before, after] = [open(old), open(young)];
  const target = routerOf(after);

  it("has the new findings that all rules on both ends give", () => {
    const known = evaluateNetwork(before);
    const { findings, newFindings } = checkChange(before, after, ({ rule }) => rule);
    expect(newFindings).toEqual(findings.filter(({ rule }) => known.every((each) => each.rule !== rule)));
  });

  it("has the classes and flows that reading every fact gives", () => {
    const { hosts, segments } = after.snapshot;
    const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
    // Two hosts with as many links end the shortcut.
    const bare = ["x", "y"]
      .map(hostId)
      .map((id) => ({ id, stages: [{ ...target, id, links: [], addresses: [], routes: [] }] }));
    const [short, long] = [staged, [...staged, ...bare]].map((fleet) => {
      const found = classifyHosts(fleet, segments);
      const classes = { ...found, names: found.names.slice(0, 2) };
      return [classes.names, foldFlows({ world: indexHosts(staged), classes, demandOf: () => true }).kinds];
    });
    expect(short).toEqual(long);
  });
});
