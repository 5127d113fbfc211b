import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { oneLine } from "#model/text/index.js";
import { readAcceptOptions } from "../builders/accept-all.js";
import { ROOT } from "../repository/root.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-plan-text-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const iface = (name: string, address: string, ...lines: readonly string[]): string =>
  `auto ${name}\niface ${name} inet static\n  address ${address}\n${lines.map((line) => `  ${line}\n`).join("")}`;

/** n1 to n3 and the router share a LAN. `vm` is on it through a bridge of `hv`, and `far` is behind the router. */
const FILES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["n1", "n2", "n3", "vm"].map((name, at) => [
      name,
      iface("eth0", `10.7.0.1${at}/24`, "gateway 10.7.0.1", "mtu 1500"),
    ]),
  ),
  gw: iface("eth0", "10.7.0.1/24", "mtu 1500") + iface("eth1", "10.7.1.1/24"),
  far: iface("eth0", "10.7.1.9/24", "gateway 10.7.1.1"),
  hv: "auto eth0\niface eth0 inet manual\n  mtu 1500\nauto port7\niface port7 inet manual\n  bridge-access 1\nauto br0\niface br0 inet manual\n  bridge-ports eth0 port7\n  bridge-vlan-aware yes\n",
};
const ports = (...names: readonly string[]) => ({
  ports: names.map((name) => ({ host: name.split(":")[0], link: name.split(":")[1] ?? "eth0" })),
});
const hostOf = (name: string) => [
  name,
  {
    os: name === "hv" ? "proxmox" : "debian",
    configuration: [{ ifupdown: name }],
    ...(name === "gw" && { sysctls: { "net.ipv4.ip_forward": 1 } }),
  },
];
const FLEET = {
  version: 1,
  name: "site",
  hosts: Object.fromEntries(Object.keys(FILES).map(hostOf)),
  segments: {
    lan: ports("n1", "n2", "n3", "gw", "hv"),
    guest: ports("hv:port7", "vm"),
    back: ports("gw:eth1", "far"),
  },
  assumptions: ["The switch is unmanaged."],
};

/** Plans one replacement in the files of the hosts that match. */
async function plan(
  [hosts, old, next]: readonly [RegExp, string, string],
  ...options: readonly string[]
): Promise<string> {
  writeFiles(folder, { "pointsman.yaml": JSON.stringify(FLEET) });
  for (const [name, text] of Object.entries(FILES))
    writeFiles(folder, {
      [`now/${name}`]: text,
      [`new/${name}`]: hosts.test(name) ? text.replace(old, next) : text,
    });
  const { stdout } = await runHere(folder, ["plan", "--from", "now", "--to", "new", ...options]);
  return stdout;
}

/** Plans the entries of a change file on the tutorial's cluster. */
async function planChange(...entries: readonly string[]): Promise<string> {
  writeFiles(folder, { "change.yaml": `version: 1\nchanges: [${entries.map((each) => `{ ${each} }`)}]\n` });
  const words = ["plan", "--change", join(folder, "change.yaml")];
  return (await runHere(join(ROOT, "examples/tutorial"), words)).stdout;
}

