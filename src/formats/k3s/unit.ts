import { type K3sFlagWord, type K3sValue, readK3sCommand } from "#formats/commands/index.js";
import {
  expandVariables,
  MAX_UNIT_LENGTH,
  parseUnitFile,
  splitWords,
  type UnitEntry,
} from "#formats/systemd/index.js";
import {
  type Issue,
  type K3sOpaque,
  type K3sUnread,
  type MissingEnvironment,
  NODE_PROGRAM_PATTERN,
  opaqueSetting,
} from "#model/index.js";
import { environmentValues, opaqueVariables, readEnvironment } from "./environment.js";
import type { FileText } from "./files.js";
import { say } from "./messages.js";

/** The settings from a unit, its drop-ins and its environment. */
export interface UnitSettings extends Command {
  /** The values that variables such as `K3S_URL` give to flags. */
  readonly environment: readonly K3sValue[];
  readonly missingEnvironment: readonly MissingEnvironment[];
  readonly opaque: readonly K3sOpaque[];
}

interface Command {
  /** The word `server` or `agent`. */
  readonly role: K3sFlagWord | null;
  readonly values: readonly K3sValue[];
  readonly unread: readonly K3sUnread[];
  readonly issues: readonly Issue[];
}

const NO_COMMAND: Command = { role: null, values: [], unread: [], issues: [] };

/**
 * Reads a unit and its drop-ins in systemd's order, and the accompanying environment files. `open` returns a file by its host path, or
 * null if it is not among the files.
 */
export function readUnit(
  texts: { readonly unit: readonly FileText[]; readonly environment: readonly FileText[] },
  open: (path: string) => FileText | null,
): UnitSettings {
  const issues: Issue[] = [];
  const entries = texts.unit.flatMap((text) => serviceEntries(text, issues));
  const { variables, missing } = readEnvironment(entries, texts.environment, open);
  const line = entries.findLast(({ key }) => key === "ExecStart");
  const used = new Set<string>();
  const words = (line === undefined ? [] : splitWords(line)).flatMap((word) =>
    expandVariables(word, (name) => used.add(name) && variables.get(name)),
  );
  const command = line === undefined || line.value === "" ? NO_COMMAND : readCommand(line, words);
  const [first] = texts.unit;
  if (command === NO_COMMAND && first !== undefined && variables.size === 0)
    issues.push(say.noCommand({ file: first.file, line: 1, column: 1 }, "no command"));
  for (const { path, isOptional, source } of missing)
    if (!isOptional) issues.push(say.environmentNotRead(source, path));
  return {
    ...command,
    environment: environmentValues(variables),
    missingEnvironment: missing,
    opaque: [...opaqueVariables(variables, used), ...entries.flatMap(opaqueEntry)],
    issues: [...issues, ...command.issues],
  };
}

/** A file with more malformed lines than this is not a unit file at all. */
const MAX_MALFORMED = 100;

function serviceEntries({ file, text }: FileText, issues: Issue[]): readonly UnitEntry[] {
  const { sections, malformed } = parseUnitFile(text, file);
  if (text.length > MAX_UNIT_LENGTH) {
    issues.push(say.textTooLong({ file, line: 1, column: 1 }, MAX_UNIT_LENGTH));
  }
  issues.push(...malformed.slice(0, MAX_MALFORMED).map((line) => say.malformedLine(line.source, line.text)));
  return sections.filter(({ name }) => name === "Service" || name === "").flatMap(({ entries }) => entries);
}

function readCommand({ source }: UnitEntry, words: readonly K3sFlagWord[]): Command {
  const program = (words[0]?.text ?? "").replace(/^[-@:+!|]+/, "");
  if (new RegExp(`(?:^|/)${NODE_PROGRAM_PATTERN}(?:-server|-agent)?$`).test(program))
    return { ...readK3sCommand(words.slice(1)), role: roleOf(program, words) };
  return {
    ...NO_COMMAND,
    unread: [{ flag: null, why: `the unit starts \`${program}\``, source }],
    issues: [say.noCommand(source, `\`${program}\``)],
  };
}

function roleOf(program: string, words: readonly K3sFlagWord[]): K3sFlagWord | null {
  const word = words[1];
  if (word !== undefined && (word.text === "server" || word.text === "agent")) return word;
  const byName = /-(server|agent)$/.exec(program)?.[1];
  const first = words[0];
  return byName === undefined || first === undefined ? null : { text: byName, source: first.source };
}

/** Keys that are read above, and those about restarts, resources and logs; systemd.service(5), systemd.resource-control(5). */
const KNOWN_KEY =
  /^(?:ExecStart|(?:Unset)?Environment|EnvironmentFile|Type|Delegate|Nice|OOM\w+|Kill\w+|Restart\w*|Timeout\w+|StartLimit\w+|Limit\w+|Tasks\w+|CPU\w+|Memory\w+|IO\w+|Log\w+|Syslog\w+|Standard(?:Output|Error))$/;

function opaqueEntry({ key, value, source }: UnitEntry): readonly K3sOpaque[] {
  return KNOWN_KEY.test(key) ? [] : [opaqueSetting(`${key}=`, value, source)];
}
