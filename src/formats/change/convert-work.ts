import type { PathStep } from "#formats/document/index.js";
import { findSecretInCommand } from "#formats/secrets/index.js";
import { type Issue, isPlainPath, type Source } from "#model/index.js";
import type { ChangeEntry, FileRequest, WorkRequest } from "./change.js";
import { say } from "./messages.js";
import type { EntryDocument } from "./schema.js";

interface Entry {
  readonly document: EntryDocument;
  readonly valueAt: (...path: readonly PathStep[]) => Source;
  readonly issues: Issue[];
}

/** The edits of an entry, followed by its files and commands. Those need no config files, so empty edits are left out. */
export function withWork(
  entry: Entry,
  edits: Extract<ChangeEntry, { kind: "hosts" }>,
): readonly ChangeEntry[] {
  const request = convertWork(entry);
  if (request === null) return [edits];
  const work = { kind: "work", hosts: edits.hosts, source: edits.source, ...request } as const;
  if (edits.wishes.length > 0 || edits.links !== undefined) return [edits, work];
  for (const key of ["link", "segment", "within"] as const)
    if (entry.document[key] !== undefined)
      entry.issues.push(say.misplaced(entry.valueAt(key), key, "`files` or `activate`"));
  return [work];
}

function convertWork(entry: Entry): WorkRequest | null {
  const { document, valueAt, issues } = entry;
  const [activate, undo, check] = (["activate", "undo", "check"] as const).map((key) =>
    convertLine(entry, key),
  );
  if ((document.files ?? activate ?? undo ?? check) === undefined) return null;
  if (activate === undefined && undo !== undefined)
    issues.push(say.missingInEntry(valueAt("undo"), "activate"));
  if (activate !== undefined && (document.files ?? undo) === undefined)
    issues.push(say.noUndo(valueAt("activate")));
  return {
    files: (document.files ?? []).flatMap((file, index) =>
      convertFile(file, valueAt("files", index), issues),
    ),
    activations: activate === undefined ? [] : [{ tool: "command", activate, undo: undo ?? activate }],
    ...(activate !== undefined && undo === undefined && { repeated: activate }),
    checks: check === undefined ? [] : [check],
  };
}

/** A plan holds each command as it runs, so a secret in one cannot be masked. */
function convertLine(
  { document, valueAt, issues }: Entry,
  key: "activate" | "undo" | "check",
): string | undefined {
  const line = document[key]?.trim();
  if (line === undefined) return undefined;
  const secret = findSecretInCommand(line);
  if (line === "" || /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(line)) issues.push(say.notOneLine(valueAt(key), key));
  else if (secret !== null) issues.push(say.secretInCommand(valueAt(key), key, secret.before));
  return line;
}

function convertFile(
  file: NonNullable<EntryDocument["files"]>[number],
  source: Source,
  issues: Issue[],
): readonly FileRequest[] {
  const { from = null, to, remove, mode, owner } = file;
  const at = remove ?? to;
  const isComplete = remove === undefined ? from !== null : Object.keys(file).length === 1;
  if (at === undefined || !isComplete) issues.push(say.incompleteFile(source));
  else if (!isPlainPath(at)) issues.push(say.oddPath(source, at));
  else return [{ at, from, source, ...(mode && { mode }), ...(owner && { owner }) }];
  return [];
}
