import type { ConfigurationTree, HostFacts, KnownPort, LinkName, Source } from "#model/index.js";
import { portCandidate } from "./candidate.js";
import { fitsOriginal } from "./link-files.js";
import { readLinkFiles, readNamingRules } from "./udev-files.js";

/** The name that udev gives a NIC at boot because of a file. */
export interface NicName {
  /** Its name now, which may be the same. */
  readonly nic: LinkName;
  readonly name: string;
  readonly source: Source;
  /** False if the file matches by something that is not known, such as `Path=`. */
  readonly isCertain: boolean;
}

/** The files below /etc that can name a NIC, as patterns. */
export const NAMING_FILES = [
  "/etc/systemd/network/*.link",
  "/etc/systemd/network/*.link.d/*.conf",
  "/etc/udev/rules.d/*.rules",
];

/** Whether a path, on a host or in a copy of its /etc, is one of those. */
export function isNamingFile(path: string): boolean {
  return /\.link(?:\.d\/[^/]+)?$|\/udev\/rules\.d\//.test(path);
}

/** The names that `.link` files and udev rules give a host's NICs, whichever program configures them. `etc` is its copy of /etc. */
export function listNicNames(tree: ConfigurationTree, etc: string, host: HostFacts): readonly NicName[] {
  const links = readLinkFiles(tree, etc, host);
  const rules = readNamingRules(tree, etc).filter(({ isComputed }) => !isComputed);
  const placed = new Set(host.ports.flatMap(({ mac }) => mac ?? []));
  const byLinkFile = (port: KnownPort): readonly NicName[] => {
    for (const file of links) {
      const given = file.hasNamePolicy ? null : file.name;
      const answer = fitsOriginal(file, portCandidate(port), placed);
      // Without better knowledge, a file is about the NIC that has its name already.
      const owner = host.ports.find(({ name }) => name === given?.value);
      if (answer === false || (answer === null && (given === null || (owner ?? port) !== port))) continue;
      return given === null
        ? []
        : [{ nic: port.name, name: given.value, source: given.source, isCertain: answer === true }];
    }
    return [];
  };
  // A rule's name wins, because systemd's own rule for `.link` files applies only while there is none (80-net-setup-link.rules).
  return host.ports.flatMap((port) => {
    const rule = rules.findLast(({ mac }) => mac !== null && mac === port.mac);
    return rule === undefined
      ? byLinkFile(port)
      : [{ nic: port.name, name: rule.name, source: rule.source, isCertain: true }];
  });
}

/**
 * The path of a `.link` file that may be about this NIC, and that a new one should not displace: udev applies only the first. Those of
 * installers and packages count only if they do more than name it.
 */
export function findOwnLinkFile(
  tree: ConfigurationTree,
  etc: string,
  host: HostFacts,
  nic: string,
): string | undefined {
  const port = host.ports.find(({ name }) => name === nic);
  if (port === undefined) return undefined;
  const placed = new Set(host.ports.flatMap(({ mac }) => mac ?? []));
  return readLinkFiles(tree, etc, host).find(
    (file) =>
      (file.source.file.startsWith(`${etc}/`) || file.settings.length > 0) &&
      fitsOriginal(file, portCandidate(port), placed) !== false,
  )?.source.file;
}

/** A NIC as its host reports it. */
export interface RunningNic extends KnownPort {
  /** The `.link` file that udev has applied to it; null if it has no record. */
  readonly applied: string | null;
  /** Whether a program has replaced the name that the kernel gave it. */
  readonly isRenamed: boolean;
  /** The name that each word of `NamePolicy=` would give it, as udev has recorded. */
  readonly policyNames: ReadonlyMap<string, string>;
}

/** The file that decides a NIC's name at boot. */
export interface NamingFile {
  readonly path: string;
  /** null if it leaves the name to a policy or to the kernel. */
  readonly name: string | null;
  /** The other keys of a `.link` file; null for a udev rule, which displaces none. */
  readonly settings: readonly string[] | null;
}

/**
 * That file among all of a host's own, which `tree` has from its root. If a file matches by something that is not known, such as
 * `Path=`, udev's record decides, or else whether it gives the NIC's present name or its `next` one.
 */
export function findNamingFile(
  tree: ConfigurationTree,
  host: HostFacts,
  nic: RunningNic,
  next?: string,
): NamingFile | null {
  const isOwn = (name: string | undefined): boolean => name === nic.name || name === (next ?? nic.name);
  const rule = readNamingRules(tree, "etc").findLast(
    ({ mac, name, isComputed }) => !isComputed && (mac === null ? isOwn(name) : mac === nic.mac),
  );
  if (rule !== undefined) return { path: rule.source.file, name: rule.name, settings: null };
  const file = readLinkFiles(tree, "etc", host).find(
    (each) =>
      each.source.file === nic.applied ||
      (fitsOriginal(each, portCandidate(nic), new Set()) ?? isOwn(each.name?.value)),
  );
  if (file === undefined) return null;
  const name = file.hasNamePolicy ? null : (file.name?.value ?? null);
  return { path: file.source.file, name, settings: file.settings };
}

/**
 * The path of a udev rule that computes this NIC's present name, and so wins over any `.link` file. udev does not record which rule has
 * named a NIC. But one has if the name is neither the kernel's nor the one that follows from its `.link` file.
 */
export function findComputingRule(tree: ConfigurationTree, host: HostFacts, nic: RunningNic): string | null {
  const naming = findNamingFile(tree, host, nic);
  const file = readLinkFiles(tree, "etc", host).find(({ source }) => source.file === naming?.path);
  const [ofPolicy] = (file?.policies ?? []).flatMap((policy) => nic.policyNames.get(policy) ?? []);
  const isExplained = !nic.isRenamed || nic.name === (ofPolicy ?? file?.name?.value ?? naming?.name);
  const rule = readNamingRules(tree, "etc").findLast(
    ({ mac, name, isComputed }) =>
      isComputed && (mac === null ? !isExplained && nic.name.startsWith(name) : mac === nic.mac),
  );
  return rule?.source.file ?? null;
}
