import { startOf } from "#formats/reading/index.js";
import {
  type Address,
  compareRoutes,
  DEFAULT_RULES,
  DEFAULT_TABLE,
  type FdbEntry,
  type Host,
  type HostIpv6Route,
  hostId,
  type Link,
  LOCAL_TABLE,
  linkName,
  localRoutes,
  MAIN_TABLE,
  type Neighbour,
  operation,
  type Route,
  type Rule,
  type Sysctls,
} from "#model/index.js";
import { inferProtocols } from "./infer-protocols.js";
import { entryCounter, linkCounter, routeCounter } from "./limits.js";
import { say } from "./messages.js";
import { parsePlainAddresses } from "./plain-address.js";
import { parsePlainNeighbour } from "./plain-neighbour.js";
import { parsePlainRoutes, parsePlainRule } from "./plain-route.js";
import { linesOf } from "./plain-words.js";
import { readAddresses } from "./read-address.js";
import { readIpv6Addresses, readIpv6Hops } from "./read-ipv6.js";
import { findPairs, readLink, surroundingsOf } from "./read-link.js";
import { type Output, readList } from "./read-list.js";
import { readFdb, readNeighbours } from "./read-neighbour.js";
import { readPacketFilter } from "./read-packet-filter.js";
import { readPortVlans } from "./read-port-vlans.js";
import { isIpv6Route, readRoutes } from "./read-route.js";
import { readRouteros } from "./read-routeros.js";
import { readRules } from "./read-rule.js";
import { readSysctls } from "./read-sysctl.js";
import { readWireguard } from "./read-wireguard.js";
import { type FolderReading, readJson, readText } from "./reading.js";
import {
  cniSchema,
  componentsSchema,
  dnsSchema,
  etcdHealthSchema,
  etcdSchema,
  fdbSchema,
  linkSchema,
  listeningSchema,
  neighbourSchema,
  ownersSchema,
  type RawLink,
  resolverSchema,
  routeSchema,
  ruleSchema,
  withoutEmpty,
} from "./schema.js";
import { settleVrfs } from "./settle-vrfs.js";
import { newTableNames, type TableNames } from "./table-names.js";

const LINKS = { kind: "addr", schema: withoutEmpty(linkSchema), parsePlain: parsePlainAddresses };
const ROUTES = { kind: "route", schema: withoutEmpty(routeSchema), parsePlain: parsePlainRoutes };
const RULES = {
  kind: "rule",
  schema: withoutEmpty(ruleSchema),
  parsePlain: lineByLine("rule", parsePlainRule),
};
const NEIGHBOURS = {
  kind: "neigh",
  schema: withoutEmpty(neighbourSchema),
  parsePlain: lineByLine("neigh", parsePlainNeighbour),
};
const PROXIES = { ...NEIGHBOURS, kind: "proxy-neigh" };
const FDB = { kind: "fdb", schema: withoutEmpty(fdbSchema), parsePlain: null };

/** Reads the plain output of `ip OBJECT show` that has one element in each line, in one batch. */
function lineByLine<T>(object: string, parse: (line: string) => T | null): Output<T>["parsePlain"] {
  return (reading, file, text) => {
    const elements: T[] = [];
    for (const { line, source } of linesOf(file, text)) {
      const element = parse(line);
      if (element === null) {
        reading.errors.push(say.badLine(source, `\`ip ${object} show\` output`, line.trim().slice(0, 80)));
        return [];
      }
      elements.push(element);
    }
    return [elements];
  };
}

