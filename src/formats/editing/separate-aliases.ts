import { type Alias, isAlias, isCollection, isPair, isScalar, type Scalar } from "yaml";
import { type ConfigurationTree, cached, ok } from "#model/index.js";
import type { ConfigurationEditor } from "./edit.js";
import { endOf, openYaml, startOf } from "./edit-yaml.js";
import { yamlWord } from "./patch-yaml.js";
import { applySplices, type Splice } from "./text.js";

/** A copy is marked with an anchor of its own. That has no letters, so that no editor takes it for a key or a value. */
const MARK = /&__\d+__ ?/g;

/**
 * An editor of YAML files that changes no other value through an anchor. It gets a copy in the place of each alias of a single value.
 * Afterwards, each copy that still equals its anchor becomes an alias again. Lists and mappings stay shared.
 *
 * @example // `via: &gw 10.0.0.1` gets a new gateway, and `addresses: [*gw]` becomes `addresses: [10.0.0.1]`.
 */
export function separatingAliases(editor: ConfigurationEditor): ConfigurationEditor {
  return (tree, path, edits) => {
    const anchors = new Map<string, string>();
    const texts = new Map<string, string | null>();
    const read: ConfigurationTree["read"] = (file) =>
      cached(texts, file, () => {
        const text = tree.read(file);
        return text?.includes("&") && text.includes("*") ? withCopies(file, text, anchors) : text;
      });
    const edited = editor({ ...tree, read }, path, edits);
    if (!edited.ok || anchors.size === 0) return edited;
    return ok(
      edited.value.map(({ path, text }) => ({ path, text: text && withAliases(path, text, anchors) })),
    );
  };
}

/** Adds each mark to `anchors`, with the name of the anchor that it is a copy of. */
function withCopies(path: string, text: string, anchors: Map<string, string>): string {
  return replaceLeaves(path, text, (node, scalars) => {
    const original = isAlias(node) ? scalars.get(node.source) : undefined;
    if (original?.anchor === undefined) return null;
    const mark = `__${anchors.size}__`;
    anchors.set(mark, original.anchor);
    const write = original.type === "PLAIN" ? yamlWord : JSON.stringify;
    return { start: startOf(node), text: `&${mark} ${write(String(original.value))}` };
  });
}

function withAliases(path: string, text: string, anchors: ReadonlyMap<string, string>): string {
  return replaceLeaves(path, text, (node, scalars) => {
    const anchor = anchors.get(node.anchor ?? "");
    if (anchor === undefined || !isScalar(node) || scalars.get(anchor)?.value !== node.value) return null;
    return { start: text.lastIndexOf(`&${node.anchor}`, startOf(node)), text: `*${anchor}` };
  }).replace(MARK, "");
}

/** The new text of a node from `start` to its end, or null. `scalars` has the single values that anchors stand for at that place. */
type Replacer = (
  node: Alias | Scalar,
  scalars: ReadonlyMap<string, Scalar>,
) => Pick<Splice, "start" | "text"> | null;

function replaceLeaves(path: string, text: string, replace: Replacer): string {
  const scalars = new Map<string, Scalar>();
  const splices: Splice[] = [];
  const walk = (node: unknown): void => {
    if (isPair(node)) [node.key, node.value].forEach(walk);
    else if (isCollection(node)) {
      scalars.delete(node.anchor ?? "");
      node.items.forEach(walk);
    } else if (isScalar(node) || isAlias(node)) {
      const replacement = replace(node, scalars);
      if (replacement !== null) splices.push({ path, end: endOf(node), ...replacement });
      if (isScalar(node) && node.anchor !== undefined) scalars.set(node.anchor, node);
    }
  };
  walk(openYaml(path, text)?.root);
  return applySplices(text, splices) ?? text;
}
