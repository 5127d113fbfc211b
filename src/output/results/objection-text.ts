import { grouped } from "#model/index.js";
import { few, plural, shellQuote } from "#model/text/index.js";
import { bulletList, wrap } from "./layout.js";
import type { NoPlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";

type Listed = NoPlanView["objections"][number];

/** Without `--verbose`, of each kind of objection. */
const MAX_OF_KIND = 3;

/** The objections with their names, and how to waive them. A reason that the verdict has given is not repeated. */
export function listObjections(none: NoPlanView, style: TextStyle, isVerbose: boolean): readonly string[] {
  const { objections, result } = none;
  const [only] = objections;
  if (only === undefined) return [];
  if (objections.length === 1) {
    // The fix of a flow has its name already.
    if (none.flows.some(({ waiver }) => waiver === only.name)) return [];
    if (only.isWaivable)
      return [wrap(`To waive this objection for one plan, pass \`${optionOf(only)}\`.`, style)];
    return result === "refused" ? [wrap(`This objection, \`${only.name}\`, cannot be waived.`, style)] : [];
  }
  const reasonOf = (objection: Listed): string => (isTold(objection, none) ? "" : objection.why);
  const entries = grouped(objections, kindOf).flatMap((same) => {
    const alike = grouped(same, (each) => `${each.isWaivable} ${reasonOf(each)}`);
    const shown = isVerbose ? alike : alike.slice(0, MAX_OF_KIND);
    const more = alike.slice(shown.length).flat().length;
    return [
      ...shown.map((each) => describe(each, reasonOf(each[0]), isVerbose)),
      ...(more === 0 ? [] : [`${plural(more, "more objection")} of this kind. \`--verbose\` lists them.`]),
    ];
  });
  const isNews = objections.some((each) => !each.isWaivable || !isTold(each, none));
  return [
    ...(isNews ? bulletList(style.bold(`Objections (${objections.length}):`), entries, style) : []),
    ...adviseOnWaiving(objections, style),
  ];
}

/** A name that ends in a number does not show which of the findings above it stands for. */
function isTold({ name, why }: Listed, none: NoPlanView): boolean {
  if (none.why.startsWith(why) || none.flows.some(({ waiver }) => waiver === name)) return true;
  if (none.caveats?.some(({ uses = [] }) => uses.some((use) => use.name === name))) return true;
  return !/:\d+$/.test(name) && none.findings.some(({ message }) => message === why);
}

function optionOf({ name }: Listed): string {
  return `--accept ${shellQuote(name)}`;
}

/** The names of flows have no kind in front. */
function kindOf({ name }: Listed): string {
  return /^[a-z\d-]+(?=:|$)/.exec(name)?.[0] ?? "";
}

/** These have the same reason, which is empty if it was given above. */
function describe(same: readonly [Listed, ...Listed[]], reason: string, isVerbose: boolean): string {
  const names = same.map(({ name }) => `\`${name}\``);
  const label = `${isVerbose ? names.join(", ") : few(names)}${remarkOn(same[0])}`;
  return reason === "" ? label : `${label}: ${reason}`;
}

function remarkOn({ isWaivable, leadsTo }: Listed): string {
  if (isWaivable) return "";
  return leadsTo === "guardable" ? " (needs a guarded step)" : " (cannot be waived)";
}

/** The options are not wrapped, so that they can be copied. */
function adviseOnWaiving(objections: readonly Listed[], style: TextStyle): readonly string[] {
  const names = objections.filter(({ isWaivable }) => isWaivable).map(optionOf);
  if (names.length === 0) return [];
  const rest = objections.filter(({ isWaivable }) => !isWaivable);
  const isFinal = rest.some(({ leadsTo }) => leadsTo !== "guardable");
  const options = isFinal || rest.length === 0 ? names : [...names, "--guarded"];
  const lead = isFinal
    ? "Waivers alone give no plan. Once the other objections are removed, name each of these:"
    : "To waive objections for one plan, name each:";
  return [`${wrap(lead, style)}\n  \`${options.join(" ")}\``];
}
