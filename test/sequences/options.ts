import { readFileSync } from "node:fs";
import { parse, parseDocument } from "yaml";
import { HOSTS, type HostName } from "./hosts.js";

/** The values that `options.txt` uses where an option sets something that the facts of a host show. */
export const OPTION_VALUES = ["10.95.0.", "10.7.0.99", "fd00:7::99", "mtu 1400"] as const;

/** What a section of networkd needs besides the option, or networkd ignores all of it. */
const NEEDED: Readonly<Record<string, string>> = {
  Neighbor: "Address=10.7.0.1\n",
  Address: "Address=10.95.0.1/24\n",
  Route: "Destination=10.95.0.0/24\n",
  RoutingPolicyRule: "To=10.95.0.0/24\n",
};

const LINES = readFileSync(new URL("options.txt", import.meta.url), "utf8").split("\n");

/** The options of the manual of a host's format, each as `SECTION LINE`. The section is `-` if the format has none. */
export function listOptions(host: HostName): readonly string[] {
  const start = `${HOSTS[host].format} `;
  return LINES.flatMap((line) => (line.startsWith(start) ? line.slice(start.length) : []));
}

/** The name by which a message would call an option. */
export function nameOfOption(option: string): string {
  return option.split(/[ =:]/)[1] ?? option;
}

/** Writes an option into the text of a host's network file, as one block of lines. */
export function addOption(host: HostName, text: string, option: string): string {
  const [section = "", ...words] = option.split(" ");
  const line = words.join(" ");
  const { format, link } = HOSTS[host];
  if (format === "netplan") return addToNetplan(text, line);
  if (format === "networkd") return `${text}\n[${section}]\n${NEEDED[section] ?? ""}${line}\n`;
  if (format !== "networkmanager")
    return text.replace(new RegExp(`^iface ${link} inet .*\\n(?:[ \\t].*\\n)*`, "m"), `$&  ${line}\n`);
  const header = `[${section}]\n`;
  return text.includes(header) ? text.replace(header, `$&${line}\n`) : `${text}\n${header}${line}\n`;
}

function addToNetplan(text: string, line: string): string {
  const document = parseDocument(text);
  const add = (path: readonly string[], value: unknown): void => {
    if (!document.hasIn(path) || typeof value !== "object" || value === null)
      document.setIn(path, document.createNode(value));
    else if (Array.isArray(value)) document.addIn(path, document.createNode(value[0]));
    else for (const [key, inner] of Object.entries(value)) add([...path, key], inner);
  };
  add(["network", "ethernets", "eth0"], parse(line));
  return document.toString({ flowCollectionPadding: false });
}
