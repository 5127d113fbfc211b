import { describe, expect, it } from "vitest";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { proxyArpSharedPrefix } from "./proxy-arp-shared-prefix.js";

/** Kernel-facts I8: a hypervisor between two segments under one /8, its second leg's route first. */
function fleet(
  sysctls: Readonly<Record<string, number>>,
  prefixes = { router: "10.0.0.1/8", far: "10.10.0.4/8" },
) {
  return {
    r5c: { links: { lan: { on: "main", addresses: [prefixes.router] } } },
    pve: {
      sysctls,
      links: {
        vmbr1: { on: "second", addresses: ["10.11.1.2/8"] },
        vmbr0: { on: "main", addresses: ["10.11.0.2/8"] },
      },
    },
    near: { links: { eth0: { on: "main", addresses: ["10.10.0.2/8"] } } },
    far: { links: { eth0: { on: "second", addresses: [prefixes.far] } } },
  };
}

const PROXY = { ip_forward: 1, "conf.all.proxy_arp": 1 };

describe("proxy-arp-shared-prefix", () => {
  it("is an error if the owners receive the same request", () => {
    const findings = runRule(proxyArpSharedPrefix, { snapshot: fleet(PROXY) });
    expect(lines(findings)).toEqual([
      "error pve: `pve` uses proxy ARP on `vmbr0` to answer for 3 addresses in its neighbours' subnet, competing with the real owners.",
    ]);
    expect(findings[0]?.evidence).toEqual([
      "`10.0.0.1` (`r5c`) is on the same segment: the first reply wins",
      "`10.10.0.2` (`near`) is on the same segment: the first reply wins",
      "`10.10.0.4` (`far`)",
    ]);
  });

  it("is a warning if the proxy answers only for hosts behind it", () => {
    const snapshot = fleet(PROXY);
    const pve = {
      ...snapshot.pve,
      links: {
        vmbr1: { on: "second", addresses: ["10.10.0.1/16"] },
        vmbr0: { on: "main", addresses: ["10.11.0.2/16"] },
      },
    };
    const { near: _, ...others } = snapshot;
    expect(lines(runRule(proxyArpSharedPrefix, { snapshot: { ...others, pve } }))).toEqual([
      "warning pve: `pve` uses proxy ARP on `vmbr0` to answer for one address in its neighbours' subnet.",
    ]);
  });

  it("reports nothing without proxy ARP, without forwarding, or if neighbours have prefixes of their own", () => {
    expect(runRule(proxyArpSharedPrefix, { snapshot: fleet({ ip_forward: 1 }) })).toEqual([]);
    expect(runRule(proxyArpSharedPrefix, { snapshot: fleet({ "conf.all.proxy_arp": 1 }) })).toEqual([]);
    const snapshot = {
      pve: {
        sysctls: PROXY,
        links: {
          vmbr1: { on: "second", addresses: ["10.10.0.1/16"] },
          vmbr0: { on: "main", addresses: ["10.11.0.2/16"] },
        },
      },
      near: { links: { eth0: { on: "main", addresses: ["10.11.0.3/16"] } } },
      far: { links: { eth0: { on: "second", addresses: ["10.10.0.4/16"] } } },
    };
    expect(runRule(proxyArpSharedPrefix, { snapshot })).toEqual([]);
  });
});
