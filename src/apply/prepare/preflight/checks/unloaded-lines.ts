import { inParallel } from "#hosts/probe/index.js";
import { type HostId, overlayTree, type Snapshot, treeOf } from "#model/index.js";
import {
  adviseOnUnloaded,
  type BootedFiles,
  findUnloaded,
  nameOfUnloaded,
  type UnloadedSetting,
} from "#simulate/live/index.js";
import type { CheckContext, PreflightFinding, PreflightRule, RunReloads } from "./check.js";
import { changedHosts, failed, fine, notApplicable, passedOver, unanswered } from "./finding.js";
import { bootFiles, findNewTexts, readHostFiles, UNREADABLE } from "./host-files.js";
import { say } from "./messages.js";
import { askDaemon, type HeldSetting, type HostTexts } from "./unloaded-by-daemon.js";

const WELL = "The config files that the run reloads contain no setting that is not active.";

/**
 * The files on the hosts contain nothing that a reload would load beyond the plan. The plan has only seen their copies, and someone may
 * have edited or added a file since.
 *
 * @preflight `unloaded-lines`: A reload would load no setting beyond the plan
 * (`configuration-not-in-force:HOST:SETTING`).
 */
export const unloadedLines: PreflightRule = {
  name: "unloaded-lines",
  appliesTo: ["proved", "guarded", "rollback"],
  look: async (context) => {
    const { reloads } = context;
    const hosts = changedHosts(context).filter((host) => reloads?.hosts.has(host));
    if (reloads === undefined || hosts.length === 0 || context.program.policy.persist === "never")
      return [notApplicable("No host reloads its config files.")];
    const found = await inParallel(hosts, 32, async (host) =>
      (await inspectHost(host, { ...context, reloads })).map((finding) => ({ ...finding, host })),
    );
    return found.flat().length === 0 ? [fine(WELL)] : found.flat();
  },
};

interface Known extends CheckContext {
  readonly reloads: RunReloads;
}

/** The model judges what plans can load, and the daemon all else. Both may find a DNS server. */
async function inspectHost(id: HostId, known: Known): Promise<readonly PreflightFinding[]> {
  const read = await readHostFiles(known.sessionOf, id);
  const texts = {
    now: read.ok ? read.value : new Map<string, string>(),
    written: findNewTexts(known.program, id),
  };
  const unread = [...texts.now].find(([, text]) => text === UNREADABLE);
  const modelled = read.ok && unread === undefined ? compareFiles(texts, id, known) : [];
  const held = await askDaemon(known, id, texts);
  const isNew = ({ source }: UnloadedSetting): boolean =>
    source === null ||
    !modelled.some((one) => one.source?.file === source.file && one.source.line === source.line);
  return [
    ...[...modelled, ...(held.ok ? held.value.filter(isNew) : [])].map(describeSetting),
    ...(read.ok ? [] : [unanswered("unloaded-lines", id, say.notRead("the config files", read.error))]),
    ...(held.ok
      ? []
      : [unanswered("unloaded-lines", id, say.notRead("what the network daemon has loaded", held.error))]),
    ...(unread === undefined ? [] : [passedOver(`\`/${unread[0]}\` cannot be read without root.`)]),
    ...(known.fleet === null ? [passedOver(say.noFleet)] : []),
  ];
}

/** A line counts if it is in the files now, stays in them, and is not what the plan loads, by its commands or as `plan --load`. */
function compareFiles({ now, written }: HostTexts, id: HostId, known: Known): readonly UnloadedSetting[] {
  const { live, loading, start, end } = known.reloads;
  const found = findIn(live, id, bootFiles(treeOf(now), id, known.fleet, live));
  if (found.length === 0) return [];
  const next = bootFiles(overlayTree(treeOf(now), written), id, known.fleet, live);
  const namesIn = (state: Snapshot): ReadonlySet<string> =>
    new Set(findIn(state, id, next).map(({ setting }) => setting));
  const remaining = namesIn(live);
  const atStart = namesIn(start);
  const atEnd = namesIn(end);
  const isRequested = ({ setting, source }: UnloadedSetting): boolean =>
    (atStart.has(setting) && !atEnd.has(setting)) ||
    (loading.includes(id) && (source === null || written.has(source.file)));
  return found.filter((each) => remaining.has(each.setting) && !isRequested(each));
}

function findIn({ hosts }: Snapshot, id: HostId, files: BootedFiles | null): readonly UnloadedSetting[] {
  const host = hosts.get(id);
  return host === undefined || files === null ? [] : findUnloaded(host, files);
}

function describeSetting(unloaded: HeldSetting): PreflightFinding {
  const { setting, source, device } = unloaded;
  if (device !== undefined)
    return failed(
      `NetworkManager runs \`${device}\` with ${setting}, unlike its profile, as after \`nmcli device modify\`. The run would lose that, and the plan does not state it.`,
      `To drop it, run \`nmcli device reapply ${device}\` on \`${unloaded.host}\`. To keep it, add it to the profile with \`nmcli connection modify\`, then run \`pointsman init\`.`,
      nameOfUnloaded(unloaded),
    );
  const place = source === null ? "The config files set" : `\`/${source.file}:${source.line}\` sets`;
  return failed(
    `${place} ${setting}, but that is not active. The run would load it, and the plan does not state it.`,
    adviseOnUnloaded(unloaded),
    nameOfUnloaded(unloaded),
  );
}
