import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { configurationFacts } from "#formats/editing/index.js";
import { bareOperation, hostId, routeText, ruleText } from "#model/index.js";
import { edit } from "#workspace/index.js";
import { planLiveChange } from "../../../test/builders/plan-change-file.js";
import type { Files } from "../../../test/builders/plan-files.js";
import { need, saveFiles } from "../../../test/builders/saved-fleet.js";
import { uci } from "../../../test/rule-files/fleets.js";

/** The host has `own` in `subnet`, and the router has `first` and `second`. */
const IPV4 = {
  subnet: "10.0.0.0/24",
  own: "10.0.0.5",
  first: "10.0.0.1",
  second: "10.0.0.2",
  to: "10.7.0.0/24",
};
const IPV6 = { subnet: "fd00::/64", own: "fd00::5", first: "fd00::1", second: "fd00::2", to: "fd07::/64" };

interface Site extends Readonly<typeof IPV4> {
  readonly length: string;
  readonly six: "6" | "";
  readonly all: string;
}

const SITES: readonly Site[] = [
  { ...IPV4, length: "24", six: "", all: "0.0.0.0/0" },
  { ...IPV6, length: "64", six: "6", all: "::/0" },
];

/** Each has a gateway, a backup with metric 2000, and a table 100 with a rule. */
const FORMATS: Readonly<Record<string, (site: Site) => readonly [path: string, text: string]>> = {
  netplan: ({ subnet, own, length, first, second, all }) => [
    "a.yaml",
    `network:
  version: 2
  ethernets:
    e0:
      addresses: ["${own}/${length}"] # was ${own}
      routes:
        - { to: "${all}", via: "${first}" }
        - { to: "${all}", via: "${second}", metric: 2000 }
        - { to: "${subnet}", scope: link, table: 100 }
        - { to: "${all}", via: "${second}", table: 100 }
      routing-policy:
        - { from: "${own}", table: 100, priority: 100 }
`,
  ],
  networkd: ({ subnet, own, length, first, second }) => [
    "a.network",
    `[Match]\nName=e0\n[Network]\n# was ${own}\nAddress=${own}/${length}\nGateway=${first}
[Route]\nGateway=${second}\nMetric=2000\n[Route]\nDestination=${subnet}\nScope=link\nTable=100
[Route]\nGateway=${second}\nTable=100\n[RoutingPolicyRule]\nFrom=${own}\nTable=100\nPriority=100\n`,
  ],
  networkmanager: ({ subnet, own, length, first, second, all, six }) => [
    "a.nmconnection",
    `[connection]\nid=a\ntype=ethernet\ninterface-name=e0\n[ipv${six ? 4 : 6}]\nmethod=disabled
[ipv${six || 4}]\nmethod=manual\n# was ${own}\naddress1=${own}/${length}\ngateway=${first}\nroute1=${all},${second},2000
route2=${subnet}\nroute2_options=table=100\nroute3=${all},${second}\nroute3_options=table=100
routing-rule1=priority 100 from ${own} table 100\n`,
  ],
  ifupdown: ({ subnet, own, length, first, second, six }) => [
    "interfaces",
    `auto e0\n# was ${own}\niface e0 inet${six} static\n  address ${own}/${length}\n  gateway ${first}
  up ip -${six || 4} route add default via ${second} dev e0 metric 2000
  up ip -${six || 4} route add ${subnet} dev e0 table 100
  up ip -${six || 4} route add default via ${second} dev e0 table 100
  up ip -${six || 4} rule add from ${own} table 100 priority 100
  down ip -${six || 4} rule del from ${own} table 100 priority 100\n`,
  ],
  uci: ({ subnet, own, length, first, second, all, six }) => [
    "network",
    `# was ${own}\n${uci(
      `interface lan device=e0 proto=static ip${six}addr=${own}/${length} ${six ? "ip6gw" : "gateway"}=${first}`,
      `route${six} interface=lan target=${all} gateway=${second} metric=2000`,
      `route${six} interface=lan target=${subnet} table=100`,
      `route${six} interface=lan target=${all} gateway=${second} table=100`,
      `rule${six} src=${own}/${six ? 128 : 32} lookup=100 priority=100`,
    )}`,
  ],
  nixos: ({ subnet, own, length, first, second, all, six }) => [
    "a.nix",
    `{ # was ${own}
  networking.useDHCP = false;
  systemd.network.enable = true;
  systemd.network.networks.lan = {
    matchConfig.Name = "e0";
    address = [ "${own}/${length}" ];
    gateway = [ "${first}" ];
    routes = [
      { Destination = "${all}"; Gateway = "${second}"; Metric = 2000; }
      { Destination = "${subnet}"; ${six ? "" : 'Scope = "link"; '}Table = 100; }
      { Gateway = "${second}"; Table = 100; }
    ];
    routingPolicyRules = [ { From = "${own}"; Table = 100; Priority = 100; } ];
  };
}\n`,
  ],
};

