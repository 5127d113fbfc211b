import {
  type Courier,
  controllersIn,
  type Journal,
  type JournalEntry,
  type RunProgram,
  statusOf,
} from "#apply/engine/index.js";
import { cached, type HostId } from "#model/index.js";
import { type CopyLine, renderLine } from "./copies/lines.js";
import { digestOfBase, extendShared, listOwnFiles } from "./copies/withhold.js";
import { readBase } from "./read-base.js";
import { listChangedHosts } from "./select-run.js";
import { readStartNote } from "./start-note.js";
import { keptText, type RunFolder } from "./store/run-folder.js";

/** So many hosts keep each part of a run. */
const COPIES = 3;

/** What a host has stored of this controller's parcels. */
interface Stored {
  readonly seq: number;
  /** The turn and the state in its last `brief`. */
  readonly brief: string;
}

/**
 * Packs a run for its hosts. The keepers get its base and its whole journal. Any other host gets the entries that too few hosts have, so
 * an intent is on the host that acts on it, and no request waits for a keeper.
 *
 * @param present the run's program, for the hosts that take part now.
 */
export function buildCourier(
  folder: RunFolder,
  journal: Pick<Journal, "entries">,
  present: RunProgram,
): Courier {
  const here = readStartNote(folder)?.thisMachine;
  const lasting = present.hosts.filter((host) => host !== here);
  const keepers = chooseKeepers(lasting, present);
  const stored = new Map<HostId, Stored>();
  const lastWellKept = (): number =>
    lasting.map((host) => stored.get(host)?.seq ?? 0).sort((a, b) => b - a)[COPIES - 1] ?? 0;
  let packer: Packer | null | undefined;
  return (host) => {
    const entries = journal.entries();
    if (packer === undefined) packer = openPacker(folder, entries);
    const had = stored.get(host);
    if (packer === null || had?.seq === entries.length) return null;
    const after = Math.max(1, had?.seq ?? 0, keepers.includes(host) ? 0 : lastWellKept());
    const now = packer.latest(entries);
    const lines = [
      had === undefined ? packer.opening(host, keepers.includes(host)) : "",
      now.entriesAfter(after),
      had?.brief === now.brief ? "" : now.briefLine,
      renderLine("head", { ...now.head, host }),
    ];
    return {
      // The empty line ends one that an earlier request may have torn.
      text: `${present.runId}\n\n${lines.join("")}`,
      onStored: () => void stored.set(host, { seq: now.head.seq, brief: now.brief }),
    };
  };
}

/**
 * Chooses the hosts that keep the whole run. The first host by name is one, because a run claims it first, so the run
 * can be fetched from its first request on. A host that the run does not change is another, because it stays reachable
 * whatever goes wrong. Routers have little space, and are chosen only if there are too few other hosts.
 */
function chooseKeepers(hosts: readonly HostId[], program: RunProgram): readonly HostId[] {
  const isSmall = (host: HostId): boolean =>
    program.stateFolders?.some((each) => each.host === host) === true;
  const large = hosts.filter((host) => !isSmall(host)).sort();
  const changed = listChangedHosts(program);
  const preferred = [large[0], large.find((host) => !changed.includes(host)), large.at(-1)];
  const all = [...preferred.filter((host) => host !== undefined), ...large, ...hosts];
  return [...new Set(all)].slice(0, COPIES);
}

/** The lines about the journal as it is now. All hosts of a round share them. */
interface Latest {
  readonly head: Omit<CopyLine<"head">, "host">;
  readonly brief: string;
  readonly briefLine: string;
  readonly entriesAfter: (seq: number) => string;
}

interface Packer {
  /** The lines that a host gets only once. */
  readonly opening: (host: HostId, isKeeper: boolean) => string;
  readonly latest: (entries: readonly JournalEntry[]) => Latest;
}

function openPacker(folder: RunFolder, [begin]: readonly JournalEntry[]): Packer | null {
  const base = readBase(folder, begin);
  if (base === null || begin?.kind !== "begin") return null;
  const { program, by, time: started } = begin;
  const digest = digestOfBase(base);
  const { runId, fleet } = program;
  const fixed = { ...base.about, runId, fleet, by, started, hosts: [...listChangedHosts(program)] };
  let shared: readonly JournalEntry[] = [base.begin];
  let baseLine: string | undefined;
  let latest: Latest | undefined;
  const describe = (entries: readonly JournalEntry[]): Latest => {
    const chain = extendShared(shared, entries);
    shared = chain;
    const controllers = controllersIn(chain);
    const place = { seq: chain.length, turn: controllers.length };
    const state = statusOf(chain)?.ended?.kind ?? "not-finished";
    const stretches = new Map<number, string>();
    return {
      head: { ...place, digest, hash: (chain.at(-1) ?? base.begin).hash },
      brief: `${place.turn} ${state}`,
      briefLine: renderLine("brief", { ...fixed, ...place, state, controller: controllers.at(-1) ?? "" }),
      entriesAfter: (seq) => cached(stretches, seq, () => renderLine("entries", chain.slice(seq))),
    };
  };
  return {
    opening: (host, isKeeper) => {
      const own = listOwnFiles(program, host, (sha256) => keptText(folder, sha256));
      baseLine ??= renderLine("base", base);
      return (isKeeper ? baseLine : "") + (own?.length ? renderLine("own", own) : "");
    },
    latest: (entries) => {
      if (latest?.head.seq !== entries.length) latest = describe(entries);
      return latest;
    },
  };
}
