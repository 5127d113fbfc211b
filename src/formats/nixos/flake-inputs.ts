import type { ConfigurationTree } from "#model/index.js";
import { pathsOf, withFiles } from "./builtins-files.js";
import { applyValue } from "./evaluate.js";
import { isAlias, outsideArgument, projectOf } from "./foreign-modules.js";
import { builtin } from "./functions.js";
import { mergeModules, withEvalModules } from "./module-system.js";
import type { OpenSession } from "./open-session.js";
import { updateAttributes } from "./operators.js";
import { folderOf } from "./paths.js";
import { attributeOf, entriesOf, entryAt, namesOf, valueAt } from "./set-parts.js";
import { storePathOf } from "./text.js";
import {
  attributes,
  attributesOf,
  type Entry,
  entryOf,
  forced,
  later,
  lazy,
  NO_ATTRIBUTES,
  text,
  type UnknownValue,
  unknown,
  unknownBelow,
  type Value,
} from "./value.js";

/** An evaluation and its files. */
export interface FlakeReading {
  readonly open: OpenSession;
  readonly tree: ConfigurationTree;
}

/** The `_type` of what `nixosSystem` gives here: `module` imports all its modules, `specialArgs` is as given. */
export const SYSTEM = "nixos-system";

/**
 * The outputs of a flake. Its inputs are not read: the functions that build systems in nixpkgs, flake-parts, flake-utils, import-tree
 * and colmena are emulated, and everything else is unknown, labelled with its project.
 */
export function flakeOutputs(flake: Value, file: string, reading: FlakeReading): Value {
  const declared = valueAt(flake, "inputs");
  const make = valueAt(flake, "outputs");
  const formals = make.kind === "function" ? (make.parameter?.formals ?? []).map(({ name }) => name) : [];
  const inputs = new Map(
    [...namesOf(declared), ...formals].map((name) => {
      const url = valueAt(declared, name, "url");
      return [name, later(() => inputOf(name, url.kind === "string" ? url.text : null, reading))] as const;
    }),
  );
  const outputs = later(() => applyValue(make, entryOf(attributes(inputs))));
  const own = attributes([
    ["inputs", entryOf(attributes(inputs))],
    ["outputs", outputs],
    ["outPath", entryOf(storePathOf(folderOf(file)))],
  ]);
  inputs.set(
    "self",
    later(() => updateAttributes(forced(outputs), own)),
  );
  return forced(outputs);
}

/** The arguments for a file that a flake would call with its inputs. */
export function looseInputs(reading: FlakeReading): ReadonlyMap<string, Entry> {
  const known = ["nixpkgs", "colmena", "flake-parts", "import-tree"].map(
    (name) => [name, later(() => inputOf(name, null, reading))] as const,
  );
  const inputs = attributes(known, (name) => unknownBelow(outsideArgument("inputs"), [name]));
  return new Map([...known, ["inputs", entryOf(inputs)], ["lib", later(() => libraryOf(reading))]]);
}

/** `config.flake` of a module of flake-parts. */
export function partsOutputs(module: Entry, given: ReadonlyMap<string, Entry>, reading: FlakeReading): Value {
  const perSystem = entryOf(attributes([], outsideArgument));
  const withSystem = builtin(["lazy", "value"], (_, body) => applyValue(body, perSystem));
  const special = new Map([...given, ["withSystem", entryOf(withSystem)]]);
  return valueAt(mergeModules(module, reading.open, reading.tree, special).root, "flake");
}

/** One system; its `config` is merged only if another host reads it. */
export function systemOf(module: Entry, special: Entry, { open, tree }: FlakeReading): Value {
  const config = later(() => mergeModules(module, open, tree, entriesOf(forced(special))).root);
  const entries = Object.entries({ _type: entryOf(text(SYSTEM)), module, specialArgs: special, config });
  return attributes(entries, (name) => unknown(`a system's \`${name}\` cannot be evaluated without nix`));
}

