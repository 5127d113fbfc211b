import { findHostFolders } from "#formats/nixos/index.js";
import { baseName } from "#formats/reading/index.js";
import { bareOperation, cached, formatSource, type Issue } from "#model/index.js";
import { hostPrefix, type Ip } from "#model/ip/index.js";
import { folderOf, type HostCandidate, type Repository, type SkippedFile, skip } from "./candidate.js";
import { findFileHosts } from "./find-files.js";
import { findNixosHosts } from "./find-nixos.js";
import { findRemoteHosts } from "./find-remote.js";
import { homeOf, unusedName, validName } from "./name-files.js";
import { type ReadCandidate, readCandidate } from "./read-candidate.js";

/** What an earlier run, and the operator after it, have decided. */
export interface EarlierChoice {
  /** The hosts in the fleet file, with the paths of their config files. */
  readonly listed: readonly { readonly name: string; readonly paths: readonly string[] }[];
  /** null before the first run. */
  readonly skipped: readonly SkippedFile[] | null;
  /** The hosts that the last run wrote, and that the fleet file does not have any more. */
  readonly deleted: readonly string[];
}

const MOST_HOSTS = 2000;
const ASIDE = /(?:^|[/._-])(?:backups?|docs?|before|new)\b/i;
const BACKUP = /(?:^|\/)[._]?(?:backups?|bak)[\d._-]*\//i;

/** Finds the hosts of a repository, and takes one of each set of alternatives. A host in the fleet file stays, under its name there. */
export function chooseHosts(
  repository: Repository,
  earlier: EarlierChoice,
): { readonly hosts: readonly ReadCandidate[]; readonly skipped: readonly SkippedFile[] } {
  const sightings = [...findNixosHosts(repository), ...findFileHosts(repository)];
  const skipped = sightings.filter((one) => "reason" in one);
  const candidates = sightings.filter((one) => "entries" in one);
  const read = candidates
    .slice(0, MOST_HOSTS)
    .map((one) => ({ ...readCandidate(repository.tree, one), listedAs: listedName(one, earlier) }))
    .sort(
      (a, b) => Number(b.listedAs !== undefined) - Number(a.listedAs !== undefined) || rankOf(a) - rankOf(b),
    );
  const hosts = new Map<string, ReadCandidate>();
  const owners = new Map<Ip, ReadCandidate[]>();
  const copies = new Set(read.filter((host) => host.listedAs === undefined && isBackup(host, read)));
  skipped.push(...[...copies].map((host) => skip(host, "alternative", host.name)));
  for (const host of read.filter((one) => !copies.has(one))) {
    const name = host.listedAs ?? freeName(host, hosts);
    const refusal = findRefusal(host, earlier, hosts, owners);
    if (refusal !== null && host.listedAs === undefined) skipped.push(refusal);
    else if (!hosts.has(name)) {
      hosts.set(name, { ...host, name, ssh: loginOf(host, candidates) });
      for (const ip of ownAddresses(host)) cached(owners, ip, () => []).push({ ...host, name });
    }
  }
  const rivals = read.filter((host) => findSkipped(skipped, host)?.reason === "same-address");
  const elsewhere = [
    ...findOtherSite([...hosts.values()], rivals).map(
      ([host, owner]) => [host, skip(host, "same-address", owner)] as const,
    ),
    ...findRemoteHosts([...hosts.values()]).map((host) => [host, skip(host, "other-site")] as const),
  ];
  for (const [host, why] of elsewhere) {
    const isOld = earlier.skipped === null || findSkipped(earlier.skipped, host) !== undefined;
    if (!isOld || listedName(host, earlier) !== undefined) continue;
    hosts.delete(host.name);
    skipped.push(why);
  }
  return {
    hosts: [...hosts.values()].sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })),
    skipped: [
      ...skipped,
      ...[...hosts.values()].flatMap(skipContainers),
      ...candidates.slice(MOST_HOSTS).map((one) => skip(one, "too-many")),
    ],
  };
}

function isBackup(host: ReadCandidate, all: readonly ReadCandidate[]): boolean {
  return (
    BACKUP.test(host.path) &&
    all.some(({ name, path, legs }) => name === host.name && legs.length > 0 && !BACKUP.test(path))
  );
}

function skipContainers({ path, name, containers = [] }: HostCandidate): readonly SkippedFile[] {
  return containers.map((one) => ({ path, system: `${name}/${one}`, reason: "container" }));
}

function findSkipped(skipped: readonly SkippedFile[] | null, host: HostCandidate): SkippedFile | undefined {
  return skipped?.find(({ path, system = host.name }) => path === host.path && system === host.name);
}

/**
 * If an address is used twice and the host that was kept is no router, those who have it as their gateway are at another site.
 * Returns them with the name of that host. Only NixOS shows in its files whether it forwards.
 */
function findOtherSite(
  hosts: readonly ReadCandidate[],
  rivals: readonly ReadCandidate[],
): readonly (readonly [ReadCandidate, string])[] {
  const contested = new Set(rivals.flatMap(ownAddresses));
  return hosts.flatMap((owner) => {
    const own = ownAddresses(owner).filter((ip) => contested.has(ip));
    if (own.length === 0 || owner.os !== "nixos" || mayForward(owner)) return [];
    return hosts
      .filter(
        (host) =>
          host !== owner &&
          host.legs.some(({ routes }) => routes.some(({ gateway }) => own.includes(gateway))),
      )
      .map((host) => [host, owner.name] as const);
  });
}

