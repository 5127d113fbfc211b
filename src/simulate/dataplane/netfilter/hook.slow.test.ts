import { describe, expect, it } from "vitest";
import { DEFAULT_RULES, linkName, type Rule } from "#model/index.js";
import {
  ask,
  type RulesSketch,
  saved,
  twoNodes,
  twoRouters,
  withRules,
} from "../../../../test/builders/firewall-builder.js";
import { ip, type SnapshotSketch } from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow } from "../flows/flow.js";
import { buildSnapshotWorld } from "../walk/world.js";

function through(rules: RulesSketch, flow = "a 10.0.2.2", sketch = twoRouters()): string {
  return ask(withRules(sketch, { r: rules }), flow).verdicts.join();
}

const STATEFUL = ["-P FORWARD DROP", "-A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"];
const PUBLISHED = "-t nat -A PREROUTING -d 10.9.0.1 -p tcp --dport 8080 -j DNAT --to-destination 10.0.2.2:80";

describe("Rules", () => {
  it("that drop are named with their line, the packet, and the jumps that led there", () => {
    const { hops } = ask(
      withRules(twoRouters(), { r: [...STATEFUL, "-A FORWARD -j mine", "-A mine -p tcp -j REJECT"] }),
      "a 10.0.2.2 tcp 22",
    );
    expect(hops.at(-1)).toMatchObject({
      host: "r",
      rule: "`-A mine -p tcp -j REJECT` (table filter, r/iptables-nft.txt:5)",
      why: "`tcp 10.0.1.2:45678 > 10.0.2.2:22` is rejected (syn, state new); reached via `FORWARD` line 4",
    });
  });

  it("pass replies by their state, but no request in that direction", () => {
    const rules = [...STATEFUL, "-A FORWARD -i e0 -j ACCEPT"];
    expect([through(rules), through(rules, "b 10.0.1.2")]).toEqual(["delivered", "lost"]);
  });

  it("are followed to the end, however many do not match", () => {
    const times = (rule: string): readonly string[] => Array.from({ length: 400 }, () => rule);
    const rules = [...times("-A FORWARD -j mine"), ...times("-A mine -p udp -j DROP"), "-A FORWARD -j DROP"];
    expect(through(rules)).toBe("lost");
  });

  it("that accept in one backend do not skip those of the other", () => {
    expect(
      through({
        "iptables-nft.txt": saved(["-A FORWARD -j ACCEPT"]),
        "iptables-legacy.txt": saved(["-P FORWARD DROP"]),
      }),
    ).toBe("lost");
  });

  it("of two backends at one priority give both outcomes if one reads the other's mark", () => {
    const [marks, drops] = [
      saved(["-A FORWARD -j MARK --set-mark 1"]),
      saved(["-A FORWARD -m mark --mark 1 -j DROP"]),
    ];
    expect(through({ "iptables-nft.txt": marks, "iptables-legacy.txt": drops })).toBe("delivered,lost");
  });

  it("that drop invalid packets pass a ping but break TCP if the reply takes a different path", () => {
    const rules = ["-A FORWARD -m conntrack --ctstate INVALID -j DROP"];
    const flows = ["a 10.0.2.2", "a 10.0.2.2 tcp 22", "b 10.0.1.2"];
    expect(flows.map((flow) => through(rules, flow, twoRouters("r", "s")))).toEqual([
      "delivered",
      "lost",
      "lost-reply",
    ]);
  });

  it.each([
    ["mangle", "lost"],
    ["raw", "delivered"],
  ])("that mark in %s OUTPUT: %s if `ip rule` refuses that mark", (table, verdict) => {
    const refusing: Rule = {
      priority: 9,
      isInverted: false,
      from: null,
      to: null,
      incoming: null,
      outgoing: null,
      mark: { value: 1, mask: 1 },
      action: { kind: "blackhole" },
    };
    const sketch = { ...twoRouters(), r: { ...twoRouters()["r"], rules: [...DEFAULT_RULES, refusing] } };
    expect(through([`-t ${table} -A OUTPUT -j MARK --set-mark 1`], "r 10.0.2.2", sketch)).toBe(verdict);
  });

  it.each([
    ["RELATED,ESTABLISHED", "delivered"],
    ["ESTABLISHED", "lost"],
  ])("that admit %s: full-size packets are %s behind a narrow link with NAT", (states, verdict) => {
    const narrow = {
      links: {
        e0: { on: "left", addresses: ["10.0.1.1/24"] },
        e1: { on: "mid", mtu: 1400, addresses: ["10.0.5.1/24"] },
      },
      routes: ["default via 10.0.5.2"],
      sysctls: { ip_forward: 1 },
    };
    const s = {
      links: {
        e0: { on: "mid", mtu: 1400, addresses: ["10.0.5.2/24"] },
        e1: { on: "right", addresses: ["10.0.2.1/24"] },
      },
      sysctls: { ip_forward: 1 },
    };
    const snapshot = withRules(
      { ...twoRouters(), r: narrow, s },
      {
        a: ["-P INPUT DROP", `-A INPUT -m conntrack --ctstate ${states} -j ACCEPT`],
        r: ["-t nat -A POSTROUTING -o e1 -j MASQUERADE"],
      },
    );
    expect(
      evaluateFlow(buildSnapshotWorld(snapshot), { host: 0, to: ip("10.0.2.2"), size: "full" }, false)
        .verdict,
    ).toBe(verdict);
  });
});

