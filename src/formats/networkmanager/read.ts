import { baseName, cutIssues, filesIn, MANY_FILES, rememberFiles, startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  err,
  type HostConfiguration,
  type Issue,
  ok,
  type Result,
} from "#model/index.js";
import { convertProfiles } from "./convert.js";
import { type Keyfile, parseKeyfile } from "./keyfile.js";
import { say } from "./messages.js";
import { parseProfile } from "./parse-profile.js";
import { type ActiveProfile, chooseProfiles } from "./select.js";

/** The keyfiles at a path, and which of them a boot activates. */
export interface Profiles {
  readonly files: readonly Keyfile[];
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
  const { activations, issues } = openProfiles(tree, path);
  const converted = convertProfiles(activations);
  return { ...converted, issues: cutIssues([...issues, ...converted.issues], say.tooMany) };
}

/** Reads the files at a path, and chooses among their profiles. */
export function openProfiles(tree: ConfigurationTree, path: string): Profiles {
  const issues: Issue[] = [];
  const isFolder = tree.read(path) === null;
  const paths = isFolder ? filesIn(tree, path, /./) : [path];
  if (paths.length === 0) issues.push(say.missingFile(startOf(path), path));
  const host = paths.length > MANY_FILES ? tree.host : undefined;
  const parsed = paths.flatMap((file) => {
    const name = baseName(file);
    if (IGNORED.test(name)) {
      issues.push(say.ignoredFile(startOf(file), name));
      return [];
    }
    const text = tree.read(file) ?? "";
    const own = recallFile(host, file, text, () => parseFile(file, text));
    if (!own.ok) issues.push(own.error);
    return own.ok ? own.value : [];
  });
  for (const each of parsed) for (const issue of each.issues) issues.push(issue);
  const [files, profiles] = [parsed.map(({ file }) => file), parsed.flatMap(({ profile }) => profile ?? [])];
  return { files, activations: chooseProfiles(profiles, { host: tree.host, isFolder, issues }), issues };
}

interface ParsedFile {
  readonly file: Keyfile;
  readonly profile: ReturnType<typeof parseProfile>;
  readonly issues: readonly Issue[];
}

const recallFile = rememberFiles<Result<ParsedFile, Issue>>();

function parseFile(path: string, text: string): Result<ParsedFile, Issue> {
  if (text.length > MAX_LENGTH) return err(say.textTooLong(startOf(path), MAX_LENGTH));
  const file = parseKeyfile({ path, text });
  const issues: Issue[] = [];
  return file.ok ? ok({ file: file.value, profile: parseProfile(file.value, issues), issues }) : file;
}
