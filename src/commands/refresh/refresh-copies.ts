import { withSecretsOf } from "#formats/secrets/index.js";
import { chooseConfiguration, copyOf, type HostSurvey, withoutModules } from "#hosts/discover/index.js";
import { type Fleet, type HostId, sha256Of } from "#model/index.js";
import { orFail } from "#output/terminal/index.js";
import { maskedDigest, openFolderTree } from "#workspace/index.js";
import { closeCopies, listPrivateCopies } from "../init/close-copies.js";
import { compareCopies } from "../init/compare-copies.js";
import type { InitFindings } from "../init/findings.js";
import { writeFiles } from "../sync/sync-files.js";
import { updateFindings } from "../sync/update-findings.js";

/** The config files that hosts have now, and the directory in which `init` has copied them. */
export interface SurveyedCopies {
  readonly folder: string;
  readonly surveys: ReadonlyMap<HostId, HostSurvey>;
  /** The digests that the copies had when they were last known to match their hosts. */
  readonly known: InitFindings["digests"];
}

/** The files of hosts that `init` copies: not the /etc/nixos of one whose modules are the operator's own. */
export function keepCopied(
  surveys: SurveyedCopies["surveys"],
  { hosts }: Pick<Fleet, "hosts">,
): SurveyedCopies["surveys"] {
  const kept = new Map(surveys);
  for (const { id, configuration } of hosts) {
    const survey = surveys.get(id);
    const modules = configuration.filter(({ dialect }) => dialect === "nixos");
    const isCopied = modules.some(({ path }) => path.includes(copyOf(id, "/etc/nixos")));
    if (survey !== undefined && modules.length > 0 && !isCopied) kept.set(id, withoutModules(survey));
  }
  return kept;
}

/** The text of each copy as its host has it now; null if the host has lost the file. A file that was not read is left out. */
export function listHostTexts({ surveys, known }: SurveyedCopies): ReadonlyMap<string, string | null> {
  const texts = new Map<string, string | null>();
  for (const [host, { files, unread }] of surveys) {
    const isUnread = (path: string): boolean =>
      unread.some((at) => `${path}/`.startsWith(`${copyOf(host, at)}/`));
    for (const path of Object.keys(known))
      if (path.startsWith(copyOf(host, "/")) && !isUnread(path)) texts.set(path, null);
    for (const [at, text] of files) texts.set(copyOf(host, at), text);
  }
  return texts;
}

/** The copies that were edited here while their hosts' files changed too, so that neither text can replace the other. */
export function findConflicts(copies: SurveyedCopies): readonly string[] {
  const tree = orFail(openFolderTree(copies.folder));
  return [...listHostTexts(copies)].flatMap(([path, text]) => {
    const versions = [copies.known[path] ?? null, text === null ? null : sha256Of(text)];
    const own = maskedDigest(tree, path);
    return own !== null && new Set([own, ...versions]).size === 3 ? [path] : [];
  });
}

/** Config files that have appeared on a host since `init`, and that the fleet file does not lead to. `listed`: its paths. */
export function findUnlisted(
  { surveys, known }: SurveyedCopies,
  listed: readonly string[],
): readonly string[] {
  const isKnown = (place: string): boolean =>
    [...listed, ...Object.keys(known)].some((path) => `${path}/`.startsWith(`${place}/`));
  return [...surveys]
    .flatMap(([host, survey]) => chooseConfiguration(survey).files.map(({ at }) => copyOf(host, at)))
    .filter((place) => !isKnown(place));
}

/** Gives the copies that were not edited the texts of their hosts, as `init` does. Returns the paths that it wrote or removed. */
export async function refreshCopies(copies: SurveyedCopies): Promise<readonly string[]> {
  const { folder, known } = copies;
  const texts = listHostTexts(copies);
  const held = [...texts].flatMap(([path, text]) => (text === null ? [] : [{ path, text }]));
  const comparable = Object.fromEntries(Object.entries(known).filter(([path]) => texts.has(path)));
  const { written, removed } = compareCopies(folder, held, comparable);
  const tree = orFail(openFolderTree(folder));
  // The operator may have put the real values in the place of the marks.
  const withSecrets = written.map(({ path, text }) => {
    const own = tree.read(path) ?? "";
    return { path, text: sha256Of(own) === known[path] ? text : (withSecretsOf(path, own, text) ?? text) };
  });
  const files = [...withSecrets, ...removed.map((path) => ({ path, text: null }))];
  await writeFiles(
    folder,
    files.map((file) => ({ kind: "behind", ...file })),
  );
  closeCopies(folder, listPrivateCopies(copies.surveys));
  const digests = Object.fromEntries(held.map(({ path, text }) => [path, sha256Of(text)]));
  await updateFindings(folder, { digests, states: {} });
  return files.map(({ path }) => path);
}
