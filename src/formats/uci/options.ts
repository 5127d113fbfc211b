import { nearest } from "#formats/document/index.js";
import type { ConfigurationDraft } from "#formats/reading/index.js";
import type { Issue } from "#model/index.js";
import { isTrue, optionValue, type UciDocument, type UciSection } from "./document.js";
import { type KnownOptions, OF_NETWORK } from "./known-options.js";
import { say } from "./messages.js";

/** What people and other tools write for themselves. */
const NOTE = /^(?:_|comment$|description$)/;

/** Reports unmodelled netifd options that affect packets, and those that netifd ignores. */
export function reportOptions({ sections }: UciDocument, draft: ConfigurationDraft): void {
  for (const section of sections) {
    for (const name of unmodelledOptions(section)) {
      const value = optionValue(section, name);
      if (value !== null) draft.issues.push(say.unmodelledOption(section, name, value));
    }
    if (!hasOwnOptions(section))
      for (const issue of findUnknown(section, OF_NETWORK)) draft.issues.push(issue);
  }
}

/** The document with a warning for each option that its program ignores, as it may be misspelt. */
export function withUnknownOptions(document: UciDocument, known: KnownOptions): UciDocument {
  const unknown = document.sections.flatMap((section) => findUnknown(section, known));
  return { ...document, issues: [...document.issues, ...unknown] };
}

function unmodelledOptions(section: UciSection): readonly string[] {
  if (section.type !== "device") return section.type === "bridge-vlan" ? ["alias"] : [];
  return ["vlan", ...(isTrue(section, "auth") ? ["auth"] : [])];
}

/** Other protocols and bonds add options. */
function hasOwnOptions(section: UciSection): boolean {
  if (section.type !== "device" && section.type !== "interface") return false;
  const kind = optionValue(section, section.type === "device" ? "type" : "proto")?.text ?? "none";
  return !["none", "static", "dhcp", "bridge", "8021q"].includes(kind);
}

function findUnknown(section: UciSection, { program, sections, isPartial }: KnownOptions): readonly Issue[] {
  const known = sections.get(section.type);
  if (known === undefined) return [];
  return section.options.flatMap(({ name, source }) => {
    if (NOTE.test(name) || known.has(name)) return [];
    const meant = nearest(name, [...known]);
    return isPartial && meant === null ? [] : say.unknownOption(source, section, { name, meant }, program);
  });
}
