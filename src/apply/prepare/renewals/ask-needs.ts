import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import {
  askAsRoot,
  askResolver,
  type NoAnswer,
  type RootReading,
  type SessionOf,
  TOOL_PATH,
} from "#hosts/probe/index.js";
import { distinctBy, type HostId, ok, type Result } from "#model/index.js";
import { type HeldName, NAME_SEARCH, parseHeldNames } from "./held-names.js";

/** An address of a host. */
export interface NeededAddress {
  readonly link: string;
  readonly ip: string;
  readonly length: number;
  /** It comes from a lease or an advertisement. */
  readonly isGiven: boolean;
}

/** A route of the main table. */
export interface HeldRoute {
  readonly link: string;
  /** A prefix, also for the default route. */
  readonly to: string;
  readonly via: string | null;
  readonly isAdvertised: boolean;
}

/** What a host depends on being told, and what it tells others. */
export interface HostNeeds {
  readonly names: readonly HeldName[];
  /** The global ones. */
  readonly addresses: readonly NeededAddress[];
  readonly routes: readonly HeldRoute[];
  readonly dnsServers: readonly string[];
  readonly search: readonly string[];
  readonly servesDns: boolean;
  readonly servesDhcp: boolean;
  readonly forwards: boolean;
}

const SCRIPT = packagePath("host/read/needs.sh");
const QUESTION_MS = 20_000;

/** Some of the files that name servers are root's, such as those of WireGuard. */
export const NEEDS_READING: RootReading = {
  name: "needs",
  script: () => `${TOOL_PATH}\n${readFileSync(SCRIPT, "utf8")}`,
  fixedWords: NAME_SEARCH,
};

/** Reads a host, and sends no packet. */
export async function askNeeds(sessionOf: SessionOf, host: HostId): Promise<Result<HostNeeds, NoAnswer>> {
  const answer = await askAsRoot(sessionOf, host, NEEDS_READING, { timeoutMs: QUESTION_MS });
  if (!answer.ok) return answer;
  const needs = parseNeeds(answer.value.stdout);
  if (needs.names.length === 0 && !needs.addresses.some(({ isGiven }) => isGiven)) return ok(needs);
  const resolver = await askResolver(sessionOf, host);
  if (resolver.ok) return ok({ ...needs, dnsServers: resolver.value.servers, search: resolver.value.search });
  // Such a host is a bare namespace, which sees the files of the machine around it.
  return resolver.error.hasNone ? ok({ ...needs, names: [] }) : resolver;
}

/** Parses the output of `host/read/needs.sh`, which has no resolver. */
export function parseNeeds(stdout: string): HostNeeds {
  const lines = stdout.split("\n");
  const rows = (kind: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : []));
  const clientWords = rows("client")
    .filter((line) => !line.includes(" -6 "))
    .flatMap((line) => line.split(/ (?:-i|--interface=)?/));
  return {
    names: parseHeldNames(rows("held").map((row) => [row.replace(/ .*/, ""), row.replace(/^\S+ /, "")])),
    addresses: rows("address").flatMap((row) => parseAddress(row, clientWords, rows("route4"))),
    routes: [
      ...rows("route4").flatMap((row) => parseRoute(row, "0.0.0.0/0")),
      ...rows("route6").flatMap((row) => parseRoute(row, "::/0")),
    ],
    dnsServers: [],
    search: [],
    servesDns: rows("serves").includes("0035"),
    servesDhcp: rows("serves").includes("0043"),
    forwards: lines.includes("forwards"),
  };
}

/** An address that is given for ever looks static, except for these flags, or its routes. */
function parseAddress(
  row: string,
  clientWords: readonly string[],
  routes: readonly string[],
): readonly NeededAddress[] {
  const [, link, ip, length] = /^\d+: (\S+)\s+inet6? ([\da-f.:]+)\/(\d+) .*scope global/.exec(row) ?? [];
  if (link === undefined || ip === undefined) return [];
  const isGiven =
    / (dynamic|mngtmpaddr|kernel_ra) /.test(row) ||
    (!ip.includes(":") && clientWords.includes(link)) ||
    routes.some((route) => route.includes(` proto dhcp src ${ip} `));
  return [{ link, ip, length: Number(length), isGiven }];
}

/** busybox shows no protocols, but only an advertised route expires. */
function parseRoute(row: string, everything: string): readonly HeldRoute[] {
  const [first = ""] = row.split(" ");
  const link = / dev (\S+)/.exec(row)?.[1];
  if (link === undefined || !/^(default|[\da-f.:/]+)$/.test(first)) return [];
  const to = first.includes("/") ? first : `${first}/${everything === "::/0" ? 128 : 32}`;
  const via = / via (\S+)/.exec(row)?.[1] ?? null;
  return [
    { link, to: first === "default" ? everything : to, via, isAdvertised: / proto ra | expires /.test(row) },
  ];
}

/** One leased IPv4 address for each link that has any. */
export function listLeased({ addresses }: HostNeeds): readonly NeededAddress[] {
  return distinctBy(
    addresses.filter(({ ip, isGiven }) => isGiven && !ip.includes(":")),
    ({ link }) => link,
  );
}

/** The links with an address or a route from a router advertisement. */
export function listAdvertised({ addresses, routes }: HostNeeds): readonly string[] {
  const given = addresses.filter(({ ip, isGiven }) => isGiven && ip.includes(":"));
  return [
    ...new Set([...given, ...routes.filter(({ isAdvertised }) => isAdvertised)].map(({ link }) => link)),
  ];
}
