import { Pair, Scalar, YAMLMap, YAMLSeq } from "yaml";
import type { YamlTree } from "#formats/yaml/index.js";
import type { Source } from "#model/index.js";
import { offsetOf } from "./text.js";

/** The nodes that the full parser would give for a tree of `parseSimpleYaml`. A collection's items are made when they are first used. */
export function buildSimpleNode(tree: YamlTree, text: string): Scalar | YAMLMap | YAMLSeq {
  if (tree.kind === "scalar") return buildScalar(tree.text, tree.source, text);
  const node = tree.kind === "map" ? new YAMLMap() : new YAMLSeq();
  const [start, end] = [offsetOf(text, tree.source) ?? 0, findEnd(tree, text)];
  node.range = [start, end, end];
  node.flow = isFlow(text, start);
  let items: readonly unknown[] | undefined;
  const get = (): readonly unknown[] => {
    items ??=
      tree.kind === "map"
        ? tree.entries.map(
            ({ key, source, value }) =>
              new Pair(buildScalar(key, source, text), buildSimpleNode(value, text)),
          )
        : tree.items.map((item) => buildSimpleNode(item, text));
    return items;
  };
  return Object.defineProperty(node, "items", { get });
}

const QUOTES: Readonly<Record<string, Scalar.Type>> = { '"': "QUOTE_DOUBLE", "'": "QUOTE_SINGLE" };

/** Simple YAML has no escapes, so a scalar is as long as its value and its quotes. */
function buildScalar(value: string, source: Source, text: string): Scalar {
  const start = offsetOf(text, source) ?? 0;
  const node = new Scalar(value);
  node.type = QUOTES[text.charAt(start)] ?? "PLAIN";
  const end = start + value.length + (node.type === "PLAIN" ? 0 : 2);
  node.range = [start, end, end];
  return node;
}

function findEnd(tree: YamlTree, text: string): number {
  const start = offsetOf(text, tree.source) ?? 0;
  if (tree.kind === "scalar") return start + tree.text.length + (tree.isQuoted ? 2 : 0);
  const [last, closing] = tree.kind === "map" ? [tree.entries.at(-1)?.value, "}"] : [tree.items.at(-1), "]"];
  const end = last === undefined ? start : findEnd(last, text);
  return isFlow(text, start) ? text.indexOf(closing, end) + 1 : end;
}

function isFlow(text: string, start: number): boolean {
  return text[start] === "[" || text[start] === "{";
}
