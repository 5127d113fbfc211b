import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseChange } from "./index.js";

const fileWith = (keys: string): string =>
  `version: 1\nchanges:\n  - { ${/^(hosts?|nodes|cluster|role):/.test(keys) ? "" : "hosts: a, "}${keys} }\n`;

function meaningOf(text: string): string {
  const parsed = parseChange(text, "c.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]?.message);
  return JSON.stringify(parsed.value, (key, value) => (/source/i.test(key) ? undefined : value));
}

function answerTo(text: string): string {
  const parsed = parseChange(text, "c.yaml");
  return parsed.ok ? "accepted" : `${parsed.error[0]?.message} ${parsed.error[0]?.hint}`;
}

const GATEWAY = "gateway: 10.0.0.3";
const ROUTE = "10.8.0.0/16 via 10.0.0.3";
const ADD = `routes: { add: [${ROUTE}] }`;
const REMOVE = `routes: { remove: [${ROUTE}] }`;
const RENUMBER = "renumber: { from: 10.5.0.0/24, to: 10.6.0.0/24 }";

const ACCEPTED = [
  ["gw: 10.0.0.3", GATEWAY],
  ["via: 10.0.0.3", GATEWAY],
  ["gateway4: 10.0.0.3", GATEWAY],
  ["default_gateway: 10.0.0.3", GATEWAY],
  ["ipv4.gateway: 10.0.0.3", GATEWAY],
  ["gateway: [10.0.0.3]", GATEWAY],
  [`gw4: 10.0.0.3, ${GATEWAY}`, GATEWAY],
  ["Gateway: 10.0.0.3, on-link: yes", `${GATEWAY}, onlink: true`],
  ["netmask: 255.255.0.0", "prefix: 16"],
  [`gw: 10.0.0.3, mask: 16, ${ADD}`, `${GATEWAY}, prefix: 16, ${ADD}`],
  ["mask: 16", "prefix: 16"],
  ["prefix: /16", "prefix: 16"],
  ["cidr: /16, prefix-length: 16", "prefix: 16"],
  ["interface: eth0, MTU: [9000]", "link: eth0, mtu: 9000"],
  ["host: a, dev: eth0, mtu: 9000", "link: eth0, mtu: 9000"],
  ["nodes: 'a, b', mtu: 9000", "hosts: [a, b], mtu: 9000"],
  ["hosts: '*', mtu: 9000", "hosts: all, mtu: 9000"],
  ["hosts: { role: node }, mtu: 9000", "hosts: role=node, mtu: 9000"],
  ["routes: [{ to: 10.8.0.0/16, via: 10.0.0.3 }]", ADD],
  [
    "routes: [{ to: 10.8.0.0/16, via: 10.0.0.3, metric: 5, on-link: true }]",
    `routes: { add: [${ROUTE} metric 5 onlink] }`,
  ],
  ["routes: [{ to: 10.8.0.0/16, scope: link }]", "routes: { add: [10.8.0.0/16] }"],
  ["routes: [{ to: default, via: 10.0.0.3, on-link: true }]", `${GATEWAY}, onlink: true`],
  [`routes: [{ to: 0.0.0.0/0, via: 10.0.0.3 }, ${ROUTE}]`, `${GATEWAY}, ${ADD}`],
  ["routes: { add: [{ to: default, via: 10.0.0.3 }] }", "routes: { add: [default via 10.0.0.3] }"],
  [
    "routes: { config: [{ destination: 0.0.0.0/0, next-hop-address: 10.0.0.3, next-hop-interface: eth0, table-id: 254 }] }",
    `link: eth0, ${GATEWAY}`,
  ],
  ["routes: [{ destination: 10.8.0.0/16, next-hop-address: 10.0.0.3, state: absent }]", REMOVE],
  ["route: [{ network: 10.8.0.0, prefix: 16, gateway: 10.0.0.3 }]", ADD],
  ["routes: { default: 10.0.0.3, 10.8.0.0/16: 10.0.0.3 }", `${GATEWAY}, ${ADD}`],
  ["route: ip route replace default via 10.0.0.3", GATEWAY],
  ["routes4: [10.8.0.0/16 10.0.0.3]", ADD],
  [`route: ${ROUTE}`, ADD],
  [`routes: [ip route del ${ROUTE}]`, REMOVE],
  [`routes: { delete: ${ROUTE} }`, REMOVE],
  ["addr: { add: 10.0.0.9/24 }", "addresses: { add: [10.0.0.9/24] }"],
  ["renumber: 10.5.0.0/24 -> 10.6.0.0/24", RENUMBER],
  ["renumber: { 10.5.0.0/24: 10.6.0.0/24 }", RENUMBER],
  ["cluster: c, flannel-backend: host-gw", "cluster: c, flannelBackend: host-gw"],
] as const;

const CORRECTED = [
  ["gateway: [10.0.0.3, 10.0.0.4]", GATEWAY],
  ["gateway: 10.0.0.3/24", GATEWAY],
  ["gateway: { address: 10.0.0.3 }", GATEWAY],
  ["gateway: false", "gateway: 10.0.0.1"],
  ["routes: [{ to: 0.0.0.0, via: 10.0.0.3 }]", GATEWAY],
  ["router: 10.0.0.3", GATEWAY],
  ["gw: 10.0.0.3, gateway: 10.0.0.4", GATEWAY],
  ["gateway: 10.0.0.4, routes: [{ to: default, via: 10.0.0.3 }]", GATEWAY],
  ["routes: [default via 10.0.0.3, default via 10.0.0.4]", GATEWAY],
  [
    "routes: [{ to: default, via: 10.0.0.3, metric: 200 }]",
    "routes: { add: [default via 10.0.0.3 metric 200] }",
  ],
  ["mtu: 9000, routes: [default via 10.0.0.3 dev eth0]", GATEWAY],
  ["to: 10.8.0.0/16, via: 10.0.0.3", ADD],
  ["route: 10.8.0.0/16, gw: 10.0.0.3", ADD],
  ["routes: { add: [10.8.0.0/16] }, via: 10.0.0.3", ADD],
  ["routes: { add: [{ to: 10.8.0.0/16, via: 10.0.0.3, state: absent }] }", REMOVE],
  [`add_routes: [${ROUTE}]`, ADD],
  ["routes: { add: 10.8.0.0/16 }, gw: 10.0.0.3", ADD],
  ["route: ip route add 10.8.0.0/16, gateway: 10.0.0.3", ADD],
  ["route: 10.8.0.0 via 10.0.0.3, netmask: 255.255.0.0", "prefix: 16"],
  ["addresses: { remove: 10.5.0.9 }, netmask: 255.255.0.0", "prefix: 16"],
  ["ens6: { mtu: 1400 }", "mtu: 1400"],
  ["eth0.100: { mtu: 1400 }", "mtu: 1400"],
  ["routes: []", "routes: { add: [10.20.0.0/16 via 10.0.0.1] }"],
  ["netmask: 255.255.240.0, prefix: 24", "prefix: 20"],
  ["netmask: 255.0.255.0", "prefix: 16"],
  ["cidr: 10.0.0.0/20", "prefix: 20"],
  ["subnet: 10.0.0.0/20", "prefix: 20"],
  ["addresses: [10.0.0.7/24]", "addresses: { add: [10.0.0.7/24] }"],
  ["ip: 10.0.0.7, netmask: 255.255.0.0", "addresses: { add: [10.0.0.7/16] }"],
  ["address: [{ ip: 10.0.0.7, prefix-length: 20 }]", "addresses: { add: [10.0.0.7/20] }"],
  ["renumber: { old: 10.5.0.0/24, new: 10.6.0.0/24 }", RENUMBER],
  ["from: 10.5.0.0/24, to: 10.6.0.0/24", RENUMBER],
  ["ethernets: { eth0: { mtu: 1400 } }", "mtu: 1400"],
  ["interfaces: [{ name: eth0, type: ethernet, mtu: 1400 }]", "mtu: 1400"],
] as const;

describe("a change file in another tool's spelling", () => {
  it.each(ACCEPTED)("reads `%s` as `%s`", (written, canonical) => {
    expect(meaningOf(fileWith(written))).toBe(meaningOf(fileWith(canonical)));
  });

  it.each(CORRECTED)("rejects `%s` and suggests the valid `%s`", (written, line) => {
    const answer = answerTo(fileWith(written));
    expect(answer).toContain(`\`${line}\``);
    expect(answer).not.toMatch(/none|vip/);
    expect(answerTo(fileWith(line))).toBe("accepted");
  });

  it.each([
    [fileWith("ip: 10.0.0.7"), "renumber: { a: 10.0.0.7 }"],
    [fileWith("nodes: all, mtu: 9000"), "hosts: role=node"],
    [fileWith("old_gateway: 10.0.0.1"), "gateway: ADDRESS"],
    [fileWith("cluster: c, mtu: 9000"), "hosts: cluster=c"],
    [fileWith("role: router, mtu: 9000"), "hosts: role=router"],
    [fileWith("within: 10.3.0.7/24, prefix: 8"), "within: 10.3.0.0/24"],
    [fileWith("routes: [{ to: default, via: none }]"), "gateway: ADDRESS"],
    [fileWith("routes: [{ to: 10.8.0.0/16, via: 10.0.0.3, mtu: 1400 }]"), "`mtu`"],
    [fileWith("routes: [{ to: 10.8.0.0/16, via: 10.0.0.3, table: 7 }]"), "main table"],
    [fileWith("hosts: 'role=node,cluster=c', mtu: 9000"), "role=node,cluster=c"],
    ["- { hosts: a, mtu: 1400 }", "changes: [{ hosts: a, mtu: 1400 }]"],
    ["hosts: a\nmtu: 1400", "changes: [{ hosts: a, mtu: 1400 }]"],
    ["network: { version: 2, ethernets: { e0: { mtu: 1400 } } }", "link: e0, mtu: 1400"],
    ["changes: { hosts: a, mtu: 1400 }", "version: 1"],
  ])("answers %j with `%s`", (text, fact) => {
    expect(answerTo(text)).toContain(fact);
  });

  it.each(["macaddress", "dhcp6"])("says that `%s` is not supported", (key) => {
    expect(answerTo(fileWith(`network: 10.3.0.0/24, ${key}: x`))).toMatch(/do not support .*--to/);
  });

  it("does not offer `vip` for a mistyped `via`", () => {
    expect(answerTo(fileWith("vi: 10.0.0.3"))).toMatch(/^(?!.*vip).*`gateway`/);
  });

  it("keeps the position of each rewritten value", () => {
    const text = `version: 1\nchanges:\n- host: a\n  mask: /16\n  routes:\n  - default via 10.0.0.3\n  - { to: 10.8.0.0/16, dev: e0 }`;
    const wishes = [
      [4, 3],
      [6, 5],
      [7, 5],
    ].map(([line, column]) => ({ source: { line, column } }));
    expect(parseChange(text, "c.yaml")).toMatchObject({ value: { entries: [{ wishes }] } });
  });

  it("never throws on any mix of known keys and values", async () => {
    const words = [...ACCEPTED, ...CORRECTED].flatMap(([written]) => written.match(/[\w./-]+/g) ?? []);
    const word = fc.constantFrom("constructor", "", ...words);
    const entries = fc.object({ key: word, values: [word, fc.constantFrom(null, 16, true)], maxDepth: 3 });
    await fc.assert(
      fc.property(
        entries,
        (entry) => !answerTo(JSON.stringify({ version: 1, changes: [entry] })).includes("undefined"),
      ),
      { numRuns: 500 },
    );
  });
});
