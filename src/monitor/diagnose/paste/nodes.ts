import type { Ip } from "#model/ip/index.js";
import type { Line, Piece } from "./pieces.js";
import { addressesIn } from "./words.js";

/** The InternalIP of a node. */
export interface NodeFact {
  readonly line: Line;
  readonly name: string;
  readonly ip: Ip;
}

/**
 * Parses `kubectl get nodes -o wide` or custom columns, and a single node from `describe` or `-o yaml`, in which the address precedes
 * its type.
 */
export function parseNodes({ host, command, lines }: Piece): readonly NodeFact[] {
  let name = /\bnodes?[ /](?!-)([\w.-]+)/.exec(command)?.[1] ?? host;
  const rows = /^NAME (?!STATUS).*INTERNAL-?IP/.test(lines[0]?.text ?? "")
    ? /^(\S+) /
    : /^(\S+) (?:Not)?Ready\S* .* v\d\.\d+/;
  return lines.flatMap((own, index) => {
    const row = rows.exec(own.text)?.[1];
    name = /^Name: (\S+)$/.exec(own.text)?.[1] ?? name;
    if (row === undefined && !own.text.includes("InternalIP")) return [];
    const line = /^"?type"?: "?InternalIP/.test(own.text) ? (lines[index - 1] ?? own) : own;
    return addressesIn(line.text)
      .slice(0, 1)
      .map((ip) => ({ line, name: row ?? name, ip }));
  });
}
