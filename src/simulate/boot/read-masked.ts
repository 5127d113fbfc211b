import { CONFIG_FORMATS } from "#formats/index.js";
import { readOnce, watchSavedFiles } from "#formats/reading/index.js";
import { maskSecrets } from "#formats/secrets/index.js";
import {
  type ConfigFormat,
  type ConfigurationFile,
  type ConfigurationTree,
  cached,
  emptyConfiguration,
  type HostConfiguration,
  type Issue,
} from "#model/index.js";
import { say } from "./messages.js";

/** Reads one entry of a host's configuration. The reader gets masked text, so none of its messages can quote a secret. */
export function readMasked(tree: ConfigurationTree, file: ConfigurationFile): HostConfiguration {
  const texts = new Map<string, string | null>();
  let hasSecrets = false;
  const read = (path: string): string | null => {
    const text = tree.read(path);
    const masked = text === null ? null : maskSecrets(path, text);
    hasSecrets ||= masked !== text;
    return masked;
  };
  const configuration = readSaved({ ...tree, read: (path) => cached(texts, path, read) }, file);
  // Masking keeps the syntax of Nix, and a second evaluation would be slow.
  if (!hasSecrets || file.dialect === "nixos") return configuration;
  const hidden = findHiddenErrors(readSaved(tree, file), configuration);
  return { ...configuration, issues: [...configuration.issues, ...hidden] };
}

/** A platform may reject a file because of the secret itself: a password that is too short, or one that needs quotes. */
function findHiddenErrors(real: HostConfiguration, masked: HostConfiguration): readonly Issue[] {
  const known = new Set(masked.issues.map(placeOf));
  return real.issues
    .filter((issue) => issue.severity === "error" && !known.has(placeOf(issue)))
    .map(say.inSecret);
}

function readSaved(tree: ConfigurationTree, { dialect, path }: ConfigurationFile): HostConfiguration {
  return readWatched(tree, (watched) => readOnce(CONFIG_FORMATS[dialect].read, watched, path), dialect);
}

/** What a reader finds, or only the errors of the files that are not valid text. */
export function readWatched(
  tree: ConfigurationTree,
  read: (tree: ConfigurationTree) => HostConfiguration,
  configFormat?: ConfigFormat,
): HostConfiguration {
  const watched = watchSavedFiles(tree, configFormat);
  const configuration = read(watched.tree);
  const issues = [...watched.errors.values()];
  return issues.length === 0 ? configuration : { ...emptyConfiguration(), issues };
}

function placeOf({ code, source }: Issue): string {
  return `${code} ${source?.file}:${source?.line}`;
}
