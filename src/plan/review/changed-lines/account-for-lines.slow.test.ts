import { describe, expect, it } from "vitest";
import { renderPlanText } from "#output/results/index.js";
import { type Files, planFiles } from "../../../../test/builders/plan-files.js";
import { viewOf } from "../../../../test/builders/plan-view.js";
import { describeLine } from "./changed-line.js";

/** Hosts `a` and `b` on one segment; unless it is said otherwise, each has a file of ifupdown. */
function between(before: Files, after: Files, entries = ["ifupdown: a", "ifupdown: b"]) {
  const side = (tree: string, files: Files) =>
    Object.entries({ a: stanza(1), b: stanza(2), ...files }).map(([path, text]) => [`${tree}/${path}`, text]);
  const result = planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { role: node, os: debian, macs: { eth0: "02:00:00:00:00:01" }, configuration: [{ ${entries[0]} }] }
  b: { role: node, os: debian, macs: { eth0: "02:00:00:00:00:02" }, configuration: [{ ${entries[1]} }] }
segments: { lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }] } }
`,
    ...Object.fromEntries([...side("before", before), ...side("after", after)]),
  });
  return { ...result, lines: result.unmodelledLines.map(describeLine) };
}

function stanza(number: number, ...lines: readonly string[]): string {
  return ["auto eth0", "iface eth0 inet static", `address 10.0.0.${number}/24`, ...lines, ""].join("\n");
}

const NETPLAN = ["netplan: n", "ifupdown: b"];

function netplan(device: string): string {
  return `network:\n  ethernets:\n    eth0: ${device}\n`;
}

describe("The changed lines of a plan", () => {
  it("include those of an added or removed file", () => {
    const start = { "n/10.yaml": netplan("{ addresses: [10.0.0.1/24] }") };
    const more = { ...start, "n/90.yaml": netplan("{ wakeonlan: true }") };
    expect(between(start, more, NETPLAN).lines).toEqual([
      "n/90.yaml:3: network.ethernets.eth0.wakeonlan (added)",
    ]);
    expect(between(more, start, NETPLAN).lines).toEqual([
      "n/90.yaml:3: network.ethernets.eth0.wakeonlan (removed)",
    ]);
  });

  it("are empty if a setting moves to another file, in a different order and spelling", () => {
    const before = { "n/10.yaml": netplan("{ addresses: [10.0.0.1/24], wakeonlan: true }") };
    const after = { "n/20.yaml": netplan(`{ wakeonlan: yes, "addresses": ['10.0.0.1/24'] }`) };
    expect(between(before, after, NETPLAN)).toMatchObject({ outcome: { kind: "nothing-to-do" }, lines: [] });
  });

  it("are empty if an address is written in a different notation", () => {
    const a = "auto eth0\niface eth0 inet static\naddress 10.0.0.1\nnetmask 255.255.255.0\n";
    expect(between({}, { a })).toMatchObject({ outcome: { kind: "nothing-to-do" }, lines: [] });
  });

  it("include reordered commands", () => {
    const [first, second] = ["up ethtool -K eth0 tso off", "up ethtool -K eth0 tso on"];
    expect(between({ a: stanza(1, first, second) }, { a: stanza(1, second, first) }).lines).toContain(
      "a:4: iface eth0 up (added)",
    );
  });

  it("include a script that a boot runs only after the change", () => {
    const spare = "iface eth1 inet manual\nup /usr/local/bin/routes\n";
    const { lines } = between({ a: stanza(1) + spare }, { a: `${stanza(1)}auto eth1\n${spare}` });
    expect(lines).toEqual(["a:6: iface eth1 up (affected by the change)"]);
  });

  it("include the MTU of a route that is installed again", () => {
    const route = (metric: number): Files => ({
      "n/10.yaml": netplan(
        `\n      addresses: [10.0.0.1/24]\n      routes:\n      - to: 10.8.0.0/16\n        via: 10.0.0.2\n        metric: ${metric}\n        mtu: 1400`,
      ),
    });
    expect(between(route(10), route(20), NETPLAN).lines).toEqual([
      "n/10.yaml:9: network.ethernets.eth0.routes.mtu (affected by the change)",
    ]);
  });

  it.each([
    ["ifupdown: a", "a", stanza(1, "up ip route add 10.8.0.0/16 dev eth0 metric @ initcwnd 10"), 4],
    [
      "networkd: n",
      "n/e.network",
      "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.1/24\n[Route]\nDestination=10.8.0.0/16\nMetric=@\nQuickAck=yes\n",
      8,
    ],
  ])("include the TCP settings of a route that is installed again: %s", (entry, file, text, line) => {
    const side = (metric: string): Files => ({ [file]: text.replace("@", metric) });
    expect(between(side("10"), side("20"), [entry, "ifupdown: b"]).unmodelledLines).toMatchObject([
      { file, line, change: "affected" },
    ]);
  });

  it("include a command that only `ifup` would run for an interface that comes up", () => {
    const spare = "iface eth1 inet manual\nmtu 1400\nup ethtool -K eth1 tso off\n";
    const { lines } = between({ a: stanza(1) + spare }, { a: `${stanza(1)}auto eth1\n${spare}` });
    expect(lines).toEqual(["a:7: iface eth1 up (affected by the change)"]);
  });

  it("include another renderer", () => {
    const side = (more: string): Files => ({ "n/10.yaml": netplan(`{ addresses: [10.0.0.1/24]${more} }`) });
    expect(between(side(""), side(", renderer: NetworkManager"), NETPLAN).lines).toEqual([
      "n/10.yaml:3: network.ethernets.eth0.renderer (added)",
    ]);
  });

  it("include a DHCP range, unless it moves with its network", () => {
    const side = (network: number, offset: number): Files => ({
      "n/e.network": "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.1/24\n",
      "n/f.network": `[Match]\nName=eth1\n[Network]\nAddress=10.${network}.0.1/24\nDHCPServer=yes\n[DHCPServer]\nPoolOffset=${offset}\n`,
    });
    const linesTo = (after: Files) => between(side(5, 100), after, ["networkd: n", "ifupdown: b"]).lines;
    expect(linesTo(side(5, 20))).toEqual([expect.stringContaining("DHCP range (changed)")]);
    expect(linesTo(side(6, 20))).toEqual([]);
  });

  it("count as modelled in a shared file if modelled for one of its hosts, and are listed once for all", () => {
    const shared = (address: string, more: string): Files => ({
      "n/10.yaml": `network:
  ethernets:
    one: { match: { macaddress: "02:00:00:00:00:01" }, addresses: [10.0.0.1/24] }
    two: { match: { macaddress: "02:00:00:00:00:02" }, addresses: [${address}]${more} }
