import type { ConfigFormat } from "#model/index.js";
import { ADDRESS_WORD } from "./moves.js";

/** A line of a file, and what to add next to each address. */
export interface Widening {
  readonly lines: readonly string[];
  readonly index: number;
  readonly successors: (word: string) => readonly string[];
  /** Proxmox VE aliases, by lower-case name. */
  readonly aliases: ReadonlyMap<string, string>;
}

/** Returns lines with the new addresses next to the old ones, or the line unchanged if its syntax allows only one address. */
export function widenLine(configFormat: ConfigFormat, widening: Widening): readonly string[] {
  const line = widening.lines[widening.index] ?? "";
  if (configFormat === "proxmox") return widenProxmox(line, widening);
  if (/^\s*(?:option|list)\s/.test(line)) return widenUci(line, widening);
  if (/\bipset .*\badd /.test(line)) return repeat(line, widening);
  return [
    rewrite(line, (word, head, tail) => {
      const all = withSuccessors(word, line, widening);
      return all.length === 1
        ? word
        : (joinInRule(all, head, line) ?? (isInNixList(head, tail) ? all.join('" "') : word));
    }),
  ];
}

/** Replaces each address in a line, except in its comment. */
export function rewrite(line: string, replace: (word: string, head: string, tail: string) => string): string {
  return line.replace(ADDRESS_WORD, (word, at: number) => {
    const head = line.slice(0, at);
    return /#|comment "[^"]*$/.test(head) ? word : replace(word, head, line.slice(at + word.length));
  });
}

function withSuccessors(word: string, line: string, { successors }: Widening): readonly string[] {
  const written: readonly string[] = line.replace(/#.*/, "").match(ADDRESS_WORD) ?? [];
  return [word, ...successors(word).filter((each) => !written.includes(each))];
}

/** iptables takes no list in a rule that negates an address. */
function joinInRule(all: readonly string[], head: string, line: string): string | null {
  if (/\s(?:-[sd]|--(?:source|destination|src|dst))\s+["']?[\da-fA-F:.,/]*$/.test(head))
    return /!\s+(?:-[sd]|--(?:source|destination|src|dst))\s/.test(line) ? null : all.join(",");
  if (/[sd]addr\s+(?:!=\s+)?$/.test(head)) return `{ ${all.join(", ")} }`;
  return /(?:^|\{)[\da-fA-F:\s.,/]*$/.test(head) ? all.join(", ") : null;
}

function isInNixList(head: string, tail: string): boolean {
  return /(?:^|["[])\s*"$/.test(head) && tail.startsWith('"');
}

function repeat(line: string, { successors }: Widening): readonly string[] {
  const [word = ""] = line.replace(/#.*/, "").match(ADDRESS_WORD) ?? [];
  return [line, ...successors(word).map((next) => line.replace(word, next))];
}

/** `redirect` and `nat` take no lists; fw4.uc. */
function widenUci(line: string, widening: Widening): readonly string[] {
  const section = widening.lines.slice(0, widening.index).findLast((each) => /^\s*config\s/.test(each)) ?? "";
  if (!/config\s+["']?(?:rule|zone|ipset)\b/.test(section)) return [line];
  if (/^\s*list/.test(line)) return repeat(line, widening);
  const quoted = line.replace(/^(\s*option\s+\S+\s+)((?:[!\d]|\w{4}:)\S*)/, "$1'$2'");
  const wide = rewrite(quoted, (word, head) =>
    withSuccessors(word, line, widening).join(head.endsWith("!") ? " !" : " "),
  );
  return [wide === quoted ? line : wide];
}

/** An alias is a single address and cannot appear in a list: a line that uses it is repeated with literal addresses. */
function widenProxmox(line: string, widening: Widening): readonly string[] {
  const { aliases, successors } = widening;
  const plain = line.replace(
    /(?<=^!?|-source |-dest )(?:dc\/|guest\/)?([a-z][\w-]*)(?=\s*(?:$|#| -))/gi,
    (whole, name: string) => {
      const value = aliases.get(name.toLowerCase()) ?? "";
      return successors(value).length > 0 ? value : whole;
    },
  );
  if (/^!?\s*(?:\d|\w{4}:)/.test(plain)) return [line, ...repeat(plain, widening).slice(1)];
  if (!/^(?:in|out)\s/i.test(plain)) return [line];
  const wide = rewrite(plain, (word) => withSuccessors(word, plain, widening).join(","));
  return plain === line ? [wide] : [line, wide];
}
