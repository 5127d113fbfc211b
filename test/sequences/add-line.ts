import { parseDocument } from "yaml";
import { HOSTS, type HostName } from "./hosts.js";

/** A setting that someone writes into a network file with an editor. */
export type AddedLine =
  | { readonly kind: "route"; readonly to: string; readonly via: string }
  | { readonly kind: "address"; readonly address: string }
  | { readonly kind: "rule"; readonly from: string; readonly priority: number };

/** The table that policy rules look up. */
export const RULE_TABLE = 100;

/** Adds a setting to the text of a host's network file. It uses none of Pointsman's writers, and does not know NixOS. */
export function addLine(host: HostName, text: string, line: AddedLine): string {
  const { format, link } = HOSTS[host];
  switch (format) {
    case "netplan":
      return addToNetplan(text, line);
    case "networkd":
      return `${text}\n${networkdSection(line)}\n`;
    case "networkmanager":
      return addToKeyfile(text, line);
    case "ifupdown":
    case "ifupdown2":
      return addToStanza(text, link, line);
    case "uci":
      return addToUci(text, line);
    case "nixos":
      throw new Error("NixOS modules get new settings only from change files");
  }
}

function isIpv6(line: AddedLine): boolean {
  return Object.values(line).join().includes(":");
}

function addToNetplan(text: string, line: AddedLine): string {
  const document = parseDocument(text);
  const add = (key: string, value: unknown): void => {
    const path = ["network", "ethernets", "eth0", key];
    if (document.hasIn(path)) document.addIn(path, document.createNode(value));
    else document.setIn(path, document.createNode([value]));
  };
  if (line.kind === "route") add("routes", { to: line.to, via: line.via });
  else if (line.kind === "address") add("addresses", line.address);
  else add("routing-policy", { from: line.from, table: RULE_TABLE, priority: line.priority });
  return document.toString({ flowCollectionPadding: false });
}

function networkdSection(line: AddedLine): string {
  if (line.kind === "route") return `[Route]\nDestination=${line.to}\nGateway=${line.via}`;
  if (line.kind === "address") return `[Address]\nAddress=${line.address}`;
  return `[RoutingPolicyRule]\nFrom=${line.from}\nTable=${RULE_TABLE}\nPriority=${line.priority}`;
}

function addToKeyfile(text: string, line: AddedLine): string {
  return text.replace(
    isIpv6(line) ? /^\[ipv6\]\n(?:[^[\n].*\n)*/m : /^\[ipv4\]\n(?:[^[\n].*\n)*/m,
    (section) => {
      const key = line.kind === "rule" ? "routing-rule" : line.kind;
      const numbers = [...section.matchAll(new RegExp(`^${key}(\\d+)=`, "gm"))].map(([, number]) =>
        Number(number),
      );
      return `${section}${key}${Math.max(0, ...numbers) + 1}=${keyfileValue(line)}\n`;
    },
  );
}

function keyfileValue(line: AddedLine): string {
  if (line.kind === "route") return `${line.to},${line.via}`;
  if (line.kind === "address") return line.address;
  return `priority ${line.priority} from ${line.from} table ${RULE_TABLE}`;
}

function addToStanza(text: string, link: string, line: AddedLine): string {
  const stanza = new RegExp(`^iface ${link} ${isIpv6(line) ? "inet6" : "inet"} .*\\n(?:[ \\t].*\\n)*`, "m");
  if (line.kind === "route") return text.replace(stanza, `$&  up ip route add ${line.to} via ${line.via}\n`);
  if (line.kind === "address")
    return text.replace(stanza, `$&  up ip addr add ${line.address} dev ${link}\n`);
  const rule = `from ${line.from} table ${RULE_TABLE} priority ${line.priority}`;
  return text.replace(stanza, `$&  up ip rule add ${rule}\n  down ip rule del ${rule}\n`);
}

function addToUci(text: string, line: AddedLine): string {
  if (line.kind === "address")
    return text.replace(/^config interface 'lan'\n(?:\t.*\n)*/m, `$&\tlist ipaddr '${line.address}'\n`);
  if (line.kind === "rule")
    return `${text}\nconfig rule\n\toption src '${line.from}'\n\toption lookup '${RULE_TABLE}'\n\toption priority '${line.priority}'\n`;
  const name = line.via.startsWith("10.7.") ? "lan" : "wan";
  return `${text}\nconfig route\n\toption interface '${name}'\n\toption target '${line.to}'\n\toption gateway '${line.via}'\n`;
}
