import {
  type FilePatch,
  filesOf,
  type PreflightCheck,
  patchFiles,
  type RunProgram,
  type StepFile,
  textOf,
} from "#apply/engine/index.js";
import { type FileVersions, keepComments } from "#formats/editing/index.js";
import {
  type MatchedCopy,
  maskSecrets,
  matchCopy,
  placeSecrets,
  SECRET_MARK,
} from "#formats/secrets/index.js";
import { askHost, inParallel, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import {
  err,
  type Failure,
  groupBy,
  type HostId,
  hasDigest,
  isSlowDigest,
  ok,
  type Result,
  sha256Of,
} from "#model/index.js";
import { type FileMisfit, say } from "./messages.js";

/** A program whose files match those on the hosts, with a warning about files that could not be compared. */
export interface FittedFiles {
  readonly program: RunProgram;
  readonly checks: readonly PreflightCheck[];
}

/** Prints a file's digest (`-` if it does not exist), and its text if that is not the expected one; prints nothing if it is unreadable. */
const SCRIPT = `${TOOL_PATH}
folder=\${1%/*}
while [ -n "$folder" ] && [ ! -e "$folder" ]; do folder=\${folder%/*}; done
if [ -e "$1" ]; then
  sum=$(sha256sum <"$1") || exit 0
  echo "sum \${sum%% *}"
  [ "\${sum%% *}" = "$2" ] || head -c 1048576 "$1"
elif [ -x "$folder/" ]; then echo 'sum -'; fi`;

/**
 * Compares every file that a run writes with the one on its host, before anything changes. A file that differs from its copy only in
 * its secrets or comments gets its own digest, and keeps them. Each mark in the new text tells the host which of the file's bytes to
 * insert: no secret is kept here or sent back.
 *
 * @param copies the plan's old texts by digest, as far as the checkout still has them.
 */
export async function fitFiles(
  planned: RunProgram,
  sessionOf: SessionOf,
  copies: ReadonlyMap<string, string> = new Map(),
): Promise<Result<FittedFiles, Failure>> {
  const program = withPlainDigests(planned, copies);
  const known = new Map([...copies.values()].map((text) => [sha256Of(text), text]));
  const files = listWrites(program).filter(({ items }) => needsOldFile(items[0]));
  const read = await inParallel(files, 32, async ({ host, items }) => {
    const own = await readOwn(sessionOf, host, items[0]);
    const fitted = fitInTurn(items, own, known.get(items[0].before ?? ""));
    return fitted.map((each) => ({ ...each, host, isRead: own !== null }));
  });
  const found = read.flat();
  const misfits = found.flatMap(({ host, item, fitted }) =>
    fitted.ok ? [] : [{ host, path: item.path, why: fitted.error }],
  );
  if (misfits.length > 0) return err(say.otherFiles(misfits));
  const patches = new Map(found.map(({ item, fitted }) => [item, fitted.ok ? fitted.value : {}]));
  const unread = found.flatMap(({ host, item, isRead }) => (isRead ? [] : [{ host, path: item.path }]));
  return ok({
    program: patchFiles(program, (file) => patches.get(file) ?? {}),
    checks: unread.length > 0 ? [say.filesUnread(unread)] : [],
  });
}

/** A host checks a file by its SHA-256, which a plan does not tell if it has a secret. The old text does, or that of an earlier step. */
function withPlainDigests(program: RunProgram, copies: ReadonlyMap<string, string>): RunProgram {
  const written = program.phases.flatMap(({ steps }) => steps.flatMap(filesOf));
  const byPath = groupBy(written, ({ path }) => path);
  return patchFiles(program, ({ path, before }) => {
    if (!isSlowDigest(before)) return {};
    const texts = (byPath.get(path) ?? []).map(textOf);
    const text = copies.get(before) ?? texts.find((each) => hasDigest(each, before));
    return text === undefined || text === null ? {} : { before: sha256Of(text) };
  });
}

/** A file, and those that replace it in later steps of the run. */
type Writes = readonly [StepFile, ...StepFile[]];

function listWrites({ phases }: RunProgram): readonly { readonly host: HostId; readonly items: Writes }[] {
  const all: { readonly host: HostId; readonly items: [StepFile, ...StepFile[]] }[] = [];
  const written = new Map<string, (typeof all)[number]>();
  for (const step of phases.flatMap(({ steps }) => steps))
    for (const item of filesOf(step)) {
      const earlier = written.get(`${step.host} ${item.path} ${item.before}`);
      const writes = earlier ?? { host: step.host, items: [item] };
      if (earlier === undefined) all.push(writes);
      else earlier.items.push(item);
      written.set(`${step.host} ${item.path} ${sha256Of(textOf(item) ?? "")}`, writes);
    }
  return all;
}

/** If the host adds its secrets or comments to one text, the next one is fitted to the result. */
function fitInTurn(
  [item, next, ...rest]: Writes,
  own: OwnFile | null,
  known: string | undefined,
): readonly { readonly item: StepFile; readonly fitted: Result<FilePatch, FileMisfit> }[] {
  const fitted = fitFile(item, own, known);
  const sent = fitted.ok ? fitted.value.text : undefined;
  if (next === undefined || own === null || sent === undefined) return [{ item, fitted }];
  const text = withSecrets(sent, own.text);
  return [
    { item, fitted },
    ...fitInTurn([next, ...rest], { digest: sha256Of(text), text }, textOf(item) ?? ""),
  ];
}

const POINTER = new RegExp(String.raw`${SECRET_MARK}:(\d+):(\d+):`, "g");

function withSecrets(sent: string, own: string): string {
  const bytes = Buffer.from(own);
  return sent.replace(POINTER, (_, start: string, length: string) =>
    bytes.toString("utf8", Number(start), Number(start) + Number(length)),
  );
}

/** A guarded step may replace a file that the plan has not read. */
function needsOldFile(file: StepFile): boolean {
  return file.before !== undefined || hasMarks(file);
}

function hasMarks(file: StepFile): boolean {
  return textOf(file)?.includes(SECRET_MARK) === true;
}

interface OwnFile {
  /** null: there is no file. */
  readonly digest: string | null;
  readonly text: string;
}

async function readOwn(sessionOf: SessionOf, host: HostId, item: StepFile): Promise<OwnFile | null> {
  const words = [item.path, item.before ?? "-"];
  const answer = await askHost(sessionOf, host, { script: SCRIPT, words, timeoutMs: 20_000 });
  const [, digest, text = ""] =
    /^sum (-|[0-9a-f]{64})\n(.*)$/s.exec(answer.ok ? answer.value.stdout : "") ?? [];
  return digest === undefined ? null : { digest: digest === "-" ? null : digest, text };
}

function fitFile(
  item: StepFile,
  own: OwnFile | null,
  known: string | undefined,
): Result<FilePatch, FileMisfit> {
  const isMarked = hasMarks(item);
  if (item.before === undefined) return err("unplaced");
  if (own === null) return isMarked || isSlowDigest(item.before) ? err("unread") : ok({});
  if (own.digest === null && item.before !== null) return err("missing");
  if (isSlowDigest(item.before) && hasDigest(own.text, item.before))
    return ok({ before: sha256Of(own.text) });
  // A host that was booted from the copies, as in a rehearsal, has the marks itself.
  if (own.digest === item.before) return isMarked && own.digest === null ? err("unplaced") : ok({});
  return fitWritten(item, own) ?? fitCopy(item, own, known ?? maskSecrets(item.path, own.text));
}

/**
 * After a run that left out another host, the same change meets hosts that have its text already. A guarded step must not take that for
 * the old text: it may never have been loaded, and the undo would activate it again.
 */
function fitWritten(item: StepFile, own: OwnFile): Result<FilePatch, FileMisfit> | null {
  const planned = "kind" in item ? textOf(item) : null;
  if (planned === null) return null;
  if (own.digest === sha256Of(planned)) return ok({ before: own.digest });
  if (!hasMarks(item) || maskSecrets(item.path, own.text) !== planned) return null;
  return fitCopy({ ...item, before: sha256Of(planned) }, own, planned);
}

function fitCopy(item: StepFile, own: OwnFile, copy: string): Result<FilePatch, FileMisfit> {
  const before = sha256Of(own.text);
  if (before !== own.digest || sha256Of(copy) !== item.before) return err("changed");
  const planned = textOf(item);
  const edit = matchEdit(item.path, { copy, own: own.text, planned: planned ?? "" });
  if (edit === null) return err("changed");
  if (planned === null) return ok({ before });
  const text = pointAtSecrets(edit.matched, edit.planned, own.text);
  if (text === null) return err("unplaced");
  const whole = withSecrets(text, own.text);
  return ok({ before, text, ...("kind" in item && whole !== text && { written: sha256Of(whole) }) });
}

/** The plan's edit, as an edit of the host's file. If that has other comments, a new copy of it takes the old one's place. */
function matchEdit(
  path: string,
  texts: FileVersions,
): { readonly matched: MatchedCopy; readonly planned: string } | null {
  const direct = matchCopy(path, texts.own, texts.copy);
  if (direct !== null) return { matched: direct, planned: texts.planned };
  const masked = maskSecrets(path, texts.own);
  const planned = keepComments(path, { ...texts, own: masked });
  const matched = matchCopy(path, texts.own, masked);
  return planned === null || matched === null ? null : { matched, planned };
}

/** `MARK:OFFSET:LENGTH:` in bytes, as `with_secrets` of host/6-files.sh reads it. */
function pointAtSecrets(copy: MatchedCopy, text: string, own: string): string | null {
  const bytes = (start: number, end: number): number => Buffer.byteLength(own.slice(start, end));
  const parts = placeSecrets(copy, text)?.map((part) =>
    typeof part === "string" ? part : `${SECRET_MARK}:${bytes(0, part[0])}:${bytes(...part)}:`,
  );
  return parts?.join("") ?? null;
}
