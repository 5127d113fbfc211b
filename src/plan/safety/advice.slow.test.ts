import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { checkFiles, type Files, planFiles } from "../../../test/builders/plan-files.js";

/** Two nodes and a router on one segment; the router has a wider prefix than they. */
function home(nodes: readonly [string, string], router: string): Files {
  const host = (name: string): string =>
    `  ${name}: { role: node, os: debian, configuration: [{ networkd: ${name}.network }, { k3s: ${name}.yaml }] }`;
  const network = (address: string): string =>
    `[Match]\nName=eth0\n[Network]\nAddress=${address}\n[Route]\nGateway=10.0.0.1\nGatewayOnLink=yes\n`;
  return {
    "pointsman.yaml": `version: 1
name: home
hosts:
${host("n1")}
${host("n2")}
  gw: { role: router, os: openwrt, configuration: [{ uci: network }] }
segments: { main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: eth1 }] } }
clusters: { home: { servers: [n1, n2] } }
`,
    "n1.network": network(nodes[0]),
    "n2.network": network(nodes[1]),
    "n1.yaml": "cluster-init: true\n",
    "n2.yaml": "cluster-init: true\n",
    network: `config interface 'lan'\n option device 'eth1'\n option proto 'static'\n option ipaddr '${router}'\n`,
  };
}

/** The same files as two file trees, with the given differences after the change. */
function change(files: Files, after: Files): Files {
  const { "pointsman.yaml": fleet = "", ...rest } = files;
  const side = (tree: string, given: Files): Files =>
    Object.fromEntries(Object.entries(given).map(([path, text]) => [`${tree}/${path}`, text]));
  return { "pointsman.yaml": fleet, ...side("before", rest), ...side("after", { ...rest, ...after }) };
}

const fix = (files: Files): string | undefined =>
  checkFiles(files).findings.find(({ rule }) => rule === "prefix-length-differs")?.wayOut;

describe("advice of a check", () => {
  it("is the other hosts' prefix length if the router is in their network", () => {
    const files = home(["10.0.1.1/16", "10.0.1.2/16"], "10.0.0.1/8");
    expect(fix(files)).toBe("Change the prefix length on `gw` to /16.");
    const { outcome } = planFiles(change(files, { network: (files["network"] ?? "").replace("/8", "/16") }));
    expect(outcome.kind).toBe("proved");
  });

  it("is an address in the other hosts' network if its own differs: their prefix length alone would cut it off", () => {
    const files = home(["10.10.0.2/16", "10.10.0.3/16"], "10.0.0.1/8");
    expect(fix(files)).toBe(
      "On `gw`, add `10.10.0.1/16` to `eth1` and change the prefix length of `10.0.0.1` to /16.",
    );
  });

  it("is the shortest prefix that leaves out the networks of the cluster, and the plan for it is proved", () => {
    const files = home(["10.10.0.2/16", "10.10.0.3/16"], "10.0.0.1/8");
    const nodes = (length: number): Files =>
      Object.fromEntries(
        ["n1.network", "n2.network"].map((path) => [path, (files[path] ?? "").replace("/16", `/${length}`)]),
      );
    const { outcome } = planFiles(change(files, nodes(8)));
    const fix = "Change the prefix length to /11 on `n1`, `n2`, in one plan.";
    expect(outcome.kind === "refused" && new Set(outcome.findings.map((finding) => finding.wayOut))).toEqual(
      new Set([fix]),
    );
    expect(planFiles(change(files, nodes(11))).outcome.kind).toBe("proved");
  });

  it("never shows how it would be tried", () => {
    const { findings } = checkFiles(home(["10.0.1.1/16", "10.0.1.2/16"], "10.0.0.1/8"));
    expect(findings.every((finding) => !("advice" in finding))).toBe(true);
  });
});

