import { describe, expect, it } from "vitest";
import { ENABLED, evaluate, fromWindows, withProxmox } from "../../../test/rule-files/fleets.js";

const CLUSTER = `${ENABLED}[ALIASES]
local_network 10.0.0.0/24
Far 10.9.0.2 # outside
[IPSET near]
10.0.0.0/24
!10.0.0.3
[group web]
IN Web(ACCEPT) -log nolog
[RULES]
IN ACCEPT -p tcp -dport 1
`;

describe("The firewall of Proxmox VE", () => {
  it.each([
    [
      "lets the own network manage a node",
      "",
      {
        "a r tcp 8006": "delivered",
        "w r tcp 8006": "lost",
        "a r": "lost",
        "r a": "delivered",
        "a w": "delivered",
      },
    ],
    [
      "asks the node before the cluster",
      "IN DROP -source dc/far",
      { "w r tcp 1": "lost", "a r tcp 1": "delivered" },
    ],
    [
      "asks sets with their exceptions",
      "IN Ping(ACCEPT) -source +near",
      { "a r": "delivered", "b r": "lost" },
    ],
    [
      "follows groups",
      "GROUP web -i eth1\n|IN ACCEPT",
      { "w r tcp 443": "delivered", "a r tcp 443": "lost" },
    ],
    ["filters what leaves", "OUT REJECT -dest 10.0.0.2,10.0.0.9", { "r a": "lost", "r b": "delivered" }],
    [
      "does not guess a macro",
      "IN Other(ACCEPT) -source 10.0.0.2",
      { "a r tcp 9": "unknown", "b r tcp 9": "lost" },
    ],
    [
      "does not guess a line that is cut off",
      "IN ACCEPT -p tcp -dport",
      { "a r tcp 9": "unknown", "a r udp 9": "lost" },
    ],
    [
      "puts the built-in rules of nftables first",
      "IN ACCEPT -p tcp -dport 445\nIN DROP\n[OPTIONS]\nnftables: 1",
      { "a r tcp 22": "delivered", "w r tcp 22": "lost", "w r udp 5405": "delivered", "a r tcp 445": "lost" },
    ],
    ["opens no migration ports with nftables", "[OPTIONS]\nnftables: 1", { "a r tcp 60000": "lost" }],
    ["may be off for a node", "[OPTIONS]\nenable: 0", { "a r": "delivered" }],
    ["does not guess a section", "[RUL", { "a r": "unknown" }],
  ])("%s", (_, rules, flows) => {
    const files = withProxmox(CLUSTER, `[RULES]\n${rules}\n`);
    expect(evaluate(files, flows)).toEqual(flows);
    expect(evaluate(fromWindows(files, "pve/firewall/cluster.fw", "pve/nodes/r/host.fw"), flows)).toEqual(
      flows,
    );
  });

  it.each([
    ["filters a guest", CLUSTER, { "b a tcp 80": "delivered", "b a tcp 1": "lost", "a b": "delivered" }],
    ["does nothing unless the cluster's is on", "", { "b a tcp 1": "delivered", "a r": "delivered" }],
    ["does not choose among a node's networks", ENABLED, { "b r tcp 22": "unknown" }],
  ])("%s", (_, cluster, flows) => {
    expect(evaluate(withProxmox(cluster, "", `${ENABLED}[RULES]\nGROUP web -i net0\n`), flows)).toEqual(
      flows,
    );
  });
});
