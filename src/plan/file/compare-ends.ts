import { hasNoOptions, withoutBondState, withoutOptions } from "#formats/iproute2/index.js";
import { sha256OfJson } from "#model/index.js";
import { allGuardedStepsOf } from "./guarded-steps.js";
import type { HostIpv6 } from "./ipv6-summary.js";
import {
  isOfEarlierVersion,
  lacksVariants,
  listsBareDnsServers,
  withoutNewDnsServers,
  withoutVariants,
} from "./released-plans.js";
import type { PlanFile } from "./schema.js";
import { restoreRules } from "./stored-rules.js";

/** What a plan takes from the files of its fleet: hosts, clusters and operator; invariants; both networks; the list of files to write. */
export type PlanPart = "fleet" | "invariants" | "start" | "target" | "files";

/** A part in which two plans differ, with the affected hosts, keys or paths. */
export interface PartDifference {
  readonly part: PlanPart;
  readonly names: readonly string[];
}

/** Compares what two plan files take from their inputs; steps, proofs and the wording of messages play no part. */
export function comparePlanParts(
  one: PlanFile,
  other: PlanFile,
  parts: readonly PlanPart[],
): readonly PartDifference[] {
  const both = [one, other].every(storesPodNetwork) ? [one, other] : [one, other].map(withoutPodNetwork);
  const listed = both.some(listsBareDnsServers) ? both.map(withoutNewDnsServers) : both;
  const stated = listed.some(lacksVariants) ? listed.map(withoutVariants) : listed;
  const given = stated.some(isOfEarlierVersion) ? stated.map(withoutNewFacts) : stated;
  const attributed = given.some(lacksAttributes) ? given.map(withoutAttributes) : given;
  const plans = storesIpv6(one) === storesIpv6(other) ? attributed : attributed.map(withoutIpv6);
  return parts.flatMap((part) => {
    const [own = new Map(), theirs = new Map()] = plans.map((plan) => sealFacts(plan, part));
    const lacking = (facts: Sealed, among: Sealed): readonly string[] =>
      [...facts].flatMap(([digest, name]) => (among.has(digest) ? [] : [name]));
    const names = [...new Set([...lacking(own, theirs), ...lacking(theirs, own)])];
    return names.length === 0 ? [] : [{ part, names }];
  });
}

const POD_NETWORK_FILE = "/pod-network.json";

/** Earlier versions stored nothing of Calico, Canal or Cilium. */
function storesPodNetwork({ network }: PlanFile): boolean {
  return Object.keys(network.before).some((path) => path.endsWith(POD_NETWORK_FILE));
}

function withoutPodNetwork(plan: PlanFile): PlanFile {
  const strip = (files: PlanFile["network"]["before"]): typeof files =>
    Object.fromEntries(Object.entries(files).filter(([path]) => !path.endsWith(POD_NETWORK_FILE)));
  return { ...plan, network: { before: strip(plan.network.before), after: strip(plan.network.after) } };
}

const NEW_OWNER_KEYS = ["podMtu", "moves", "serversAt"];

/** Older plans lack the Service network, the MTU of pods, and the servers' moves on nodes that keep their address. */
function withoutNewFacts(plan: PlanFile): PlanFile {
  const clusters = plan.clusters.map(({ serviceCidr: _, ...rest }) => rest);
  return mapNetworkFiles({ ...plan, clusters }, (path, content) => {
    if (!path.endsWith("/owners.json") || typeof content !== "object") return content;
    return Object.fromEntries(Object.entries(content ?? {}).filter(([key]) => !NEW_OWNER_KEYS.includes(key)));
  });
}

/** Whether a plan comes from a version that did not store interface attributes. */
function lacksAttributes({ network }: PlanFile): boolean {
  return [network.before, network.after].some((files) =>
    Object.entries(files).some(([path, links]) => isOfLinks(path, links) && links.some(hasNoOptions)),
  );
}

function withoutAttributes(plan: PlanFile): PlanFile {
  return mapNetworkFiles(plan, (path, links) => (isOfLinks(path, links) ? links.map(withoutOptions) : links));
}

/** Earlier versions left IPv6 out of the networks. */
function storesIpv6({ network }: PlanFile): boolean {
  return Object.entries(network.before).some(
    ([path, links]) =>
      path.endsWith("/rule6.json") || (isOfLinks(path, links) && JSON.stringify(links).includes('"inet6"')),
  );
}

function withoutIpv6(plan: PlanFile): PlanFile {
  const notesOf = (end: "before" | "after"): PlanFile["unmodelled"]["before"] =>
    Object.fromEntries(
      Object.entries(plan.unmodelled[end]).map(([host, notes]) => [
        host,
        notes.filter(({ isIpv6 }) => !isIpv6),
      ]),
    );
  const filesOf = (end: "before" | "after"): PlanFile["network"]["before"] =>
    Object.fromEntries(
      Object.entries({ ...plan.network[end], ...restoreRules(plan.rules, end) }).filter(
        ([path]) => !/\/(?:\w+6\.\w+|ip6tables[^/]*)$/.test(path),
      ),
    );
  const { rules: _, ...rest } = plan;
  const [network, unmodelled] = [
    { before: filesOf("before"), after: filesOf("after") },
    { before: notesOf("before"), after: notesOf("after") },
  ];
  return mapNetworkFiles({ ...rest, network, unmodelled }, (_path, content) => ipv4Part(content));
}

