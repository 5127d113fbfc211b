import { describe, expect, it } from "vitest";
import {
  ENABLED,
  evaluate,
  follow,
  fromWindows,
  open,
  stanza,
  withProxmox,
} from "../../../test/rule-files/fleets.js";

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

describe("The nftables firewall of Proxmox VE", () => {
  const NFT = "[OPTIONS]\nnftables: 1\n";
  const OPEN = `${ENABLED}policy_in: ACCEPT\n`;

  it.each([
    ["has no blacklist", "[IPSET blacklist]\n10.0.0.3", OPEN, "b a", ["lost", "delivered", "unknown"]],
    [
      "needs the option to filter sources",
      "",
      `${OPEN}[IPSET ipfilter-net0]\n10.0.0.9`,
      "a b",
      ["lost", "delivered", "unknown"],
    ],
    [
      "filters sources with it",
      "",
      `${OPEN}ipfilter: 1\n[IPSET ipfilter-net0]\n10.0.0.9`,
      "a b",
      ["lost", "lost", "lost"],
    ],
    [
      "has no exception to an exception",
      "[IPSET s]\n!10.0.0.0/24\n10.0.0.3",
      `${ENABLED}[RULES]\nIN ACCEPT -source +s`,
      "b a",
      ["delivered", "lost", "unknown"],
    ],
    [
      "ignores an address of the other family in `Ping`",
      "",
      `${ENABLED}[RULES]\nIN Ping(ACCEPT) -source fd00::1`,
      "b a",
      ["lost", "delivered", "unknown"],
    ],
    [
      "opens the same ports",
      "",
      `${ENABLED}[RULES]\nGROUP web`,
      "b a tcp 80",
      ["delivered", "delivered", "delivered"],
    ],
  ])("%s for a guest, on old, new and mixed nodes", (...[, cluster, guest, flow, verdicts]) => {
    const on = (host: string) => withProxmox(CLUSTER + cluster, host, guest);
    const fleets = [on(""), on(NFT), { ...on(NFT), "pve/nodes/s/config": "" }];
    expect(fleets.map((files) => evaluate(files, { [flow]: "" })[flow])).toEqual(verdicts);
  });

  it.each([
    [
      "FORWARD ACCEPT -source 10.0.0.2\n[OPTIONS]\npolicy_forward: DROP",
      { "a w": "delivered", "b w": "lost", "w a": "lost" },
    ],
    ["GROUP out\n[group out]\nFORWARD DROP -source 10.0.0.2", { "a w": "lost", "b w": "delivered" }],
    ["GROUP out -i eth0\n[group out]\nFORWARD DROP", { "a w": "delivered" }],
  ])("filters routed packets: %j", (rules, flows) => {
    expect(evaluate(withProxmox(CLUSTER + rules, NFT), flows)).toEqual(flows);
    for (const host of ["", `${NFT}enable: 0`])
      expect(new Set(Object.values(evaluate(withProxmox(CLUSTER + rules, host), flows)))).toEqual(
        new Set(["delivered"]),
      );
  });

  it("filters bridged frames only in a VNet, which is unknown", () => {
    const files = {
      ...withProxmox(`${CLUSTER}FORWARD DROP`, NFT),
      r: stanza("vmbr0", "10.0.0.1", "bridge-ports eth0 eth1"),
      w: stanza("eth0", "10.0.0.4"),
    };
    expect(follow(open(files), "a w").verdicts).toEqual(["delivered"]);
    expect(follow(open({ ...files, "pve/sdn/firewall/vmbr0.fw": ENABLED }), "a w").verdicts).toEqual([
      "unknown",
    ]);
  });

  it("drops what iptables has accepted", () => {
    const files = withProxmox(CLUSTER, NFT);
    const r = `${files["r"]}  post-up iptables -I INPUT -j ACCEPT\n`;
    expect(follow(open({ ...files, r }), "a r").verdicts).toEqual(["lost"]);
  });
});