describe("Fragments of a reply", () => {
  it.each([
    ["are not made where it fits", 1400, ["-A FORWARD -p udp -j DROP"], "delivered"],
    ["are unknown to rules that see each alone", 1404, ["-A FORWARD -p udp -j DROP"], "unknown"],
    [
      "are put together for rules that track connections",
      1404,
      [...STATEFUL, "-A FORWARD -i e0 -j ACCEPT"],
      "delivered",
    ],
  ])("%s", (_, size, r, verdict) => {
    const b = {
      links: { e0: { on: "right", mtu: 1400, addresses: ["10.0.2.2/24"] } },
      routes: ["default via 10.0.2.1"],
    };
    const world = buildSnapshotWorld(withRules({ ...twoRouters(), b }, { r }));
    expect(evaluateFlow(world, { host: 0, to: ip("10.0.2.2"), size }, false).verdict).toBe(verdict);
  });
});

describe("Translation", () => {
  it.each([
    ["--dport 8080", "lost"],
    ["--dport 80", "delivered"],
    ["-m conntrack --ctorigdstport 8080", "delivered"],
  ])("comes before a filter that admits %s: %s", (match, verdict) => {
    expect(
      through([PUBLISHED, ...STATEFUL, `-A FORWARD -p tcp ${match} -j ACCEPT`], "a 10.9.0.1 tcp 8080"),
    ).toBe(verdict);
  });

  it("that the reply bypasses breaks TCP, but ping accepts the reply from the wrong address", () => {
    const snapshot = withRules(twoRouters("r", "s"), {
      r: ["-t nat -A PREROUTING -d 10.9.0.1 -j DNAT --to 10.0.2.2"],
    });
    expect(ask(snapshot, "a 10.9.0.1 tcp 80").verdict).toBe("lost-reply");
    expect(ask(snapshot, "a 10.9.0.1")).toMatchObject({
      verdict: "delivered",
      findings: [expect.stringContaining("NAT was not reversed")],
    });
  });

  it("of the source as well brings the reply back", () => {
    expect(
      through(
        [PUBLISHED, "-t nat -A POSTROUTING -j MASQUERADE"],
        "a 10.9.0.1 tcp 8080",
        twoRouters("r", "s"),
      ),
    ).toBe("delivered");
  });
});

