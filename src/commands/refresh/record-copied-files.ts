import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packagePath, writeFile } from "#disk/index.js";
import { type FileInPlace, matchHosts } from "#edit/change-file/index.js";
import { parseChange } from "#formats/change/index.js";
import { closeAfter, openReachTo, probeSessions } from "#hosts/collect/index.js";
import { askHost, inParallel, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { groupBy, type HostId, loginsOf, ok, sha256Of, slowDigestOf } from "#model/index.js";
import { type CommandContext, type HostOptions, orFail, readHostOptions } from "#output/terminal/index.js";
import { COPIED_FILE, loadFleet, readNamedFile, readSources, seenFromHere } from "#workspace/index.js";

const SCRIPT = packagePath("host/read/digests.sh");
const READING_MS = 30_000;

/** A new snapshot, and the change that is to be planned from it. */
interface RecordRequest extends HostOptions {
  readonly fleet: string;
  readonly snapshot: string;
  readonly change?: string;
}

/** A file that a change writes to a host; a `text` of null removes it. */
interface WantedCopy {
  readonly host: HostId;
  readonly at: string;
  readonly text: string | null;
}

/** Adds to a snapshot which `files` of a change file the hosts have already. Changes nothing on hosts. */
export async function recordCopiedFiles(request: RecordRequest, context: CommandContext): Promise<void> {
  const { change, snapshot } = request;
  const parsed =
    change === undefined ? null : parseChange(orFail(readNamedFile(change, "change file")), change);
  if (!parsed?.ok) return;
  const way = readHostOptions(request, { ...context, note: () => undefined });
  const fleet = seenFromHere(orFail(loadFleet(request.fleet)).fleet, way);
  const sources = orFail(readSources(parsed.value, request.fleet));
  const asked = loginsOf(fleet).filter(
    (host) => !existsSync(join(snapshot, "hosts", host, "not-reached.txt")),
  );
  const wanted = parsed.value.entries.flatMap((entry) => {
    if (entry.kind !== "work") return [];
    const hosts = entry.hosts
      .flatMap((selector) => matchHosts(fleet, selector))
      .filter((id) => asked.includes(id));
    return hosts.flatMap((host) =>
      entry.files.map(({ at, from }) => ({
        host,
        at,
        text: from === null ? null : (sources.get(from)?.text ?? ""),
      })),
    );
  });
  if (wanted.length === 0) return;
  const found = await closeAfter(openReachTo(fleet, way), async (reach) =>
    ok(
      await inParallel([...groupBy(wanted, ({ host }) => host).values()], 16, (own) =>
        findCopies(probeSessions(reach), own),
      ),
    ),
  );
  const stored = { schemaVersion: 1, files: orFail(found).flat() };
  writeFile(join(snapshot, COPIED_FILE), `${JSON.stringify(stored, null, 1)}\n`, { isPrivate: true });
}

/** Those of one host's files that are as wanted. A file may be a secret, so the snapshot gets a slow digest, and none of any other text. */
export async function findCopies(
  sessionOf: SessionOf,
  wanted: readonly WantedCopy[],
): Promise<readonly FileInPlace[]> {
  const [first] = wanted;
  if (first === undefined) return [];
  const script = `${TOOL_PATH}\n${readFileSync(SCRIPT, "utf8")}`;
  const answer = await askHost(sessionOf, first.host, {
    script,
    words: wanted.map(({ at }) => at),
    timeoutMs: READING_MS,
  });
  const lines = answer.ok ? answer.value.stdout.trimEnd().split("\n") : [];
  if (lines.length !== wanted.length) return [];
  return wanted.flatMap(({ host, at, text }, index): readonly FileInPlace[] => {
    const [sum, mode, ...owners] = lines[index]?.trim().split(" ") ?? [];
    if (text === null) return sum === "absent" ? [{ host, at, digest: null }] : [];
    return sum === sha256Of(text)
      ? [{ host, at, digest: slowDigestOf(text), ...(mode && { mode, owners }) }]
      : [];
  });
}
