import {
  type ConfigurationEditor,
  editFlags,
  type FlagEdit,
  isFlagEdit,
  type Proposal,
} from "#formats/editing/index.js";
import { type ConfigurationTree, err, parseServerUrl } from "#model/index.js";
import { spellingsIn } from "#model/ip/index.js";
import { dropInFor, type FoundFiles } from "./files.js";
import { say } from "./messages.js";
import { readK3s, readNode } from "./read.js";

/**
 * Edits k3s flags where the reader finds them: a value in `config.yaml` or a drop-in, a word on a unit's command line, or a variable. A
 * missing flag is added to a YAML file, which is created if there is none.
 *
 * @example editK3s(tree, "etc/rancher/k3s/config.yaml", [{ subject: "flannel-backend", link: null, from: null, to: "host-gw" }])
 */
export const editK3s: ConfigurationEditor = (tree, path, edits) => {
  const foreign = edits.find((edit) => !isFlagEdit(edit));
  if (foreign !== undefined) return err(say.notOfK3s(path, foreign.subject));
  return editFlags({ read: readK3s, propose }, { tree, path, edits: edits.filter(isFlagEdit) });
};

/** Tries occurrences with the flag's name on the same line or above first, then any occurrence of the value as a whole word. */
function propose(tree: ConfigurationTree, path: string, edit: FlagEdit): readonly Proposal[] {
  const found = readNode(tree, path).files;
  if (edit.from === null) return additions(tree, found, edit);
  const files = [...found.unit, ...found.yaml, ...found.environment];
  const texts = files.map((file) => tree.read(file)).join("\n");
  const spelled = spellingsIn(texts, edit.from).map((from) => ({ ...edit, from }));
  return [...spelled, ...onlyAddress(edit)].flatMap((each) => {
    const words = files.flatMap((file) =>
      wordsIn(tree.read(file) ?? "", each).map((word) => ({ file, ...word })),
    );
    const ordered = [...words.filter(({ isNamed }) => isNamed), ...words.filter(({ isNamed }) => !isNamed)];
    const length = each.from?.length ?? 0;
    return ordered.map(({ file, start }) => [{ path: file, start, end: start + length, text: each.to }]);
  });
}

/** The address in a URL may be in a separate variable. */
function onlyAddress({ from, to, ...flag }: FlagEdit): readonly FlagEdit[] {
  if (!from?.includes("://")) return [];
  const [old, next] = [from, to].map((url) => parseServerUrl(url)?.name.replace(/^\[|\]$/g, ""));
  return old === undefined || next === undefined ? [] : [{ ...flag, from: old, to: next }];
}

interface Word {
  readonly start: number;
  /** Whether the flag's name precedes it, with no other flag in between. */
  readonly isNamed: boolean;
}

function wordsIn(text: string, edit: FlagEdit): readonly Word[] {
  const { from, subject: flag } = edit;
  const words: Word[] = [];
  if (from === null) return words;
  for (let at = text.indexOf(from); at !== -1; at = text.indexOf(from, at + 1)) {
    const before = text.slice(0, at);
    const isInside = /[\w.-]$/.test(before) || /^(?:[\w-]|\.\d)/.test(text.slice(at + from.length));
    if (!isInside) words.push({ start: at, isNamed: new RegExp(`${flag}\\+?[^a-z]*$`).test(before) });
  }
  return words;
}

function additions(tree: ConfigurationTree, { yaml, unit }: FoundFiles, edit: FlagEdit): readonly Proposal[] {
  const { subject: flag, to } = edit;
  const lists = flag === "tls-san" ? yaml : [];
  const own = unit.slice(0, 1).map((each) => dropInFor(each).file);
  // Without `+`, a drop-in would replace the names in the host's other files.
  const lineFor = (file: string): string =>
    `${flag}${flag === "tls-san" && own.includes(file) ? "+" : ""}: ${to}`;
  return [
    ...lists.flatMap((file) => addName(file, tree.read(file) ?? "", to)),
    ...yaml.map((file) => appendLine(file, tree.read(file) ?? "", lineFor(file))),
    ...own.map((path) => [{ path, text: `${lineFor(path)}\n` }]),
  ];
}

/** Inserts before the first item of a block or bracketed list; a single name gets the second one in the same word. */
function addName(path: string, text: string, name: string): readonly Proposal[] {
  const insertAfter = (pattern: RegExp, added: (match: RegExpExecArray) => string): readonly Proposal[] => {
    const match = pattern.exec(text);
    const at = match === null ? 0 : match.index + match[0].length;
    return match === null ? [] : [[{ path, start: at, end: at, text: added(match) }]];
  };
  return [
    ...insertAfter(
      /^\ufeff?tls-san\+?:(?:[ \t]*(?:#.*)?(\r?\n))+( *- +)/m,
      ([, eol, dash]) => `${name}${eol}${dash}`,
    ),
    ...insertAfter(/^\ufeff?tls-san\+?: *\[ */m, () => `${name}, `),
    ...insertAfter(/^\ufeff?tls-san\+?: +["']?(?=\w)/m, () => `${name},`),
  ];
}

function appendLine(path: string, text: string, line: string): Proposal {
  const eol = text.includes("\r\n") ? "\r\n" : "\n";
  const gap = text === "" || text.endsWith("\n") ? "" : eol;
  return [{ path, start: text.length, end: text.length, text: `${gap}${line}${eol}` }];
}
