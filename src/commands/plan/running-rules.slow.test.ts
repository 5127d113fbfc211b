import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { planLiveChange } from "../../../test/builders/plan-change-file.js";
import type { Files } from "../../../test/builders/plan-files.js";

const link = (name: string, address: string, more = ""): string =>
  `auto ${name}\niface ${name} inet static\n address ${address}\n${more}`;
const FORWARDS = "sysctls: { net.ipv4.ip_forward: 1 }";

const SITE: Files = {
  "pointsman.yaml": `version: 1
name: t
hosts:
  apps: { os: debian, configuration: [{ ifupdown: apps/etc/network/interfaces }], ${FORWARDS} }
  gw: { os: debian, role: router, configuration: [{ ifupdown: gw/etc/network/interfaces }], ${FORWARDS} }
  isp: { role: router, device: { links: { lan: [192.0.2.1/29], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: apps, link: eth0 }, { host: gw, link: lan }] }
  office: { ports: [{ host: gw, link: office }] }
  up: { ports: [{ host: gw, link: wan }, { host: isp, link: lan }] }
`,
  "apps/etc/network/interfaces":
    link("eth0", "10.86.0.7/24", " gateway 10.86.0.1\n") +
    link("docker0", "172.17.0.1/16", " bridge-ports none\n"),
  "gw/etc/network/interfaces":
    link("wan", "192.0.2.2/29", " gateway 192.0.2.1\n") +
    link("lan", "10.86.0.1/24") +
    link("office", "10.87.0.1/24"),
};

function planWith(files: Files, entry: string): PlanResult {
  const result = planLiveChange({
    ...SITE,
    ...files,
    "change.yaml": `version: 1\nchanges: [{ ${entry} }]\n`,
  });
  if (typeof result === "string") throw new Error(result);
  return result;
}

const chain = (hook: string, rules: string): string =>
  `table inet own {\n chain ${hook} {\n  type filter hook ${hook} priority 0; policy accept;\n  ${rules}\n }\n}\n`;
const load = (host: string): string => `hosts: ${host}, files: [{ from: new.nft, to: /etc/nftables.conf }]`;

describe("A client of a published port", () => {
  const connection = { direction: "through", client: "10.87.0.120", server: "172.17.0.2" };
  const DOCKER: Files = {
    "state/hosts/apps/traffic.json": JSON.stringify({
      connections: [{ ...connection, port: { protocol: "tcp", number: 80 } }],
    }),
    "state/hosts/apps/iptables-nft.txt": `*nat
:PREROUTING ACCEPT [0:0]
:DOCKER - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A DOCKER ! -i docker0 -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80
COMMIT
`,
  };
  const LOST = ["apps-to-10.87.0.120"];
  const namesOf = ({ objections }: PlanResult): readonly string[] =>
    objections.filter(({ leadsTo }) => leadsTo === "refused").map(({ name }) => name);

  it.each([
    ["gw", "forward", "tcp dport 8080 drop", LOST],
    ["gw", "forward", "tcp dport 80 drop", []],
    ["gw", "forward", "ip daddr 172.16.0.0/12 drop", []],
    ["apps", "forward", "tcp dport 80 drop", LOST],
    ["apps", "input", "tcp dport 8080 drop", []],
  ])("dials its host: on %s, %s with `%s` loses %j", (host, hook, rule, lost) => {
    expect(namesOf(planWith({ ...DOCKER, "new.nft": chain(hook, rule) }, load(host)))).toEqual(lost);
  });
});