/** Reads one host's directory. `wired` names its links that wiring.json plugs in. Missing data is unknown, not empty. */
export function readHost(reading: FolderReading, name: string, wired: ReadonlySet<string>): Host {
  const folder = `hosts/${name}`;
  const { links, addresses, raw } = readLinks(reading, folder, wired);
  const tables = newTableNames(reading.notes, startOf(`${folder}/route.json`));
  const { routes, ipv6Routes, ...guessed } = readRouteFile(reading, folder, { tables, addresses });
  const rules = readRuleFile(reading, folder, tables);
  const hasLocal = routes === null || routes.some((route) => route.table === LOCAL_TABLE);
  if (!hasLocal) noteMissingTables(reading, folder, routes, rules);
  const all = hasLocal ? (routes ?? []) : [...routes, ...localRoutes(links, addresses)];
  const settled = settleVrfs({ links, routes: all, rules }, hasLocal);
  const fdb = readFdbFile(reading, folder, links);
  const dns = readJson(reading, `${folder}/dns.json`, dnsSchema);
  return {
    id: hostId(name),
    links: readPortVlans(reading, folder, settled.links),
    addresses,
    routes: [...settled.routes].sort(compareRoutes),
    ...guessed,
    ...(raw.length > 0 && { measuredIpv6: { addresses: readIpv6Addresses(raw), routes: ipv6Routes } }),
    rules: settled.rules,
    neighbours: readNeighbourFiles(reading, folder),
    fdb,
    sysctls: readSysctlFile(reading, folder),
    ...readClusterFiles(reading, folder),
    ...readPacketFilter(reading, folder, raw),
    ...readWireguard(reading, folder),
    ...readOwners(reading, folder),
    ...(dns && { dnsServers: dns.servers }),
    ...readRouteros(reading, folder, links),
    unmodelled: reading.unmodelled,
  };
}

function readLinks(
  reading: FolderReading,
  folder: string,
  wired: ReadonlySet<string>,
): Pick<Host, "links" | "addresses"> & { readonly raw: readonly RawLink[] } {
  const { file, elements, isMissing } = readList(reading, folder, LINKS, {
    convert: (_, batch) => batch,
    count: linkCounter(reading.limits),
  });
  if (isMissing) reading.unmodelled.push(say.missingFile(folder, "addr"));
  if (elements === null) return { links: [...wired].map(unknownLink), addresses: [], raw: [] };
  const source = startOf(file);
  const seen = new Set<string>();
  for (const { ifname, linkinfo } of elements) {
    if (seen.has(ifname)) reading.errors.push(say.duplicateLink(source, ifname));
    seen.add(ifname);
    const df = linkinfo?.info_kind === "vxlan" ? linkinfo.info_data?.df : undefined;
    if (df !== undefined && df !== "unset") reading.notes.push(say.tunnelDf(source, ifname, df));
  }
  reading.inner.push(...findPairs(hostId(folder.slice("hosts/".length)), elements, wired));
  const surroundings = surroundingsOf(elements, wired);
  return {
    links: elements.map((raw) => readLink(raw, surroundings, source)),
    addresses: readAddresses(reading, elements, source),
    raw: elements,
  };
}

/** A link known only from the wiring: all traffic that reaches it is unknown. */
function unknownLink(name: string): Link {
  const type = { kind: "other", name: "unknown" } as const;
  return operation.link({ name: linkName(name), type, isUp: true, hasCarrier: true });
}

interface ReadRoutes extends Pick<Host, "hasGuessedProtocols"> {
  readonly routes: readonly Route[] | null;
  /** null if the file has none at all: a host with IPv6 has at least its local ones. */
  readonly ipv6Routes: readonly HostIpv6Route[] | null;
}

function readRouteFile(
  reading: FolderReading,
  folder: string,
  { tables, addresses }: { readonly tables: TableNames; readonly addresses: readonly Address[] },
): ReadRoutes {
  const ofIpv6: (readonly HostIpv6Route[])[] = [];
  const { file, elements, isMissing } = readList(reading, folder, ROUTES, {
    convert: (own, batch, source) => {
      const some = batch.filter(isIpv6Route);
      if (some.length > 0) ofIpv6.push(some.flatMap(readIpv6Hops));
      return readRoutes(own, batch, { tables, source });
    },
    count: routeCounter(reading.limits),
  });
  if (isMissing) reading.unmodelled.push(say.missingFile(folder, "route"));
  const routes = elements !== null && file.endsWith(".txt") ? inferProtocols(elements, addresses) : elements;
  const ipv6Routes = ofIpv6.length === 0 ? null : ofIpv6.flat();
  return { routes, ipv6Routes, ...(routes !== elements && { hasGuessedProtocols: true }) };
}

