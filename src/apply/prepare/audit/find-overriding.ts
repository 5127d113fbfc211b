import { FORMAT_FACTS, type Host } from "#model/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import { holdsAfterBoot, isLoadedAtBoot } from "./at-boot.js";
import { describeFact } from "./describe-differences.js";
import { factOfKey, isAutomaticAddress, subjectOf, wordAfter } from "./fact.js";
import type { HostHistory } from "./history.js";
import type { AuditedChange, HostDifferences } from "./judge-history.js";

/** What a host's files say now. Each is asked only if someone else has changed such a file, and gives null if it cannot be read. */
export interface BootSources {
  /** The host as its network files make it, and their texts by path. */
  readonly readNetwork: () => Promise<{
    readonly booted: Host;
    readonly texts: ReadonlyMap<string, string>;
  } | null>;
  /** Its answer to `network-at-boot`. */
  readonly readSettings: () => Promise<string | null>;
}

const NETWORK_FOLDERS = Object.values(FORMAT_FACTS).flatMap(({ setsInterfaces, directory, mainFile }) =>
  setsInterfaces ? [directory === "/etc/config" ? [] : (directory ?? []), mainFile ?? []].flat() : [],
);

const SETTINGS_FILES = { sysctl: /^\/etc\/sysctl\./, firewall: /^\/etc\/(?:nftables|iptables)/ } as const;

/**
 * A file that someone else has written during the run need not be loaded yet, and may take the change away at the next reload or boot.
 * Returns null, or a clause that says so.
 */
export async function findOverriding(
  found: HostDifferences,
  history: HostHistory,
  sources: BootSources,
): Promise<string | null> {
  const others = found.foreign.flatMap(({ kind, name }) => (kind === "file" ? name : []));
  const own = found.intended.flatMap(({ kind, name }) => (kind === "file" ? name : []));
  const isOfNetwork = (path: string): boolean => NETWORK_FOLDERS.some((folder) => path.startsWith(folder));
  if (own.some(isOfNetwork) && others.some(isOfNetwork)) {
    const paths = others.filter(isOfNetwork);
    const why = describe(paths, await findLostByNetworkFiles(found.intended, paths, history, sources));
    if (why !== null) return why;
  }
  for (const [kind, pattern] of Object.entries(SETTINGS_FILES)) {
    const paths = others.filter((path) => pattern.test(path));
    if (paths.length === 0 || !own.some((path) => pattern.test(path))) continue;
    const answer = await sources.readSettings();
    // Whatever follows from a sysctl, such as its value for each link, is loaded with it.
    const changed = found.intended.filter((fact) => fact.kind === kind);
    const why = describe(
      paths,
      answer === null ? null : changed.filter((fact) => isLoadedAtBoot(answer, fact, fact.to) === false),
    );
    if (why !== null) return why;
  }
  return null;
}

/** The sysctls to which a rollback has given the value of a file that someone else wrote meanwhile. That is their change. */
export async function findLoadedForOthers(
  { stray, foreign }: HostDifferences,
  sources: BootSources,
): Promise<readonly AuditedChange[]> {
  const sysctls = stray.filter(({ kind }) => kind === "sysctl");
  const hasFile = foreign.some(({ kind, name }) => kind === "file" && SETTINGS_FILES.sysctl.test(name));
  const answer = sysctls.length > 0 && hasFile ? await sources.readSettings() : null;
  return sysctls.filter((fact) => answer !== null && isLoadedAtBoot(answer, fact, fact.to) === true);
}

function describe(paths: readonly string[], lost: readonly AuditedChange[] | null): string | null {
  const opening = `something else has changed ${fewQuoted(paths)} during the run`;
  if (lost === null) return `${opening}, and it is not known whether that overrides the change`;
  return lost.length === 0
    ? null
    : `${opening}, so the next boot would not keep the change of ${few(lost.map(describeFact))}`;
}

async function findLostByNetworkFiles(
  intended: readonly AuditedChange[],
  paths: readonly string[],
  { facts }: HostHistory,
  sources: BootSources,
): Promise<readonly AuditedChange[] | null> {
  const read = await sources.readNetwork();
  if (read === null) return null;
  const present = facts.map(([key]) => factOfKey(key));
  // The model of a boot does not compare metrics. If the run has only changed the metric of a route, the old route
  // would seem to come back at boot. So a removed fact does not count while the host has one with the same subject and
  // gateway.
  const hasTwin = (gone: AuditedChange): boolean =>
    present.some(
      (fact) =>
        fact.kind === gone.kind &&
        subjectOf(fact) === subjectOf(gone) &&
        wordAfter(fact.name.split(" "), "via") === wordAfter(gone.name.split(" "), "via"),
    );
  const lost = intended.filter((fact) => {
    const holds = holdsAfterBoot(read.booted, { ...fact, value: fact.to ?? fact.from ?? "" });
    return fact.to === null ? holds === true && (fact.kind === "link" || !hasTwin(fact)) : holds === false;
  });
  if (lost.length > 0) return lost;
  // The model has no DNS settings and few options. A file can override those only for a link that it names, unless it names none.
  const links = [
    ...new Set(present.flatMap(({ kind, link }) => (kind === "link" && link !== "lo" ? link : []))),
  ];
  const unmodelled = intended.filter(
    (fact) => ["resolver", "option"].includes(fact.kind) && fact.from !== null && !isAutomaticAddress(fact),
  );
  const mayOverride = paths.some((path) => {
    const text = read.texts.get(path.slice(1)) ?? "";
    const named = links.filter((link) => text.split(/[^\w.-]+/).includes(link));
    const isDropIn = /\.d\/[^/]+\.conf$/.test(path);
    return unmodelled.some(({ link }) => named.includes(link) || (named.length === 0 && isDropIn));
  });
  return mayOverride ? null : [];
}
