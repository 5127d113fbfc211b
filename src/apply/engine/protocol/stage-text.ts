import { type CommandWords, err, ok, type Result } from "#model/index.js";
import type { GuardedWork, PersistItem } from "../terms/run-program.js";
import type { StepFile } from "../terms/step-files.js";
import { say } from "./messages.js";

/** What the host program reads as its files `persist` and `file-N`. */
export interface StagedPersist {
  readonly persist: string;
  /** By name (`file-1` and so on): the text to write to the item's path. `guarded` lists guarded work. */
  readonly files: ReadonlyMap<string, string>;
}

/** The programs allowed as the first word: the host program refuses any other when it is armed. */
const PROGRAMS: readonly string[] = [
  ...[
    "ip",
    "ip-batch",
    "address-wait",
    "bridge",
    "sysctl",
    "service-stop",
    "service-start",
    "repeat-at-boot",
    "own-address-first",
  ],
  ...[
    "node-settings",
    "node-files",
    "node-restart",
    "node-pods",
    "node-cni",
    "node-flannel",
    "node-backend",
    "node-system",
    "node-unit",
    "start-timeout",
    "reset-connections",
    "lease-renew",
    "lease-gateway",
    "etcd-urls",
    "etcd-hand-over",
    "etcd-certified",
  ],
  ...["kubeadm-snapshot", "kubeadm-certify", "kubeadm-handover", "kubeadm-move", "kubeadm-cluster"],
  ...["cutover-begin", "cutover-end", "address-probe"],
];

/**
 * Writes commands as the host program reads them: one per line, with one TAB between words. A word that cannot be represented (empty,
 * or with a TAB, a line feed or a NUL) returns an error message; the host reads back exactly the words that went in.
 *
 * @example renderCommands([["ip", "link", "set", "e0", "up"]]) // "ip\tlink\tset\te0\tup\n"
 */
export function renderCommands(lines: readonly CommandWords[]): Result<string, string> {
  for (const [index, words] of lines.entries()) {
    if (!PROGRAMS.includes(words[0])) return err(say.unknownProgram(index + 1, PROGRAMS, words[0]));
    // A TAB separates words, and the shell collapses adjacent TABs, so an empty word would vanish.
    const bad = words.find((word) => word === "" || /[\t\n\0]/.test(word));
    if (bad !== undefined) return err(say.unwritableWord(index + 1, bad));
  }
  return ok(lines.map((words) => `${words.join("\t")}\n`).join(""));
}

/** One line of the lists `persist` and `guarded`. */
export interface StagedRow {
  readonly words: readonly string[];
  /** Shell text, which the host program takes as one more word. */
  readonly script?: string;
  /** The file that the line is about. */
  readonly file?: StepFile;
  /** The new text of that file, and the name under which it is staged. */
  readonly upload?: { readonly name: string; readonly text: string };
}

/** Writes what is to be persisted as the host program reads it, with the texts of files apart. */
export function stagePersist(items: readonly PersistItem[], guarded?: GuardedWork): StagedPersist {
  const rows = listStagedRows(items, guarded);
  const uploads = [...rows.persist, ...rows.guarded].flatMap(({ upload }) => upload ?? []);
  const files = new Map(uploads.map(({ name, text }) => [name, text]));
  if (guarded !== undefined) files.set("guarded", rows.guarded.map(renderRow).join(""));
  return { persist: rows.persist.map(renderRow).join(""), files };
}

/**
 * The lines of `persist` and `guarded`. A control character or a backslash of a path becomes a backslash escape: the host program
 * refuses every path with a backslash, so such a path is refused there and means no other one.
 */
export function listStagedRows(
  items: readonly PersistItem[],
  guarded?: GuardedWork,
): Readonly<Record<"persist" | "guarded", readonly StagedRow[]>> {
  let count = 0;
  const nextName = (): string => {
    count += 1;
    return `file-${count}`;
  };
  const persist = items.map((item) => rowOf(item, nextName));
  if (guarded === undefined) return { persist, guarded: [] };
  return {
    persist: [...persist, { words: ["guarded", String(Math.ceil(guarded.timeoutSeconds))] }],
    guarded: [...guardedFiles(guarded, nextName), ...guardedCommands(guarded)],
  };
}

/** A shell reads its input byte by byte, so larger texts are faster in requests of their own. */
const LONGEST_UPLOAD = 16_384;

/** Writes texts by name as the input of one `stage ID all`; null if they must be sent one by one. */
export function renderUpload(texts: readonly (readonly [name: string, text: string])[]): string | null {
  const upload = `${texts.map(([name, text]) => `${name}\t${scriptWord(text)}\n`).join("")}end\n`;
  // Shells drop NUL, and use some other bytes as marks of their own.
  return upload.length <= LONGEST_UPLOAD && /^[\t\n -~]*$/.test(upload) ? upload : null;
}

function renderRow({ words, script }: StagedRow): string {
  return `${words.join("\t")}${script === undefined ? "" : `\t${scriptWord(script)}`}\n`;
}

function guardedFiles({ files }: GuardedWork, nextName: () => string): readonly StagedRow[] {
  return files.map((file, index) => {
    const { path, before = "any", text, mode = "-", owner = "-" } = file;
    const words = [String(index + 1), ...[path, before ?? "-", mode, owner].map(pathWord)];
    if (text === null) return { words: ["file-delete", ...words], file };
    const name = nextName();
    return { words: ["file", ...words, name], file, upload: { name, text } };
  });
}

/** The host runs the commands of each kind in the order of their rows. */
function guardedCommands({ activations, checks }: GuardedWork): readonly StagedRow[] {
  const rowsOf = (kind: "save" | "activate" | "undo" | "confirm"): readonly StagedRow[] =>
    activations.flatMap(({ tool, [kind]: script }, index) =>
      script === undefined ? [] : { words: [kind, String(index + 1), tool], script },
    );
  return [
    ...rowsOf("save"),
    ...rowsOf("activate"),
    ...rowsOf("undo").toReversed(),
    ...rowsOf("confirm"),
    ...checks.map((script, index) => ({ words: ["check", String(index + 1), "command"], script })),
  ];
}

/** For `printf %b`. */
function scriptWord(line: string): string {
  return line.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll("\t", "\\t");
}

function rowOf(item: PersistItem, nextName: () => string): StagedRow {
  switch (item.kind) {
    case "file": {
      const name = nextName();
      const words = [
        "file",
        pathWord(item.path),
        item.before ?? "-",
        name,
        ...(item.isEarly ? ["early"] : []),
      ];
      return { words, file: item, upload: { name, text: item.text } };
    }
    case "file-delete": {
      const early = item.isEarly ? ["none", "early"] : [];
      return { words: ["file-delete", pathWord(item.path), item.before, ...early], file: item };
    }
    case "nixos-system":
      return { words: ["nixos-system", pathWord(item.system)] };
    case "check":
      return { words: ["check", item.platform] };
  }
}

function pathWord(path: string): string {
  const escaped = JSON.stringify(path).slice(1, -1).replaceAll('\\"', '"');
  return escaped === "" ? "\\" : escaped.replaceAll("\u007f", "\\u007f");
}