function readRuleFile(reading: FolderReading, folder: string, tables: TableNames): readonly Rule[] {
  const { elements, isMissing } = readList(reading, folder, RULES, {
    convert: (own, batch, source) => readRules(own, batch, { tables, source }),
    count: entryCounter(reading.limits),
  });
  if (isMissing) reading.unmodelled.push(say.missingFile(folder, "rule"));
  return elements ?? DEFAULT_RULES;
}

const ALWAYS_THERE: ReadonlySet<number> = new Set([LOCAL_TABLE, MAIN_TABLE, DEFAULT_TABLE]);

/** Without table `local`, `ip route` was not asked for all tables, so those that rules name are unknown too. */
function noteMissingTables(
  reading: FolderReading,
  folder: string,
  routes: readonly Route[],
  rules: readonly Rule[],
): void {
  const shown = new Set(routes.map((route) => route.table));
  const missing = rules.flatMap(({ action }) =>
    action.kind === "lookup" && !ALWAYS_THERE.has(action.table) && !shown.has(action.table)
      ? [action.table]
      : [],
  );
  if (missing.length > 0) {
    reading.unmodelled.push(say.mainTableOnly(startOf(`${folder}/route.json`), [...new Set(missing)]));
  }
}

function readNeighbourFiles(reading: FolderReading, folder: string): readonly Neighbour[] {
  const intake = { convert: readNeighbours, count: entryCounter(reading.limits) };
  const cache = readList(reading, folder, NEIGHBOURS, intake);
  if (cache.isMissing) reading.unmodelled.push(say.missingFile(folder, "neigh"));
  const proxies = readList(reading, folder, PROXIES, intake);
  return [cache, proxies].flatMap(({ elements }) => elements ?? []);
}

function readFdbFile(reading: FolderReading, folder: string, links: readonly Link[]): readonly FdbEntry[] {
  const { elements, isMissing } = readList(reading, folder, FDB, {
    convert: readFdb,
    count: entryCounter(reading.limits),
  });
  const isNeeded = links.some(({ type }) => type.kind === "bridge" || type.kind === "vxlan");
  if (isMissing && isNeeded) reading.unmodelled.push(say.missingFile(folder, "fdb"));
  return elements ?? [];
}

function readSysctlFile(reading: FolderReading, folder: string): Sysctls {
  const file = `${folder}/sysctl.txt`;
  const text = readText(reading, file);
  if (text === "missing") reading.unmodelled.push(say.missingFile(folder, "sysctl"));
  if (text === "missing" || text === null) return new Map();
  if (text.trim() === "") reading.unmodelled.push(say.noSysctls(file));
  return readSysctls(reading, file, text);
}

/** The cluster ports that the host listens on, and the address and health of its etcd member. Each file is optional. */
function readClusterFiles(
  reading: FolderReading,
  folder: string,
): Pick<Host, "listening" | "components" | "cni" | "etcdPeer" | "etcdHealth" | "resolver"> {
  const listening = readJson(reading, `${folder}/listening.json`, listeningSchema);
  const components = readJson(reading, `${folder}/components.json`, componentsSchema);
  const cni = readJson(reading, `${folder}/cni.json`, cniSchema);
  const etcd = readJson(reading, `${folder}/etcd.json`, etcdSchema);
  const resolver = readJson(reading, `${folder}/resolver.json`, resolverSchema);
  const etcdHealth = readJson(reading, `${folder}/etcd-health.json`, etcdHealthSchema);
  return {
    ...(listening && { listening: listening.tcp }),
    ...(components && { components }),
    ...(cni && { cni }),
    ...(etcd && { etcdPeer: etcd.peer }),
    ...(resolver && { resolver }),
    ...(etcdHealth && { etcdHealth }),
  };
}

/** The software that manages parts of this host's network. The file is optional. */
function readOwners(reading: FolderReading, folder: string): Pick<Host, "owners"> {
  const owners = readJson(reading, `${folder}/owners.json`, ownersSchema);
  return owners === null ? {} : { owners };
}
