import { expect, it } from "vitest";
import { planFiles } from "../../../test/builders/plan-files.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { runHere } from "../../../test/cli/in-process.js";

const FLEET = `version: 1
name: t
hosts:
  pve: { role: hypervisor, os: proxmox, configuration: [{ ifupdown: pve }] }
  vm: { os: debian, configuration: [{ ifupdown: vm }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
segments:
  lan: { ports: [{ host: pve, link: eno1 }, { host: desk, link: eth0 }] }
  guest: { ports: [{ host: pve, link: tap101i0 }, { host: vm, link: eth0 }] }
`;

const stanza = (link: string, address: string): string =>
  `auto ${link}\niface ${link} inet static\n address ${address}/24\n`;

const BRIDGE = `auto eno1
iface eno1 inet manual
auto tap101i0
iface tap101i0 inet manual
 bridge-access 30
${stanza("vmbr0", "10.0.1.11")} bridge-ports eno1 tap101i0
 bridge-vlan-aware yes
 bridge-vids 30
`;

const side = (tree: string, more: string) => ({
  [`${tree}/pve`]: BRIDGE + more,
  [`${tree}/vm`]: stanza("eth0", "10.0.30.101"),
  [`${tree}/desk`]: stanza("eth0", "10.0.1.2") + stanza("eth0.30", "10.0.30.2"),
});

const CUT_OFF = expect.objectContaining({ rule: "black-hole", host: "vm" });

it.each([
  ["eno1.30", { kind: "refused", findings: expect.arrayContaining([CUT_OFF]) }],
  ["vmbr0.30", { kind: "proved" }],
])(
  "A VLAN interface takes a guest's frames from its bridge only if it is on the bridge's port: %s",
  (link, expected) => {
    const { outcome } = planFiles({
      "pointsman.yaml": FLEET,
      ...side("before", ""),
      ...side("after", stanza(link, "10.0.30.11")),
    });
    expect(outcome).toMatchObject(expected);
  },
);

it.each([
  ["a bridge's port", "pve", BRIDGE + stanza("eno1.30", "10.0.30.11"), "on the bridge, as vmbr0.30"],
  [
    "one end",
    "desk",
    stanza("eth0.40", "10.0.1.2") + stanza("eth0.30", "10.0.30.2"),
    "to VLAN 40 in the same change",
  ],
])("The fix for a new VLAN on %s fits that place", async (_, host, text, fix) => {
  const files = { ...side("before", ""), ...side("after", ""), [`after/${host}`]: text };
  const folder = saveFiles({ "pointsman.yaml": FLEET, ...files });
  const { stdout } = await runHere(folder, ["plan", "--from", "before", "--to", "after"]);
  expect(stdout.replace(/\s+/g, " ")).toContain(fix);
});
