/**
 * YAML text as a tree of strings with locations: the syntax that the netplan and k3s config formats share.
 *
 * For: config formats that give their own meaning to YAML scalars (netplan's `yes`, k3s's comma lists) and need the location of each.
 * Not for: any meaning; scalars stay text, whatever YAML's schema would make of `on`, `0x10` or `1e3`.
 * Law: never throws and takes bounded time on any text; aliases share a budget, so a bomb is reported instead of exhausting memory.
 */

export { lexLoosely } from "./lex-loosely.js";
export { resolveMergeKeys } from "./merge-keys.js";
export { composeYaml, parseYaml } from "./parse-yaml.js";
export {
  entryOf,
  type YamlEntry,
  type YamlList,
  type YamlMap,
  type YamlProblem,
  type YamlScalar,
  type YamlText,
  type YamlTree,
} from "./yaml-tree.js";
