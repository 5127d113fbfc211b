import type { Activation } from "#model/index.js";
import { type ActivatedFile, changesMatches } from "./activated-file.js";
import { runScript } from "./scripts.js";

/** What ifupdown leaves to other packages, by the lines that need it. */
const HELPERS = {
  bridge: /^[ \t]*bridge[-_]ports\b.*/gm,
  bond: /^[ \t]*(bond[-_])?(slaves|master)\b.*/gm,
  dhcp: /^[ \t]*iface\b.*\sinet6?\s+dhcp\b/gm,
};

/** The host chooses between ifupdown2 and classic ifupdown by what is installed. */
export function ifupdown(files: readonly ActivatedFile[]): Activation {
  const needed = Object.entries(HELPERS).flatMap(([name, lines]) =>
    files.some((file) => file.after?.match(lines) && changesMatches(file, lines)) ? name : [],
  );
  return {
    tool: "ifupdown2",
    save: runScript("ifupdown", "save", ...needed, ...findRestarted(files).map((name) => `restart=${name}`)),
    activate: `${runScript("ifupdown", "load")} # ifreload -a; under classic ifupdown, only the changed stanzas`,
    undo: runScript("ifupdown", "undo"),
    confirm: runScript("ifupdown", "confirm"),
  };
}

/** The interfaces that classic ifupdown must take down, because their DHCP client or an option of their kind changes. */
function findRestarted(files: readonly ActivatedFile[]): readonly string[] {
  const young = readFixedLines(files.map(({ after }) => after ?? ""));
  return [...readFixedLines(files.map(({ before }) => before ?? ""))].flatMap(([name, lines]) =>
    young.get(name) === lines ? [] : name,
  );
}

function readFixedLines(texts: readonly string[]): ReadonlyMap<string, string> {
  const fixed = new Map<string, string>();
  let name: string | undefined;
  for (const line of texts.flatMap((text) => text.split("\n"))) {
    const [keyword = "", ...words] = line.trim().split(/\s+/);
    if (keyword === "iface") name = words[0];
    if (name === undefined) continue;
    const isFixed = keyword === "iface" ? words[2] === "dhcp" : /^(bridge|bond|vlan)[-_]/.test(keyword);
    fixed.set(name, (fixed.get(name) ?? "") + (isFixed ? `${keyword} ${words.join(" ")}\n` : ""));
  }
  return fixed;
}
