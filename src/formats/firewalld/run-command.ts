import { type ConfigurationTree, type FleetHost, overlayTree } from "#model/index.js";
import { fileOfZone } from "./members.js";
import { findFirewalldFiles, findFirewalldPath } from "./paths.js";
import { parseSetup } from "./setup.js";
import { attributeOf, parseXml } from "./xml.js";

/** An element of a zone that a command adds or removes. */
interface ZoneEdit {
  readonly adds: boolean;
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
}

/**
 * The config directory after one call of firewall-cmd(1) that edits the ports, services, sources or masquerading of a zone, at run time or
 * for good. null for any other call, and for a zone without a copy.
 */
export function runFirewallCmd(
  host: FleetHost,
  tree: ConfigurationTree,
  given: readonly string[],
): ConfigurationTree | null {
  const options = given
    .join(" ")
    .replace(/(--[\w-]+) (?!-)/g, "$1=")
    .split(" ")
    .filter((word) => !/^(?:--permanent|--quiet|-q)$/.test(word));
  const edits = options.filter((word) => !word.startsWith("--zone=")).map(parseEdit);
  const paths = findFirewalldFiles(host, tree);
  const files = new Map([...paths].map(([at, file]) => [at, { file, text: tree.read(file) ?? "" }]));
  const zone =
    options.find((word) => word.startsWith("--zone="))?.slice(7) ?? parseSetup(files).defaultZone.value;
  const at = fileOfZone(zone);
  // firewalld copies a stock zone to /etc when it first edits it.
  const old = (files.get(at) ?? files.get(at.replace("/etc/", "/usr/lib/")))?.text ?? null;
  const text = edits.reduce((sum, edit) => sum && edit && editZone(sum, edit), old);
  const path = findFirewalldPath(host, tree, at);
  return text === null || path === undefined ? null : overlayTree(tree, new Map([[path, text]]));
}

function parseEdit(word: string): ZoneEdit | null {
  const [, verb, name = "", value = ""] = /^--(add|remove)-(\w+)(?:=([\w.:/-]+))?$/.exec(word) ?? [];
  const [port = "", protocol = ""] = value.split("/");
  const known = new Map<string, ZoneEdit["attributes"]>([
    ["port", { port, protocol }],
    ["service", { name: value }],
    ["source", { address: value }],
    ["protocol", { value }],
    ["masquerade", {}],
  ]);
  const attributes = known.get(name);
  return attributes === undefined ? null : { adds: verb === "add", name, attributes };
}

/** null if the zone lacks what is removed: a port may be a part of a range, and the running zone may differ from its file. */
function editZone(text: string, { adds, name, attributes }: ZoneEdit): string | null {
  const parsed = parseXml({ file: "", text });
  if (!parsed.ok) return null;
  const pairs = Object.entries(attributes);
  const old = parsed.value.children.find(
    (each) => each.name === name && pairs.every(([key, value]) => attributeOf(each, key) === value),
  );
  if (!adds) return old === undefined ? null : text.slice(0, old.start) + text.slice(old.end);
  const element = `<${name}${pairs.map(([key, value]) => ` ${key}="${value}"`).join("")}/>`;
  return old === undefined ? text.replace(/<\/zone>/, `${element}$&`) : text;
}
