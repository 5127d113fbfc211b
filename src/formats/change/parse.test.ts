import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatSource, type Issue } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { parseChange, type RequestedChange } from "./index.js";

function read(entries: string): RequestedChange {
  const parsed = parseChange(`version: 1\nchanges:\n${entries}`, "c.yaml");
  if (!parsed.ok) throw new Error(parsed.error.map(({ message }) => message).join("\n"));
  return parsed.value;
}

function mistakes(text: string): readonly string[] {
  const parsed = parseChange(text, "c.yaml");
  if (parsed.ok) throw new Error("the text was read");
  return parsed.error.map(line);
}

function mistakesIn(entries: string): readonly string[] {
  return mistakes(`version: 1\nchanges:\n${entries}`);
}

function line({ source, message, hint }: Issue): string {
  return `${source === null ? "" : formatSource(source)} ${message} ${hint}`;
}

describe("parseChange", () => {
  it("reads the host selector: a keyword, a name, or a list of them", () => {
    const [first, second] = read(`  - { hosts: all, prefix: 16 }
  - hosts: [role=node, cluster=prod, segment=main, r5c]
    prefix: 16
`).entries;
    expect(first).toMatchObject({ kind: "hosts", hosts: [{ kind: "all" }] });
    expect(second).toMatchObject({
      hosts: [
        { kind: "role", role: "node" },
        { kind: "cluster", name: "prod" },
        { kind: "segment", name: "main" },
        { kind: "host", name: "r5c", source: { line: 4, column: 52 } },
      ],
    });
  });

  it("reads every request in an entry, removals before additions", () => {
    const [entry] = read(`  - hosts: all
    mtu: 9000
    routes: { add: ["10.20.0.0/16 via 10.0.0.1 onlink metric 5"], remove: [10.1.0.0/16] }
    gateway: 10.0.0.1
    onlink: true
    addresses: { add: [10.0.0.9/16], remove: [10.0.0.8] }
    prefix: 8
    renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }
`).entries;
    const requests = entry?.kind === "hosts" ? entry.wishes : [];
    expect(requests.map(({ kind }) => kind)).toEqual([
      "renumber",
      "prefix",
      "address-remove",
      "address-add",
      "route-remove",
      "gateway",
      "route-add",
      "mtu",
    ]);
    const [, , , , , gateway, route] = requests;
    expect(gateway).toMatchObject({ isOnlink: true });
    expect(route).toMatchObject({ route: { metric: 5, isOnlink: true, link: null } });
  });

  it("reads `link`, `segment` and `within` as the scope on each host", () => {
    const [entry] = read(
      "  - { hosts: all, link: [eth0, eth1], segment: main, within: 10.0.0.0/8, prefix: 16 }\n",
    ).entries;
    const scope = entry?.kind === "hosts" ? entry.scope : null;
    expect(scope).toMatchObject({ links: { names: ["eth0", "eth1"] }, segment: { name: "main" } });
    expect(scope?.within && formatPrefix(scope.within)).toBe("10.0.0.0/8");
  });

  it("reads new addresses host by host, and the backend of a cluster", () => {
    const [hosts, backend] = read(`  - renumber: { a: 10.0.0.7, b: 10.0.0.8/24 }
  - { cluster: home, flannelBackend: host-gw }
`).entries;
    expect(
      hosts?.kind === "renumber-hosts" &&
        hosts.hosts.map((each) => [each.host, formatIp(each.ip), each.length]),
    ).toEqual([
      ["a", "10.0.0.7", null],
      ["b", "10.0.0.8", 24],
    ]);
    expect(backend).toMatchObject({ kind: "backend", cluster: "home", backend: "host-gw" });
  });

  it("reads `gateway: none` as no default route", () => {
    const [entry] = read("  - { hosts: a, gateway: none }\n").entries;
    expect(entry).toMatchObject({ wishes: [{ kind: "gateway", gateway: null, isOnlink: null }] });
  });
});

