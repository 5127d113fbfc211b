import { startOf } from "#formats/reading/index.js";
import { parseYaml, type YamlTree } from "#formats/yaml/index.js";
import type { ConfigurationTree, Issue } from "#model/index.js";
import { checkOpenVswitch } from "./check-openvswitch.js";
import { checkRelations } from "./check-relations.js";
import { checkRenderer } from "./check-renderer.js";
import { checkText, isBareDocument } from "./check-text.js";
import { addFile, type Definitions, definitionsOf } from "./definitions.js";
import { DEVICE_KINDS, type NetplanDocument } from "./document.js";
import { type Evaluator, report } from "./evaluate.js";
import { checkGrammar } from "./grammar.js";
import { say } from "./messages.js";
import { parseDevice } from "./parse-device.js";

/** Reads one host's files in order, as netplan does: a single error rejects them all. */
export function parseNetplan(tree: ConfigurationTree, files: readonly string[]): NetplanDocument {
  const judge: Evaluator = { host: tree.host, issues: new Map(), isRefused: false };
  const all: Definitions = {
    judge,
    byId: new Map(),
    patchPorts: new Map(),
    openVswitch: new Map(),
    renderer: null,
  };
  const trees = files.flatMap((file) => parseFile(tree.read(file) ?? "", file, judge) ?? []);
  // Follow-on errors would only obscure an invalid key or value.
  for (const each of judge.isRefused ? [] : trees) addFile(all, each);
  const definitions = definitionsOf(all);
  checkRelations(definitions, judge);
  checkOpenVswitch(definitions, all);
  for (const definition of definitions) checkRenderer(definition, judge);
  for (const source of judge.isRefused ? [] : all.patchPorts.values())
    report(judge, say.unmodelledKey(source, "openvswitch", "ports"));
  const issues: Issue[] = [...judge.issues.values()];
  if (judge.isRefused) return { devices: [], renderer: null, issues };
  const ordered = DEVICE_KINDS.flatMap((kind) => definitions.filter((each) => each.kind === kind));
  return {
    devices: ordered.map((definition) => parseDevice(definition, issues)),
    renderer: all.renderer,
    issues,
  };
}

function parseFile(text: string, file: string, evaluator: Evaluator): YamlTree | null {
  const { tree, problems } = parseYaml(text, file);
  const refusals = problems.filter(({ kind }) => kind !== "duplicate");
  const said = evaluator.issues.size;
  if (!refusals.some(({ kind }) => kind === "size")) checkText(text, file, evaluator);
  if (evaluator.issues.size > said) return null;
  for (const { kind, source, message } of refusals)
    report(evaluator, (kind === "size" ? say.yamlSize : say.yamlSyntax)(source, message));
  if (refusals.length > 0) return null;
  if (tree !== null) checkGrammar(tree, evaluator);
  else if (isBareDocument(text)) report(evaluator, say.noNetwork(startOf(file), "nothing after `---`"));
  return tree;
}
