import type { ConfigurationEdit, ConfigurationEditor, TextFile } from "#formats/editing/index.js";
import { EDITORS } from "#formats/index.js";
import { watchSavedFiles } from "#formats/reading/index.js";
import { maskTree } from "#formats/secrets/index.js";
import {
  addTo,
  type ConfigurationFile,
  type ConfigurationTree,
  err,
  type FleetHost,
  type HostId,
  isFromUtf16,
  ok,
  type Result,
} from "#model/index.js";
import { type FileReader, joinK3sEntries, overlayTree, recordingTree } from "#simulate/boot/index.js";
import { type FilePart, holdingFile, partOf } from "./holding-file.js";
import { describeEdit, refusal, type Told } from "./messages.js";

/** What one host's files have to say differently. */
export interface HostEdits {
  readonly host: FleetHost;
  readonly edits: readonly ConfigurationEdit[];
  /** Rules of its firewall are edited. */
  readonly hasRuleEdits?: true;
}

/** Why the files of a host are left as they are. */
export interface HostRefusal extends Told {
  readonly host: HostId;
}

/** The texts of all edited files, who edited them, and the hosts whose files could not be edited. */
export interface EditedTexts {
  readonly texts: Map<string, string>;
  /** The hosts that asked for each text. */
  readonly editors: Map<string, HostId[]>;
  readonly refusals: HostRefusal[];
}

/** Edits the files of each host; a host is edited as a whole or not at all. A file of several hosts gets one text for all of them. */
export function editHosts(tree: ConfigurationTree, all: readonly HostEdits[], read: FileReader): EditedTexts {
  const edited: EditedTexts = { texts: new Map(), editors: new Map(), refusals: [] };
  for (const each of all) {
    const recording = recordingTree(tree);
    const entries = each.host.configuration.map((file) => ({ file, configuration: read(recording, file) }));
    const parts = joinK3sEntries(each.host, tree, entries).map((entry) =>
      partOf(entry.file, entry.configuration),
    );
    const result = editHost(overlayTree(tree, edited.texts), each, parts);
    if (result.ok) keep(edited, each.host.id, { texts: result.value, opened: recording.opened });
    else
      edited.refusals.push({
        host: each.host.id,
        ...whyRefused(tree, each, { parts, edited, told: result.error }),
      });
  }
  return edited;
}

/** A host that finds its edit made already in a file that it shares is one of those whose edit it is. */
function keep(
  edited: EditedTexts,
  host: HostId,
  { texts, opened }: { readonly texts: ReadonlyMap<string, string>; readonly opened: ReadonlySet<string> },
): void {
  for (const [path, text] of texts) edited.texts.set(path, text);
  for (const path of new Set([...texts.keys(), ...opened])) {
    if (edited.texts.has(path)) edited.editors.set(path, [...(edited.editors.get(path) ?? []), host]);
  }
}

/** An edit that is refused only after other hosts' edits is refused because of them. */
function whyRefused(
  tree: ConfigurationTree,
  each: HostEdits,
  given: { readonly parts: readonly FilePart[]; readonly edited: EditedTexts; readonly told: Told },
): Told {
  const { parts, edited, told } = given;
  const alone = editHost(tree, each, parts);
  if (!alone.ok) return told;
  const path = [...alone.value.keys()].find((one) => edited.editors.has(one));
  const others = path === undefined ? undefined : edited.editors.get(path);
  return path === undefined || others === undefined ? told : refusal.shared(each.host.id, others, path);
}

function editHost(
  tree: ConfigurationTree,
  { host, edits }: HostEdits,
  parts: readonly FilePart[],
): Result<ReadonlyMap<string, string>, Told> {
  const texts = new Map<string, string>();
  const sorted = sortByFile(host, edits, parts);
  if (!sorted.ok) return sorted;
  for (const [{ file }, own] of sorted.value) {
    const result = editFile(overlayTree(tree, texts), file, own);
    if (!result.ok) return result;
    for (const { path, text } of result.value) {
      if (isFromUtf16(tree.read(path))) return err(refusal.utf16(path));
      const lines = text.split("\n");
      const foreign = lines.findIndex((line) => line.includes(REPLACEMENT_CHARACTER));
      if (foreign !== -1) return err(refusal.notUtf8({ file: path, line: foreign + 1, column: 1 }));
      texts.set(path, text);
    }
  }
  return ok(texts);
}

/** An editor writes working files, so it gets the real text. A refusal may quote that, and is taken from the masked one. */
function editFile(
  tree: ConfigurationTree,
  { dialect, path, host }: ConfigurationFile,
  edits: readonly ConfigurationEdit[],
): Result<readonly TextFile[], Told> {
  const edit = (given: ConfigurationTree): ReturnType<ConfigurationEditor> =>
    EDITORS[dialect]({ ...watchSavedFiles(given, dialect).tree, host }, path, edits);
  const real = edit(tree);
  if (real.ok) return real;
  const masked = edit(maskTree(tree));
  const { message, hint, source } = masked.ok ? refusal.besideSecret(path) : masked.error;
  return err({ message, hint, source: source ?? { file: path, line: 1, column: 1 } });
}

/** Stands for each byte that is no UTF-8: such a text cannot be written back as it was, and its digest is not that of the file. */
const REPLACEMENT_CHARACTER = "\uFFFD";

function sortByFile(
  host: FleetHost,
  edits: readonly ConfigurationEdit[],
  parts: readonly FilePart[],
): Result<ReadonlyMap<FilePart, readonly ConfigurationEdit[]>, Told> {
  const sorted = new Map<FilePart, ConfigurationEdit[]>();
  for (const edit of edits) {
    const part = holdingFile(edit, parts);
    if (part === null) return err(refusal.noFile(host.id, describeEdit(edit)));
    addTo(sorted, part, edit);
  }
  return ok(sorted);
}