function mayForward({ configuration: { steps, issues } }: ReadCandidate): boolean {
  return (
    issues.some(({ code }) => code === "nixos/missing-import") ||
    steps
      .map((step) => bareOperation(step.operation))
      .some((one) => one.kind === "sysctl" && one.key.includes("forward") && one.value !== 0)
  );
}

/** A hive beside a flake deploys the same systems. */
function loginOf({ ssh, name, path }: HostCandidate, all: readonly HostCandidate[]): string | undefined {
  return (
    ssh ??
    all.find((one) => one.ssh !== undefined && one.name === name && folderOf(one.path) === folderOf(path))
      ?.ssh
  );
}

function listedName(host: HostCandidate, { listed }: EarlierChoice): string | undefined {
  const isSame = (path: string): boolean =>
    path === host.path || folderOf(path) === `${host.path}/` || `${path}/` === folderOf(host.path);
  return listed.find(({ name, paths }) => paths.some(isSame) && (!host.isDeclared || name === host.name))
    ?.name;
}

/** Of two alternatives, the one with the lower rank is more likely in use. */
function rankOf(host: ReadCandidate): number {
  if (host.isDeclared) return host.name.length / 100;
  return (
    1 +
    4 * Number(ownAddresses(host).length === 0) +
    2 * Number(ASIDE.test(host.path)) +
    Number(host.home === undefined)
  );
}

/** Hosts may share a single address, such as a virtual one, and those of bridges for their own guests. */
function ownAddresses({ legs }: ReadCandidate): readonly Ip[] {
  return legs
    .filter(({ nics }) => nics.length > 0)
    .flatMap(({ addresses }) =>
      addresses.filter(({ ip, length }, index) => index === 0 || length < hostPrefix(ip).length),
    )
    .map(({ ip }) => ip);
}

function findRefusal(
  host: ReadCandidate,
  { skipped, deleted }: EarlierChoice,
  hosts: ReadonlyMap<string, ReadCandidate>,
  owners: ReadonlyMap<Ip, readonly ReadCandidate[]>,
): SkippedFile | null {
  const before = findSkipped(skipped, host);
  if (before?.reason === "deleted" || deleted.includes(freeName(host, hosts))) return skip(host, "deleted");
  const namesake = hosts.get(host.name);
  if (namesake !== undefined && (namesake.os === "nixos" || (namesake.home ?? namesake.path) === host.home))
    return skip(host, "alternative", host.name);
  // In a host that arrives later, an error or a used address is a mistake for `check` to report.
  const isOld = skipped === null || before !== undefined;
  const owner = ownAddresses(host)
    .flatMap((ip) => owners.get(ip) ?? [])
    .find((one) => !areNeighbours(host, one));
  if (owner !== undefined && isOld) return skip(host, "same-address", owner.name);
  const error = host.configuration.issues.find(
    (issue) => issue.severity === "error" || lacksOwnModule(host, issue),
  );
  if (error === undefined) return needsNoCheck(host, isOld) ? skip(host, "no-address") : null;
  const place = error.source === null ? host.path : formatSource(error.source);
  return isOld ? { ...skip(host, "unreadable"), error: `${place}: ${error.message}` } : null;
}

/** Files without an address describe no host. In a new one, a warning may be the reason that it has none. */
function needsNoCheck({ legs, configuration }: ReadCandidate, isOld: boolean): boolean {
  return legs.length === 0 && (isOld || configuration.issues.every(({ severity }) => severity !== "warning"));
}

/** A flake often keeps the entry of a machine whose directory was deleted. */
function lacksOwnModule(host: ReadCandidate, { unread, source }: Issue): boolean {
  if (!host.isDeclared || unread === undefined || source?.file !== host.path) return false;
  return ownAddresses(host).length === 0 && findHostFolders([unread, `${unread}/default.nix`]).has(host.name);
}

/** Two machines that are kept side by side and use one gateway. An address that both have is a fault for `check` to report. */
function areNeighbours(a: ReadCandidate, b: ReadCandidate): boolean {
  return (
    groupOf(a) !== null &&
    groupOf(a) === groupOf(b) &&
    !mayBeOneMachine(a, b) &&
    gatewaysOf(a).some((ip) => gatewaysOf(b).includes(ip))
  );
}

/** The flake, hive or directory that has the host and its siblings. null for a loose file, whose name may be that of a variant. */
function groupOf({ isDeclared, path, home, os }: HostCandidate): string | null {
  if (isDeclared) return path;
  const own = os === "nixos" ? folderOf(path) : home;
  return own === undefined ? null : folderOf(own.slice(0, -1));
}

/** Without stated host names, `web-bonded` is a variant of `web`, but `web-2` is not. */
function mayBeOneMachine(a: HostCandidate, b: HostCandidate): boolean {
  if (a.hostName && b.hostName) return a.hostName === b.hostName;
  const isVariant = ({ name, path }: HostCandidate, of: HostCandidate): boolean =>
    ASIDE.test(path) || (name.startsWith(of.name) && /^(?:$|[-_.]\D)/.test(name.slice(of.name.length)));
  return isVariant(a, b) || isVariant(b, a);
}

function gatewaysOf(host: ReadCandidate): readonly Ip[] {
  return host.legs
    .flatMap(({ routes }) => routes)
    .filter(({ destination, gateway }) => destination.length === 0 && !ownAddresses(host).includes(gateway))
    .map(({ gateway }) => gateway);
}

/** Hosts of one name in two directories are told apart by the directory above. */
function freeName({ name, home, path }: HostCandidate, taken: ReadonlyMap<string, unknown>): string {
  if (!taken.has(name)) return name;
  const above = baseName(homeOf(home?.slice(0, -1) ?? path).slice(0, -1));
  return unusedName(validName(`${above}-${name}`), taken);
}
