import { startOf } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import { emptyConfiguration } from "#model/index.js";
import { checkOptions } from "./check-options.js";
import { rootFact } from "./fact.js";
import { findPlace } from "./find-place.js";
import { findSystem } from "./host-modules.js";
import { fromJson } from "./json.js";
import { say } from "./messages.js";
import { entryFile } from "./open-session.js";
import { reportFacter, reportOtherWays } from "./other-ways.js";
import { convertMerged, readModules } from "./read.js";

/** Issues about the files themselves; those about values do not hold where `nix` has evaluated them. */
const FILE_ISSUES: ReadonlySet<string> = new Set([
  "nixos/missing-import",
  "nixos/not-a-module",
  "nixos/host-not-found",
  "nixos/no-such-option",
  "nixos/unknown-option",
  "nixos/wrong-type",
  "nixos/refused",
  "nixos/syntax",
  "nixos/duplicate-attribute",
]);

/**
 * Reads what `nix-instantiate` printed for `NIXOS_SHIM` or `systemArguments`: the values come from the JSON, their places from the static
 * reader, which for the shim also tells of imports that are not there and of options that NixOS refuses.
 *
 * @param json the standard output of the process.
 * @param path of the module in the tree, as for `readNixos`.
 */
export function readNixosEvaluated(json: string, tree: ConfigurationTree, path: string): HostConfiguration {
  const file = entryFile(path, tree);
  if (file === null) return { ...emptyConfiguration(), issues: [say.missingFile(path)] };
  const parsed = parseOutput(json);
  if (parsed === null)
    return { ...emptyConfiguration(), issues: [say.evaluationOutput(file, foundInstead(json))] };
  const { open, merged } = readModules(tree, file);
  const start = startOf(file);
  const value = fromJson(parsed, (below) => findPlace(merged.root, parsed, below) ?? start);
  const { session } = open;
  // A system has passed NixOS' own checks, and nix has read all its imports.
  const isSystem = findSystem(tree, path) !== null;
  const written = rootFact(merged.root, { session, issues: session.issues, told: new Set() }, start);
  if (!isSystem) checkOptions(written, merged.declaredAt([]), open.scope);
  const ofFiles = session.issues.filter((issue) => !isSystem && FILE_ISSUES.has(issue.code));
  session.issues.splice(0, session.issues.length, ...ofFiles);
  reportOtherWays(written);
  if (!isSystem) reportFacter(written);
  return convertMerged(open, value, start, null);
}

function parseOutput(json: string): object | null {
  try {
    const parsed: unknown = JSON.parse(json);
    return typeof parsed === "object" && parsed !== null && !Array.isArray(parsed) ? parsed : null;
  } catch {
    return null;
  }
}

function foundInstead(json: string): string {
  const start = json.trim().slice(0, 60);
  return start === "" ? "nothing" : `\`${start}\``;
}
