import { describe, expect, it } from "vitest";
import { hostId, need, type Snapshot } from "#model/index.js";
import { openWholeNetwork } from "#workspace/index.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { makeScratch } from "../../../test/run/incident-plan.js";
import { findDrivers } from "./find-drivers.js";
import { withLiveCables } from "./live-cables.js";
import { reachAddress } from "./specify.js";
import { specifySegments } from "./specify-segments.js";

/** Two hypervisors with a guest in VLAN 30. Each segment is a list such as `a:eno1 b:eno1`. */
function boot(mode: string, ...segments: readonly string[]): Snapshot {
  const scratch = makeScratch();
  const host = "{ os: proxmox, configuration: [{ ifupdown: interfaces }] }";
  const wiring = segments.map(
    (ports, index) => `s${index}: { ports: [${ports.replace(/(\w):(\S+)/g, "{ host: $1, link: $2 },")}] }`,
  );
  writeFiles(scratch.path, {
    "pointsman.yaml": `version: 1\nname: x\nhosts: { a: ${host}, b: ${host} }\nsegments: { ${wiring.join()} }\n`,
    interfaces: `auto bond0 tap100i0 vmbr0 vmbr0.20
iface bond0
  bond-slaves eno1 eno2
  bond-mode ${mode}
iface tap100i0
  bridge-access 30
iface vmbr0
  bridge-ports tap100i0 bond0
  bridge-vlan-aware yes
  bridge-vids 20 30
iface vmbr0.20
  address 10.20.0.2/24
  gateway 10.20.0.1
`,
  });
  const network = openWholeNetwork({ kind: "fleet", file: `${scratch.path}/pointsman.yaml` });
  scratch.remove();
  return need(network).snapshot;
}

describe("The switch of a lab", () => {
  it.each([
    ["802.3ad", "lacp"],
    ["balance-xor", "static"],
    ["active-backup", undefined],
  ])("gives a bond in mode %s the channel %s", (mode, kind) => {
    const [lan] = specifySegments(boot(mode, "a:eno1 a:eno2"));
    expect(lan?.ports.map(({ channel }) => channel?.kind)).toEqual([kind, kind]);
  });

  it("lets two bonds with direct cables be each other's partner", () => {
    expect(specifySegments(boot("802.3ad", "a:eno1 b:eno1", "a:eno2 b:eno2"))[0]?.ports).toEqual([
      { host: "a", link: "eno1", passesLacp: true },
      { host: "b", link: "eno1", passesLacp: true },
    ]);
  });

  it("connects the NICs below a listed interface, unless they are listed too", () => {
    expect(specifySegments(boot("active-backup", "a:vmbr0.20 b:vmbr0", "b:eno1"))[0]?.ports).toEqual([
      { host: "a", link: "eno1", tag: 20 },
      { host: "a", link: "eno2", tag: 20 },
    ]);
  });
});

describe("A hypervisor in a lab", () => {
  const live = boot("802.3ad", "a:eno1 a:eno2", "a:tap100i0");

  it("needs the drivers of its whole stack, and is reached on top of it", () => {
    expect(findDrivers(live.hosts.values(), live.segments)).toEqual(["bond", "vlan", "vlan-aware"]);
    expect([...live.hosts.values()].map(reachAddress)).toEqual(["10.20.0.2", "10.20.0.2"]);
  });

  it("gets its guests' ports from the live state, and connects them at boot", () => {
    const a = {
      kind: "systemd",
      id: hostId("a"),
      links: [],
      root: "",
      files: [],
      init: null,
      address: null,
      sshNames: [],
    } as const;
    const lab = withLiveCables({ name: "x", operator: null, hosts: [a], segments: [] }, live);
    expect(lab.segments).toEqual(specifySegments(live));
    const script = JSON.stringify(lab.hosts);
    expect(script).toContain("ip link set dev tap100i0 master vmbr0");
    expect(script).toMatch(/bridge vlan add .*vid 30 .*pvid/);
    expect(script).not.toContain("bond0");
  });
});