const CASES = Object.entries(FORMATS).flatMap(([format, write]) =>
  SITES.map((site) => ({ format, site, family: `IPv${site.six || 4}`, file: write(site) })),
);

describe.each(CASES)("With $format and $family", ({ format, site, file: [path, text] }) => {
  const { first, second, length, all, six } = site;

  function filesFor(entry: string): Files {
    return {
      "pointsman.yaml": `version: 1
name: home
hosts:
  a: { configuration: [{ ${format}: ${path} }] }
  gw: { role: router, sysctls: { net.ipv4.ip_forward: 1, net.ipv6.conf.all.forwarding: 1 }, configuration: [{ networkd: gw.network }] }
segments: { lan: { ports: [{ host: a, link: e0 }, { host: gw, link: lan }] } }
`,
      [path]: text,
      "gw.network": `[Match]\nName=lan\n[Network]\nAddress=${first}/${length}\nAddress=${second}/${length}\n`,
      "change.yaml": `version: 1\nchanges: [{ ${entry} }]\n`,
    };
  }

  function edited(entry: string): { readonly stated: readonly string[]; readonly text: string } {
    const folder = saveFiles(filesFor(entry));
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
    const { after, refusals, files } = need(edit({ from, change: join(folder, "change.yaml") }));
    const configuration = after?.configurations.get(hostId("a"));
    if (configuration === undefined) throw new Error(refusals[0]?.message);
    const rules = configuration.steps
      .map(({ operation }) => bareOperation(operation))
      .flatMap((operation) => (operation.kind === "rule-add" ? ruleText(operation.rule) : []));
    return {
      stated: [...configurationFacts(configuration).routes.map(routeText), ...rules],
      text: files.find((each) => each.path === path)?.after ?? text,
    };
  }

  function defaultsAfter(entry: string): readonly string[] {
    const main = edited(entry).stated.filter((line) => line.startsWith("default") && !line.includes("table"));
    return main.map((line) => `${line.split(" ")[2]}${line.includes("metric 2000") ? " backup" : ""}`).sort();
  }

  it("a default route is removed by its next hop or its metric, and the other one stays", () => {
    expect(defaultsAfter(`hosts: a, routes: { remove: ["default via ${second}"] }`)).toEqual([first]);
    expect(defaultsAfter(`hosts: a, routes: { remove: ["${all} metric 2000"] }`)).toEqual([first]);
    expect(defaultsAfter(`hosts: a, routes: { remove: ["default via ${first}"] }`)).toEqual([
      `${second} backup`,
    ]);
  });

  it("a new gateway does not inherit the metric of a removed backup", () => {
    const entry = `hosts: a, routes: { remove: ["default via ${second}"] }, gateway${six}: "${second}3"`;
    expect(defaultsAfter(entry)).toEqual([`${second}3`]);
  });

  it("no default route is removed if the metric differs", () => {
    const entry = `hosts: a, routes: { remove: ["default via ${second} metric 7"] }`;
    expect(edited(entry).text).toBe(text);
  });

  it("`renumber` moves both default routes, the other table and its rule, and leaves comments alone", () => {
    const entry = `hosts: all, renumber: { from: "${site.subnet}", to: "${site.to}" }`;
    const [old, next] = six ? ["fd00::", "fd07::"] : ["10.0.0.", "10.7.0."];
    const before = edited("hosts: a, routes: { remove: [10.99.0.0/16] }").stated;
    const after = edited(entry);
    expect(before).toHaveLength(5);
    expect(after.stated.toSorted()).toEqual(before.map((line) => line.replaceAll(old, next)).sort());
    expect(after.text.split(old)).toHaveLength(2);
    expect(after.text).toContain(`# was ${site.own}`);
    expect(planLiveChange(filesFor(entry))).toMatchObject({ outcome: { kind: "proved" } });
  });
});
