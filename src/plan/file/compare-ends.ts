import { withoutBondState } from "#formats/iproute2/index.js";
import { sha256OfJson } from "#model/index.js";
import { allGuardedStepsOf } from "./guarded-steps.js";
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
  return parts.flatMap((part) => {
    const [own, theirs] = [sealFacts(one, part), sealFacts(other, part)];
    const lacking = (facts: Sealed, among: Sealed): readonly string[] =>
      [...facts].flatMap(([digest, name]) => (among.has(digest) ? [] : [name]));
    const names = [...new Set([...lacking(own, theirs), ...lacking(theirs, own)])];
    return names.length === 0 ? [] : [{ part, names }];
  });
}

/** The owner of each fact, keyed by the digest of both. */
type Sealed = ReadonlyMap<string, string>;
type Fact = readonly [name: string, ...values: unknown[]];

function sealFacts(plan: PlanFile, part: PlanPart): Sealed {
  // An invariant is named by its reason, whose wording plays no part.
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
  const { network, rules, overlays, unmodelled } = plan;
  // Which addresses are elected follows from the cluster's objects too.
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
  ];
}

/** A fleet's files contain no learnt entries, route options or states of bonds. */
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
