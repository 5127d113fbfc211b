import type { z } from "zod";
import { findMergeConflict, withoutMark } from "#formats/reading/index.js";
import { parseYaml, resolveMergeKeys, type YamlProblem, type YamlTree } from "#formats/yaml/index.js";
import { err, type Issue, ok, type Result } from "#model/index.js";
import { nodeAt, plainValue, sourceAt } from "./located-value.js";
import { withLookAlikes } from "./look-alikes.js";
import { withEntries } from "./manual-entry.js";
import type { DocumentMessages } from "./messages.js";
import { type DocumentKind, schemaIssues } from "./schema-issues.js";

/** More errors than an operator fixes at once. */
const MAX_ISSUES = 50;

/** A schema-valid document, and the YAML tree with the locations of its values. */
export interface ParsedDocument<Document> {
  readonly document: Document;
  readonly tree: YamlTree;
}

interface DocumentText {
  readonly text: string;
  readonly file: string;
  /** The issue for an empty text. */
  readonly empty: Issue;
}

/** Reads a YAML text against a schema. Any error rejects the whole document. Never throws. */
export function parseDocument<Document>(
  given: DocumentText,
  schema: z.ZodType<Document>,
  kind: DocumentKind,
): Result<ParsedDocument<Document>, readonly Issue[]> {
  const text = withoutMark(given.text).replace(/\r(?!\n)/g, "\n");
  const conflict = findMergeConflict(text, given.file);
  if (conflict !== null) return err([conflict]);
  const written = readTree({ ...given, text }, kind.say);
  const newer = written.ok ? findNewerFormat(written.value, kind.say) : null;
  if (newer !== null) return err([newer]);
  const tree = written.ok ? (kind.normalize?.(written.value) ?? written) : written;
  const parsed = tree.ok ? checkShape(tree.value, schema, kind) : tree;
  if (parsed.ok) return parsed;
  const issues = limitIssues(withLookAlikes(text, parsed.error, kind.say), kind.say);
  return err(written.ok ? withEntries(issues, written.value, kind) : issues);
}

function readTree(
  { text, file, empty }: DocumentText,
  say: DocumentMessages,
): Result<YamlTree, readonly Issue[]> {
  const { tree, problems, nextDocument } = parseYaml(text, file);
  if (problems.length > 0) return err(problems.map((problem) => yamlIssue(problem, say)));
  if (nextDocument !== undefined) return err([say.secondDocument(nextDocument)]);
  if (tree === null) return err([empty]);
  const unreadable = unreadableKeys(tree, say);
  return unreadable.length > 0 ? err(unreadable) : ok(tidyTop(resolveMergeKeys(tree)));
}

/** Keys that begin with `x-` only hold anchors, as in Compose files; templates put `version` in quotes. */
function tidyTop(tree: YamlTree): YamlTree {
  if (tree.kind !== "map") return tree;
  const entries = tree.entries
    .filter(({ key }) => !key.startsWith("x-"))
    .map((entry) =>
      entry.key === "version" && entry.value.kind === "scalar"
        ? { ...entry, value: { ...entry.value, isQuoted: false } }
        : entry,
    );
  return { ...tree, entries };
}

/** Other errors in such a file would only mislead. */
function findNewerFormat(tree: YamlTree, say: DocumentMessages): Issue | null {
  const node = nodeAt(tree, ["version"]);
  const version = node?.kind === "scalar" ? plainValue(node) : null;
  return typeof version === "number" && version > 1
    ? say.newerFormat(sourceAt(tree, ["version"]), version)
    : null;
}

function checkShape<Document>(
  tree: YamlTree,
  schema: z.ZodType<Document>,
  kind: DocumentKind,
): Result<ParsedDocument<Document>, readonly Issue[]> {
  const value = plainValue(tree, kind.isTextAt);
  // We supply the messages; zod's own also throw on a value with a `constructor` key.
  // Compiling a parser for each kind of object would take longer than reading one document.
  const checked = schema.safeParse(value, { error: (issue) => issue.code, jitless: true });
  if (checked.success) return ok({ document: checked.data, tree });
  return err(schemaIssues({ ...kind, tree, value, schema }, checked.error.issues));
}

/** As many issues as an operator fixes at once, and a count of the rest. */
export function limitIssues(issues: readonly Issue[], say: DocumentMessages): readonly Issue[] {
  const shown = issues.slice(0, MAX_ISSUES);
  const source = issues[MAX_ISSUES]?.source;
  return source ? [...shown, say.more(source, issues.length - MAX_ISSUES)] : shown;
}

/** zod silently drops the key `__proto__`, so it is reported first. */
function unreadableKeys(tree: YamlTree, say: DocumentMessages): readonly Issue[] {
  if (tree.kind === "scalar") return [];
  if (tree.kind === "list") return tree.items.flatMap((item) => unreadableKeys(item, say));
  return tree.entries.flatMap(({ key, source, value }) => [
    ...(key === "__proto__" ? [say.unreadableKey(source, key)] : []),
    ...unreadableKeys(value, say),
  ]);
}

function yamlIssue(problem: YamlProblem, say: DocumentMessages): Issue {
  return problem.kind === "duplicate"
    ? say.duplicateKey(problem.source, problem.message)
    : say.yaml(problem.source, problem.message);
}