/** Of a file of a snapshot, or of a value in one. */
function ipv4Part(content: unknown): unknown {
  if (typeof content === "string")
    return content.replace(/^(?:(?:# )?net\.ipv6|net\.ipv4\.conf\.flannel-v6).*\n/gm, "");
  if (Array.isArray(content))
    return content
      .filter(
        (row) => !(row?.family === "inet6" || row?.pref || /:|flannel-v6/.test(`${row?.dst} ${row?.ifname}`)),
      )
      .map(ipv4Part);
  if (typeof content !== "object" || content === null) return content;
  return Object.fromEntries(
    Object.entries(content).flatMap(([key, value]) =>
      key === "ipv6" || key === "isIpv6First" ? [] : [[key, ipv4Part(value)]],
    ),
  );
}

/** The static addresses and routes that only one end has. Plans of all versions list them. */
function factsOfSummary(each: HostIpv6, end: "before" | "after"): readonly Fact[] {
  const [own = [], other = []] = [each[end], each[end === "before" ? "after" : "before"]].map((settings) =>
    settings.flatMap((one) => {
      if (one.kind === "sysctl") return [];
      return one.kind === "address"
        ? `${one.address}/${one.length} ${one.link}`
        : `${one.destination} ${one.gateway} ${one.link}`;
    }),
  );
  return own.filter((text) => !other.includes(text)).map((text) => [each.host, end, text]);
}

function mapNetworkFiles(plan: PlanFile, edit: (path: string, content: unknown) => unknown): PlanFile {
  const map = (files: PlanFile["network"]["before"]): typeof files =>
    Object.fromEntries(Object.entries(files).map(([path, content]) => [path, edit(path, content)]));
  return { ...plan, network: { before: map(plan.network.before), after: map(plan.network.after) } };
}

function isOfLinks(path: string, content: unknown): content is readonly unknown[] {
  return path.endsWith("/addr.json") && Array.isArray(content);
}

/** The owner of each fact, keyed by the digest of both. */
type Sealed = ReadonlyMap<string, string>;
type Fact = readonly [name: string, ...values: unknown[]];

function sealFacts(plan: PlanFile, part: PlanPart): Sealed {
  // An invariant is named by its reason, and the wording of automatically added ones depends on the release.
  const from = part === "invariants" ? 1 : 0;
  return new Map(factsOf(plan, part).map((fact) => [sha256OfJson(fact.slice(from)), fact[0]]));
}

function factsOf(plan: PlanFile, part: PlanPart): readonly Fact[] {
  switch (part) {
    case "fleet":
      return [
        ["operator", plan.operator],
        ...plan.hosts.map((host): Fact => [host.name, host]),
        ...plan.clusters.map(({ name, servers, agents }): Fact => [name, servers, agents]),
      ];
    case "invariants":
      // If two invariants match the same flow, their order decides.
      return plan.invariants.map(({ why, ...invariant }, place) => [why, place, invariant]);
    case "start":
      // The k3s configuration may set the Service network, so it is known only if the starting files are available.
      return [
        ...factsOfNetwork(plan, "before"),
        ...plan.clusters.map(({ name, serviceCidr = null }): Fact => [name, serviceCidr]),
      ];
    case "target":
      return factsOfNetwork(plan, "after");
    case "files":
      return [
        ...plan.files.map((file): Fact => [file.path, file]),
        // git does not store who may read a file, so another checkout may not know that it is private.
        ...allGuardedStepsOf(plan).map(
          (step): Fact => [
            step.host,
            { ...step, files: step.files.map(({ isPrivate: _, ...file }) => file) },
          ],
        ),
      ];
  }
}

function factsOfNetwork(plan: PlanFile, end: "before" | "after"): readonly Fact[] {
  const { network, rules, overlays, unmodelled, ipv6 = [] } = plan;
  // Which addresses are elected follows from the cluster's objects too, and older plans do not say.
  const files = Object.entries({ ...network[end], ...restoreRules(rules, end) })
    .filter(([path]) => !path.endsWith("/elected.json"))
    .map(([path, content]) => [path, statedPart(path, content)] as const);
  const tables = (overlays?.tables ?? []).map((table) => sha256OfJson(table));
  return [
    ...files.map(([path, content]): Fact => [path.split("/")[1] ?? path, path, content]),
    ...Object.entries(overlays?.[end] ?? {}).map(
      ([host, { table, ...rest }]): Fact => [host, tables[table] ?? null, rest],
    ),
    ...Object.entries(unmodelled[end]).flatMap(([host, notes]) =>
      notes.map(({ message: _, ...note }): Fact => [host, note]),
    ),
    ...(end === "after"
      ? ipv6.flatMap((each) => [...factsOfSummary(each, "before"), ...factsOfSummary(each, "after")])
      : []),
  ];
}

/** A fleet's files contain no learnt entries, route options or states of bonds, and older plans differ in these. */
function statedPart(path: string, entries: unknown): unknown {
  if (!Array.isArray(entries)) return entries;
  if (path.endsWith("/addr.json")) return entries.map(withoutBondState);
  if (path.endsWith("/route.json"))
    return entries.map((route) => (route?.metrics === undefined ? route : withoutMetrics(route)));
  return path.endsWith("/neigh.json")
    ? entries.filter((entry) => /"(PERMANENT|NOARP)"|"proxy"/.test(JSON.stringify(entry)))
    : entries;
}

function withoutMetrics({ metrics: _, ...route }: { readonly metrics: unknown }): unknown {
  return route;
}