describe("parseChange: routers without a login", () => {
  const routersIn = (text: string) => read(`  - { hosts: a, prefix: 8 }\nrouters:\n${text}`).routers;

  it("reads what each of them forwards, and where to", () => {
    const [first, second] = routersIn(`  10.7.0.2: { forwards: default }
  10.7.0.3/8: { forwards: [default, 10.9.0.0/16 via 10.7.0.9], answers: false }
`);
    expect(first).toMatchObject({ length: null, answers: true, source: { line: 5, column: 3 } });
    expect(first?.forwards).toMatchObject([{ destination: { length: 0 }, gateway: null }]);
    expect(second).toMatchObject({ length: 8, answers: false });
    const [, vpn] = second?.forwards ?? [];
    expect(vpn?.gateway && [formatPrefix(vpn.destination), formatIp(vpn.gateway)]).toEqual([
      "10.9.0.0/16",
      "10.7.0.9",
    ]);
    expect(vpn?.source).toMatchObject({ line: 6, column: 37 });
  });

  it("returns none if the file lists none", () => {
    expect(read("  - { hosts: a, prefix: 8 }\n").routers).toEqual([]);
  });

  it.each([
    [
      "10.7.0.2: {}",
      "c.yaml:5:3 `forwards` is missing from `routers.10.7.0.2`. Add it, for example `forwards: [default, 10.9.0.0/16]`.",
    ],
    [
      "10.7.0.2: { forwards: [] }",
      "c.yaml:5:25 Expected a list with at least one entry, found an empty list. Write it like `forwards: [default, 10.9.0.0/16]`.",
    ],
    [
      "10.7.0.2: { forwards: 10.9.0.1/16 }",
      "c.yaml:5:25 Expected `default`, a network such as `10.9.0.0/16`, or one with its next hop such as `10.9.0.0/16 via 10.0.0.9`, found `10.9.0.1/16`. Write `forwards: 10.9.0.0/16`.",
    ],
    [
      "10.7.0.2: { forwards: [default, default] }",
      "c.yaml:5:35 `default` is listed twice. Remove one of the two.",
    ],
    [
      "gw2: { forwards: default }",
      "c.yaml:5:3 Invalid key `gw2`: expected an address such as `10.0.0.2` or `fd00::2`, with or without its prefix length. Write it like `routers: { 10.0.0.1: { forwards: default } }`.",
    ],
  ])("reports what was expected for `%s`", (router, expected) => {
    expect(mistakesIn(`  - { hosts: a, prefix: 8 }\nrouters:\n  ${router}`)).toEqual([expected]);
  });
});

describe("parseChange: invalid files", () => {
  it.each([
    [
      "",
      "c.yaml:1:1 The change file is empty. Start with `version: 1` and `changes: [{ hosts: role=node, prefix: 16 }]`.",
    ],
    [
      "version: 1\n",
      "c.yaml:1:1 `changes` is missing from the change file. Add it, for example `changes: [{ hosts: role=node, prefix: 16 }]`.",
    ],
    [
      "version: 1\nchanges: []\n",
      "c.yaml:2:10 Expected a list with at least one entry, found an empty list. Write it like `changes: [{ hosts: role=node, prefix: 16 }]`.",
    ],
    ["version: 0\nchanges: [{ hosts: a, prefix: 1 }]\n", "c.yaml:1:10 Expected `1`, found `0`. Write `1`."],
  ])("reports what was expected for %j", (text, expected) => {
    expect(mistakes(text)).toEqual([expected]);
  });

  it.each([
    ["- { hosts: all, prefx: 8 }", "c.yaml:3:17 Unknown key `prefx`. Did you mean `prefix`?"],
    [
      "- { prefix: 8 }",
      "c.yaml:3:3 This entry has no `hosts`. Add `hosts: all`, `hosts: role=node`, `hosts: segment=NAME` or `hosts: [n1, n2]`.",
    ],
    [
      "- { hosts: all }",
      "c.yaml:3:3 This entry changes nothing. Add one of `renumber`, `prefix`, `addresses`, `gateway`, `gateway6`, `routes`, `mtu`, `vlan`, `bond`, `bridge`, `remove`, `rename`, `network`, `dns`, `sysctls`, `dhcp`, `files`, `activate`, or remove the entry.",
    ],
    [
      "- { hosts: role=nod, prefix: 8 }",
      "c.yaml:3:12 Expected one of the roles `node`, `hypervisor`, `router`, `other`, found `nod`. Did you mean `node`?",
    ],
    [
      "- { hosts: rol=node, prefix: 8 }",
      "c.yaml:3:12 Expected `all`, `role=...`, `cluster=...`, `segment=...`, a host name, or a list of these, found `rol=node`. Did you mean `role`?",
    ],
    [
      "- { hosts: { a: b }, prefix: 8 }",
      "c.yaml:3:12 Expected a string or a list, found a mapping. Write it like `hosts: [n1, n2]`.",
    ],
    [
      "- { hosts: all, prefix: 129 }",
      "c.yaml:3:25 Expected at most 128, found `129`. Write it like `prefix: 16`, or `prefix: 64` for IPv6.",
    ],
    [
      "- { hosts: all, gateway: 10.0.0.1/8 }",
      "c.yaml:3:26 Expected one address as the gateway, found `10.0.0.1/8`. Write `gateway: 10.0.0.1`.",
    ],
    [
      "- { hosts: all, onlink: true, mtu: 9000 }",
      "c.yaml:3:17 `onlink` needs a `gateway` in the same entry. Add `gateway`. For a route, write it like `10.20.0.0/16 via 10.0.0.1 onlink`.",
    ],
    [
      "- { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/16 } }",
      "c.yaml:3:17 Cannot renumber `10.0.0.0/24` to `10.1.0.0/16`: the prefix lengths differ. Use the same length for both, so that each host keeps its host number. To change the length too, write `renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }` and `prefix: 16`.",
    ],
    [
      "- { hosts: all, routes: { add: [10.0.0.0/8 over 10.0.0.1] } }",
      "c.yaml:3:33 Cannot use the route `10.0.0.0/8 over 10.0.0.1`: `over` is not modelled here. Write it like `10.20.0.0/16 via 10.0.0.1`, optionally with `dev eth0`, `metric 100` or `onlink`.",
    ],
    [
      "- { hosts: all, routes: { add: [blackhole 10.0.0.0/8] } }",
      "c.yaml:3:33 Cannot use the route `blackhole 10.0.0.0/8`: change files cannot add `blackhole` routes. Write it like `10.20.0.0/16 via 10.0.0.1`, optionally with `dev eth0`, `metric 100` or `onlink`.",
    ],
    [
      "- { cluster: home }",
      "c.yaml:3:3 This entry has no `flannelBackend`. Add it, for example `flannelBackend: host-gw`.",
    ],
    [
      "- { cluster: home, flannelBackend: hostgw }",
      "c.yaml:3:36 Expected one of `vxlan`, `host-gw`, `wireguard-native`, `none`, found `hostgw`. Did you mean `host-gw`?",
    ],
    [
      "- { cluster: home, flannelBackend: host-gw, mtu: 9000 }",
      "c.yaml:3:45 `mtu` cannot be combined with `flannelBackend`. Move it to a separate entry.",
    ],
    [
      "- { renumber: { a: 10.0.0.7 }, hosts: all }",
      "c.yaml:3:32 `hosts` cannot be combined with a `renumber` that lists hosts. Remove `hosts` from this entry.",
    ],
  ])("reports what was expected for `%s`", (entry, expected) => {
    expect(mistakesIn(entry)).toEqual([expected]);
  });

  it("never throws, whatever the text", async () => {
    const words = fc.constantFrom(
      ..."version: 1|\n|changes:|  - |hosts: all|{|}|[|]|, |prefix: 8|gateway: |none|routes: { add: [|10.0.0.0/8 via 10.0.0.1|renumber: |from: 10.0.0.0/8|cluster: a|flannelBackend: none|routers: {|10.0.0.1: {|forwards: default|__proto__: 1|&a |*a|'".split(
        "|",
      ),
    );
    const texts = fc.oneof(
      fc.string(),
      fc.array(words, { maxLength: 30 }).map((parts) => parts.join("")),
    );
    await fc.assert(fc.property(texts, (text) => typeof parseChange(text, "c.yaml").ok === "boolean"));
  });
});