`,
    });
    const result = between(shared("10.0.0.2/24", ""), shared("10.0.0.9/24", ", wakeonlan: true"), [
      "netplan: n",
      "netplan: n",
    ]);
    expect(result.unmodelledLines).toMatchObject([
      { hosts: ["a", "b"], key: "network.ethernets.two.wakeonlan" },
    ]);
  });

  it("make DNS settings a guarded step after the proved ones", () => {
    const { outcome } = between({}, { a: stanza(9, "dns-nameservers 10.0.0.53") });
    expect(outcome).toMatchObject({ kind: "guarded", proved: { kind: "proved" } });
  });
});

describe("Files that differ and that no host reads", () => {
  const before = { "sysctl.d/90.conf": "net.ipv4.ip_forward=1\n", same: "x" };
  const after = { "sysctl.d/90.conf": "net.ipv4.ip_forward=0\n", same: "x", new: "" };

  it("are listed if there is nothing to do, a verdict that covers only the other files", () => {
    const { file } = between(before, after);
    expect(
      file && renderPlanText(viewOf(file)),
    ).toContain(`Nothing to do: the files that were read change nothing. Other files differ, and were not checked.

Files that differ and were not read (2):
  - sysctl.d/90.conf
  - new
  They are not in any host's configuration, so they are neither checked nor written.
`);
  });

  it("are listed with a plan, the first 20 of them, and leave its digest alone", () => {
    const many = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`more/${index}`, ""]));
    const { file } = between(before, { ...after, ...many, a: stanza(9) });
    expect([file?.result, file?.unreadFiles?.count, file?.unreadFiles?.paths.length]).toEqual([
      "proved",
      32,
      20,
    ]);
    expect(file?.digest).toBe(between({}, { a: stanza(9) }).file?.digest);
  });

  it("exclude snapshots, plan files and packages", () => {
    const own = {
      "snapshots/1/hosts/a/addr.json": "[]",
      "snapshots/1/segments.json": "{}",
      "plan.json": '{\n "schemaVersion": 1,\n "tool": {}}',
      "node_modules/x/index.js": "",
    };
    expect(between({}, own).file).not.toHaveProperty("unreadFiles");
  });
});

describe.each([1, 201])(
  "On a host with %i routes, a line that only repeats another is not modelled",
  (length) => {
    const networks = Array.from({ length }, (_, n) => `10.9.${n}.0/24`);

    it("in a stanza that no boot starts", () => {
      const routes = networks.map((to) => `up ip route add ${to} via 10.0.0.2 dev eth0`);
      const a = stanza(1, ...routes, "iface eth1 inet manual");
      expect(between({ a }, { a: `${a}${routes[0]}\n` }).unmodelledLines).toMatchObject([
        { key: "iface eth1 up" },
      ]);
    });

    it("in a definition that an earlier one hides", () => {
      const routes = networks.map((to) => `{ to: ${to}, via: 10.0.0.2 }`);
      const first = netplan(`{ addresses: [10.0.0.1/24], mtu: 1400, routes: [${routes}] }`);
      const files = (mtu: number) => ({
        "n/10.yaml": `${first}    zz:\n      match: { name: eth0 }\n      mtu: ${mtu}\n`,
      });
      expect(between(files(1300), files(1400), NETPLAN).lines).toEqual([
        "n/10.yaml:6: network.ethernets.zz.mtu (changed)",
      ]);
    });
  },
);

describe.each(["rt_tables", "etc/iproute2/rt_tables", "etc/iproute2/rt_tables.d/site.conf"])(
  "The names in %s",
  (path) => {
    const names = { [path]: "254 main\n7 storage\n" };
    const used = { ...names, a: stanza(1, "up ip rule add from 10.7.0.0/24 lookup storage") };

    it("are neither added by their first use nor removed with their last", () => {
      for (const planned of [between(names, used), between(used, names)])
        expect(planned).toMatchObject({
          outcome: { kind: "proved" },
          lines: [],
          file: { files: [{ path: "a" }] },
        });
    });

    it("may be added together with their use", () => {
      expect(between({ [path]: "254 main\n" }, used)).toMatchObject({
        outcome: { kind: "proved" },
        lines: [],
      });
    });
  },
);
