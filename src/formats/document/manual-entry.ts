import type { YamlTree } from "#formats/yaml/index.js";
import type { Issue, Source } from "#model/index.js";
import type { PathStep } from "./located-value.js";
import type { DocumentKind } from "./schema-issues.js";

/** Gives each issue in a document the entry of the manual for the key at its place, or for the key that it misses there. */
export function withEntries(issues: readonly Issue[], tree: YamlTree, kind: DocumentKind): readonly Issue[] {
  return issues.map((issue) => {
    if (issue.source?.file !== tree.source.file) return issue;
    const path = [...(findPath(tree, issue.source) ?? []), ...(issue.about ?? [])];
    return { ...issue, entry: { page: kind.page, key: kind.entryAt(path) } };
  });
}

/** Compares the objects, not their lines: a mapping begins where its first key does. */
function findPath(tree: YamlTree, source: Source): readonly PathStep[] | null {
  if (tree.source === source) return [];
  if (tree.kind === "scalar") return null;
  const children =
    tree.kind === "map"
      ? tree.entries
      : tree.items.map((value, key) => ({ key, value, source: value.source }));
  for (const child of children) {
    const below = child.source === source ? [] : findPath(child.value, source);
    if (below !== null) return [child.key, ...below];
  }
  return null;
}
