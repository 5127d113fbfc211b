import { join } from "node:path";
import type { RenewalWatch } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { grouped, tryParseJson } from "#model/index.js";
import { replaceFile } from "../store/durable-files.js";
import { type RunFolder, readRunFile } from "../store/run-folder.js";
import { AT_ONCE, type RenewalBaseline, type RenewalRun, takeBaseline } from "./baseline.js";
import { judgeHost, type RenewalFault } from "./judge-host.js";
import { say } from "./messages.js";

/** In the run's directory, for a controller that resumes it. */
const SAVED = "renewals.json";
const MAX_LINES = 3;
const MAX_WAIVERS = 12;

/** Leases, advertisements and names are renewed after a run has ended, so it asks for them before its first step, and at its gates. */
export function watchRenewals(run: RenewalRun & { readonly folder: RunFolder }): RenewalWatch {
  let baseline = readBaseline(run.folder);
  return {
    begin: async () => {
      if (baseline !== null) return [];
      const taken = await takeBaseline(run);
      if (!taken.ok) return taken.error.slice(0, MAX_LINES);
      baseline = taken.value;
      replaceFile(join(run.folder.path, SAVED), JSON.stringify(baseline));
      return [];
    },
    findFaults: async (phase) => {
      const exposed = { ...run, providers: new Map(baseline?.providers) };
      // A run that is continued may do without a host that has gone down.
      const present = (baseline?.told ?? []).filter(({ host }) => run.program.hosts.includes(host));
      let faulty = 0;
      const faults = await inParallel(present, AT_ONCE, async (told) => {
        // Each silence takes seconds, for which the rollback would wait.
        if (faulty >= MAX_WAIVERS) return [];
        const found = await judgeHost(exposed, phase, told);
        if (found.length > 0) faulty += 1;
        return found;
      });
      return describe(faults.flat());
    },
  };
}

/** A damaged file counts as none. */
function readBaseline(folder: RunFolder): RenewalBaseline | null {
  const saved = tryParseJson(readRunFile(folder, SAVED) ?? "") as Partial<RenewalBaseline> | null | undefined;
  const { providers, told } = saved ?? {};
  return Array.isArray(providers) && Array.isArray(told) ? { providers, told } : null;
}

function describe(faults: readonly RenewalFault[]): readonly string[] {
  if (faults.length === 0) return [];
  const lines = grouped(faults, ({ what }) => what).map((same) =>
    say.fault(
      same.map(({ host }) => host),
      same[0].what,
    ),
  );
  const waivers = [...new Set(faults.map(({ waiver }) => waiver))].slice(0, MAX_WAIVERS);
  return [`${lines.slice(0, MAX_LINES).join("; ")}. ${say.advice(waivers)}`];
}