describe("A match that is not understood", () => {
  const ODD = "-m string --string x";
  const HALF = "-m statistic --mode random --probability 0.5";
  it.each([
    ["only logs", [`-A FORWARD ${ODD} -j LOG`], "delivered"],
    ["stands beside one that is false", [`-A FORWARD ${ODD} -p tcp -j DROP`], "delivered"],
    ["accepts what is accepted anyway", [`-A FORWARD ${ODD} -j ACCEPT`], "delivered"],
    [
      "drops what a later hook drops anyway",
      [`-t raw -A PREROUTING ${ODD} -j DROP`, "-P FORWARD DROP"],
      "lost",
    ],
    ["sets a mark that nobody reads", [`-t mangle -A PREROUTING ${ODD} -j MARK --set-mark 1`], "delivered"],
    [
      "sets a mark that a later hook drops",
      [`-t mangle -A PREROUTING ${ODD} -j MARK --set-mark 1`, "-A FORWARD -m mark --mark 1 -j DROP"],
      "unknown",
    ],
    [
      "leads to another that drops, and else to one that accepts",
      [`-A FORWARD ${ODD} -j mine`, `-A FORWARD ${ODD} -j ACCEPT`, `-A mine ${ODD} -j DROP`],
      "unknown",
    ],
    [
      "stands in a chain of two callers, one of which drops afterwards",
      [`-A FORWARD ${ODD} -j x`, "-A FORWARD -j y", "-A x -j y", "-A x -j DROP", `-A y ${ODD} -j ACCEPT`],
      "unknown",
    ],
    [
      "is one of five hundred",
      Array.from({ length: 500 }, () => `-A FORWARD ${ODD} -j mine`).concat("-A mine -p udp -j DROP"),
      "delivered",
    ],
    [
      "is one of more than are followed",
      Array.from({ length: 5000 }, () => `-A FORWARD ${ODD} -j ACCEPT`),
      "unknown",
    ],
    [
      "sets each of thirty bits",
      Array.from({ length: 30 }, (_, bit) => `-A FORWARD ${ODD} -j MARK --or-mark ${2 ** bit}`),
      "unknown",
    ],
  ])("and %s", (_, rules, verdict) => {
    expect(through(rules)).toBe(verdict);
  });

  it.each([
    [
      [`-A FORWARD ${ODD} -j ACCEPT`, "-A FORWARD -j DROP"],
      "`-A FORWARD -m string --string x -j ACCEPT` (table filter, r/iptables-nft.txt:2): `-m string --string x` is not modelled",
    ],
    [[`-A FORWARD ${HALF} -j mine`, `-A mine ${ODD} -j DROP`], `\`${ODD}\` is not modelled`],
    [[`-A FORWARD ${HALF} -j ACCEPT`, `-A FORWARD ${ODD} -j DROP`], `\`${ODD}\` is not modelled`],
    [["-A FORWARD -j NFQUEUE --queue-num 1"], "`-j NFQUEUE --queue-num 1` is not modelled"],
    [["-A FORWARD -j x", "-A x -j x"], "the rules have too many branches to simulate"],
    [
      { "iptables-nft.txt": saved(["-A FORWARD -m set --match-set s src -j DROP"]), "ipset.txt": null },
      "`ipset.txt` is missing",
    ],
    [["-A FORWARD -m set --match-set s src -j DROP"], "`ipset.txt` has no set `s`"],
    [{ "nft.json": null }, "`nft.json`"],
    [{ "bpf.txt": "e1 tc\n" }, "eBPF on `e1`"],
  ])("is named if the outcome depends on it: %j", (rules, reason) => {
    expect(ask(withRules(twoRouters(), { r: rules }), "a 10.0.2.2")).toMatchObject({
      verdicts: ["unknown"],
      reasons: [expect.stringContaining(reason)],
    });
  });
});

it("A set that rules fill is used as it was read, except by a flow that fills it", () => {
  const rules = {
    "ipset.txt": "create bad hash:ip\nadd bad 10.0.2.2\n",
    "iptables-nft.txt": saved([
      "-A INPUT -m set --match-set bad src -j DROP",
      "-A INPUT -p tcp --dport 23 -j SET --add-set bad src",
    ]),
  };
  expect(
    ["a 10.0.1.1 tcp 22", "b 10.0.1.1", "a 10.0.1.1 tcp 23"].map((flow) => through(rules, flow)),
  ).toEqual(["delivered", "lost", "unknown"]);
});

describe("A bridge", () => {
  const bridged = (vlan: boolean): SnapshotSketch => {
    const end = (on: string, address: string) => ({
      links: vlan
        ? {
            e0: { on },
            v: { type: { kind: "vlan", id: 5, lower: linkName("e0") } as const, addresses: [address] },
          }
        : { e0: { on, addresses: [address] } },
    });
    return {
      a: end("left", "10.0.2.1/24"),
      b: end("right", "10.0.2.2/24"),
      r: {
        links: {
          br0: { type: { kind: "bridge", isVlanAware: false } },
          e0: { on: "left", master: "br0" },
          e1: { on: "right", master: "br0" },
        },
      },
    };
  };
  const setting = (value: number): string => `net.bridge.bridge-nf-call-iptables = ${value}\n`;

  it.each([
    ["-i br0", setting(1), "lost"],
    ["-i e0", setting(1), "delivered"],
    ["-m physdev --physdev-in e1 --physdev-out e0", setting(1), "lost-reply"],
    ["-i br0", setting(0), "delivered"],
    ["-i br0", null, "unknown"],
    ["-p tcp", null, "delivered"],
  ])("that drops %s with %j: %s", (match, text, verdict) => {
    expect(
      through(
        { "iptables-nft.txt": saved([`-A FORWARD ${match} -j DROP`]), "bridge.txt": text },
        "a 10.0.2.2",
        bridged(false),
      ),
    ).toBe(verdict);
  });

  it.each([
    [0, "delivered"],
    [1, "lost"],
  ])("shows tagged frames to the rules only if configured to (%i)", (value, verdict) => {
    const text = `${setting(1)}net.bridge.bridge-nf-filter-vlan-tagged = ${value}\n`;
    expect(
      through(
        { "iptables-nft.txt": saved(["-P FORWARD DROP"]), "bridge.txt": text },
        "a 10.0.2.2",
        bridged(true),
      ),
    ).toBe(verdict);
  });
});

