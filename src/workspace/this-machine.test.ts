import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { loginsOf, need } from "#model/index.js";
import { withFakeIp } from "../../test/builders/own-links.js";
import { saveFiles } from "../../test/builders/saved-fleet.js";
import { loadFleet } from "./load-fleet.js";
import { seenFromHere } from "./this-machine.js";

const [OWN, PORT, OTHER] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:99"];
const files = (address: string) => `auto e0\niface e0 inet static\n  address ${address}/24\n`;

afterEach(() => vi.unstubAllEnvs());

function see(fleet: string, kind = "ssh") {
  withFakeIp([
    { ifname: "e0", address: OWN, addr_info: [{ local: "10.0.0.50" }] },
    { ifname: "e1", address: OWN, linkinfo: { info_slave_data: { perm_hwaddr: PORT } } },
    { ifname: "macvtap0", address: OTHER },
  ]);
  const folder = saveFiles({
    "pointsman.yaml": `version: 1\nname: home\n${fleet}\n`,
    here: files("10.0.0.50"),
    there: files("10.0.0.51"),
  });
  const seen = seenFromHere(need(loadFleet(join(folder, "pointsman.yaml"))).fleet, { kind });
  return [seen.thisMachine, loginsOf(seen)];
}

it.each([
  ["a host by its MAC address", `hosts: { a: { macs: { e0: "${OWN}" } }, b: {} }`, "a", ["a", "b"]],
  ["a host by the port of its bond", `hosts: { a: { macs: { e1: "${PORT}" } } }`, "a", ["a"]],
  ["not its guest", `hosts: { a: { macs: { e0: "${OTHER}" } } }`, null, ["a"]],
  [
    "none of two clones",
    `hosts: { a: { macs: { e0: "${OWN}" } }, b: { macs: { e0: "${OWN}" } } }`,
    null,
    ["a", "b"],
  ],
  [
    "the operator by its address",
    "operator: a\nhosts: { a: { configuration: [{ ifupdown: here }] } }",
    "a",
    ["a"],
  ],
  ["no other host by its address", "hosts: { a: { configuration: [{ ifupdown: here }] } }", null, ["a"]],
  [
    "not an operator at another address, which then has no login",
    "operator: a\nhosts: { a: { configuration: [{ ifupdown: there }] }, b: {} }",
    null,
    ["b"],
  ],
  [
    "not an operator with other hardware at the same address",
    `operator: a\nhosts: { a: { macs: { e0: "${OTHER}" }, configuration: [{ ifupdown: here }] } }`,
    null,
    [],
  ],
  ["not an operator of which nothing is known", "operator: a\nhosts: { a: {} }", null, []],
  [
    "not an operator that is a node, which keeps its login",
    "operator: a\nhosts: { a: { role: node } }",
    null,
    ["a"],
  ],
  ["not an operator with `ssh`, which keeps it", "operator: a\nhosts: { a: { ssh: root@a } }", null, ["a"]],
])("This machine is %s", (_, fleet, thisMachine, logins) => {
  expect(see(fleet)).toEqual([thisMachine, logins]);
});

it("In a lab, the operator stands for this machine", () => {
  expect(see("operator: a\nhosts: { a: {} }", "lab")).toEqual(["a", ["a"]]);
});
