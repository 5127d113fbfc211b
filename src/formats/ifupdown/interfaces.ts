import { addTo, type Group, type Issue, memoized } from "#model/index.js";
import type { IfaceStanza, InterfaceOption, Stanza, Word } from "./document.js";
import type { IfupdownDraft } from "./draft.js";
import { say } from "./messages.js";

/** All stanzas of one interface, with what they inherit. */
export interface Interface {
  readonly name: Word;
  /** The link: the name without an alias label (`eth0:1` is a second address of `eth0`). */
  readonly link: string;
  readonly stanzas: readonly IfaceStanza[];
  /** The lines of all stanzas, in their order. */
  readonly options: readonly InterfaceOption[];
  /** It was rewritten from Open vSwitch lines, so the tools' implicit defaults for Linux links do not apply. */
  readonly isOfOpenVswitch?: true;
}

/** The interfaces of a file, and the names that a boot brings up, in order. */
export interface Interfaces {
  readonly byName: ReadonlyMap<string, Interface>;
  readonly boot: readonly Word[];
}

/** The option's name with dashes for underscores (`bridge_ports` is `bridge-ports`); only helper scripts are case-insensitive. */
export function canonicalName({ name }: InterfaceOption): string {
  return respell(name.text);
}

/** Each search for an option passes all lines of its stanza. */
const respell = memoized((written: string): string => {
  const text = written.replaceAll("_", "-");
  const name = /^(?:bridge|bond|vlan|ovs|wpa|wireless|dns)-/i.test(text) ? text.toLowerCase() : text;
  return name === "slaves" || name === "bond-ports" ? "bond-slaves" : name;
});

/** The first line of that canonical name, or null. */
export function optionOf(options: readonly InterfaceOption[], name: string): InterfaceOption | null {
  return options.find((option) => canonicalName(option) === name) ?? null;
}

/** The lines of one name in a stanza or an interface. */
export function linesOf({ options }: Pick<Interface, "options">, name: string): readonly InterfaceOption[] {
  return options.filter((option) => canonicalName(option) === name);
}

/** Generates lines that replace a word of the file and share its location. */
export function writeLines(
  lines: Readonly<Record<string, string>>,
  { source }: Word,
): readonly InterfaceOption[] {
  return Object.entries(lines).map(([name, text]) => ({
    name: { text: name, source },
    value: { text, source },
  }));
}

/** What a boot runs as one script. */
export function unitOf({ name }: Interface): string {
  return `iface ${name.text}`;
}

/** Merges the IP stanzas by name; ifupdown2 treats an alias's stanzas as its link's. */
export function joinInterfaces(stanzas: readonly Stanza[], draft: IfupdownDraft): Map<string, Interface> {
  const grouped = new Map<string, [IfaceStanza, ...IfaceStanza[]]>();
  for (const stanza of stanzas) {
    if (stanza.kind !== "iface") continue;
    const name = draft.flavour === "ifupdown2" ? linkOfName(stanza.name.text) : stanza.name.text;
    addTo(grouped, name, inherit(grouped, stanza, draft.issues));
  }
  return new Map([...grouped].map(([name, group]) => [name, joinStanzas(name, group)]));
}

function inherit(
  grouped: ReadonlyMap<string, readonly IfaceStanza[]>,
  stanza: IfaceStanza,
  issues: Issue[],
): IfaceStanza {
  const other = stanza.inherits;
  if (other === null) return stanza;
  const template = grouped
    .get(other)
    ?.find((candidate) => stanza.family === null || candidate.family === stanza.family);
  if (template === undefined) {
    issues.push(say.inherits(stanza.name, other));
    return stanza;
  }
  const options = [...template.options, ...stanza.options].slice(0, MAX_OPTIONS);
  return {
    ...stanza,
    family: stanza.family ?? template.family,
    method: stanza.method ?? template.method,
    options,
  };
}

/** Stanzas that inherit from each other in a chain would otherwise double their lines at each step. */
const MAX_OPTIONS = 10_000;

function joinStanzas(name: string, stanzas: Group<IfaceStanza>): Interface {
  const [first] = stanzas;
  const options = stanzas.length === 1 ? first.options : stanzas.flatMap((stanza) => stanza.options);
  return { name: { ...first.name, text: name }, link: linkOfName(name), stanzas, options };
}

/** The name without the label of an alias. */
export function linkOfName(name: string): string {
  const colon = name.indexOf(":");
  return colon === -1 ? name : name.slice(0, colon);
}

/** Link names are at most 15 bytes without white space or slash (net/core/dev.c, dev_valid_name). */
export function isLinkName(text: string): boolean {
  return /^[^\s/:${}]{1,15}$/.test(text) && text !== "." && text !== "..";
}
