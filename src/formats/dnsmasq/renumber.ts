import { findIps, formatIp, type Ip, replaceIps } from "#model/ip/index.js";
import { parseSettings } from "./parse.js";

/** What an address in a line stands for. `service`: a record, or a server. `pool`: part of a DHCP network. */
export type DnsmasqUse = "service" | "pool";

const USES: readonly (readonly [RegExp, DnsmasqUse])[] = [
  [/^dhcp-option(?:-force)?=(?:tag:[^,]*,)*(?:3|121|249|option:(?:router|classless-static-route)),/i, "pool"],
  [/^dhcp-(?:range|host)=/, "pool"],
  [/^(?:address|host-record|server|local|rev-server|listen-address|auth-server)=/, "service"],
  [/^dhcp-(?:option|option-force|boot|relay)=/, "service"],
];

/**
 * The text of a config file with other addresses in its records, servers and DHCP settings. Comments and all else stay as they are, and
 * so does an address for which `next` returns undefined.
 */
export function renumberDnsmasq(text: string, next: (ip: Ip, use: DnsmasqUse) => Ip | undefined): string {
  const lines = text.split("\n");
  for (const { name, fields, source } of parseSettings(text, "", null, [])) {
    const use = USES.find(([pattern]) => pattern.test(`${name}=${fields.join()}`))?.[1];
    if (use === undefined) continue;
    const [, setting = "", comment = ""] = /^(.*?)((?:\s#.*)?)$/s.exec(lines[source.line - 1] ?? "") ?? [];
    lines[source.line - 1] = replaceIps(setting, (ip) => next(ip, use)) + comment;
  }
  return lines.join("\n");
}

/** The addresses in the lines of one option. */
export function listDnsmasqAddresses(text: string, option: string): readonly Ip[] {
  return parseSettings(text, "", null, [])
    .filter(({ name }) => name === option)
    .flatMap(({ fields }) => findIps(fields.join()).map(({ ip }) => ip));
}

/** Whether dnsmasq listens only on the addresses that its host has when it starts. */
export function bindsAtStart(text: string): boolean {
  return parseSettings(text, "", null, []).some(({ name }) => name === "bind-interfaces");
}

/** The text of a config file under which dnsmasq listens on these addresses too. */
export function listenAlsoOn(text: string, addresses: readonly Ip[]): string {
  if (addresses.length === 0) return text;
  return `${text.replace(/\n?$/, "\n")}listen-address=${addresses.map(formatIp).join()}\n`;
}
