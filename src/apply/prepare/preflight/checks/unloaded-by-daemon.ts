import { HostClient } from "#apply/engine/index.js";
import { err, type HostId, ok, type Result, type Source } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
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

/** A setting that the run removes from its file does not count. An address may stand on several lines, as for a gateway that serves DNS. */
function toSetting(line: DaemonLine, host: HostId, { now, written }: HostTexts): readonly UnloadedSetting[] {
  const { link, name, value, path } = line;
  const words = value.match(/[\w:-]*[.:][\w.:-]+/g) ?? [];
  const sources = findLines(words, now);
  const later = new Map(
    sources.map(({ file }) => [file, (written.has(file) ? written : now).get(file) ?? ""]),
  );
  if (sources.length > 0 && findLines(words, later).length === 0) return [];
  const what = value === "-" ? `no \`${name}\`` : `\`${name} ${value}\``;
  const setting = `${what}${link === "-" || link === "all" ? "" : ` for \`${link}\``}`;
  const [source = null] = sources.length === 1 ? sources : [];
  const subject = [name, link, value].filter((word) => word !== "-");
  return [
    { host, setting: setting + (source ? "" : namePlaces(sources, path)), subject, source, operations: [] },
  ];
}

function namePlaces(sources: readonly Source[], path: string): string {
  if (sources.length > 0)
    return ` (one of ${fewQuoted(sources.map(({ file, line }) => `/${file}:${line}`))})`;
  return path === "-" ? "" : ` (in \`${path}\` or its drop-ins)`;
}

/** A daemon does not say which line has a value. An address or a domain is distinct enough to search for. */
function findLines(words: readonly string[], texts: ReadonlyMap<string, string>): readonly Source[] {
  const linesWith = (word: string): readonly Source[] =>
    [...texts].flatMap(([file, text]) =>
      text
        .toLowerCase()
        .split("\n")
        .flatMap((row, index) =>
          !/^\s*[#;]/.test(row) && row.split(/[^\w.:-]+/).includes(word.toLowerCase())
            ? { file, line: index + 1, column: 1 }
            : [],
        ),
    );
  return words.map(linesWith).findLast((found) => found.length > 0) ?? [];
}
