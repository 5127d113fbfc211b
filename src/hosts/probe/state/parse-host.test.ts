import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../../test/builders/property-runs.js";
import { parseHost } from "./parse-host.js";

describe("The output of a host's collection script", () => {
  it("becomes files, with each line's leading space removed", () => {
    const { files, missing, isWhole } = parseHost(
      "file addr.json\n [\n  {}\n ]\nmissing nft.json\nfile neigh.json\n []\nend\n",
    );
    expect(Object.fromEntries(files)).toEqual({ "addr.json": "[\n {}\n]\n", "neigh.json": "[]\n" });
    expect(missing).toEqual(["nft.json"]);
    expect(isWhole).toBe(true);
  });

  it("is incomplete if its end is missing", () => {
    expect(parseHost("file addr.json\n []\n").isWhole).toBe(false);
    expect(parseHost("").isWhole).toBe(false);
  });

  it("cannot be made to name another file by a line of its own text", () => {
    const { files } = parseHost("file addr.txt\n file route.txt\n end\nend\n");
    expect([...files]).toEqual([["addr.txt", "file route.txt\nend\n"]]);
  });

  it("yields sorted sysctls in sysctl(8) format, with a dot in a link name as a slash", () => {
    const { files } = parseHost("raw sysctl\n ip_forward:1\n conf/eth0.100/rp_filter:2\n odd\nend\n");
    expect(files.get("sysctl.txt")).toBe("net.ipv4.conf.eth0/100.rp_filter = 2\nnet.ipv4.ip_forward = 1\n");
  });

  it("gives the forwarding table of a bridge from its bytes", () => {
    const { files } = parseHost(
      [
        "raw forward br-lan",
        " 020b000000980100000000000000000000".slice(0, 33),
        " 020b0000000202010000000000000000",
        " 020b0000000b00010000000000000000",
        " 020b0000000c07000000000000000000",
        " 020b0000000d01000000000001000000",
        "raw port e0 br-lan",
        " 0x1",
        "raw port e1 br-lan",
        " 0x2",
        "raw port far br-lan",
        " 0x101",
        "end",
      ].join("\n"),
    );
    expect(JSON.parse(files.get("fdb.json") ?? "")).toEqual([
      { mac: "02:0b:00:00:00:98", ifname: "e0", flags: [], master: "br-lan", state: "" },
      { mac: "02:0b:00:00:00:02", ifname: "e1", flags: [], master: "br-lan", state: "permanent" },
      { mac: "02:0b:00:00:00:0b", ifname: "br-lan", flags: [], master: "br-lan", state: "permanent" },
      { mac: "02:0b:00:00:00:0d", ifname: "far", flags: [], master: "br-lan", state: "" },
    ]);
  });

  it.each([
    ["one address beside 127.0.0.1", ["0100000A:094C", "0100007F:094C"], "10.0.0.1"],
    ["another port", ["0100000A:094B"], null],
    ["all addresses", ["00000000:094C"], null],
    ["two addresses", ["0100000A:094C", "0200000A:094C"], null],
    ["nothing", [], null],
  ])("yields an etcd member's peer address: %s", (_, listening, expected) => {
    const lines = listening.map((local, index) => `    ${index}: ${local} 00000000:0000 0A 0`);
    const { files } = parseHost(["raw listening", ...lines, "end"].join("\n"));
    expect(files.get("etcd.json")).toBe(expected === null ? undefined : `{"peer":"${expected}"}\n`);
  });

  it("yields an etcd member's health, or nothing if there were no metrics", () => {
    const peers = [1, 0, 1].map((up, id) => ` etcd_network_active_peers{Local="a1",Remote="b${id}"} ${up}`);
    const lines = ["raw etcd", ...peers, " etcd_server_has_leader 1", " etcd_server_is_leader 0", "end"];
    expect(parseHost(lines.join("\n")).files.get("etcd-health.json")).toBe(
      '{"hasLeader":true,"isLeader":false,"activePeers":2}\n',
    );
    expect(parseHost("raw etcd\n \nend").files.size).toBe(0);
  });

  it("never throws, whatever it is", async () => {
    const word = fc.constantFrom(
      "file ",
      "raw forward ",
      "raw port ",
      "raw sysctl",
      "missing ",
      "\n",
      " ",
      "end",
      "0a",
      ":",
      "x",
    );
    await fc.assert(
      fc.property(fc.array(fc.oneof(word, fc.string()), { maxLength: 40 }), (words) => {
        parseHost(words.join(""));
      }),
      { numRuns: runs(1000) },
    );
  });
});

describe("A host's firewall report", () => {
  const native = (text: string): string => `file nft.json\n ${text}\n`;

  it("names what was not read, and why", () => {
    const { files, missing, unread } = parseHost(
      "file iptables-legacy.txt\n \nlacks iptables-nft.txt no-root\nlacks nft.json no-root\nlacks ipset.txt no-tool\nend\n",
    );
    expect(Object.fromEntries(files)).toEqual({ "iptables-legacy.txt": "" });
    expect(missing).toEqual(["ipset.txt", "iptables-nft.txt", "nft.json"]);
    expect(unread).toEqual([
      { file: "iptables-nft.txt", why: "no-root" },
      { file: "nft.json", why: "no-root" },
      { file: "ipset.txt", why: "no-tool" },
    ]);
  });

  it.each([
    ["ip", true],
    ["ip6", false],
  ])(
    "without ip6tables, but with its matches in the family %s, knows the IPv6 rules: %s",
    (family, isKnown) => {
      const rules = native(`{"nftables": [{"rule": {"family": "${family}", "expr": [{"xt": null}]}}]}`);
      const { files, unread } = parseHost(`lacks ip6tables-nft.txt no-tool\n${rules}end\n`);
      expect([files.has("ip6tables-nft.txt"), unread]).toEqual([isKnown, []]);
    },
  );

  it.each([
    [
      "native tables alone: a missing tool could show nothing",
      '{"nftables": [{"table": {"name": "fw4"}}, {"chain": {"name": "input"}}]}',
      ["ipset.txt", "iptables-legacy.txt", "iptables-nft.txt", "nft.json"],
      [],
    ],
    [
      "a match of iptables: it could",
      '{"nftables": [{"rule": {"expr": [{"xt": null}]}}]}',
      ["iptables-legacy.txt", "nft.json"],
      ["iptables-nft.txt", "ipset.txt"],
    ],
  ])("if nft lists %s", (_, text, known, lacking) => {
    const { files, unread } = parseHost(
      `file iptables-legacy.txt\n \nlacks iptables-nft.txt no-tool\n${native(text)}lacks ipset.txt no-tool\nend\n`,
    );
    expect([...files.keys()].sort()).toEqual(known);
    expect(unread.map(({ file }) => file)).toEqual(lacking);
  });
});

it("A host's listening cluster ports cover both address families and exclude loopback-only ports", () => {
  const lines = [
    "0100007F:094B",
    `${"0".repeat(32)}:192B`,
    `${"0".repeat(24)}01000000:280A`,
    "0B0200C0:2481",
    "00000000:0016",
  ];
  const { files } = parseHost(
    `raw listening\n${lines.map((place) => `    0: ${place} 00000000:0000 0A\n`).join("")}end\n`,
  );
  expect(files.get("listening.json")).toBe('{"tcp":[6443,9345]}\n');
});
