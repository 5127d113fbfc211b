import type { Statement } from "#model/filter/index.js";
import {
  type FdbEntry,
  type FilterTable,
  type Host,
  type Issue,
  type LinkType,
  linkName,
  mapHosts,
  type Rule,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { IPV4, IPV6, isIPv6, type Mac, mac } from "#model/ip/index.js";
import { filtersOf } from "./firewall-builder.js";
import { buildHost, buildSnapshot, type HostSketch, ip, type LinkSketch, net } from "./fleet-builder.js";
import { ipv6Operation, runIpv6 } from "./ipv6-builder.js";

/**
 * A snapshot from texts that fit in a table's row: `a: e0 on=lan 10.0.0.1/24; route default via 10.0.0.2; b: e0 on=lan`. A statement
 * belongs to the host named last, at first `a`. Later words about a link add to earlier ones, or override them. If any link has an
 * IPv6 address, the hosts are IPv6 views.
 *
 * - `LINK [ADDRESS[,FLAG]]... [on=SEGMENT [native=VLAN]] [master=LINK] [mac=N|none] [mtu=N] [down] [no-carrier] [noarp]
 *   [active|backup] [pvid=N [untagged=N,N] [tagged=N,N]] [ATTRIBUTE=VALUE]`, and for its type `bridge [aware]`, `bond=MODE`, `dummy`,
 *   `vlan=ID lower=LINK`, `vxlan=ID [local=IP] [lower=LINK] [port=N] [learning]`, `vrf=TABLE` or `other=NAME`
 * - `route ...` and `neigh ...` as in `HostSketch`, `sysctl KEY=VALUE...`, and the arguments of iptables
 * - `rule PRIORITY [not] [from=] [to=] [iif=] [oif=] [mark=] table=N [suppress=N]`, or with `blackhole`, `l3mdev` or `unmodelled`
 * - `fdb N dev=LINK [master=] [vlan=] [dst=] [permanent] [static] [sticky]`
 * - `lease LINK wired|uplink|way-out PREFIX... [metric=N] [tried]`, `issue CODE [forwarding]`, `unread-filter [bridged]`
 * - `chain FAMILY HOOK accept|drop|unknown|mark [dev=LINK]`: an nftables base chain with one unconditional rule
 */
export function fleet(...texts: readonly string[]): Snapshot {
  const said = new Map<string, Words[]>();
  let name = "a";
  for (const statement of texts.join(";").split(";")) {
    const words = statement.split(/\s+/).filter((word) => word !== "");
    if (words[0]?.endsWith(":")) name = words.shift()?.slice(0, -1) ?? name;
    if (words.length > 0) said.set(name, [...(said.get(name) ?? []), words]);
  }
  const isSix = [...said.values()]
    .flatMap((lines) => [...linksIn(lines).values()].flat())
    .some((word) => /:.*\//.test(word));
  const built = buildSnapshot(
    Object.fromEntries([...said].map(([id, lines]) => [id, sketchOf(lines, isSix)])),
  );
  const segments = built.segments.map(({ id, ports }) => ({
    id,
    ports: ports.map((port) => {
      const vlan = numberIn(linksIn(said.get(port.host) ?? []).get(port.link) ?? [], "native");
      return vlan === null ? port : { ...port, vlan };
    }),
  }));
  return mapHosts({ ...built, segments }, (host) => {
    const lines = said.get(host.id) ?? [];
    return withFilters(withLists(isSix ? inIpv6(host, lines) : host, lines), lines);
  });
}

/** A snapshot in which one host has other values for some fields. */
export function changeHost(snapshot: Snapshot, id: string, change: (host: Host) => Partial<Host>): Snapshot {
  return mapHosts(snapshot, (host) => (host.id === id ? { ...host, ...change(host) } : host));
}

/** The address that `mac=N`, `lladdr N` and `fdb N` stand for. 255 is the broadcast address, and 0 a placeholder. */
export function macOf(last: number): Mac {
  if (last === 255) return mac([255, 255, 255, 255, 255, 255]);
  return mac(last === 0 ? [2, 0x70, 0x6d, 0, 0, 0] : [0x52, 0, 0, 0, 0, last]);
}

/** A value that the test data must have. */
export function sure<T>(value: T | null | undefined): T {
  if (value === null || value === undefined) throw new RangeError("the test data has no such value");
  return value;
}

type Words = readonly string[];

function textIn(words: Words, key: string): string | null {
  return words.findLast((word) => word.startsWith(`${key}=`))?.slice(key.length + 1) || null;
}

function readIn<T>(words: Words, key: string, read: (text: string) => T): T | null {
  const text = textIn(words, key);
  return text === null ? null : read(text);
}

function numberIn(words: Words, key: string): number | null {
  return readIn(words, key, Number);
}

function oneIn<const T extends string>(words: Words, ...all: readonly T[]): T | undefined {
  return words.flatMap((word) => all.filter((each) => each === word)).at(-1);
}

function after(lines: readonly Words[], keyword: string): readonly Words[] {
  return lines.filter(([first]) => first === keyword).map((words) => words.slice(1));
}

function linksIn(lines: readonly Words[]): ReadonlyMap<string, Words> {
  const links = new Map<string, Words>();
  for (const [name = "", ...words] of lines)
    if (!/^(?:-.|route|neigh|sysctl|rule|fdb|lease|issue|unread-filter|chain)$/.test(name))
      links.set(name, [...(links.get(name) ?? []), ...words]);
  return links;
}

function sketchOf(lines: readonly Words[], isSix: boolean): HostSketch {
  return {
    links: Object.fromEntries([...linksIn(lines)].map(([name, words]) => [name, readLink(words)])),
    routes: isSix ? [] : after(lines, "route").map((words) => words.join(" ")),
  };
}

function readLink(words: Words): LinkSketch {
  const addresses = words.filter((word) => word.includes("/")).map((word) => word.replaceAll(",", " "));
  const six = addresses.filter((text) => isIPv6(ip(text.replace(/\/.*/, ""))));
  const list = (key: string) => readIn(words, key, (text) => text.split(",").map(Number));
  const attributes = words.filter((word) => /^\w+\.\w+=/.test(word)).map((word) => word.split("="));
  return {
    type: readType(words),
    addresses: addresses.filter((text) => !six.includes(text)),
    isUp: !words.includes("down"),
    hasCarrier: oneIn(words, "down", "no-carrier") === undefined,
    bondState: oneIn(words, "active", "backup"),
    ...(six.length > 0 && { ipv6: six }),
    ...(attributes.length > 0 && { attributes: Object.fromEntries(attributes) }),
    ...readIn(words, "on", (on) => ({ on })),
    ...readIn(words, "master", (master) => ({ master })),
    ...readIn(words, "mtu", (mtu) => ({ mtu: Number(mtu) })),
    ...readIn(words, "mac", (last) => ({ mac: last === "none" ? null : macOf(Number(last)) })),
    ...readIn(words, "pvid", (pvid) => ({
      bridgeVlans: {
        pvid: Number(pvid) || null,
        untagged: list("untagged") ?? [Number(pvid)].filter(Boolean),
        tagged: list("tagged") ?? [],
      },
    })),
  };
}

function readType(words: Words): LinkType {
  if (words.includes("bridge")) return { kind: "bridge", isVlanAware: words.includes("aware") };
  const lower = readIn(words, "lower", linkName);
  const tunnel = {
    local: readIn(words, "local", ip),
    port: numberIn(words, "port") ?? 8472,
    isLearning: words.includes("learning"),
  };
  const typed = (key: string, read: (text: string) => LinkType) => readIn(words, key, read);
  return (
    typed("other", (name) => ({ kind: "other", name: name.replace("_", " ") })) ??
    typed("bond", (mode) => ({ kind: "bond", mode })) ??
    typed("vlan", (id) => ({ kind: "vlan", id: Number(id), lower: sure(lower) })) ??
    typed("vxlan", (id) => ({ kind: "vxlan", id: Number(id), lower, ...tunnel })) ??
    typed("vrf", (table) => ({ kind: "vrf", table: Number(table) })) ?? {
      kind: words.includes("dummy") ? "dummy" : "ethernet",
    }
  );
}

function inIpv6(host: Host, lines: readonly Words[]): Host {
  const view = viewOf(runIpv6(host), IPV6);
  const added = after(lines, "route").map((words) => ipv6Operation(`route ${words.join(" ")}`));
  return {
    ...view,
    routes: [...view.routes, ...added.flatMap((each) => (each.kind === "route-append" ? each.route : []))],
  };
}

function withLists(host: Host, lines: readonly Words[]): Host {
  const links = linksIn(lines);
  const sysctls = after(lines, "sysctl")
    .flat()
    .map((word) => word.split("="));
  const neighbours = after(lines, "neigh").map((words) =>
    words.join(" ").replace(/(?<=lladdr )\d+/, (last) => macOf(Number(last))),
  );
  return {
    ...host,
    links: host.links.map((link) =>
      links.get(link.name)?.includes("noarp") ? { ...link, isNoArp: true } : link,
    ),
    sysctls: new Map(sysctls.map(([key = "", value]) => [key, Number(value)])),
    neighbours: buildHost(host.id, { neighbours }).neighbours,
    rules: [...host.rules, ...after(lines, "rule").map(readRule)],
    fdb: after(lines, "fdb").map(readEntry),
    unmodelled: [...after(lines, "lease").map(readLease), ...after(lines, "issue").map(readIssue)],
  };
}

function readRule(words: Words): Rule {
  const kind = oneIn(words, "blackhole", "l3mdev", "unmodelled");
  const lookup = {
    kind: "lookup",
    table: numberIn(words, "table") ?? 254,
    suppressPrefixLength: numberIn(words, "suppress"),
  } as const;
  const known = kind === "blackhole" || kind === "l3mdev" ? { kind } : lookup;
  return {
    priority: Number(words[0]),
    isInverted: words.includes("not"),
    from: readIn(words, "from", net),
    to: readIn(words, "to", net),
    incoming: readIn(words, "iif", linkName),
    outgoing: readIn(words, "oif", linkName),
    mark: readIn(words, "mark", (value) => ({ value: Number(value), mask: 0xff })),
    action: kind === "unmodelled" ? { kind, text: "goto 9" } : known,
  };
}

function readEntry(words: Words): FdbEntry {
  return {
    mac: macOf(Number(words[0])),
    link: sure(readIn(words, "dev", linkName)),
    master: readIn(words, "master", linkName),
    vlan: numberIn(words, "vlan"),
    remote: readIn(words, "dst", ip),
    isPermanent: oneIn(words, "permanent", "static") !== undefined,
    isStatic: words.includes("static"),
    isSticky: words.includes("sticky"),
  };
}

function readIssue([code = "", ...words]: Words): Issue {
  const concerns = oneIn(words, "forwarding", "lease");
  return {
    code,
    severity: "unmodelled",
    message: code,
    source: null,
    hint: "",
    ...(concerns && { concerns }),
  };
}

function readLease([link = "", ...words]: Words): Issue {
  const metric = numberIn(words, "metric") ?? 100;
  const routes = words
    .filter((word) => word.includes("/"))
    .map((text) => ({ table: 254, destination: net(text), metric }));
  const lease = { link: linkName(link), kind: sure(oneIn(words, "wired", "uplink", "way-out")), routes };
  return {
    ...readIssue(["dhcp", "lease"]),
    lease: words.includes("tried") ? { ...lease, isTried: true } : lease,
  };
}

function withFilters(host: Host, lines: readonly Words[]): Host {
  const [unread] = after(lines, "unread-filter");
  const filter = unread && {
    filter: { issue: readIssue(["unread"]), seesBridged: unread.includes("bridged") },
  };
  const commands = lines.filter(([first]) => first?.startsWith("-")).map((words) => words.join(" "));
  const chains = after(lines, "chain").map(readChain);
  if (commands.length + chains.length === 0) return { ...host, ...filter };
  // Without any rule that acts, the reader gives a host no firewall.
  const rules = commands.length > 0 ? commands : ["-A INPUT -i none -j DROP"];
  const firewall = sure(filtersOf(host, rules, host.isIpv6View ? IPV6 : IPV4).firewall);
  return { ...host, ...filter, firewall: { ...firewall, tables: [...firewall.tables, ...chains] } };
}

function readChain(words: Words): FilterTable {
  const family = sure(oneIn(words, "ip", "bridge", "netdev", "arp"));
  const hook = sure(
    oneIn(words, "ingress", "prerouting", "input", "forward", "output", "postrouting", "egress"),
  );
  const text = sure(oneIn(words, "accept", "drop", "unknown", "mark"));
  const statements: Record<typeof text, Statement> = {
    accept: { kind: "accept" },
    drop: { kind: "drop" },
    unknown: { kind: "unknown", what: `${family} ${hook}` },
    mark: { kind: "set", field: "mark", value: { kind: "constant", value: 1 } },
  };
  const source = { file: "nft", line: 1, column: 1 };
  const chain = { name: hook, rules: [{ text, statements: [statements[text]] }], sourceOf: () => source };
  const links = readIn(words, "dev", (name) => [name]);
  const base = { name: hook, hook, priority: 5, type: "filter", policy: "accept", links, source } as const;
  return {
    backEnd: "nftables",
    family,
    name: family,
    bases: [base],
    chainNames: () => [hook],
    chain: () => chain,
  };
}
