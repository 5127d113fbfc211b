import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { findDoubts } from "./find-doubts.js";

const ADDRESS = "inet static\n  address 10.30.0.2/24";

function trunk(vids: string): string {
  return `bridge-vlan-aware yes\n  bridge-vids ${vids}\nauto vmbr0.30\niface vmbr0.30 ${ADDRESS}`;
}

function bridge(port: string): string {
  const vlan = port.includes(".") ? `auto ${port}\niface ${port} inet manual\n` : "";
  return `\n${vlan}auto vmbr1\niface vmbr1 ${ADDRESS}\n  bridge-ports ${port}`;
}

/** The fleet has only one host in 10.30.0.0/24. `fleet` continues the segments of its file. */
function plan(before: string, after: string, fleet = ""): PlanResult {
  const interfaces = (more: string): string => `auto eno2\niface eno2 inet manual
auto vmbr0\niface vmbr0 inet static
  address 10.0.0.2/24
  gateway 10.0.0.1
  bridge-ports eno1
  ${more}\n`;
  const k3s = fleet.includes("clusters") ? ", { k3s: config.yaml }" : "";
  return planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  pve: { role: hypervisor, os: proxmox, configuration: [{ ifupdown: interfaces }${k3s}] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: pve, link: eno1 }, { host: gw, link: lan }] }
${fleet}
`,
    "before/config.yaml": "node-ip: 10.30.0.2\n",
    "after/config.yaml": "node-ip: 10.30.0.2\n",
    "before/interfaces": interfaces(before),
    "after/interfaces": interfaces(after),
  });
}

/** The kinds of the caveats about that subnet. */
function findKinds({ outcome, caveats }: PlanResult, network = "10.30.0.0/24"): readonly string[] {
  expect(outcome.kind).toBe("proved");
  return caveats.flatMap(({ kind, packets }) =>
    packets?.some(({ sender, to }) => sender === "host" && to.includes(network)) ? kind : [],
  );
}

describe("A subnet whose other machines are not listed", () => {
  it.each<[string, string, string, readonly string[]]>([
    ["the trunk drops its VLAN", trunk("2-100"), trunk("10 20"), ["cut-off"]],
    ["the trunk drops other VLANs", trunk("2-100"), trunk("10 30"), []],
    ["the trunk never had its VLAN", trunk("10 20"), trunk("10"), []],
    ["its bridge loses the NIC", bridge("eno2"), bridge("none"), ["cut-off"]],
    ["its bridge gets a NIC", bridge("none"), bridge("eno2"), []],
    ["its bridge gets another VLAN", bridge("eno2.30"), bridge("eno2.31"), ["outside"]],
  ])("has the right caveats if %s", (_, before, after, kinds) => {
    const result = plan(before, after);
    expect(findKinds(result)).toEqual(kinds);
    expect(findDoubts(result).filter((doubt) => doubt.includes("10.30.0.0/24"))).toHaveLength(kinds.length);
  });

  it.each([
    ["10.30.0.0/24", "freed", "10.30.0.0/24"],
    ["10.30.0.0/25", "cut-off", "10.30.0.128/25"],
  ])("and is cut off beside an invariant for %s has the caveat `%s`", (network, kind, part) => {
    const free = `invariants: [{ flow: { from: any, to: ${network} }, expect: free, why: guests only }]`;
    expect(findKinds(plan(bridge("eno2"), bridge("none"), free), part)).toEqual([kind]);
  });

  it("leaves the CNI alone if a node's address stays on its bridge", () => {
    const cluster = "  k8s: { ports: [{ host: pve, link: eno2 }] }\nclusters: { c: { servers: [pve] } }";
    const result = plan(bridge("eno2"), bridge("eno2.30"), cluster);
    expect(findKinds(result)).toEqual(["outside"]);
    expect(result.caveats.map(({ kind }) => kind)).not.toContain("restart");
  });
});
