import { filesOf, textOf } from "#apply/engine/index.js";
import { askHost, inParallel } from "#hosts/probe/index.js";
import {
  type ConfigurationTree,
  type FleetHost,
  FORMAT_FACTS,
  type HostId,
  overlayTree,
  type Snapshot,
  treeOf,
} from "#model/index.js";
import { deriveSeeded, readFormat, readHost } from "#simulate/boot/index.js";
import {
  adviseOnUnloaded,
  type BootedFiles,
  findUnloaded,
  type UnloadedSetting,
} from "#simulate/live/index.js";
import type { CheckContext, PreflightFinding, PreflightRule, RunReloads } from "./check.js";
import { changedHosts, failed, fine, notApplicable, passedOver, warning } from "./finding.js";
import { say } from "./messages.js";
import { askDaemon, type HostTexts } from "./unloaded-by-daemon.js";

const PATTERNS = Object.values(FORMAT_FACTS).flatMap(({ reloadedFiles }) => reloadedFiles);

/** Prints each file after a line of \001 and its path, or \002 if it cannot be read. */
const SCRIPT = `cd / && for file in ${PATTERNS.map((pattern) => pattern.slice(1)).join(" ")}; do
  [ -f "$file" ] || continue
  printf '\\n\\001%s\\n' "$file"
  cat "$file" 2>/dev/null || printf '\\002'
done`;

const WELL = "The config files that the run reloads contain no setting that is not active.";

/**
 * The files on the hosts contain nothing that a reload would load beyond the plan. The plan has only seen their copies, and someone may
 * have edited or added a file since.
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

const READING_MS = 20_000;

/** The model judges what plans can load, and the daemon all else. Both may find a DNS server. */
async function inspectHost(id: HostId, known: Known): Promise<readonly PreflightFinding[]> {
  const question = { script: SCRIPT, words: [], timeoutMs: READING_MS };
  const read = await askHost(known.sessionOf, id, question);
  const texts = { now: parseFiles(read.ok ? read.value.stdout : ""), written: findNewTexts(id, known) };
  const unread = [...texts.now].find(([, text]) => text === "\u0002");
  const modelled = read.ok && unread === undefined ? compareFiles(texts, id, known) : [];
  const held = await askDaemon(known, id, texts);
  const isNew = ({ source }: UnloadedSetting): boolean =>
    source === null ||
    !modelled.some((one) => one.source?.file === source.file && one.source.line === source.line);
  return [
    ...[...modelled, ...(held.ok ? held.value.filter(isNew) : [])].map(describeSetting),
    ...(read.ok ? [] : [warning(say.notRead("the config files", read.error.why), "")]),
    ...(held.ok ? [] : [warning(say.notRead("what the network daemon has loaded", held.error), "")]),
    ...(unread === undefined ? [] : [passedOver(`\`/${unread[0]}\` cannot be read without root.`)]),
    ...(known.fleet === null ? [passedOver(say.noFleet)] : []),
  ];
}

/** A line counts if it is in the files now, stays in them, and is not what the plan loads, by its commands or as `plan --load`. */
function compareFiles({ now, written }: HostTexts, id: HostId, known: Known): readonly UnloadedSetting[] {
  const { live, loading, start, end } = known.reloads;
  const found = findIn(live, id, boot(treeOf(now), id, known));
  if (found.length === 0) return [];
  const next = boot(overlayTree(treeOf(now), written), id, known);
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

function parseFiles(printed: string): ReadonlyMap<string, string> {
  const parts = printed.split("\n\u0001").slice(1);
  return new Map(
    parts.map((part) => [part.slice(0, part.indexOf("\n")), part.slice(part.indexOf("\n") + 1)]),
  );
}

function findNewTexts(id: HostId, { program }: Known): ReadonlyMap<string, string | null> {
  const steps = program.phases.flatMap((phase) => phase.steps.filter(({ host }) => host === id));
  return new Map(steps.flatMap(filesOf).map((file) => [file.path.slice(1), textOf(file)]));
}

/** What the host's tools read as a whole. Its other files take effect only if the plan has read and changed them. */
function entriesOf({ configuration }: FleetHost): FleetHost["configuration"] {
  const byPlace = configuration.flatMap((entry) => {
    const { reloadedFiles, mainFile, directory } = FORMAT_FACTS[entry.dialect];
    const at = mainFile ?? directory;
    return reloadedFiles.length > 0 && at !== null
      ? [[at, { ...entry, path: at.slice(1), at }] as const]
      : [];
  });
  return [...new Map(byPlace).values()];
}

/** Boots the host alone from these files, with its real NICs and leases. */
function boot(tree: ConfigurationTree, id: HostId, { fleet, reloads }: Known): BootedFiles | null {
  const stated = fleet?.hosts.find((host) => host.id === id);
  if (fleet === null || stated === undefined || entriesOf(stated).length === 0) return null;
  const isThere = ({ path }: { readonly path: string }): boolean =>
    tree.read(path) !== null || tree.list(path).length > 0;
  const host = { ...stated, configuration: entriesOf(stated).filter(isThere) };
  const configuration = readHost(host, tree, readFormat);
  const segments = fleet.segments.map((segment) => ({
    ...segment,
    ports: segment.ports.filter((port) => port.host === id),
  }));
  const alone = { ...fleet, hosts: [host], segments, clusters: [] };
  const { snapshot } = deriveSeeded(reloads.live, {
    fleet: alone,
    configurations: new Map([[id, configuration]]),
  });
  const booted = snapshot.hosts.get(id);
  return booted === undefined ? null : { configuration, booted };
}

function findIn({ hosts }: Snapshot, id: HostId, files: BootedFiles | null): readonly UnloadedSetting[] {
  const host = hosts.get(id);
  return host === undefined || files === null ? [] : findUnloaded(host, files);
}

function describeSetting(unloaded: UnloadedSetting): PreflightFinding {
  const { setting, source } = unloaded;
  const place = source === null ? "The config files set" : `\`/${source.file}:${source.line}\` sets`;
  return failed(
    `${place} ${setting}, but that is not active. The run would load it, and the plan does not state it.`,
    adviseOnUnloaded(unloaded),
  );
}
