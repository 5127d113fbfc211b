import { type Issue, nearestNames } from "#model/index.js";
import { type NixFact, optionOf } from "./fact.js";
import { say } from "./messages.js";
import type { OptionScope } from "./option-scope.js";
import type { OptionSet } from "./option-types.js";

/** Shorter names are words of their own with one letter changed: `vlans` and `vxlans`. */
const SHORT_NAME = 6;
const LONG_NAME = 10;

/** What there is to say of a name that a set does not list: an error only where no release and no module can have it. */
export function judgeUnlisted(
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
