import { isNamingFile, listNicNames, type NicName } from "#formats/networkd/index.js";
import { originalTree } from "#formats/secrets/index.js";
import type { LinkName } from "#model/index.js";
import { type ConfigurationTree, etcOf, type FleetHost, overlayTree } from "#model/index.js";
import type { OpenedChange } from "./change.js";
import { readFormat } from "./read-configurations.js";
import { findRenamedNics, type RenamedNic } from "./renamed-nics.js";

/** A host's copy of /etc before a change, and after it with the files that the change copies there. */
export interface NameChange {
  readonly host: FleetHost;
  readonly etc: string;
  readonly old: ConfigurationTree;
  readonly tree: ConfigurationTree;
  /** The NICs that a boot renames only after the change. */
  readonly renamed: readonly RenamedNic[];
}

/** What a change does to the names of a host's NICs; null if the host has no copy of /etc. */
export function findNameChange(
  { before, after, requested }: OpenedChange,
  host: FleetHost,
): NameChange | null {
  const etc = etcOf(host);
  if (etc === null || before.tree === null || after.tree === null) return null;
  // Any other file that the config directory has is edited in its own place, which may be outside this copy of /etc.
  const copied = (requested.get(host.id)?.files ?? []).filter(
    ({ at, old }) => at.startsWith("/etc/") && (old === undefined || isNamingFile(at)),
  );
  const texts = new Map(copied.map(({ at, text }) => [at.replace("/etc", etc), text]));
  const [old, tree] = [originalTree(before.tree), overlayTree(originalTree(after.tree), texts)];
  const all = findRenamedNics(host, { tree, etc }, readFormat);
  const known = all.length === 0 ? [] : findRenamedNics(host, { tree: old, etc }, readFormat);
  const isKnown = (one: RenamedNic): boolean =>
    one.isCertain
      ? known.some(({ nic, name, used }) => nic === one.nic && name === one.name && used === one.used)
      : old.read(one.source.file) === tree.read(one.source.file);
  const renamed = all.filter((one) => !isKnown(one));
  return { host, etc, old, tree, renamed };
}

/** Whether a file gives a NIC this name after the change. */
export function isNamedByFile({ host, etc, tree }: NameChange, name: LinkName): boolean {
  const facts = host.configuration[0]?.host;
  return facts !== undefined && listNicNames(tree, etc, facts).some(({ nic }) => nic === name);
}

/** The names that lose the file that gives them. One in the style of the kernel or of systemd.net-naming-scheme(7) may come back by itself. */
export function findEndedNames({ host, etc, old, tree }: NameChange): readonly NicName[] {
  const facts = host.configuration[0]?.host;
  if (facts === undefined) return [];
  const pinned = listNicNames(old, etc, facts).filter(
    ({ nic, name }) => nic === name && !/^(?:eth\d|en[opsxP][\da-f])/.test(nic),
  );
  const kept = pinned.length === 0 ? [] : listNicNames(tree, etc, facts);
  return pinned.filter(({ nic }) => !kept.some((each) => each.nic === nic));
}
