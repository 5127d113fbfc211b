import { describe, expect, it } from "vitest";
import { DEFAULT_RULES } from "#model/index.js";
import { runRule } from "../../../test/builders/rule-case.js";
import { routeCapturesHost } from "./route-captures-host.js";

/** Tailscale's rule comes right before that of `main`. */
const RULES = DEFAULT_RULES.flatMap((rule) => {
  const action = { kind: "lookup", table: 52, suppressPrefixLength: null } as const;
  return rule.priority === 32_766 ? [{ ...rule, priority: 5270, action }, rule] : rule;
});

describe("route-captures-host", () => {
  it.each([
    ["a pool over a neighbour", "cilium_host", "10.0.1.0/24", "error"],
    ["a pool over a host behind the router", "tunl0", "10.9.0.0/26", "error"],
    ["a pool over the gateway", "cni0", "10.0.9.0/24", "error"],
    ["a pool over no host", "cilium_host", "10.0.5.0/24", ""],
    ["encryption between nodes", "wireguard.cali", "10.0.1.2/32", ""],
    ["the LAN in an earlier table", "tailscale0", "10.0.0.0/16 table 52", "warning"],
    ["an exit node", "tailscale0", "default table 52", "warning"],
    ["a table without a rule", "wg0", "10.0.0.0/16 table 53", ""],
    ["a shorter prefix", "wg0", "10.0.0.0/8", ""],
    ["another site", "tailscale0", "10.9.0.0/24 table 52", ""],
  ])("evaluates %s", (_, link, route, severity) => {
    const snapshot = {
      a: {
        links: { eth0: { on: "lan", addresses: ["10.0.0.1/16"] }, [link]: { addresses: ["100.64.0.1/32"] } },
        routes: ["default via 10.0.9.1", `${route} dev ${link}`],
        rules: RULES,
      },
      b: { links: { eth0: { on: "lan", addresses: ["10.0.1.2/16"] } } },
      far: { links: { eth0: { on: "site", addresses: ["10.9.0.2/24"] } } },
    };
    expect(runRule(routeCapturesHost, { snapshot })).toMatchObject(severity ? [{ severity, host: "a" }] : []);
  });
});
