import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { planAsDiff, type SiteChange } from "../../../test/builders/two-states.js";
import { risk } from "./messages.js";

const BOND = ["hosts: a, bond: { name: bond0, ports: [eth0, eth1] }"];
const FILE = "a/etc/netplan/50.yaml";
const eth0 = (settings: string) => ({
  [FILE]: `network:\n  version: 2\n  ethernets:\n    eth0:\n      ${settings}\n`,
});
const A = hostId("a");

it.each<readonly [string, SiteChange, readonly string[]]>([
  [
    "a bond",
    { format: "ifupdown", entries: BOND },
    [risk.helper("ifenslave"), risk.unknownMac("eth0", "bond0")],
  ],
  [
    "a lease that moves",
    { entries: BOND, files: eth0("dhcp4: true") },
    [risk.unknownMac("eth0", "bond0"), risk.lease("bond0")],
  ],
  ["a new lease", { entries: ["hosts: a, dhcp: true"] }, [risk.mayMove(A, "10.0.0.11")]],
  [
    "the end of a lease",
    {
      entries: ["hosts: b, prefix: 24"],
      files: eth0("dhcp4: true"),
      rewritten: eth0("addresses: [10.0.0.11/24]"),
    },
    [risk.unknownDns(A)],
  ],
  ["a VLAN", { format: "ifupdown", entries: ["hosts: a, vlan: 30"] }, []],
])("A plan between two config directories names what %s relies on", (_, change, messages) => {
  const caveats = planAsDiff({ ...change, guarded: true })?.caveats.filter(({ kind }) => kind === "request");
  expect(caveats?.map(({ message }) => message)).toEqual(messages);
});