describe("A client of a Service", () => {
  const connection = { direction: "through", client: "10.87.0.120", server: "10.42.0.2" };
  const CLUSTER: Files = {
    "pointsman.yaml": `${SITE["pointsman.yaml"]}clusters: { c: { servers: [apps] } }\n`,
    "state/hosts/apps/traffic.json": JSON.stringify({
      connections: [{ ...connection, port: { protocol: "tcp", number: 8443 } }],
    }),
    "state/hosts/apps/iptables-nft.txt": `*nat
:PREROUTING ACCEPT [0:0]
:KUBE-SERVICES - [0:0]
:KUBE-SEP-A - [0:0]
-A PREROUTING -j KUBE-SERVICES
-A KUBE-SERVICES -d 10.86.0.200/32 -p tcp -m tcp --dport 443 -j KUBE-SEP-A
-A KUBE-SEP-A -p tcp -m tcp -j DNAT --to-destination 10.42.0.2:8443
COMMIT
`,
  };

  it.each([
    ["ip daddr 10.86.0.200 tcp dport 443 drop", ["gw-to-10.87.0.120"]],
    ["ip daddr 10.86.0.201 tcp dport 443 drop", []],
    ["tcp dport 8443 drop", []],
  ])("dials its load balancer: a router with `%s` loses %j", (rule, lost) => {
    const { objections } = planWith({ ...CLUSTER, "new.nft": chain("forward", rule) }, load("gw"));
    expect(objections.filter(({ leadsTo }) => leadsTo === "refused").map(({ name }) => name)).toEqual(lost);
  });
});

describe("A firewall file without a copy", () => {
  const place = { family: "inet", table: "own" };
  const dport = { payload: { protocol: "tcp", field: "dport" } };
  const nftables = [
    { table: { family: "inet", name: "own", handle: 1 } },
    {
      chain: { ...place, name: "input", handle: 1, type: "filter", hook: "input", prio: 0, policy: "accept" },
    },
    {
      rule: {
        ...place,
        chain: "input",
        handle: 2,
        expr: [{ match: { op: "==", left: dport, right: 81 } }, { drop: null }],
      },
    },
  ];

  it.each([
    ["tcp dport 81 drop", []],
    ["tcp dport { 81, 82 } drop", ["tcp/82"]],
  ])("is compared with the running rules, which close port 81: `%s` loses %j", (rule, ports) => {
    const files = {
      "state/hosts/apps/nft.json": JSON.stringify({ nftables }),
      "new.nft": chain("input", rule),
    };
    const packets = planWith(files, load("apps")).caveats.flatMap(({ packets = [] }) => packets);
    expect([...new Set(packets.flatMap(({ ports = [] }) => ports))]).toEqual(ports);
  });

  it.each([
    ['oifname "wan" masquerade', false],
    ['oifname "wan" ip saddr 10.86.0.0/24 masquerade', true],
  ])(
    "is compared with a running chain that iptables-save hides: `%s` loses the office: %s",
    (rule, isLost) => {
      const nat = { family: "ip", table: "nat" };
      const out = { match: { op: "==", left: { meta: { key: "oifname" } }, right: "wan" } };
      const running = [
        { table: { family: "ip", name: "nat", handle: 1 } },
        {
          chain: {
            ...nat,
            name: "out",
            handle: 1,
            type: "nat",
            hook: "postrouting",
            prio: 100,
            policy: "accept",
          },
        },
        { rule: { ...nat, chain: "out", handle: 2, expr: [out, { masquerade: null }] } },
      ];
      const files = {
        "state/hosts/gw/nft.json": JSON.stringify({ nftables: running }),
        "state/hosts/gw/iptables-nft.txt": "*nat\n:POSTROUTING ACCEPT [0:0]\nCOMMIT\n",
        "new.nft": `table ip nat {\n chain out {\n  type nat hook postrouting priority 100;\n  ${rule}\n }\n}\n`,
      };
      const packets = planWith(files, load("gw")).caveats.flatMap(({ packets = [] }) => packets);
      const toInternet = packets.filter(({ to }) => to.includes("0.0.0.0/0"));
      expect(toInternet.flatMap(({ sources = [] }) => sources)).toEqual(isLost ? ["10.87.0.0/24"] : []);
    },
  );
});
