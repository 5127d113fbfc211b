import {
  type ConfigurationEditor,
  configurationFacts,
  type Edit,
  type EditedFile,
  type EditRefusal,
  type FlagEdit,
  familyOfEdit,
  familyOfRoute,
  flagsOf,
  halvesOf,
  isAddressFlag,
  isFlagEdit,
  isItemEdit,
  isSettingEdit,
  type LinkEdit,
  mentionsLink,
  namesOfFlag,
  type SettingEdit,
  splitEdits,
  stepsOf,
  stepsOfLink,
} from "#formats/editing/index.js";
import type { CONFIG_FORMATS } from "#formats/index.js";
import { watchSavedFiles } from "#formats/reading/index.js";
import { maskTree } from "#formats/secrets/index.js";
import {
  addTo,
  bareOperation,
  type ConfigurationFile,
  type ConfigurationTree,
  err,
  type FileTexts,
  type FleetHost,
  type HostConfiguration,
  type HostId,
  hostEntries,
  isDefaultRoute,
  isFromUtf16,
  isNetworkEntry,
  ok,
  overlayTree,
  type Result,
} from "#model/index.js";
import { type FileReader, joinK3sEntries, recordingTree } from "#simulate/boot/index.js";
import { findLeftDown } from "./find-left-down.js";
import { refusal } from "./refusal-messages.js";

/** The edits that one host's files need. */
export interface HostEdits {
  readonly host: FleetHost;
  readonly linkEdits: readonly LinkEdit[];
  /** The texts that `edits` build on: its files after those steps, or after other rewrites that are already checked. */
  readonly linked: FileTexts;
  readonly edits: readonly Edit[];
}

/** Why the files of a host are left as they are. */
export interface HostRefusal extends EditRefusal {
  readonly host: HostId;
}

/** The texts of all edited files, who edited them, and the hosts whose files could not be edited. */
export interface EditedTexts {
  /** null for a deleted file. */
  readonly texts: Map<string, string | null>;
  /** The hosts that asked for each text. */
  readonly editors: Map<string, HostId[]>;
  readonly refusals: HostRefusal[];
}

/** How the files of each config format are read and edited. */
export interface FileTools {
  readonly read: FileReader;
  readonly formats: typeof CONFIG_FORMATS;
}

/** Edits the files of each host, all or nothing per host. A shared file gets one text for all its hosts. */
export function editHosts(
  tree: ConfigurationTree,
  all: readonly HostEdits[],
  { read, formats }: FileTools,
): EditedTexts {
  const edited: EditedTexts = { texts: new Map(), editors: new Map(), refusals: [] };
  const linked = new Map<string, string | null>();
  for (const each of all) {
    const { host } = each;
    const own = overlayTree(tree, each.linked);
    const recording = recordingTree(own);
    const entries = hostEntries(host).map((file) => ({ file, configuration: read(recording, file) }));
    const parts = joinK3sEntries(host, own, entries);
    const fresh = new Map([...each.linked].filter(([path, text]) => linked.get(path) !== text));
    const clash = findConflict(host.id, fresh, edited);
    const result = clash ? err(clash) : editHost(overlayTree(own, edited.texts), each, parts, formats);
    if (result.ok) {
      keep(edited, host.id, new Map([...fresh, ...result.value]), recording.opened);
      for (const [path, text] of fresh) linked.set(path, text);
    } else {
      const alone = editHost(own, each, parts, formats);
      const conflict = alone.ok ? findConflict(host.id, alone.value, edited) : null;
      edited.refusals.push({ host: host.id, ...(conflict ?? result.error) });
    }
  }
  return edited;
}

/** A host whose edit is already present in a shared file counts as one of that file's editors. */
function keep(edited: EditedTexts, host: HostId, texts: FileTexts, opened: ReadonlySet<string>): void {
  for (const [path, text] of texts) edited.texts.set(path, text);
  for (const path of new Set([...texts.keys(), ...opened])) {
    if (edited.texts.has(path)) addTo(edited.editors, path, host);
  }
}

/** An edit that is refused only after other hosts' edits is refused because of them. */
function findConflict(host: HostId, alone: FileTexts, { editors }: EditedTexts): EditRefusal | null {
  const path = [...alone.keys()].find((one) => editors.has(one));
  return path === undefined ? null : refusal.shared(host, editors.get(path) ?? [], path);
}

function editHost(
  tree: ConfigurationTree,
  { host, edits }: HostEdits,
  parts: readonly FilePart[],
  formats: FileTools["formats"],
): Result<FileTexts, EditRefusal> {
  const texts = new Map<string, string | null>();
  const sorted = sortByFile(host, edits, parts);
  if (!sorted.ok) return sorted;
  for (const [{ file }, own] of sorted.value) {
    const result = editFile(overlayTree(tree, texts), file, (given) =>
      formats[file.dialect].edit(given, file.path, own),
    );
    if (!result.ok) return result;
    for (const { path, text } of result.value) {
      const unwritable = refuseEncoding(tree, { path, text });
      if (unwritable !== null) return err(unwritable);
      texts.set(path, text);
    }
  }
  return ok(texts);
}

/** Why an edited text cannot be written back in its file's encoding, or null. */
export function refuseEncoding(tree: ConfigurationTree, { path, text }: EditedFile): EditRefusal | null {
  if (isFromUtf16(tree.read(path))) return refusal.utf16(path);
  const lines = (text ?? tree.read(path) ?? "").split("\n");
  const foreign = lines.findIndex((line) => line.includes(REPLACEMENT_CHARACTER));
  return foreign === -1 ? null : refusal.notUtf8({ file: path, line: foreign + 1, column: 1 });
}

