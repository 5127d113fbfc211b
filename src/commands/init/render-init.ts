import { openFleetFile, type SilentHost, type SkippedFile } from "#hosts/discover/index.js";
import { renderJson } from "#output/results/index.js";
import { problemsOf } from "./fleet-problems.js";

/** A run of either kind. */
interface InitView {
  readonly fleetText: string;
  readonly files: ReadonlyMap<string, string>;
  readonly snapshot?: string;
  readonly skipped?: readonly SkippedFile[];
  readonly silent?: readonly SilentHost[];
}

/** The result as one JSON document; see schemas/init.schema.json. */
export function renderInitJson({ fleetText, files, snapshot, skipped = [], silent = [] }: InitView): string {
  const file = openFleetFile(fleetText);
  const known = file.ok ? file.value.known : null;
  return renderJson({
    source: snapshot === undefined ? "files" : "hosts",
    hosts: (known?.hosts ?? []).map(({ name, ssh, isDevice, paths = [] }) => ({
      host: name,
      ssh,
      isDevice,
      files: paths,
    })),
    segments: Object.fromEntries(known?.segments ?? []),
    clusters: Object.fromEntries(known?.clusters ?? []),
    skipped,
    notReached: silent.map(({ name, why }) => ({ host: name, why })),
    problems: problemsOf(fleetText),
    written: [...files.keys()].filter((path) => !path.startsWith(`${snapshot}/`)),
    snapshot: snapshot ?? null,
  });
}
