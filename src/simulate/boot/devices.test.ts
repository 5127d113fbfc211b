import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { type Fleet, hostId, type Snapshot } from "#model/index.js";
import { evaluateMatrix } from "#simulate/dataplane/index.js";
import { readConfigurations } from "#workspace/index.js";
import { deriveSnapshot } from "./snapshot.js";

const FLEET = `version: 1
name: home
hosts:
  n1: { role: node, configuration: [{ ifupdown: n1 }] }
  n2: { role: node, configuration: [{ ifupdown: n2 }] }
  gw:
    role: router
    macs: { lan: "52:54:00:00:00:01" }
    device:
      links: { lan: [10.0.0.1/24], dmz: [10.1.0.1/24], wan: [198.51.100.2/30] }
      routes: { default: 198.51.100.1 }
  nas: { device: { links: { lan: [10.0.0.9/24] } } }
  printer: { device: { links: { lan: [10.0.0.8/24] }, routes: { default: 10.0.0.1 }, answers: false } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }, { host: nas, link: lan }, { host: printer, link: lan }] }
  other: { ports: [{ host: n2, link: eth0 }, { host: gw, link: dmz }] }
`;

const FILES: Readonly<Record<string, string>> = {
  n1: "auto eth0\niface eth0 inet static\n  address 10.0.0.5/24\n  gateway 10.0.0.1\n",
  n2: "auto eth0\niface eth0 inet static\n  address 10.1.0.5/24\n  gateway 10.1.0.1\n",
};

function parse(text: string): Fleet {
  const parsed = parseFleet(text, "pointsman.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.fleet;
}

function derive(fleet: Fleet): Snapshot {
  const tree = { read: (path: string) => FILES[path] ?? null, list: () => [] };
  const configurations = readConfigurations(fleet, tree);
  if (!configurations.ok) throw new Error("the files of the test are there");
  const derived = deriveSnapshot(fleet, configurations.value);
  expect(derived.issues).toEqual([]);
  return derived.snapshot;
}

/** The verdicts from one host to the others, by address. */
function verdictsFrom(snapshot: Snapshot, from: string): Readonly<Record<string, string>> {
  const flows = evaluateMatrix(snapshot).filter((flow) => flow.from === from);
  return Object.fromEntries(flows.map(({ to, verdict }) => [to, verdict]));
}

describe("A device of the fleet file", () => {
  const fleet = parse(FLEET);
  const snapshot = derive(fleet);

  it("takes part in the matrix as its facts say", () => {
    expect(verdictsFrom(snapshot, "n1")).toEqual({
      "10.0.0.1": "delivered",
      "10.1.0.1": "delivered",
      "198.51.100.2": "delivered",
      "10.0.0.5": "delivered",
      "10.1.0.5": "delivered",
      "10.0.0.9": "delivered",
      "10.0.0.8": "lost-reply",
    });
  });

  it("is unknown only if it would need an unstated route", () => {
    expect(verdictsFrom(snapshot, "nas")).toMatchObject({ "10.0.0.5": "delivered", "10.1.0.5": "unknown" });
    expect(verdictsFrom(snapshot, "n2")).toMatchObject({ "10.0.0.9": "unknown", "10.0.0.5": "delivered" });
  });

  it("says which route it lacks, and shows no placeholder link or route", () => {
    const flow = evaluateMatrix(snapshot).find(({ from, to }) => from === "nas" && to === "10.1.0.5");
    expect(flow?.reasons).toEqual([
      "nas: this device has no known route to `10.1.0.5`: if its gateway is `10.0.0.1`, add `routes: { default: 10.0.0.1 }` below its `device` in the fleet file",
    ]);
    expect(flow?.hops.map(({ link, rule }) => [link, rule])).toEqual([
      [null, "no stated route"],
      [null, "not modelled"],
    ]);
  });

  it("answers once it has the route that the message suggests", () => {
    const flow = evaluateMatrix(snapshot).find(({ from, to }) => from === "n2" && to === "10.0.0.9");
    const routes = /`(routes: .*?)`/.exec(String(flow?.reasons))?.[1];
    const advised = derive(parse(FLEET.replace("[10.0.0.9/24] }", `[10.0.0.9/24] }, ${routes}`)));
    expect(verdictsFrom(advised, "n2")).toMatchObject({ "10.0.0.9": "delivered" });
  });

  it("may list the link-local address that its kernel makes from its MAC address", () => {
    const fleet = parse(FLEET.replace("[10.0.0.1/24]", "[10.0.0.1/24, fd00::1/64, fe80::5054:ff:fe00:1/64]"));
    const configurations = readConfigurations(fleet, { read: (path) => FILES[path] ?? null, list: () => [] });
    expect(configurations.ok && deriveSnapshot(fleet, configurations.value).issues).toEqual([]);
  });

  it("forwards nothing unless it is a router, and a non-forwarding router does not count as one", () => {
    const off = derive(parse(FLEET.replace("routes: { default: 198.51.100.1 }", "forwards: false")));
    expect(verdictsFrom(off, "n1")).toMatchObject({ "10.0.0.1": "delivered", "10.1.0.5": "lost" });
  });

  it("has its stated links, and one for everything unstated", () => {
    expect(snapshot.hosts.get(hostId("gw"))?.links.map(({ name }) => name)).toEqual([
      "lo",
      "lan",
      "dmz",
      "wan",
      "elsewhere",
    ]);
  });
});
