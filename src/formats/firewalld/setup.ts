import { type RuleFile, sayOfRules } from "#formats/netfilter/index.js";
import { isPlaceholderText } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { renderStockService, STOCK_FILES } from "./stock.js";
import { parseXml, renderTag, type XmlElement } from "./xml.js";

/** A line of firewalld.conf. */
interface FirewalldSetting {
  readonly value: string;
  readonly source: Source;
}

type ByName = ReadonlyMap<string, XmlElement>;

/** All that firewalld reads on a host, with stock files in the place of missing ones. Each kind is sorted by name. */
export interface FirewalldSetup {
  readonly settings: ReadonlyMap<string, FirewalldSetting>;
  readonly defaultZone: FirewalldSetting;
  readonly zones: ByName;
  readonly policies: ByName;
  readonly ipsets: ByName;
  readonly direct: XmlElement | undefined;
  readonly findService: (name: string) => XmlElement | undefined;
  readonly issues: readonly Issue[];
}

const ROOTS: Readonly<Record<string, string>> = {
  zones: "zone",
  policies: "policy",
  services: "service",
  ipsets: "ipset",
  icmptypes: "icmptype",
  "direct.xml": "direct",
};

/** Reads the files, which are keyed by their paths on the host. One in /etc replaces that of the same name in /usr/lib. */
export function parseSetup(files: ReadonlyMap<string, RuleFile>): FirewalldSetup {
  const issues: Issue[] = [];
  const own = new Map([...files].map(([at, file]) => [at.replace(/^.*?\/firewalld\//, ""), file]));
  const main = own.get("firewalld.conf");
  own.delete("firewalld.conf");
  const settings = main === undefined ? new Map<string, FirewalldSetting>() : parseSettings(main, issues);
  const first = { file: (main ?? [...own.values()].at(-1))?.file ?? "", line: 1, column: 1 };
  const defaultZone = settings.get("DefaultZone") ?? { value: "public", source: first };
  const roots = new Map([
    ...Object.entries(STOCK_FILES).flatMap(([name, text]) =>
      parseStock(text, defaultZone.source).map((root) => [name, root] as const),
    ),
    ...[...own].flatMap(([name, file]) => parseFile(name, file, issues).map((root) => [name, root] as const)),
  ]);
  const inFolder = (folder: string): ByName =>
    new Map(
      [...roots]
        .filter(([name]) => name.startsWith(`${folder}/`))
        .map(([name, root]) => [name.slice(folder.length + 1, -".xml".length), root] as const)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );
  return {
    settings,
    defaultZone,
    zones: inFolder("zones"),
    policies: inFolder("policies"),
    ipsets: inFolder("ipsets"),
    direct: roots.get("direct.xml"),
    findService: (name) =>
      roots.get(`services/${name}.xml`) ?? parseStock(renderStockService(name, settings) ?? "", first)[0],
    issues,
  };
}

/** The first line for a key counts; `read` in firewall/core/io/firewalld_conf.py. */
function parseSettings({ file, text }: RuleFile, issues: Issue[]): ReadonlyMap<string, FirewalldSetting> {
  const settings = new Map<string, FirewalldSetting>();
  for (const [index, line] of text.split("\n").entries()) {
    const [, key, value = ""] = /^\s*(\w+)\s*=\s*([^=\s][^=]*)$/.exec(line) ?? [];
    const source = { file, line: index + 1, column: 1 };
    if (key === undefined || settings.has(key)) continue;
    if (line.startsWith("\ufeff"))
      issues.push(sayOfRules.savedWrongly(source, "firewalld", "a byte-order mark"));
    settings.set(key, { value: value.trim(), source });
  }
  return settings;
}

/** firewalld joins the files of a subdirectory to one zone, which is not modelled. */
function parseFile(name: string, file: RuleFile, issues: Issue[]): readonly XmlElement[] {
  const parsed = parseXml(file);
  if (!parsed.ok) {
    // Release 0.3.0 could mask a closing tag in its copies.
    const mayBeValid = isPlaceholderText(file.text) || file.text.includes("<!DOCTYPE");
    issues.push(mayBeValid ? parsed.error : { ...parsed.error, severity: "error" });
    return [];
  }
  const root = parsed.value;
  const expected = ROOTS[name.replace(/\/.*/s, "")];
  if (!/^(?:\w+\/)?[\w.+-]+$/.test(name))
    issues.push(sayOfRules.unread(root.source, "a plain file name, without a subdirectory", name));
  if (root.name !== expected)
    issues.push(sayOfRules.unread(root.source, `\`<${expected}>\``, renderTag(root)));
  return [root];
}

/** A stock file has no place in the config directory, so its rules get that of the default zone. */
function parseStock(text: string, source: Source): readonly XmlElement[] {
  const place = (element: XmlElement): XmlElement => ({
    ...element,
    source,
    children: element.children.map(place),
  });
  const parsed = parseXml({ file: source.file, text });
  return parsed.ok ? [place(parsed.value)] : [];
}
