import { type Issue, nearestNames, type Source } from "#model/index.js";
import { quotedWith } from "#model/text/index.js";
import {
  child,
  children,
  items,
  type NixFact,
  optionOf,
  readBoolean,
  readText,
  report,
  withoutReports,
} from "./fact.js";
import { addressesOf, interfacesOf, portsOf } from "./interface-facts.js";
import { say } from "./messages.js";
import type { OptionScope } from "./option-scope.js";
import { NETWORK_OPTIONS, type OptionSet, type OptionType, ROOT_OPTIONS } from "./option-types.js";
import { entryAt, namesOf } from "./set-parts.js";
import { describe, type Value } from "./value.js";

interface Check {
  /** Collects the issues. The inspected facts report nothing, since the converters report their unknown values. */
  readonly root: NixFact;
  readonly isNetworkd: boolean;
  /** Called only for a name that is not listed. */
  readonly scope: () => OptionScope;
}

/** The kernel's IFNAMSIZ, minus the terminating NUL. */
const LONGEST_NAME = 15;

/** Reports network options that NixOS does not have, values of the wrong type, and violations of its assertions. */
export function checkOptions(root: NixFact, declared: readonly string[], scope: Check["scope"]): void {
  const quiet = withoutReports(root);
  const networking = child(quiet, "networking");
  const isNetworkd = readBoolean(child(networking, "useNetworkd")) === true;
  const check = { root, isNetworkd, scope };
  checkRoots(check, quiet, declared);
  checkRole(root, child(quiet, "services", "k3s"));
  checkValue(check, quiet, NETWORK_OPTIONS);
  const ports = new Set(portsOf(networking));
  for (const [name, fact] of interfacesOf(networking)) {
    if (name.length > LONGEST_NAME)
      report(
        root,
        say.refused(fact.source, `The interface name \`${name}\` is longer than ${LONGEST_NAME} characters.`),
      );
    const [address] = ports.has(name) ? addressesOf(fact) : [];
    if (address !== undefined)
      report(
        root,
        say.refused(
          address.source,
          `\`${name}\` is a port of a bridge or bond, so it cannot have an address.`,
        ),
      );
  }
}

/** The assertions of services/cluster/rancher/k3s.nix. */
function checkRole(root: NixFact, k3s: NixFact | null): void {
  if (readBoolean(child(k3s, "enable")) !== true || readText(child(k3s, "role")) !== "agent") return;
  for (const fact of [child(k3s, "clusterInit"), child(k3s, "disableAgent")])
    if (fact !== null && readBoolean(fact) === true)
      report(root, say.refused(fact.source, `\`${optionOf(fact)}\` cannot be set on an agent.`));
}

/** A set without any NixOS option is not a module: it contains variables, or part of another tool's configuration. */
function checkRoots({ root, scope }: Check, quiet: NixFact, declared: readonly string[]): void {
  const names = namesOf(quiet.value);
  const foreign = names.filter((name) => !(ROOT_OPTIONS.has(name) || declared.includes(name)));
  const misspelt = foreign.find((name) => /^net[workin]{3,7}g?$/i.test(name) && !scope().mayDeclare([name]));
  const sourceOf = (name: string): Source => entryAt(quiet.value, name)?.source ?? root.source;
  // `network` is also where NixOps and morph describe a deployment.
  if (misspelt === "network") report(root, say.unknownOption(sourceOf(misspelt), misspelt, "networking"));
  else if (misspelt !== undefined) report(root, say.misspelt(sourceOf(misspelt), misspelt, "networking"));
  const other = foreign.length === names.length ? foreign[0] : foreign.find((name) => name === "flake");
  if (other !== undefined && other !== misspelt)
    report(root, say.notAModule(sourceOf(other), `a set with \`${other}\`, which is not a NixOS option`));
}

function checkValue(check: Check, fact: NixFact, type: OptionType): void {
  if (fact.value.kind === "unknown" || type === "any") return;
  if (isSubmodule(fact, type)) {
    const why = `at \`${optionOf(fact)}\`: a function or file is not supported as a submodule`;
    report(check.root, say.missingImport(fact.source, why));
    return;
  }
  const expected = expectedInstead(check, fact, type);
  if (expected !== null) {
    const found = fact.value.kind === "string" ? `"${fact.value.text}"` : describe(fact.value);
    const shown = fact.value.kind === "integer" && typeof type !== "string" && type.kind === "range";
    report(
      check.root,
      say.wrongType(fact.source, optionOf(fact), expected, shown ? `${fact.value.value}` : found),
    );
  } else if (typeof type !== "string") checkBelow(check, fact, type);
}

function checkBelow(check: Check, fact: NixFact, type: Exclude<OptionType, string>): void {
  if (type.kind === "set") checkSet(check, fact, type);
  else if (type.kind === "list") for (const each of items(fact)) checkValue(check, each, type.of);
  else if (type.kind === "by-name") for (const [, each] of children(fact)) checkValue(check, each, type.of);
  else if (type.kind === "removed" && check.scope().release !== "old" && !check.scope().mayDeclare(fact.path))
    report(check.root, say.removed(fact.source, optionOf(fact), type.instead));
}