describe("A Service", () => {
  const SERVICE = [
    ...["PREROUTING", "OUTPUT"].map((chain) => `-t nat -A ${chain} -d 10.43.0.9 -p tcp --dport 80 -j svc`),
    "-t nat -A svc -m statistic --mode random --probability 0.5 -p tcp -j DNAT --to 10.42.1.7:8080",
    "-t nat -A svc -p tcp -j DNAT --to 10.42.2.7:8080",
  ];

  it.each(["n1", "10.42.1.5@n1"])("sends %s to each of its endpoints", (from) => {
    expect(ask(withRules(twoNodes(), { n1: SERVICE }), `${from} 10.43.0.9 tcp 80`)).toMatchObject({
      verdicts: ["delivered"],
      endpoints: ["10.42.1.7:8080", "10.42.2.7:8080"],
    });
  });

  it("loses the answers of a pod on the same bridge without br_netfilter", () => {
    const n1 = {
      "iptables-nft.txt": saved(SERVICE),
      "bridge.txt": "net.bridge.bridge-nf-call-iptables = 0\n",
    };
    expect(ask(withRules(twoNodes(), { n1 }), "10.42.1.5@n1 10.43.0.9 tcp 80").verdicts).toEqual([
      "delivered",
      "lost-reply",
    ]);
  });

  // The reference kernel has no IPVS. The table is in the format of ip_vs_info_seq_show, and the rules are from kube-proxy's IPVS mode.
  describe("of IPVS", () => {
    const nodes = twoNodes(() => ({
      "kube-ipvs0": { type: { kind: "dummy" }, addresses: ["10.43.0.9/32"] },
    }));
    const table =
      "IP Virtual Server version 1.2.1 (size=4096)\nTCP  0A2B0009:0050 rr  \n  -> 0A2A0207:1F90      Masq    1      0          0\n  -> 0A2A0107:1F90      Masq    1      0          0\n  -> 0A2A0208:1F90      Masq    0      3          0\nTCP  0A2B0009:0051 rr  \nTCP  0A2B0009:01BB rr  \n  -> 0A000001:192B      Masq    1      0          0\n";
    const rules = saved([
      "-t nat -A OUTPUT -d 10.43.0.9 -j MARK --set-mark 1",
      "-t nat -A POSTROUTING -m mark --mark 1 -j MASQUERADE",
    ]);
    const evaluated = (flow: string, text: string | null = table) =>
      ask(withRules(nodes, { n1: { "iptables-nft.txt": rules, "ipvs.txt": text } }), flow);

    it.each(["n1", "10.42.1.5@n1"])("sends %s to each server that has a weight", (from) => {
      expect(evaluated(`${from} 10.43.0.9 tcp 80`)).toMatchObject({
        verdicts: ["delivered"],
        endpoints: ["10.42.2.7:8080", "10.42.1.7:8080"],
      });
      expect(evaluated(`${from} 10.43.0.9 tcp 443`)).toMatchObject({
        verdicts: ["delivered"],
        endpoints: ["10.0.0.1:6443"],
      });
    });

    it("is lost before any OUTPUT rule runs if there is no route to its server", () => {
      const n1 = { ...nodes["n1"], routes: ["unreachable 10.42.2.0/24"] };
      const files = {
        "iptables-nft.txt": saved(["-A OUTPUT -j NFQUEUE --queue-num 1"]),
        "ipvs.txt": table.replace(/.*0A2A0107.*\n/, ""),
      };
      const { verdicts } = ask(withRules({ ...nodes, n1 }, { n1: files }), "10.42.1.5@n1 10.43.0.9 tcp 80");
      expect(verdicts).toEqual(["lost"]);
    });

    it("is lost without a server, and unknown without the table", () => {
      expect(evaluated("n1 10.43.0.9 tcp 81").verdict).toBe("lost");
      expect(evaluated("n1 10.43.0.9 tcp 80", null).reasons).toEqual([
        expect.stringContaining("`ipvs.txt` is missing"),
      ]);
    });
  });

  it("of Cilium is reported as unknown, and traffic between its nodes follows their rules", () => {
    const snapshot = withRules(
      twoNodes(() => ({ cilium_host: {} })),
      {},
    );
    expect(ask(snapshot, "n1 10.43.0.9 tcp 80").reasons).toEqual([
      expect.stringContaining("eBPF of `cilium_host`"),
    ]);
    expect(ask(snapshot, "n1 10.0.0.2 tcp 6443").verdict).toBe("delivered");
  });
});
