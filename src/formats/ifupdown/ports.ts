import type { Word } from "./document.js";
import type { IfupdownDraft } from "./draft.js";
import { isIgnoredBondLine } from "./flavour.js";
import { type Interface, isLinkName, linesOf } from "./interfaces.js";
import { say } from "./messages.js";

/** A bridge has at most 1,024 ports (net/bridge/br_private.h, BR_MAX_PORTS). */
const MAX_PORTS = 1024;

/** The names listed on port lines; `glob swp1-52` is expanded, and `all` and `regex` match the ports in the fleet file. */
export function portsOf(iface: Interface, name: string, draft: IfupdownDraft): readonly Word[] {
  const known = draft.host?.ports.map((port) => port.name).filter((port) => port !== iface.link) ?? [];
  const ports = new Map<string, Word>();
  for (const option of linesOf(iface, name).filter((each) => !isIgnoredBondLine(each, draft.host))) {
    const { text: line, source } = option.value;
    const names = expandPorts(
      line.replace(/^all\b/, name === "bond-slaves" ? ALL_SLAVES : ALL_PORTS),
      known,
      draft,
    );
    if (names === null) draft.issues.push(say.ports(option));
    for (const text of names ?? []) {
      if (isLinkName(text)) ports.set(text, { text, source });
      else if (!line.includes("#")) draft.issues.push(say.badName({ text, source }));
    }
  }
  return [...ports.values()].slice(0, MAX_PORTS);
}

/** bridge-utils, bridge-utils.sh, and ifenslave, if-pre-up.d/ifenslave. */
const ALL_PORTS = "regex (eth.*|em.*|en.*|p[0-9].*) noregex";
const ALL_SLAVES = "regex eth.* noregex";

/** In ifupdown2 `regex` applies to one word, in bridge-utils up to `noregex`. */
function expandPorts(
  line: string,
  known: readonly string[],
  { flavour }: IfupdownDraft,
): readonly string[] | null {
  const names: string[] = [];
  let mode = "";
  for (const word of line.split(/[ \t]+/).filter((each) => !/^(?:none$|#|$)/.test(each))) {
    if (/^(?:no)?(?:regex|glob)$/.test(word)) {
      mode = word;
      continue;
    }
    const found = mode === "regex" ? matching(word, known) : mode === "glob" ? expandRange(word) : [word];
    if (found === null) return null;
    if (names.length < MAX_PORTS) names.push(...found);
    if (flavour === "ifupdown2") mode = "";
  }
  return names;
}

/** Only expressions that cannot take long: few repetitions, and none of a group. */
function matching(expression: string, known: readonly string[]): readonly string[] | null {
  const isSimple = /^[\w.*+?|()[\]-]{1,40}$/.test(expression) && !/\)[*+]/.test(expression);
  if (known.length === 0 || !isSimple || expression.split(/[*+]/).length > 5) return null;
  try {
    const pattern = new RegExp(`^(?:${expression})$`);
    return known.filter((port) => pattern.test(port));
  } catch {
    return null;
  }
}

function expandRange(word: string): readonly string[] {
  const match = word.length > 40 ? null : /^(\D*?)\[?(\d{1,5})-(\d{1,5})\]?(\D.*)?$/.exec(word);
  const first = Number(match?.[2]);
  const last = Number(match?.[3]);
  if (match === null || last < first || last - first >= MAX_PORTS) return [word];
  return Array.from(
    { length: last - first + 1 },
    (_, index) => `${match[1] ?? ""}${first + index}${match[4] ?? ""}`,
  );
}