describe("a plan that breaks flows", () => {
  const folder = "examples/renumber";
  const tree = (name: string): Files =>
    Object.fromEntries(
      readdirSync(join(folder, name), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name))
        .map((path) => [relative(join(folder, name), path), readFileSync(path, "utf8")]),
    );
  const files = {
    ...change(
      { "pointsman.yaml": readFileSync(join(folder, "pointsman.yaml"), "utf8"), ...tree("before") },
      {},
    ),
    ...change({}, tree("forgotten-leg")),
  };

  const fleet = readFileSync(join(folder, "pointsman.yaml"), "utf8");

  it("names a new next hop that no host has, and exempts nothing", () => {
    const { outcome, wayOut } = planFiles({ ...files, "pointsman.yaml": fleet });
    expect(outcome).toMatchObject({ kind: "refused", findings: [{ rule: "next-hop-unowned" }] });
    expect(wayOut).toBeNull();
  });

  it.each([
    ["nobody has", "10.0.0.253", { kind: "refused", findings: [{ rule: "next-hop-unowned" }] }],
    ["the router has", "10.0.0.254", { kind: "unknown" }],
  ])("is told apart from unknown flows, by a new gateway that %s", (_, gateway, outcome) => {
    const behindRouter = `version: 1
name: office
hosts:
  a: { configuration: [{ ifupdown: a }] }
  r: { configuration: [{ ifupdown: r }], sysctls: { net.ipv4.ip_forward: 1 } }
  desk: { device: { links: { e0: [10.1.0.50/24] }, forwards: false, answers: true } }
segments:
  lan: { ports: [{ host: a, link: e0 }, { host: r, link: e0 }] }
  office: { ports: [{ host: desk, link: e0 }, { host: r, link: e1 }] }
`;
    const link = (name: string, address: string): string =>
      `auto ${name}\niface ${name} inet static\n  address ${address}/24\n`;
    const a = (via: string): string => `${link("e0", "10.0.0.2")}  gateway ${via}\n`;
    const r = `${link("e0", "10.0.0.1")}  up ip addr add 10.0.0.254/24 dev e0\n${link("e1", "10.1.0.1")}`;
    const sides = change({ "pointsman.yaml": behindRouter, a: a("10.0.0.1"), r }, { a: a(gateway) });
    expect(planFiles(sides).outcome).toMatchObject(outcome);
  });

  it("says which route a placeholder address represents", () => {
    const pair =
      "version: 1\nname: pair\nhosts: { a: { configuration: [{ ifupdown: a }] }, r: { configuration: [{ ifupdown: r }] } }\nsegments: { lan: { ports: [{ host: a, link: e0 }, { host: r, link: e0 }] } }";
    const link = (address: string): string => `auto e0\niface e0 inet static\n  address ${address}/24\n`;
    const bare = { a: link("10.0.0.2"), r: link("10.0.0.1") };
    const routes = "  gateway 10.0.0.1\n  up ip route add 172.16.0.0/24 via 10.0.0.1\n";
    const sides = change({ ...bare, a: bare.a + routes }, bare);
    const { wayOut } = planFiles({ ...sides, "pointsman.yaml": pair });
    expect(wayOut?.match(/why: .*(?= })/g)?.toSorted()).toEqual([
      "why: a may lose everything it reaches through its default route; 197.30.184.81 is a sample address",
      "why: a may lose everything it reaches through its route to 172.16.0.0/24; 172.16.0.239 is a sample address",
    ]);
    expect(planFiles({ ...sides, "pointsman.yaml": `${pair}\n${wayOut}\n` }).outcome.kind).toBe("proved");
  });

  it("suggests invariants that exempt them, and is proved once these are in the fleet file", () => {
    // The operator keeps its outbound route, but can no longer send to the old subnet.
    const before = tree("before");
    const interfaces = `${before["operator/interfaces"]?.trimEnd()}\n    up ip route add blackhole 10.10.0.0/29\n`;
    const sides = change(before, { ...before, "operator/interfaces": interfaces });
    const refused = planFiles({ ...sides, "pointsman.yaml": fleet });
    expect(refused.outcome.kind).toBe("refused");
    expect(refused.wayOut?.split("\n")).toEqual(
      expect.arrayContaining([
        "invariants:",
        "  - { flow: { from: operator, to: 10.10.0.1/32 }, expect: free, why: allowed to break in this change }",
      ]),
    );
    const freed = planFiles({ ...sides, "pointsman.yaml": `${fleet}\n${refused.wayOut}\n` });
    expect(freed.outcome.kind).toBe("proved");
    expect(freed.caveats.map(({ kind }) => kind)).toContain("freed");
  });
});