describe("A refusal", () => {
  it.each([
    [/./, "mtu 1500", "mtu 9000", /port7 on hv.*MTU 1500/],
    [/^n/, "gateway 10.7.0.1", "", /default via 10.7.0.1.*n2, n3/],
    [/^n/, "gateway 10.7.0.1", "gateway 10.7.0.2", /10\.7\.0\.2/],
    [/n1/, "gateway 10.7.0.1", "gateway 10.7.0.11", /n2.*forward/],
    [/n1/, "/24", "/16", /n1.*10\.7\.1\.9/],
    [/hv/, "access 1", "access 20", /port7 on hv.*20/],
    [/hv/, "eth0 port7", "eth0", /port7 on hv.*br0/],
    [/n1/, "auto eth0\niface eth0", "auto eth0.5\niface eth0.5", /VLAN 5/],
    [/gw/, "10.7.0.1/", "10.7.0.2/", /10\.7\.0\.1\b/],
    [/n1/, "10.7.0.10", "10.7.0.11", /duplicate-address/],
    [/gw/, "mtu 1500", "up ip route add blackhole 10.7.1.9/32", /gw.*blackhole/],
    [/gw/, "mtu 1500", "up iptables -A FORWARD -j DROP", /gw.*FORWARD -j DROP.*Fix:/],
    [/^n/, "mtu 1500", "up iptables -A INPUT -s 10.7.1.9 -j DROP", /n1.*INPUT.*n2, n3/],
    [
      /^n/,
      "mtu 1500",
      "up ip route add 10.9.0.0/16 via 10.7.0.1\n  up iptables -A INPUT -p tcp --dport 22 -j DROP",
      /n1.*dport 22.*n2, n3/,
    ],
  ] as const)("names the cause first if %s replaces `%s` with `%s`", async (hosts, old, next, cause) => {
    const text = await plan([hosts, old, next]);
    const [verdict, first = ""] = text.split("\n\n");
    expect(verdict).toMatch(/^Refused/);
    expect(oneLine(first)).toMatch(cause);
    expect(text.match(/^Cause:/gm)).toHaveLength(1);
  });

  it("prints the names that allow a loss, and invariants only on request", async () => {
    const edit = [/gw/, "mtu 1500", "up ip route add blackhole 10.7.1.9/32"] as const;
    const lost = await plan(edit);
    expect(lost).toContain("--accept any-to-10.7.1.9 --accept far-to-10.7.0.10");
    expect(lost).not.toContain("invariants:");
    expect(await plan(edit, ...readAcceptOptions(lost))).toMatch(/^Proved/);
    expect(await plan(edit, "--verbose")).toMatch(
      /\ninvariants:\n {2}- \{ flow: \{ from: n1, to: 10.7.1.9\/32 \}, expect: free/,
    );
    const closed =
      "up ip route add 10.9.0.0/16 via 10.7.0.1\n  up iptables -A INPUT -p tcp --dport 22 -j DROP";
    const waivable = await plan([/^n/, "mtu 1500", closed]);
    expect(waivable).toContain("--accept lost-ssh:10.7.0.10");
    expect(waivable).not.toContain("invariants:");
  });

  it.each([
    ["hosts: role=node, gateway: 10.0.1.1", /Cause:.*\[next-hop-not-onlink\]/],
    ["hosts: router, routes: [192.168.9.10/32 via 10.0.0.11]", /Cause:.*\[loop\]/],
    ["hosts: node-1, mtu: 1400", /Where: +node-1.netplan/],
    ["hosts: router, addresses: { remove: [10.0.0.1] }", /\(1\): - node-1, node-2, node-3: /],
  ])("has one cause for `%s`", async (entry, fact) => {
    const text = await planChange(entry);
    expect(oneLine(text)).toMatch(fact);
    expect(text.match(/^Cause:/gm)).toHaveLength(1);
  });

  it("keeps two mistyped gateways apart, each with its own flows", async () => {
    const text = await planChange("hosts: node-1, gateway: 10.0.0.98", "hosts: node-2, gateway: 10.0.0.99");
    expect(text.split("Cause:").slice(1).map(oneLine)).toEqual([
      expect.stringMatching(/10.0.0.98.*Affects:.*node-1 to/),
      expect.stringMatching(/10.0.0.99.*Affects:.*node-2 to/),
    ]);
  });

  it("lists the flows above the invariants with --verbose", async () => {
    const text = await plan([/gw/, "mtu 1500", "up ip route add blackhole 10.7.1.9/32"], "--verbose");
    expect(text).toMatch(/- n1 to 10.7.1.9: delivered now.*\ninvariants:\n/s);
  });
});

describe("A plan", () => {
  it.each([
    ["ip route add 10.9.0.0/16 via 10.7.0.1", "+ route  10.9.0.0/16 via 10.7.0.1"],
    ["ip rule add to 10.9.0.0/16 lookup 7 priority 100", "+ routing rule  100: "],
    ["sysctl -w net.ipv4.conf.eth0.rp_filter=2", "~ sysctl  rp_filter 0 -> 2 (eth0)"],
  ])("says once what `%s` changes on three hosts", async (command, line) => {
    expect(await plan([/^n/, "mtu 1500", `up ${command}`])).toContain(`\n\nn1, n2, n3\n  ${line}`);
  });

  it("shows the changed lines of k3s files, and no others, without --verbose", async () => {
    const { stdout } = await runHere(join(ROOT, "examples/renumber"), [
      "plan",
      "--from",
      "before",
      "--to",
      "after",
    ]);
    expect(stdout).toContain("\ns1/k3s.yaml\n-node-ip: 10.10.0.1\n+node-ip: 10.20.0.1\n");
    expect(stdout).not.toMatch(/^\+ +addresses/m);
  });

  it("shows the same edit of several k3s files once", async () => {
    const text = await planChange("cluster: demo, flannelBackend: host-gw");
    expect(text).toContain("node-2/config.yaml, node-3/config.yaml\n+flannel-backend: host-gw\n");
  });

  it("names every route, and keeps apart hosts whose fourth route differs", async () => {
    const routes = (last: number): string =>
      `routes: [${[1, 2, 3, last].map((net) => `10.${net}.0.0/16 via 10.0.0.254`)}]`;
    const text = await planChange(`hosts: node-1, ${routes(4)}`, `hosts: node-2, ${routes(5)}`);
    expect(text).toMatch(/\nnode-1\n +\+ route +10.4.0.0.*\nnode-2\n +\+ route +10.5.0.0/);
  });

  it("reads the same in `show`, with the fleet's own assumptions and the next command", async () => {
    const text = await plan([/^n/, "mtu 1500", "up ip route add 10.9.0.0/16 via 10.7.0.1"], "-o", "my plan");
    expect(text).toMatch(/Assumptions: The switch is unmanaged.*pointsman apply 'my plan'\n$/s);
    expect((await runHere(folder, ["show", "my plan"])).stdout).toBe(text);
    const { stdout } = await runHere(folder, ["show", "my plan", "--verbose"]);
    expect(stdout).toMatch(/rollback: ip route del.*\n\+ {2}up ip route add/s);
  });

  it.each([
    ["before", "10.0.0.1", []],
    ["fixed", "10.0.0.1", []],
    ["wide", "10.10.0.1", ["--snapshot", "snapshots/stale-loop"]],
  ])("for a new gateway from `%s` has at most 30 lines", async (from, gateway, options) => {
    writeFiles(folder, {
      "gateway.yaml": `version: 1\nchanges: [{ hosts: role=node, gateway: ${gateway} }]\n`,
    });
    const words = [
      "plan",
      "--fleet",
      "pointsman.yaml",
      "--from",
      from,
      "--change",
      join(folder, "gateway.yaml"),
      ...options,
    ];
    const { stdout, stderr } = await runHere(join(ROOT, "examples", "inc-0004"), words);
    expect(stdout).toMatch(new RegExp(`^Proved.*~ default gateway  \\S+ -> ${gateway}\n`, "s"));
    expect(`${stderr}${stdout}`.trimEnd().split("\n").length).toBeLessThanOrEqual(30);
  });

  it("stays short at 200 hosts, and still gives each host's address", async () => {
    const names = Array.from({ length: 200 }, (_, at) => `h${at + 1}`);
    const fleet = {
      ...FLEET,
      hosts: Object.fromEntries(names.map(hostOf)),
      segments: { lan: ports(...names) },
    };
    writeFiles(folder, {
      ...Object.fromEntries(
        names.map((name, at) => [`big/${name}`, iface(`eth0`, `10.8.0.${at === 99 ? 250 : at + 1}/24`)]),
      ),
      "big/pointsman.yaml": JSON.stringify(fleet),
      "big/change.yaml": "version: 1\nchanges: [{ hosts: all, prefix: 23 }]\n",
    });
    const { stdout } = await runHere(join(folder, "big"), ["plan", "--change", "change.yaml"]);
    expect(stdout.split("\n").length).toBeLessThanOrEqual(30);
    expect(stdout).toMatch(/h2 to h99 +10.8.0.2 to 10.8.0.99\n +h100 +10.8.0.250\n +h101 to h200 /);
  });
});

describe("A warning that names a renumbered server", () => {
  it("is not new", async () => {
    const { stdout } = await runHere(join(ROOT, "examples/tutorial"), ["plan", "--change", "to-vlan.yaml"]);
    expect(stdout).toMatch(/^Proved/);
    expect(stdout).not.toContain("New warning");
  });
});
