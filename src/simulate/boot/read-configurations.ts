import { mentionsLink } from "#formats/editing/index.js";
import { readFirewalld } from "#formats/firewalld/index.js";
import { deviceConfiguration } from "#formats/fleet/index.js";
import { sayOfRules } from "#formats/netfilter/index.js";
import { readManagedLinks } from "#formats/networkmanager/index.js";
import { type KeptReading, recallReading } from "#formats/reading/index.js";
import { readUfw } from "#formats/ufw/index.js";
import { readUnsupported } from "#formats/unsupported/index.js";
import { readWgQuick } from "#formats/wg-quick/index.js";
import {
  attempt,
  bareOperation,
  type ConfigurationFile,
  type ConfigurationTree,
  emptyConfiguration,
  err,
  etcOf,
  type Failure,
  type Fleet,
  type FleetHost,
  FORMAT_FACTS,
  groupBy,
  HOST_LIMITS,
  type HostConfiguration,
  type HostId,
  hostEntries,
  type LinkName,
  linkOfSysctl,
  type ManagedLink,
  memoized,
  mergeConfigurations,
  ok,
  type Result,
} from "#model/index.js";
import { joinK3sEntries } from "./k3s-entries.js";
import { say } from "./messages.js";
import { readMasked, readWatched } from "./read-masked.js";
import { recordingTree } from "./recording-tree.js";
import { readRenames } from "./renamed-nics.js";
import { withDeclarationHint } from "./unread-modules.js";

/**
 * Reads every host's configuration files from a config directory. Fails if a file or directory that the fleet names is missing, because
 * no result for its host would be reliable.
 */
export function readHosts(
  fleet: Fleet,
  tree: ConfigurationTree,
  readFile: FileReader,
): Result<ReadonlyMap<HostId, HostConfiguration>, Failure> {
  return attempt(() => {
    const read = new Map<HostId, HostConfiguration>();
    for (const host of fleet.hosts) {
      const missing = host.configuration.find((file) => isMissing(tree, file));
      if (missing !== undefined) return err(say.missingConfiguration(host.id, missing));
      const configuration = readHost(host, tree, readFile);
      const excess = findExcess(host, configuration);
      if (excess !== null) return err(excess);
      read.set(
        host.id,
        lacksAddress(host, configuration)
          ? { ...configuration, issues: [say.noAddress(host)] }
          : configuration,
      );
    }
    return ok(withDeclarationHint(fleet, read));
  });
}

/** Whether files for the host's interfaces give it no address, and no issue explains why. A host that only bridges needs none. */
function lacksAddress(host: FleetHost, { steps, dynamicLinks, issues }: HostConfiguration): boolean {
  return (
    issues.length + dynamicLinks.length === 0 &&
    host.configuration.some(({ dialect }) => FORMAT_FACTS[dialect].setsInterfaces) &&
    !steps.some((step) => {
      const operation = bareOperation(step.operation);
      return operation.kind === "address-add"
        ? operation.address.scope !== "host"
        : operation.kind === "link-master";
    })
  );
}

/** Links that the files create are counted separately from those that they only bring up. */
function findExcess(host: FleetHost, { steps }: HostConfiguration): Failure | null {
  const { links, routes } = HOST_LIMITS;
  if (steps.length <= links) return null;
  const operations = steps.map(({ operation }) => bareOperation(operation));
  const made = new Set(operations.flatMap((each) => (each.kind === "link-add" ? [each.link.name] : [])));
  const others = new Set(
    operations.flatMap((each) => (each.kind === "link-up" && !made.has(each.link) ? [each.link] : [])),
  );
  if (Math.max(made.size, others.size) > links) return say.tooManyLinks(host, links);
  return operations.filter((each) => "route" in each).length > routes
    ? say.tooManyRoutes(host, routes)
    : null;
}

/** Reads one configuration file of a host, or a directory given instead. */
export type FileReader = (tree: ConfigurationTree, file: ConfigurationFile) => HostConfiguration;