/** An editor writes working files, so it gets the unmasked text. A refusal may quote the text, so it is computed from the masked one. */
export function editFile(
  tree: ConfigurationTree,
  { dialect, path, host }: ConfigurationFile,
  editor: (tree: ConfigurationTree) => ReturnType<ConfigurationEditor>,
): Result<readonly EditedFile[], EditRefusal> {
  const edit = (given: ConfigurationTree): ReturnType<ConfigurationEditor> =>
    editor({ ...watchSavedFiles(given, dialect).tree, host });
  const real = edit(tree);
  if (real.ok) return real;
  const masked = edit(maskTree(tree));
  const { message, hint, source } = masked.ok ? refusal.besideSecret(path) : masked.error;
  return err({ message, hint, source: source ?? { file: path, line: 1, column: 1 } });
}

/** Replaces each byte that is not valid UTF-8: such a text cannot be written back unchanged, and its digest differs from the file's. */
const REPLACEMENT_CHARACTER = "\uFFFD";

function sortByFile(
  host: FleetHost,
  edits: readonly Edit[],
  parts: readonly FilePart[],
): Result<ReadonlyMap<FilePart, readonly Edit[]>, EditRefusal> {
  const sorted = new Map<FilePart, Edit[]>();
  // A new value goes to the file that configures its link, even if the old one is in another.
  const split = (edit: Edit): readonly Edit[] =>
    new Set(halvesOf(edit).map((half) => holdingFile(half, parts))).size > 1 ? halvesOf(edit) : [edit];
  for (const edit of splitEdits(edits, split)) {
    if (isSettingEdit(edit)) {
      for (const [part, share] of shareSetting(edit, parts)) addTo(sorted, part, share);
      continue;
    }
    const part = holdingFile(edit, parts);
    if (part === null) {
      const [cause] = parts.flatMap(({ configuration }) => findLeftDown(configuration, edit.link) ?? []);
      return err(cause === undefined ? refusal.noFile(host.id, edit) : refusal.leftDown(edit, cause));
    }
    addTo(sorted, part, edit);
  }
  return ok(sorted);
}

/** One configuration file of a host, and what it configures on its own. */
interface FilePart {
  readonly file: ConfigurationFile;
  readonly configuration: HostConfiguration;
}

/** The files that take a setting, each with its share. What no file takes is found missing when the host is read again. */
function shareSetting(edit: SettingEdit, parts: readonly FilePart[]): readonly (readonly [FilePart, Edit])[] {
  if (edit.subject === "sysctl") {
    const able = parts.filter(({ configuration }) => configuration.statedSysctls !== undefined);
    const part =
      able.find(({ configuration }) => configuration.statedSysctls?.some(({ key }) => key === edit.key)) ??
      able[0];
    return part === undefined ? [] : [[part, edit]];
  }
  return parts
    .filter(({ file }) => isNetworkEntry(file))
    .flatMap((part): readonly (readonly [FilePart, Edit])[] => {
      if (edit.subject === "dns-renumber") return [[part, edit]];
      const links = edit.to.links.filter(({ link }) => mentionsLink(part.configuration, link));
      return links.length === 0 ? [] : [[part, { ...edit, to: { ...edit.to, links } }]];
    });
}

type Test = (configuration: HostConfiguration) => boolean;

/** The file that an edit belongs to: the one containing the old value, else one that configures the same thing; null if there is none. */
function holdingFile(edit: Edit, parts: readonly FilePart[]): FilePart | null {
  if (isSettingEdit(edit)) return null;
  for (const test of isFlagEdit(edit) ? flagTests(edit) : linkTests(edit)) {
    const found = parts.find(({ configuration }) => test(configuration));
    if (found !== undefined) return found;
  }
  return null;
}

function flagTests({ subject, from }: FlagEdit): readonly Test[] {
  if (isAddressFlag(subject) && from !== null) return [({ k3s }) => namesOfFlag(k3s, subject).includes(from)];
  // The installer of k3s rewrites its unit at each upgrade, so a new flag goes into `config.yaml` if there is one.
  const isInFile: Test = ({ k3s }) => k3s !== null && k3s.start === undefined;
  const isSet: Test = ({ k3s }) => flagsOf(k3s)[subject] !== null;
  // The names in `tls-san` add up, whereas any other flag of the unit overrides the file.
  const first: Test = subject === "tls-san" ? (part) => isInFile(part) && isSet(part) : isSet;
  return [first, isInFile, isSet, ({ k3s }) => k3s !== null];
}

function linkTests(edit: Exclude<Edit, FlagEdit | SettingEdit>): readonly Test[] {
  if (isItemEdit(edit) && edit.from !== null) return [(part) => stepsOf(part, edit, "from").length > 0];
  const { subject, link } = edit;
  const has = (part: HostConfiguration, ...kinds: readonly string[]): boolean =>
    stepsOfLink(part, link).some(({ operation }) => kinds.includes(bareOperation(operation).kind));
  return [
    (part) =>
      subject === "gateway" &&
      configurationFacts(part).routes.some(
        (route) => isDefaultRoute(route) && familyOfRoute(route) === familyOfEdit(edit),
      ),
    (part) => subject === "mtu" && has(part, "link-add", "link-mtu"),
    (part) => has(part, "address-add"),
    (part) =>
      has(part, "link-add", "link-up", "link-mtu", "link-master", "link-set", "link-mac") ||
      part.dynamicLinks.some((dynamic) => dynamic.link === link),
  ];
}
