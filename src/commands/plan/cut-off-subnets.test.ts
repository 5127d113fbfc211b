import { describe, expect, it } from "vitest";
import { planFiles } from "../../../../test/plan-files.js";

const ADDRESS = "inet static\n  address 10.30.0.2/24";

function trunk(vids: string): string {
  return `bridge-vlan-aware yes\n  bridge-vids ${vids}\nauto vmbr0.30\niface vmbr0.30 ${ADDRESS}`;
}

function bridge(port: string): string {
  const vlan = port.includes(".") ? `auto ${port}\niface ${port} inet manual\n` : "";
  return `\n${vlan}auto vmbr1\niface vmbr1 ${ADDRESS}\n  bridge-ports ${port}`;
}

/** The kinds of the caveats about 10.30.0.0/24, in which the fleet has only one host. */
function findKinds(before: string, after: string): readonly string[] {
  const interfaces = (more: string): string => `auto eno2\niface eno2 inet manual
auto vmbr0\niface vmbr0 inet static
  address 10.0.0.2/24
  gateway 10.0.0.1
  bridge-ports eno1
  ${more}\n`;
  const { outcome, caveats } = planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  pve: { role: hypervisor, os: proxmox, configuration: [{ ifupdown: interfaces }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: pve, link: eno1 }, { host: gw, link: lan }] }
`,
    "before/interfaces": interfaces(before),
    "after/interfaces": interfaces(after),
  });
  expect(outcome.kind).toBe("proved");
  return caveats.flatMap(({ kind, message }) => (message.includes("10.30.0.0/24") ? kind : []));
}

describe("A subnet whose other machines are not listed", () => {
  it.each([
    ["the trunk drops its VLAN", trunk("2-100"), trunk("10 20"), ["cut-off"]],
    ["the trunk drops other VLANs", trunk("2-100"), trunk("10 30"), []],
    ["the trunk never had its VLAN", trunk("10 20"), trunk("10"), []],
    ["its bridge loses the NIC", bridge("eno2"), bridge("none"), ["cut-off"]],
    ["its bridge gets a NIC", bridge("none"), bridge("eno2"), []],
    ["its bridge gets another VLAN", bridge("eno2.30"), bridge("eno2.31"), ["outside"]],
  ])("has the right caveats if %s", (_, before, after, kinds) => {
    expect(findKinds(before, after)).toEqual(kinds);
  });
});
