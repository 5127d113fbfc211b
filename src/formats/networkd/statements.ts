import {
  effectTable,
  OFF,
  replaceLines,
  startOf,
  WHOLE_LINE,
  type WrittenStatement,
} from "#formats/reading/index.js";
import { parseUnitFile } from "#formats/systemd/index.js";

/** `RequiredForOnline` affects only systemd-networkd-wait-online; systemd.network(5). */
const effectOf = effectTable({
  none: [
    String.raw`\w+\.Description`,
    String.raw`Link\.Required(?:Family)?ForOnline`,
    String.raw`Network\.(?:DHCP|DHCPServer|IPv6SendRA)=${OFF}`,
    String.raw`Network\.(?:Emit)?LLDP`,
  ],
  dns: [
    String.raw`DHCPServer\.(?:Emit)?DNS`,
    String.raw`Network\.(?:DNS|Domains|DNSDefaultRoute|DNSOverTLS|DNSSEC\w*|LLMNR|MulticastDNS|UseDomains)`,
    String.raw`(?:DHCP(?:v[46])?|IPv6AcceptRA)\.Use(?:DNS|Domains)`,
  ],
});

/** Each of these sections is independent; other sections with the same name are merged. */
const REPEATED =
  /^(?:Address|Route|RoutingPolicyRule|Neighbor|NextHop|Bridge(?:FDB|MDB|VLAN)|WireGuardPeer|DHCPServerStaticLease)$/;

/** Each assignment is a statement of its unit, even in a drop-in. So is a file without assignments, which masks another. */
export function parseNetworkdStatements(text: string, file: string): readonly WrittenStatement[] {
  const { sections, malformed } = parseUnitFile(text, file);
  const lines = text.split("\n");
  const [, unit = file] = /([^/]+?)(?:\.d\/[^/]+\.conf)?$/.exec(file) ?? [];
  const assignments = sections.flatMap((section, index) =>
    section.entries.map(({ key: name, value, source, pieces }): WrittenStatement => {
      const key = `${section.name}.${name}`;
      const span = [source.line, pieces.at(-1)?.line ?? source.line] as const;
      return {
        scope: `${unit} ${section.name}`,
        block: REPEATED.test(section.name) ? index + 1 : 0,
        key,
        value: value.replace(/\s+/g, " "),
        source,
        effect: effectOf(key, value),
        write: (other) => replaceLines(lines, span, other === null ? null : `${name}=${other}`),
      };
    }),
  );
  const isMask = sections.length === 0 && file.endsWith(unit);
  const others = isMask ? [{ text: "", source: startOf(file) }, ...malformed] : malformed;
  const unread = { scope: unit, block: 0, key: WHOLE_LINE, effect: "open", write: () => text } as const;
  return [...assignments, ...others.map(({ text: value, source }) => ({ ...unread, value, source }))];
}
