import { startOf } from "#formats/reading/index.js";
import {
  compareRoutes,
  DEFAULT_RULES,
  DEFAULT_TABLE,
  EMPTY_IPV6,
  type Host,
  type HostLimits,
  IPV6_NOT_READ,
  type Issue,
  type Link,
  LOCAL_TABLE,
  linkSysctlKey,
  localRoutes,
  MAIN_TABLE,
  type Neighbour,
  type Route,
  type Rule,
  type Source,
  type Sysctls,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { inferProtocols } from "./infer-protocols.js";
import { type Counter, entryCounter, routeCounter } from "./limits.js";
import { say } from "./messages.js";
import { nameProtocols } from "./numeric-names.js";
import { parsePlainNeighbour } from "./plain-neighbour.js";
import { parsePlainRoutes, parsePlainRule } from "./plain-route.js";
import { linesOf } from "./plain-words.js";
import { readAddresses } from "./read-address.js";
import { type Output, readList } from "./read-list.js";
import { readNeighbours } from "./read-neighbour.js";
import { isIpv6Route, readRoutes } from "./read-route.js";
import { readRules } from "./read-rule.js";
import { type BothSysctls, readSysctls } from "./read-sysctl.js";
import { type FolderReading, readText } from "./reading.js";
import {
  neighbourSchema,
  type RawLink,
  type RawNeighbour,
  routeSchema,
  ruleSchema,
  withoutEmpty,
} from "./schema.js";
import { settleVrfs } from "./settle-vrfs.js";
import { newTableNames, type TableNames } from "./table-names.js";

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
const RULES6 = { ...RULES, kind: "rule6" };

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

/** The links of a host, as read from its directory. */
export interface ReadLinks {
  readonly links: readonly Link[];
  readonly raw: readonly RawLink[];
  readonly source: Source;
}

/** One host's directory, with a reading for each family. */
interface Readings {
  readonly folder: string;
  readonly tables: TableNames;
  readonly ipv4: FolderReading;
  /** Its errors only make IPv6 unknown: a full IPv6 routing table must not keep anyone from working on IPv4. */
  readonly ipv6: FolderReading;
}

type Lists = "addresses" | "routes" | "rules" | "neighbours" | "sysctls";

/** What a host has once for each family, and its links with their VRFs settled. */
export function readStacks(
  reading: FolderReading,
  folder: string,
  given: ReadLinks,
): Pick<Host, Lists | "links" | "hasGuessedProtocols" | "ipv6"> {
  const tables = newTableNames(reading.notes, startOf(`${folder}/route.json`));
  const ipv6 = { ...reading, family: IPV6, errors: [], unmodelled: [] };
  const readings = { folder, tables, ipv4: reading, ipv6 };
  const addresses = readAddresses(reading, given.raw, given.source);
  const listed = readMixed(readings, ROUTES, {
    isIpv6: isIpv6Route,
    convert: (own, batch, source) => readRoutes(own, batch, { tables, links: given.links, source }),
    counter: routeCounter,
  });
  const printed = listed.ipv4 && nameProtocols(listed.ipv4);
  const routes = printed && listed.isPlain ? inferProtocols(printed, addresses) : printed;
  const rules = readRuleFile(reading, readings) ?? DEFAULT_RULES;
  const hasLocal = routes === null || routes.some(({ table }) => table === LOCAL_TABLE);
  if (!hasLocal) noteMissingTables(reading, folder, routes, rules);
  const all = hasLocal ? (routes ?? []) : [...routes, ...localRoutes(given.links, addresses)];
  const settled = settleVrfs({ links: given.links, routes: all, rules }, hasLocal);
  const caches = [NEIGHBOURS, PROXIES].map((output) => readMixed(readings, output, OF_NEIGHBOURS));
  const sysctls = readSysctlFile(reading, folder);
  const neighbours = caches.flatMap((cache) => cache.ipv6);
  return {
    ...settled,
    addresses,
    routes: settled.routes.toSorted(compareRoutes),
    ...(routes !== printed && { hasGuessedProtocols: true }),
    neighbours: caches.flatMap((cache) => cache.ipv4 ?? []),
    sysctls: sysctls.ipv4,
    ...readIpv6(readings, given, { listed, neighbours, sysctls: sysctls.ipv6 }),
  };
}

/** How to read a file in which `ip` prints both families. */
interface MixedIntake<Raw, T> {
  readonly isIpv6: (raw: Raw) => boolean;
  readonly convert: (reading: FolderReading, batch: readonly Raw[], source: Source) => readonly T[];
  readonly counter: (limits: HostLimits) => Counter<T>;
}

const OF_NEIGHBOURS: MixedIntake<RawNeighbour, Neighbour> = {
  isIpv6: ({ dst }) => dst.includes(":"),
  convert: readNeighbours,
  counter: entryCounter,
};

interface Mixed<T> {
  /** null if the file is missing or unreadable. */
  readonly ipv4: readonly T[] | null;
  readonly ipv6: readonly T[];
  readonly isPlain: boolean;
}

function readMixed<Raw, T>(
  { folder, ipv4, ipv6 }: Readings,
  output: Output<Raw>,
  { isIpv6, convert, counter }: MixedIntake<Raw, T>,
): Mixed<T> {
  const batches: (readonly T[])[] = [];
  const count = counter(ipv6.limits);
  const { file, elements, isMissing } = readList(ipv4, folder, output, {
    convert: (own, batch, source) => {
      if (ipv6.errors.length === 0) {
        const some = convert(ipv6, batch.filter(isIpv6), source);
        const tooMany = count(some, source.file);
        if (tooMany === null) batches.push(some);
        else ipv6.errors.push(tooMany);
      }
      return convert(
        own,
        batch.filter((raw) => !isIpv6(raw)),
        source,
      );
    },
    count: counter(ipv4.limits),
  });
  if (isMissing && output.kind !== PROXIES.kind) ipv4.unmodelled.push(say.missingFile(folder, output.kind));
  return {
    ipv4: elements,
    ipv6: ipv6.errors.length === 0 ? batches.flat() : [],
    isPlain: file.endsWith(".txt"),
  };
}

function readRuleFile(reading: FolderReading, { folder, tables }: Readings): readonly Rule[] | null {
  const { elements, isMissing } = readList(reading, folder, reading.family === IPV6 ? RULES6 : RULES, {
    convert: (own, batch, source) => readRules(own, batch, { tables, source }),
    count: entryCounter(reading.limits),
  });
  if (isMissing && reading.family !== IPV6) reading.unmodelled.push(say.missingFile(folder, "rule"));
  return elements;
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

function readSysctlFile(reading: FolderReading, folder: string): BothSysctls {
  const file = `${folder}/sysctl.txt`;
  const text = readText(reading, file);
  if (text === "missing") reading.unmodelled.push(say.missingFile(folder, "sysctl"));
  if (text === "missing" || text === null) return { ipv4: new Map(), ipv6: null };
  if (text.trim() === "") reading.unmodelled.push(say.noSysctls(file));
  return readSysctls(reading, file, text);
}

interface Ipv6Parts {
  readonly listed: Mixed<Route>;
  readonly neighbours: readonly Neighbour[];
  readonly sysctls: Sysctls | null;
}

/** Nothing if the files have no trace of IPv6, like the networks in plan files of earlier versions. */
function readIpv6(
  readings: Readings,
  { links, raw, source }: ReadLinks,
  { listed, neighbours, sysctls }: Ipv6Parts,
): Pick<Host, "ipv6"> {
  const { ipv6: reading } = readings;
  const addresses = readAddresses(reading, raw, source);
  const rules = readRuleFile(reading, readings);
  if (rules === null && addresses.length === 0) return {};
  const found = nameProtocols(listed.isPlain ? inferProtocols(listed.ipv6, addresses) : listed.ipv6);
  const settled = settleVrfs({ links, routes: found, rules: rules?.length ? rules : EMPTY_IPV6.rules }, true);
  const routes = settled.routes.toSorted(compareRoutes);
  const hasTables = addresses.every(({ dad }) => dad) || routes.some(({ type }) => type === "local");
  const faults = reading.errors.map((issue): Issue => ({ ...issue, severity: "unmodelled" }));
  for (const issue of faults) reading.notes.push(issue);
  if (rules === null || sysctls === null || !hasTables || faults.length > 0) {
    const wide = addresses.filter(({ scope }) => scope === "global" || scope === "site");
    if (wide.length > 0)
      reading.notes.push(
        say.ipv6(
          source,
          wide.map(({ ip, length }) => `${ip}/${length}`),
        ),
      );
    return { ipv6: { ...EMPTY_IPV6, addresses, routes, unmodelled: [IPV6_NOT_READ] } };
  }
  const { unmodelled } = reading;
  for (const issue of unmodelled) reading.notes.push(issue);
  return {
    ipv6: {
      addresses,
      routes,
      rules: settled.rules,
      neighbours,
      sysctls: withoutLinkMtus(sysctls, links),
      unmodelled,
    },
  };
}

/** `conf.LINK.mtu` follows the link's MTU. It is a setting only where it is lower. */
function withoutLinkMtus(sysctls: Sysctls, links: readonly Link[]): Sysctls {
  const mtus = new Map(links.map(({ name, mtu }) => [linkSysctlKey(name, "mtu"), mtu]));
  return new Map(
    [...sysctls].filter(([key, value]) => !key.endsWith(".mtu") || value < (mtus.get(key) ?? 0)),
  );
}
