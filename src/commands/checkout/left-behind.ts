import type { Fleet } from "#model/index.js";
import { fewQuoted, shellQuote } from "#model/text/index.js";
import { listWritten, type ReadPlan } from "#plan/file/index.js";
import {
  digestOfText,
  type HeldFile,
  locateEnds,
  readAppliedFiles,
  readStartText,
} from "#workspace/index.js";
import type { RunEnd } from "./sync-files.js";

/** A run that has left its hosts at one end of its plan. */
interface EndedRun {
  readonly folder: { readonly runId: string };
  readonly read: ReadPlan;
  readonly end: RunEnd;
  readonly fleetFile: string;
}

/**
 * What is known of the hosts' files after a run, before they are read again. A host that was left out has kept the texts from which the
 * plan started. nix reads only files on disk, so its modules are not recorded.
 */
export function listBehind(run: EndedRun, earlier: readonly HeldFile[] = []): readonly HeldFile[] {
  const { folder, read, end, fleetFile } = run;
  const { down = [] } = read.plan;
  const written = listWritten(read.plan);
  const isDown = (host: string): boolean => down.some((each) => each.host === host);
  const kept = earlier.map(({ run: missed, ...file }): HeldFile => {
    const isSettled = missed === folder.runId || (written.has(file.path) && !isDown(file.host));
    return missed === undefined || isSettled ? file : { ...file, run: missed };
  });
  if (end === "before") return withAgreedAtStart(run, kept);
  const missed = down.flatMap(({ host, files, guardedFiles = [] }) => {
    const paths = files.flatMap(({ path, dialect }) => (dialect === "nixos" ? [] : path));
    return [...paths, ...guardedFiles].flatMap((path): readonly HeldFile[] => {
      const known = kept.find((file) => file.host === host && file.path === path);
      if (known?.run !== undefined) return [];
      const text = readStartText(read.plan, fleetFile, path);
      if (!text.ok) return [];
      const agreed = digestOfText(text.value);
      return [{ host, path, agreed, ...known, text: text.value, run: folder.runId, isOld: true }];
    });
  });
  const isMissed = ({ host, path }: HeldFile): boolean =>
    missed.some((file) => file.host === host && file.path === path);
  return [...kept.filter((file) => !isMissed(file)), ...missed];
}

/** A rollback also takes back that host and checkout had the run's text in common. */
function withAgreedAtStart({ read, fleetFile }: EndedRun, files: readonly HeldFile[]): readonly HeldFile[] {
  const written = listWritten(read.plan);
  const { held } = locateEnds(read.plan, fleetFile);
  const atStart = (held !== undefined && readAppliedFiles(held)?.files) || [];
  return files.map((file) => {
    if (!written.has(file.path)) return file;
    const { agreed: _, ...rest } = file;
    const agreed = atStart.find(({ host, path }) => host === file.host && path === file.path)?.agreed;
    return agreed === undefined ? rest : { ...rest, agreed };
  });
}

/** Says which hosts lack the change of a run, and how they get it. */
export function describeLeftOut({
  read,
  end,
  fleet,
}: Pick<EndedRun, "read" | "end"> & { readonly fleet: Fleet }): readonly string[] {
  const { plan } = read;
  const hosts = (plan.down ?? []).filter(
    ({ host, isLeftOut }) => isLeftOut && fleet.hosts.some(({ id }) => id === host),
  );
  if (end === "before" || hosts.length === 0) return [];
  const names = fewQuoted(hosts.map(({ host }) => host));
  const back = hosts.length === 1 ? "it is back" : "they are back";
  const guarded = hosts.some(({ guardedFiles }) => guardedFiles !== undefined) ? " --guarded" : "";
  const files = hosts.flatMap((host) => host.files);
  // The hosts cannot tell which modules their systems were built from.
  const isKnown = plan.to === "." && files.every(({ dialect }) => dialect !== "nixos");
  const ends = isKnown ? "" : ` --from ${shellQuote(plan.from)} --to ${shellQuote(plan.to)}`;
  const again =
    files.length > 0 || guarded !== ""
      ? `run \`pointsman apply${ends}${guarded}\``
      : "give the same change file to `pointsman apply --change`";
  return [`Next: ${names} did not get this change. Once ${back}, ${again}.`];
}
