import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { runHere } from "../cli/in-process.js";
import { folderOf } from "../rule-files/fleets.js";
import { sections } from "./markdown.js";

/** How a section's example is tried on the host `n1`. */
interface Trial {
  /** The arguments of `trace` for a flow that must be delivered. */
  readonly flow: string;
  /** Whether the example leaves the host's address to another file. */
  readonly needsAddress?: boolean;
  readonly link?: string;
  readonly clusters?: object;
}

const ROUTED: Trial = { flow: "n1 10.8.0.1" };
const OPENED: Trial = { flow: "gw n1 --tcp 9100", needsAddress: true };
const TRIALS: Readonly<Record<string, Trial>> = {
  netplan: ROUTED,
  networkd: ROUTED,
  networkmanager: ROUTED,
  ifupdown: ROUTED,
  nixos: ROUTED,
  uci: ROUTED,
  routeros: { ...ROUTED, link: "ether1" },
  proxmox: OPENED,
  firewalld: OPENED,
  dnsmasq: { flow: "nas 10.0.0.1", needsAddress: true },
  k3s: { flow: "pod@n1 n1", needsAddress: true, clusters: { home: { servers: ["n1"] } } },
  "other-files": { ...ROUTED, needsAddress: true },
};
const SECTIONS = sections("docs/formats.md");
/** These describe no format of a host. docs-changes.test.ts reads the example of the first. */
const OTHER_SECTIONS = ["saved-files", "activation"];
const ADDRESS = "auto eth0\niface eth0 inet static\n  address 10.0.0.11/24\n  gateway 10.0.0.1\n";

describe("The sections on the config formats", () => {
  it("each have an example that a test reads", () => {
    expect([...SECTIONS.keys()].toSorted()).toEqual([...Object.keys(TRIALS), ...OTHER_SECTIONS].toSorted());
  });

  it.each(Object.entries(TRIALS))("show a file that is read in full and works: %s", async (name, trial) => {
    const folder = folderOf(filesOf(SECTIONS.get(name) ?? "", trial));
    const checked = await runHere(folder, ["check", "--no-nix", "--verbose"]);
    expect(checked.stdout + checked.stderr).toMatch(/^\d hosts: (?:no findings|0 errors)/);
    expect(checked.stdout).not.toMatch(/Incomplete|unreadable-input/);
    const traced = await runHere(folder, ["trace", ...trial.flow.split(" "), "--no-nix"]);
    expect(traced.stdout + traced.stderr).toMatch(/^.*: delivered/);
  });
});

/** A fleet in which `n1` has the section's first example, at the path and with the entry that the section names. */
function filesOf(section: string, { needsAddress, link = "eth0", clusters }: Trial): Record<string, string> {
  const lead = /For example, (?:`(\w+: (\S+))` reads this|this is) (?:file|`(\S+)`):/.exec(section);
  const [, entry, listed = "", file = ""] = lead ?? [];
  const configuration = [
    ...(needsAddress ? [{ ifupdown: "n1/etc/network/interfaces" }] : []),
    ...(entry === undefined ? [] : [parse(entry)]),
  ];
  const hasClient = entry?.startsWith("dnsmasq") === true;
  const hosts = {
    n1: { configuration },
    gw: { role: "router", device: { links: { lan: ["10.0.0.1/24"], far: ["10.8.0.1/24"] } } },
    ...(hasClient && { nas: { configuration: [{ ifupdown: "nas/interfaces" }] } }),
  };
  const ports = [
    { host: "n1", link },
    { host: "gw", link: "lan" },
    ...(hasClient ? [{ host: "nas", link }] : []),
  ];
  return {
    "pointsman.yaml": stringify({ version: 1, name: "site", hosts, segments: { lan: { ports } }, clusters }),
    ...(needsAddress && { "n1/etc/network/interfaces": ADDRESS }),
    ...(hasClient && { "nas/interfaces": "auto eth0\niface eth0 inet dhcp\n" }),
    [join(listed, file)]: /^```\w+\n(.*?)^```/ms.exec(section)?.[1] ?? "",
  };
}
