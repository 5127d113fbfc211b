import { type ConfigurationTree, formatSource } from "#model/index.js";
import type { FileReader, Network } from "#simulate/boot/index.js";
import { byHosts } from "./by-hosts.js";
import { findOpenPins, replacePins, widenPins } from "./edit-pins.js";
import { openPorts } from "./edit-ports.js";
import { say } from "./messages.js";
import { findRenumbering } from "./moves.js";
import { type EditableRuleFiles, openRuleFiles } from "./rule-files.js";
import { findRuledHosts } from "./with-rules.js";

/** Edits of rules alone, with what is to be said of them. */
export interface RuleEdits {
  readonly files: EditableRuleFiles;
  readonly notes: readonly string[];
}

/** What a change needs of the rules in today's files: `first` only adds, and can be in force before it; `all` has what is replaced too. */
export function editRules(
  before: Network,
  after: Network,
  tree: ConfigurationTree,
  read: FileReader,
): { readonly first: RuleEdits; readonly all: RuleEdits } {
  const moving = { network: before, renumbering: findRenumbering(before.snapshot, after.snapshot) };
  const widened = widenPins(openRuleFiles(before, tree, read), moving);
  const opened = openPorts(widened, before, after);
  const replaced = replacePins(opened.files, moving);
  const later = [...replaced.texts].flatMap(([path, text]) =>
    opened.files.texts.get(path) === text ? [] : [path],
  );
  const notes = [
    ...(widened.texts.size > 0 ? [say.widened([...widened.texts.keys()])] : []),
    ...opened.notes,
  ];
  return {
    first: { files: opened.files, notes: notes.length > 0 ? notes : [say.noneFirst] },
    all: { files: replaced, notes: [...notes, ...(later.length > 0 ? [say.replaced(later)] : [])] },
  };
}

/** The rules of edited files that still name an old address alone. */
export function nameUnedited(before: Network, after: Network): readonly string[] {
  const moving = { network: after, renumbering: findRenumbering(before.snapshot, after.snapshot) };
  return byHosts(findOpenPins(after, moving, findRuledHosts(after)), ({ rule }) =>
    formatSource(rule.source),
  ).map(([hosts, pin]) => say.left(hosts, pin, after.placeOf(pin.rule.source)));
}