/** All files of one host as one configuration. */
export function readHost(host: FleetHost, tree: ConfigurationTree, readFile: FileReader): HostConfiguration {
  if (host.device !== undefined) return deviceConfiguration(host.device, host.source);
  if (host.configuration.length === 0) {
    return { ...emptyConfiguration(), issues: [say.noConfiguration(host)] };
  }
  const files = host.configuration.filter((file) => !isReadWithAnother(file, host));
  const renames = readRenames(host, tree, readFile);
  const entries = files.map((file) => ({
    file,
    configuration: isOfGuest(file, host)
      ? { ...emptyConfiguration(), issues: [sayOfRules.ofGuest(file.source, file.path)] }
      : readFile(renames.tree, file),
  }));
  const listed = joinK3sEntries(host, tree, entries).map(({ configuration }) => configuration);
  // These start before the network.
  const firewalls = [readWatched(tree, (files) => readUfw(host, files)), readFirewalldOnce(host, tree)];
  const network = mergeConfigurations([
    ...firewalls,
    ...listed,
    readUnlisted(host, tree),
    renames.configuration,
  ]);
  const sysctls = hostEntries(host).find(({ dialect }) => dialect === "sysctl");
  return sysctls === undefined ? network : withSysctls(network, readFile(tree, sysctls));
}

/** An IP set may have many thousands of entries, and most changes leave it alone. */
export function readFirewalldOnce(host: FleetHost, tree: ConfigurationTree): HostConfiguration {
  const read = (files: ConfigurationTree): HostConfiguration =>
    readFirewalld(host, files, () => listManagedLinks(host, files));
  return recallReading(readingsOf(host), tree, (asked) => readWatched(asked, read));
}

function listManagedLinks({ configuration }: FleetHost, tree: ConfigurationTree): readonly ManagedLink[] {
  return configuration.flatMap(({ dialect, path, host }) =>
    dialect === "networkmanager" ? readManagedLinks({ ...tree, host }, path) : [],
  );
}

/** The files of other programs in the host's copy of /etc, which need no line in the fleet file. */
function readUnlisted(host: FleetHost, tree: ConfigurationTree): HostConfiguration {
  const etc = etcOf(host);
  if (etc === null) return emptyConfiguration();
  const tunnels = readWatched(tree, (files) => readWgQuick(files, etc, host.id));
  return { ...tunnels, issues: [...tunnels.issues, ...readUnsupported(tree, etc)] };
}

/**
 * Host-wide keys are set before the network starts, and those of an interface only if it appears; sysctl.d(5). Those of IPv6 come before
 * its addresses, since they decide whether it may have any.
 */
function withSysctls(
  network: HostConfiguration,
  { steps, statedSysctls = [], issues }: HostConfiguration,
): HostConfiguration {
  const all = [...network.steps];
  // OpenWrt's first steps stand for its stock sysctl file, which the others override.
  const behind = (link: LinkName | null): number => {
    let at =
      all.findIndex(({ operation }) => operation.kind === "link-add" && operation.link.name === link) + 1;
    while (all[at]?.unit === "sysctl") at += 1;
    return at;
  };
  const byLink = groupBy(steps, (step) => {
    const operation = bareOperation(step.operation);
    return operation.kind === "sysctl" ? linkOfSysctl(operation.key) : null;
  });
  all.splice(behind(null), 0, ...(byLink.get(null) ?? []));
  for (const [link, own] of byLink) {
    if (link === null || (link !== "lo" && !mentionsLink(network, link))) continue;
    for (const step of own) all.splice(step.operation.kind === "ipv6" ? behind(link) : all.length, 0, step);
  }
  return { ...network, steps: all, statedSysctls, issues: [...network.issues, ...issues] };
}

/** `cluster.fw` is read as part of `host.fw` or a guest's file. */
function isReadWithAnother(file: ConfigurationFile, { configuration }: FleetHost): boolean {
  const isShared = ({ path }: ConfigurationFile): boolean => path.endsWith("cluster.fw");
  return isShared(file) && configuration.some((other) => other.dialect === "proxmox" && !isShared(other));
}

function isOfGuest({ dialect, path }: ConfigurationFile, { os, role }: FleetHost): boolean {
  return dialect === "proxmox" && /\d\.fw$/.test(path) && (os === "proxmox" || role === "hypervisor");
}

function isMissing(tree: ConfigurationTree, { path }: ConfigurationFile): boolean {
  return tree.read(path) === null && tree.list(path).length === 0;
}

/** Reads a file in any config format from its text alone. */
export const readFormat: FileReader = (tree, file) =>
  recallReading(readingsOf(file), { ...tree, host: file.host }, (asked) => readMasked(asked, file));

const readingsOf = memoized((_owner: ConfigurationFile | FleetHost): KeptReading[] => []);

/** The files that an entry of a host's configuration reads. */
export function filesOfEntry(tree: ConfigurationTree, entry: ConfigurationFile): readonly string[] {
  const recording = recordingTree(tree);
  readFormat(recording, entry);
  return [...recording.opened];
}
