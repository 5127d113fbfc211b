import { HostClient } from "#apply/engine/index.js";
import { err, type HostId, ok, type Result, type Source } from "#model/index.js";
import type { UnloadedSetting } from "#simulate/live/index.js";
import type { CheckContext } from "./check.js";

/** A host's config files by path, without the first slash. */
export interface HostTexts {
  readonly now: ReadonlyMap<string, string>;
  /** What the run writes; null if it removes the file. */
  readonly written: ReadonlyMap<string, string | null>;
}

/** A line of the answer to the host program's `unloaded`. `-` stands for none. */
interface DaemonLine {
  readonly tool: string;
  readonly path: string;
  readonly link: string;
  readonly name: string;
  readonly value: string;
}

/** A second networkd may have to start and settle. */
const TRIAL_MS = 20_000;

/** Asks a host what its network daemon has not loaded, whether or not it is modelled. The error says why there is no answer. */
export async function askDaemon(
  { program, reach, hostProgram, firstStatusOf, isRollback }: CheckContext,
  host: HostId,
  texts: HostTexts,
): Promise<Result<readonly UnloadedSetting[], string>> {
  if (hostProgram === undefined) return ok([]);
  // This installs the host program.
  const status = await firstStatusOf(host);
  if (!status.ok) return status;
  const requestTimeoutMs = program.policy.requestTimeoutMs + TRIAL_MS;
  const client = new HostClient({ host, reach, hostProgram, requestTimeoutMs });
  const reply = await client.look(["unloaded"]);
  await client.renew();
  if (reply.kind !== "done") return err(reply.why);
  const lines = parseLines(reply.value).filter((line) => isRollback || isReloaded(line, texts));
  return ok(lines.flatMap((line) => toSetting(line, host, texts)));
}

function parseLines(answer: string): readonly DaemonLine[] {
  return answer.split("\n").flatMap((line) => {
    const [word, tool = "", path = "", link = "", name = "", value = ""] = line.split("\t");
    return word === "unloaded" ? { tool, path, link, name, value } : [];
  });
}

/** NetworkManager reapplies only the profiles that the run writes, directly or through netplan. */
function isReloaded({ tool, path }: DaemonLine, { written }: HostTexts): boolean {
  return tool !== "networkmanager" || !path.startsWith("/etc/") || written.has(path.slice(1));
}

/** A setting that the run removes from its file does not count. */
function toSetting(line: DaemonLine, host: HostId, { now, written }: HostTexts): readonly UnloadedSetting[] {
  const { link, name, value, path } = line;
  const words = value.match(/[\w:-]*[.:][\w.:-]+/g) ?? [];
  const source = findWord(words, now);
  const next = source === null ? undefined : written.get(source.file);
  if (next !== undefined && findWord(words, new Map([["", next ?? ""]])) === null) return [];
  const what = value === "-" ? `no \`${name}\`` : `\`${name} ${value}\``;
  const where = `${link === "-" || link === "all" ? "" : ` for \`${link}\``}${source === null && path !== "-" ? ` (in \`${path}\` or its drop-ins)` : ""}`;
  return [{ host, setting: `${what}${where}`, source, operations: [] }];
}

/** A daemon does not say which line has a value. An address or a domain is distinct enough to search for. */
function findWord(words: readonly string[], texts: ReadonlyMap<string, string>): Source | null {
  for (const word of words.toReversed()) {
    for (const [file, text] of texts) {
      const index = text
        .toLowerCase()
        .split("\n")
        .findIndex((row) => !/^\s*[#;]/.test(row) && row.split(/[^\w.:-]+/).includes(word.toLowerCase()));
      if (index >= 0) return { file, line: index + 1, column: 1 };
    }
  }
  return null;
}