function inputOf(name: string, url: string | null, reading: FlakeReading): Value {
  const byName = /^nixpkgs|^nixos-(?:\d|unstable|stable)/.test(url ?? name) ? "nixpkgs" : name;
  const project = name === "nixpkgs" ? name : ((url === null ? null : projectOf(url)) ?? byName);
  const input: UnknownValue = {
    ...unknown(`the input \`${name}\` cannot be read without nix`),
    // A repository or directory that is itself called `hardware` is the user's own.
    origin: ["inputs", url !== null && isAlias(project) ? url : project],
    input: name,
  };
  const withLibrary = (lib: Value): Value =>
    attributes([["lib", entryOf(lib)]], (part) => unknownBelow(input, [part]));
  const functions = (given: Readonly<Record<string, Value>>): Value =>
    withLibrary(updateAttributes(input, attributesOf(given)));
  if (project === "nixpkgs") return withLibrary(libraryOf(reading));
  if (project === "colmena") return functions({ makeHive: lazy(forced) });
  if (project === "flake-parts") return functions({ mkFlake: makeFlake(reading) });
  if (project === "flake-utils") return functions(EACH_SYSTEM);
  return project === "import-tree" ? importTree(reading) : input;
}

const ANY_SYSTEM = entryOf(unknown("it depends on the system that the flake is built for"));

/** numtide/flake-utils, lib.nix: each output gets one value per system, and these systems are not hosts. */
const bySystem = (outputs: Value): Value => {
  const found = applyValue(outputs, ANY_SYSTEM);
  return found.kind === "attributes"
    ? attributes(
        namesOf(found).map((name) => [name, ANY_SYSTEM] as const),
        found.rest,
      )
    : found;
};
const EACH_SYSTEM = {
  eachDefaultSystem: builtin(["value"], bySystem),
  eachSystem: builtin(["lazy", "value"], (_, outputs) => bySystem(outputs)),
};

function libraryOf(reading: FlakeReading): Value {
  const nixosSystem = builtin(["set"], (given) => {
    const modules =
      entryAt(given, "modules") ??
      entryOf(attributeOf(given, "modules") ?? unknown("a system has no `modules`"));
    const module = entryOf(attributes([["imports", modules]]), modules.source);
    return systemOf(module, entryAt(given, "specialArgs") ?? entryOf(NO_ATTRIBUTES), reading);
  });
  return extensible(
    updateAttributes(withEvalModules(reading.open, reading.tree), attributesOf({ nixosSystem })),
  );
}

/** `lib.extend (final: previous: { ... })`. */
function extensible(library: Value): Value {
  const extend = builtin(["value"], (overlay) => {
    const final: Entry = later(() =>
      extensible(updateAttributes(library, applyValue(applyValue(overlay, final), entryOf(library)))),
    );
    return forced(final);
  });
  return updateAttributes(library, attributesOf({ extend }));
}

/** hercules-ci/flake-parts, lib.nix: modules get `inputs`, `self` and `specialArgs`. */
function makeFlake(reading: FlakeReading): Value {
  return builtin(["set", "lazy"], (given, module) => {
    const inputs = entryAt(given, "inputs") ?? entryOf(outsideArgument("inputs"));
    const self = later(() => attributeOf(forced(inputs), "self") ?? outsideArgument("self"));
    const special = new Map([
      ["inputs", inputs],
      ["self", self],
      ["lib", later(() => libraryOf(reading))],
      ...entriesOf(valueAt(given, "specialArgs")),
    ]);
    return partsOutputs(module, special, reading);
  });
}

/** vic/import-tree: a module that imports every Nix file under a directory, except those with `/_` in their path. */
function importTree({ open }: FlakeReading): Value {
  return builtin(["value"], (folder) =>
    withFiles(open.session, folder, (files, top) => {
      const taken = files.filter((file) => file.endsWith(".nix") && !file.slice(top.length).includes("/_"));
      return attributesOf({ imports: pathsOf(taken) });
    }),
  );
}
