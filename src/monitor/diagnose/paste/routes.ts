import { type Ip, type Prefix, parseIPv4, parseNetmask, parsePrefix, prefix } from "#model/ip/index.js";
import type { Line, Piece } from "./pieces.js";
import { behind } from "./words.js";

/** An IPv4 route that leads to a link. */
export interface RouteFact {
  readonly line: Line;
  readonly to: Prefix;
  readonly via: Ip | null;
  readonly link: string;
  readonly source: Ip | null;
  readonly metric: number;
  readonly table: string;
}

/** Reads `ip route`, `route -n` and `netstat -rn`. */
export function parseRoutes({ command, lines }: Piece): readonly RouteFact[] {
  if (/\bg(?:et)? \d/.test(command)) return [];
  const table = behind("table", command.replace(/\btable all\b/, "")) ?? "main";
  return lines.flatMap((line) => parseOfIp(line, table) ?? parseOfNetTools(line) ?? []);
}

function parseOfIp(line: Line, table: string): RouteFact | null {
  const { text } = line;
  const to = parsePrefix(/^(\S+) (?:nhid \d+ )?(?:via [\d.]+|dev \S+)(?: |$)/.exec(text)?.[1] ?? "");
  if (to === null || /lladdr|FAILED|INCOMPLETE|\buid \d|\bpref /.test(text)) return null;
  return {
    line,
    to,
    via: parseIPv4(behind("via", text) ?? ""),
    link: behind("dev", text) ?? "",
    source: parseIPv4(behind("src", text) ?? ""),
    metric: Number(behind("metric", text) ?? 0),
    table: behind("table", text) ?? table,
  };
}

function parseOfNetTools(line: Line): RouteFact | null {
  const found = /^(\S+) (\S+) ([\d.]+) U[A-Z]* (\d+) \d+ \d+ (\S+)$/.exec(line.text);
  if (found === null) return null;
  const [, destination = "", gateway = "", mask = "", metric, link = ""] = found;
  const [network, length] = [parsePrefix(destination), parseNetmask(mask)];
  if (network === null || length === null) return null;
  const via = gateway === "0.0.0.0" ? null : parseIPv4(gateway);
  const to = prefix(network.address, length);
  return { line, to, via, link, source: null, metric: Number(metric), table: "main" };
}

/** A rule of `ip rule`. */
export interface PolicyFact {
  readonly line: Line;
  readonly priority: number;
  /** The condition on a packet; `from all` if there is none. */
  readonly selector: string;
  readonly table: string;
}

/** Parses the rules that select a table. */
export function parsePolicy({ lines }: Piece): readonly PolicyFact[] {
  return lines.flatMap((line) => {
    const [, priority, selector = "", table] =
      /^(\d+): ?((?:not )?from .*?) lookup (\S+)/.exec(line.text) ?? [];
    return table === undefined ? [] : [{ line, priority: Number(priority), selector, table }];
  });
}