/** NixOS takes a whole module for a link, a unit or an item of a list. */
function isSubmodule({ path, value }: NixFact, type: OptionType): boolean {
  const isModule = value.kind === "function" || value.kind === "path";
  return isModule && path.length > 2 && typeof type !== "string" && type.kind === "set";
}

/** The expected type if the value does not match the option; else null. */
function expectedInstead(check: Check, { value }: NixFact, type: Exclude<OptionType, "any">): string | null {
  if (typeof type === "string") return expectedScalar(check, value, type);
  const [fits, what] = testOf(value, type);
  return fits ? null : what;
}

function testOf(value: Value, type: Exclude<OptionType, string>): readonly [boolean, string] {
  const isText = value.kind === "string";
  const isOpenText = isText && value.holes.length > 0;
  switch (type.kind) {
    case "removed":
      return [true, ""];
    case "list":
      return [value.kind === "list", "a list"];
    case "words":
      return [isText || value.kind === "list", "a string or a list"];
    case "range":
      return [
        isInRange(value, type.most),
        value.kind === "integer" ? `an integer from 0 to ${type.most}` : SCALARS.integer,
      ];
    case "pattern":
      return [isOpenText || (isText && type.pattern.test(value.text)), type.what];
    case "one-of":
      return [isOpenText || isAmong(value, type.words), quotedWith(type.words.map(String), " or ")];
    default:
      return [value.kind === "attributes" || (isText && "text" in type), "an attribute set"];
  }
}

function isInRange(value: Value, most: number): boolean {
  return value.kind === "integer" && value.value >= 0 && value.value <= most;
}

function isAmong(value: Value, words: readonly (string | boolean)[]): boolean {
  if (value.kind === "boolean") return words.includes(value.value);
  return value.kind === "string" && words.includes(value.text);
}

function expectedScalar(
  check: Check,
  value: Value,
  type: keyof typeof SCALARS | "string-of-scripts",
): string | null {
  if (type === "string-of-scripts") return check.isNetworkd ? null : expectedScalar(check, value, "string");
  return value.kind === type ? null : SCALARS[type];
}

const SCALARS = { boolean: "a boolean", integer: "an integer", string: "a string" } as const;

function checkSet(check: Check, fact: NixFact, type: OptionSet): void {
  for (const name of namesOf(fact.value)) {
    const inner = Object.hasOwn(type.options, name) ? type.options[name] : undefined;
    if (inner === undefined) checkUnlisted(check, fact, name, type);
    else {
      const below = child(fact, name);
      if (below !== null) checkValue(check, below, inner);
    }
  }
}

/** The value is inspected only if the name is wrong: the other options of a set may be expensive to evaluate. */
function checkUnlisted({ root, scope }: Check, set: NixFact, name: string, type: OptionSet): void {
  const source = entryAt(set.value, name)?.source ?? set.source;
  const issue = evaluateUnlisted({ ...set, path: [...set.path, name], source }, type, scope);
  const below = issue === null ? null : child(set, name);
  if (issue !== null && below !== null) report(root, { ...issue, source: below.source });
}

/** In shorter names, a one-letter change gives another valid word: `vlans` and `vxlans`. */
const SHORT_NAME = 6;
const LONG_NAME = 10;

/** The issue for a name that a set does not list: an error only if no release and no module can define it. */
function evaluateUnlisted(
  fact: NixFact,
  { options, others }: OptionSet,
  scope: () => OptionScope,
): Issue | null {
  if (others === "any") return null;
  const name = fact.path.at(-1) ?? "";
  const listed = Object.entries(options).flatMap(([known, type]) =>
    typeof type !== "string" && type.kind === "removed" ? [] : known,
  );
  const meant = listed.find((known) => isSlip(name.toLowerCase(), known.toLowerCase()));
  if (others === "unlisted" && meant === undefined) return null;
  const { mayDeclare, isSystem, release } = scope();
  if (mayDeclare(fact.path)) return null;
  const nearest = meant ?? nearestNames(name, listed)[0];
  const mayExist = release !== "listed" || (others === "added" && !isSystem && !isPartOf(name, nearest));
  const build = others !== "none" && meant === undefined && mayExist ? say.unknownOption : say.misspelt;
  return build(fact.source, optionOf(fact), nearest);
}

/** `gateway` for `defaultGateway`. */
function isPartOf(name: string, known: string | undefined): boolean {
  return name.length > SHORT_NAME && known?.toLowerCase().includes(name.toLowerCase()) === true;
}

/** The two differ in one place: in one letter, in the order of two, or in two letters of a long name. */
function isSlip(written: string, known: string): boolean {
  if (written === known || `${written}s` === known || written === `${known}s`) return true;
  const start = sharedLength([...written], [...known]);
  const [own, other] = [[...written.slice(start)].reverse(), [...known.slice(start)].reverse()];
  const end = sharedLength(own, other);
  const [wrong, right] = [own.slice(end), other.slice(end)];
  const width = Math.max(wrong.length, right.length);
  if (width === 2 && wrong.join() === right.toReversed().join()) return true;
  return known.length >= SHORT_NAME && width <= (known.length >= LONG_NAME ? 2 : 1);
}

function sharedLength(first: readonly string[], second: readonly string[]): number {
  const at = first.findIndex((letter, index) => letter !== second[index]);
  return at === -1 ? first.length : at;
}
