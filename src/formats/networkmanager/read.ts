import { allFilesIn, baseName, cutIssues, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration, Issue, ManagedLink } from "#model/index.js";
import { convertProfiles } from "./convert.js";
import { convertDns } from "./convert-dns.js";
import { type Keyfile, parseKeyfile } from "./keyfile.js";
import { say } from "./messages.js";
import { parseProfile } from "./parse-profile.js";
import type { Profile } from "./profile.js";
import { type ActiveProfile, chooseProfiles } from "./select.js";

/** The keyfiles at a path, and which of them a boot activates. */
export interface Profiles {
  readonly files: readonly Keyfile[];
  readonly profiles: readonly Profile[];
  readonly activations: readonly ActiveProfile[];
  readonly issues: readonly Issue[];
}

const MAX_LENGTH = 1_000_000;
/** Hidden files, backups, temporary files and certificates; nm_keyfile_utils_ignore_filename. */
const IGNORED = /^\.|~$|\.[a-z\d]{6}$|.\.(?:pem|der)$/i;

/**
 * Reads one keyfile, or a directory of them, and returns their effect on a cold boot.
 *
 * @example readNetworkManager(tree, "etc/NetworkManager/system-connections").steps // link-up eth0, address-add 10.0.0.2/24, ...
 */
export function readNetworkManager(tree: ConfigurationTree, path: string): HostConfiguration {
  const { profiles, activations, issues } = openProfiles(tree, path);
  const converted = convertProfiles(activations);
  return {
    ...converted,
    dns: convertDns(profiles, activations),
    issues: cutIssues([...issues, ...converted.issues], say.tooMany),
  };
}

/** The links that a boot activates from the keyfiles at a path, each with its firewalld zone. */
export function readManagedLinks(tree: ConfigurationTree, path: string): readonly ManagedLink[] {
  return openProfiles(tree, path).activations.map(({ link, profile: { zone, source } }) =>
    zone?.value ? { link, zone: zone.value, source: zone.source } : { link, zone: null, source },
  );
}

/** Reads the files at a path, and chooses among their profiles. */
export function openProfiles(tree: ConfigurationTree, path: string): Profiles {
  const issues: Issue[] = [];
  const isFolder = tree.read(path) === null;
  const paths = isFolder ? allFilesIn(tree, path, /./) : [path];
  if (paths.length === 0) issues.push(say.missingFile(startOf(path), path));
  const files = paths.flatMap((file) => {
    const name = baseName(file);
    if (IGNORED.test(name)) {
      issues.push(say.ignoredFile(startOf(file), name));
      return [];
    }
    const text = tree.read(file) ?? "";
    if (text.length > MAX_LENGTH) {
      issues.push(say.textTooLong(startOf(file), MAX_LENGTH));
      return [];
    }
    const parsed = parseKeyfile({ path: file, text });
    if (!parsed.ok) issues.push(parsed.error);
    return parsed.ok ? parsed.value : [];
  });
  const profiles = files.flatMap((file) => parseProfile(file, issues) ?? []);
  return {
    files,
    profiles,
    activations: chooseProfiles(profiles, { host: tree.host, isFolder, issues }),
    issues,
  };
}