describe("Text for a host", () => {
  const parse = (line: string) => parseChange(`version: 1\nchanges:\n  - hosts: a\n    ${line}\n`, "c.yaml");

  it.each(["! grep -q bad /etc/x", "!grep bad /etc/x", "[ -e /etc/x ]"])(
    "needs quotes if YAML would alter it: %s",
    (line) => {
      expect(parse(`files: { remove: /etc/x }\n    check: ${line}`)).toMatchObject({
        error: [{ code: "change/wrong-value" }],
      });
      expect(parse(`files: { remove: /etc/x }\n    check: "${line}"`)).toMatchObject({
        value: { entries: [{ checks: [line] }] },
      });
    },
  );

  it("stays `on` for the sysctl that takes this word", () => {
    expect(parse("sysctls: { kernel.printk_devkmsg: on, net.ipv4.ip_forward: on }")).toMatchObject({
      value: { entries: [{ wishes: [{ value: "on" }, { value: "1" }] }] },
    });
  });
});

describe("A mistake in an IPv6 value", () => {
  it.each([
    [
      'renumber: { from: "fd00::/129", to: "fd00:2::/64" }',
      "like `fd00:1::/64`, with a prefix length of at most 128.",
    ],
    ['addresses: { add: ["fd00::2/200"] }', "like `fd00:1::2/64`"],
    ['vlan: { id: 3 }, network: "fd00:::/64"', "like `fd00:1::/64`"],
    ['vlan: { id: 3 }, network: "fd00:3::1/64"', "fd00:3::/64"],
    ['gateway: "fd00::g"', "like `gateway: fe80::1`."],
    ['prefix: "fd00::/640"', "`prefix: 64`"],
    ["prefix: 129", "`prefix: 64`"],
    [
      'routes: { add: ["fd00::/200 via fd00::1"] }',
      "from 0 to 128. Write it like `fd00:20::/64 via fd00::1`",
    ],
  ])("gets a hint for IPv6: %s", (entry, hint) => {
    expect(mistakesIn(`  - { hosts: all, ${entry} }`)).toEqual([expect.stringContaining(hint)]);
  });
});

describe("A change file in a newer format", () => {
  it("gets one message, whatever else it has", () => {
    expect(mistakes("version: 2\nlater: true")).toEqual([expect.stringContaining("upgrade Pointsman")]);
  });
});

it.each(["dhcp: false", "method: auto"])(
  "`%s` under `ipv6` is not offered as a key, where it means IPv4",
  (inner) => {
    const parsed = parseChange(`version: 1\nchanges: [{ hosts: n1, ipv6: { ${inner} } }]\n`, "change.yaml");
    expect(parsed.ok || parsed.error[0]?.hint).toContain("--to");
  },
);
