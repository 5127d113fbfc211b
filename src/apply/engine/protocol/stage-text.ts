import { type CommandWords, err, ok, type Result } from "#model/index.js";
import type { GuardedWork, PersistItem } from "../terms/run-program.js";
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
  ],
  ...[
    "node-settings",
    "node-files",
    "node-restart",
    "node-pods",
    "node-cni",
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
  ...["kubeadm-snapshot", "kubeadm-certify", "kubeadm-move", "kubeadm-cluster"],
  ...["cutover-begin", "cutover-end"],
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

/**
 * Writes what is to be persisted as the host program reads it, with the texts of files apart. A control character or a backslash of a path
 * becomes a backslash escape: the host program refuses every path with a backslash, so such a path is refused there and means no other one.
 */
export function stagePersist(items: readonly PersistItem[], guarded?: GuardedWork): StagedPersist {
  const files = new Map<string, string>();
  const lines = items.map((item) => {
    if (item.kind !== "file") return `${lineOf(item)}\n`;
    const name = `file-${files.size + 1}`;
    files.set(name, item.text);
    return `file\t${pathWord(item.path)}\t${item.before ?? "-"}\t${name}${item.isEarly ? "\tearly" : ""}\n`;
  });
  if (guarded !== undefined) {
    const rows = [...guardedFiles(guarded, files), ...guardedCommands(guarded)];
    files.set("guarded", rows.map((words) => `${words.join("\t")}\n`).join(""));
    lines.push(`guarded\t${Math.ceil(guarded.timeoutSeconds)}\n`);
  }
  return { persist: lines.join(""), files };
}

/** A shell reads its input byte by byte, so larger texts are faster in requests of their own. */
const LONGEST_UPLOAD = 16_384;

/** Writes texts by name as the input of one `stage ID all`; null if they must be sent one by one. */
export function renderUpload(texts: readonly (readonly [name: string, text: string])[]): string | null {
  const upload = `${texts.map(([name, text]) => `${name}\t${scriptWord(text)}\n`).join("")}end\n`;
  // Shells drop NUL, and use some other bytes as marks of their own.
  return upload.length <= LONGEST_UPLOAD && /^[\t\n -~]*$/.test(upload) ? upload : null;
}

type Row = readonly (string | number)[];

/** Adds the new contents to `texts`. */
function guardedFiles({ files }: GuardedWork, texts: Map<string, string>): readonly Row[] {
  return files.map(({ path, before = "any", text, mode = "-", owner = "-" }, index) => {
    const words = [index + 1, ...[path, before ?? "-", mode, owner].map(pathWord)];
    if (text === null) return ["file-delete", ...words];
    const name = `file-${texts.size + 1}`;
    texts.set(name, text);
    return ["file", ...words, name];
  });
}

/** The host runs the commands of each kind in the order of their rows. */
function guardedCommands({ activations, checks }: GuardedWork): readonly Row[] {
  const rowsOf = (kind: "save" | "activate" | "undo" | "confirm"): readonly Row[] =>
    activations.flatMap(({ tool, [kind]: line }, index) =>
      line === undefined ? [] : [[kind, index + 1, tool, scriptWord(line)]],
    );
  return [
    ...rowsOf("save"),
    ...rowsOf("activate"),
    ...rowsOf("undo").toReversed(),
    ...rowsOf("confirm"),
    ...checks.map((line, index) => ["check", index + 1, "command", scriptWord(line)]),
  ];
}

/** For `printf %b`. */
function scriptWord(line: string): string {
  return line.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll("\t", "\\t");
}

function lineOf(item: Exclude<PersistItem, { kind: "file" }>): string {
  switch (item.kind) {
    case "file-delete":
      return `file-delete\t${pathWord(item.path)}\t${item.before}${item.isEarly ? "\tnone\tearly" : ""}`;
    case "nixos-system":
      return `nixos-system\t${pathWord(item.system)}`;
    case "check":
      return `check\t${item.platform}`;
  }
}

function pathWord(path: string): string {
  const escaped = JSON.stringify(path).slice(1, -1).replaceAll('\\"', '"');
  return escaped === "" ? "\\" : escaped.replaceAll("\u007f", "\\u007f");
}
