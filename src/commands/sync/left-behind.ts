import { fewQuoted, shellQuote } from "#model/text/index.js";
import { type ChangedFile, lastingStepsOf, type ReadPlan } from "#plan/file/index.js";
import { type AppliedFiles, readPlannedTexts, readStartText } from "#workspace/index.js";
import type { RunEnd } from "./sync-files.js";

type Behind = NonNullable<AppliedFiles["behind"]>;

/** A run that has left its hosts at one end of its plan. */
interface EndedRun {
  readonly folder: { readonly runId: string };
  readonly read: ReadPlan;
  readonly end: RunEnd;
  readonly fleetFile: string;
}

/** The files that hosts have kept while the checkout went on, after this run. The next plan starts from them. */
export function listBehind(run: EndedRun, earlier: Behind = []): Behind {
  const { folder, read, end, fleetFile } = run;
  if (end === "before") return earlier.filter((file) => file.run !== folder.runId);
  const { plan } = read;
  const written = listWritten(read);
  const kept = earlier.filter(({ path }) => !written.has(path));
  const isNew = (path: string): boolean => !kept.some((file) => file.path === path);
  const own = listOwnFiles(read);
  const files = own.flatMap((host) => host.files).filter(({ path }) => isNew(path));
  const texts = readPlannedTexts({ ...plan, files }, fleetFile, read.before);
  const modelled = (texts.ok ? texts.value : []).flatMap(({ file: { host, path, before }, before: text }) =>
    text === null ? [] : { host, path, run: folder.runId, text: before === null ? null : text },
  );
  const guarded = own.flatMap(({ host, guardedFiles = [] }) =>
    guardedFiles.filter(isNew).flatMap((path) => {
      const text = readStartText(plan, fleetFile, path);
      return text.ok ? { host, path, run: folder.runId, text: text.value } : [];
    }),
  );
  return [...kept, ...modelled, ...guarded];
}

function listWritten({ plan }: ReadPlan): ReadonlySet<string> {
  const sources = lastingStepsOf(plan).flatMap(({ files }) => files.flatMap(({ source }) => source ?? []));
  return new Set([...plan.files, ...sources].map(({ path }) => path));
}

/** The hosts that are down, and whose old texts can be recorded. One text cannot stand for a file that other hosts have got, and nix reads only files on disk. */
function listOwnFiles(read: ReadPlan): NonNullable<ReadPlan["plan"]["down"]> {
  const written = listWritten(read);
  const isOwn = ({ path, dialect }: ChangedFile): boolean => dialect !== "nixos" && !written.has(path);
  return (read.plan.down ?? []).filter(
    ({ files, guardedFiles = [] }) => files.every(isOwn) && !guardedFiles.some((path) => written.has(path)),
  );
}

/** Says which hosts lack the change of a run, and how they get it. */
export function describeLeftOut({ read, end }: Pick<EndedRun, "read" | "end">): readonly string[] {
  const { plan } = read;
  const hosts = (plan.down ?? []).filter(({ isLeftOut }) => isLeftOut);
  if (end === "before" || hosts.length === 0) return [];
  const names = fewQuoted(hosts.map(({ host }) => host));
  const back = hosts.length === 1 ? "it is back" : "they are back";
  const isGuarded = hosts.some(({ guardedFiles }) => guardedFiles !== undefined);
  const hasOwnEdits = isGuarded || hosts.some(({ files }) => files.length > 0);
  const again = hasOwnEdits
    ? `run \`pointsman apply --from ${shellQuote(plan.from)} --to ${shellQuote(plan.to)}${isGuarded ? " --guarded" : ""}\``
    : "give the same change file to `pointsman apply --change`";
  return [`Next: ${names} did not get this change. Once ${back}, ${again}.`];
}
