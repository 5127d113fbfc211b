import { z } from "zod";
import { renderFirewalls } from "#formats/netfilter/index.js";
import { cached, type Host, type Snapshot } from "#model/index.js";

/** Runs of lines, each as start and count: `0+120 300+1`. */
const filesSchema = z.record(z.string(), z.string().regex(/^[\d+ ]*$/));

/** The firewall files in a plan. Each line is stored once, because the nodes of a cluster share nearly all of them. */
export const storedRulesSchema = z.strictObject({
  lines: z.array(z.string()),
  before: filesSchema,
  after: filesSchema,
});

type StoredRules = z.infer<typeof storedRulesSchema>;

/** Stores the rules of both networks; empty if no host has any. */
export function storeRules(before: Snapshot, after: Snapshot): { readonly rules?: StoredRules } {
  const numbers = new Map<string, number>();
  const known = new Map<string, string>();
  const runsOf = (text: string): string => cached(known, text, () => toRuns(text, numbers));
  const store = ({ hosts }: Snapshot): StoredRules["before"] =>
    Object.fromEntries(
      [...hosts.values()].flatMap((host) =>
        [...filesOf(host)].map(([name, text]) => [`hosts/${host.id}/${name}`, runsOf(text)]),
      ),
    );
  const ends = { before: store(before), after: store(after) };
  return numbers.size === 0 ? {} : { rules: { lines: [...numbers.keys()], ...ends } };
}

/** Unknown filters are stored among the notes, so a family without rules needs no file. */
function filesOf(host: Host): ReadonlyMap<string, string> {
  const ofIpv4 = host.firewall?.files ?? new Map();
  return host.ipv6?.firewall === undefined ? ofIpv4 : renderFirewalls(host, ofIpv4);
}

/** More than the rules of a thousand large nodes. A few bytes of runs must not exhaust memory. */
const MAX_CHARACTERS = 2 ** 30;

/** The files of one network by path; null if the runs refer to missing lines or to too many. */
export function restoreRules(
  stored: StoredRules | undefined,
  end: "before" | "after",
): Readonly<Record<string, string>> | null {
  const texts: Record<string, string> = {};
  let left = MAX_CHARACTERS;
  for (const [path, runs] of Object.entries(stored?.[end] ?? {})) {
    const parts: string[] = [];
    for (const run of runs.split(" ")) {
      const [first = 0, count = 0] = run.split("+").map(Number);
      const lines = stored?.lines.slice(first, first + count) ?? [];
      parts.push(lines.join("\n"));
      left -= (parts.at(-1)?.length ?? 0) + 1;
      if (lines.length !== count || left < 0) return null;
    }
    if (parts.reduce((sum, part) => sum + part.length, 0) > MAX_CHARACTERS / 4) return null;
    texts[path] = parts.join("\n");
  }
  return texts;
}

function toRuns(text: string, numbers: Map<string, number>): string {
  const runs: { readonly first: number; count: number }[] = [];
  for (const line of text.split("\n")) {
    const [number, last] = [numbers.get(line) ?? numbers.size, runs.at(-1)];
    if (number === numbers.size) numbers.set(line, number);
    if (last !== undefined && last.first + last.count === number) last.count += 1;
    else runs.push({ first: number, count: 1 });
  }
  return runs.map(({ first, count }) => `${first}+${count}`).join(" ");
}
