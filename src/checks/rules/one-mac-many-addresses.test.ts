import { describe, expect, it } from "vitest";
import { buildIncident } from "../../../test/builders/incident-fleet.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { oneMacManyAddresses } from "./one-mac-many-addresses.js";

/** The link of nl-pve-01, the second host of the sketch. */
const HYPERVISOR = "02:00:00:00:01:01";

const NODES = [2, 3, 4, 5].map((last) => `10.10.0.${last} lladdr ${HYPERVISOR} dev br-lan nud stale`);

function withCache(neighbours: readonly string[], sysctls: Readonly<Record<string, number>> = {}) {
  const r5c = {
    sysctls: { ip_forward: 1 },
    links: { "br-lan": { on: "main", addresses: ["10.0.0.1/16", "10.10.0.1/16", "10.11.0.1/16"] } },
    neighbours,
  };
  const hypervisor = {
    sysctls,
    links: { vmbr0: { on: "main", addresses: ["10.11.0.2/16"] } },
    routes: ["default via 10.11.0.1"],
  };
  return { snapshot: buildIncident({ hosts: { r5c, "nl-pve-01": hypervisor } }) };
}

describe("one-mac-many-addresses", () => {
  it("finds the router's cache of the incident: all nodes with the hypervisor's MAC address, word for word", () => {
    const findings = runRule(oneMacManyAddresses, withCache(NODES, { "conf.vmbr0.proxy_arp": 1 }));
    expect(findings).toMatchObject([
      {
        rule: "one-mac-many-addresses",
        severity: "error",
        message:
          "The ARP cache on `r5c` maps 4 addresses of different hosts to 02:00:00:00:01:01 (`vmbr0` on `nl-pve-01`).",
        host: "r5c",
        source: null,
        evidence: [
          "`10.10.0.2` belongs to `nl-k8s-01`",
          "`10.10.0.3` belongs to `nl-k8s-04`",
          "`10.10.0.4` belongs to `nl-k8s-02`",
          "`10.10.0.5` belongs to `nl-k8s-03`",
        ],
        wayOut:
          "On `nl-pve-01`, turn off `net.ipv4.conf.all.proxy_arp` and `net.ipv4.conf.vmbr0.proxy_arp`, then flush the ARP caches. Flushing alone only helps until the next ARP reply.",
      },
    ]);
  });

  it("blames a program for the replies if `proxy_arp` is off", () => {
    const [finding] = runRule(oneMacManyAddresses, withCache(NODES, { "conf.all.proxy_arp": 0 }));
    expect(finding?.evidence.at(-1)).toBe(
      "proxy ARP is off for `vmbr0` on `nl-pve-01`, so a program is answering",
    );
    expect(finding?.wayOut).toBe(
      "Find the program that answers ARP on `nl-pve-01`: MetalLB in layer 2 mode, kube-vip or keepalived. Check whether its pool includes host addresses (`kubectl get ipaddresspools -A`), and whether k3s servicelb assigns node addresses to Services (`kubectl get services -A`). Remove the host addresses from the pool, then flush the ARP caches.",
    );
  });

  it("suggests checking both if no sysctl is known", () => {
    const [finding] = runRule(oneMacManyAddresses, withCache(NODES));
    expect(finding?.wayOut).toContain("net.ipv4.conf.vmbr0.proxy_arp");
    expect(finding?.wayOut).toContain("already off, find the program that answers ARP on `nl-pve-01`");
  });

  it("says what to check if no known host has that MAC address", () => {
    const [finding] = runRule(
      oneMacManyAddresses,
      withCache([
        "10.10.0.2 lladdr 54:e1:ad:a5:1d:0f dev br-lan nud reachable",
        "10.10.0.3 lladdr 54:e1:ad:a5:1d:0f dev br-lan nud reachable",
      ]),
    );
    expect(finding?.wayOut).toBe(
      "Find the switch port of 54:e1:ad:a5:1d:0f, and stop that host from answering ARP for others. Then flush the ARP caches.",
    );
  });

  it("says nothing of a router with several addresses on one link, nor of entries that failed", () => {
    const snapshot = buildIncident({
      hosts: {
        guest: {
          links: { eth0: { on: "main", addresses: ["10.0.0.21/16"] } },
          neighbours: [
            "10.0.0.1 lladdr 02:00:00:00:00:01 dev eth0 nud reachable",
            "10.10.0.1 lladdr 02:00:00:00:00:01 dev eth0 nud reachable",
            "10.10.0.2 lladdr 02:00:00:00:00:01 dev eth0 nud failed",
          ],
        },
      },
    });
    expect(lines(runRule(oneMacManyAddresses, { snapshot }))).toEqual([]);
  });
});
