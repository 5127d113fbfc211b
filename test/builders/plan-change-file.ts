import { join } from "node:path";
import { openNetwork, type PlanResult } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { type HostId, mapHosts, type Snapshot } from "#model/index.js";
import type { Strategy } from "#plan/search/index.js";
import { changeLive, edit, type FleetSource, loadSnapshot } from "#workspace/index.js";
import { planOpened } from "../../src/commands/plan/plan.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { acceptingLostUses } from "./accept-all.js";
import { completeSnapshot } from "./complete-snapshot.js";
import { type Files, withFiles } from "./plan-files.js";
import { runIpLines } from "./run-ip-lines.js";

/** The plan for `change.yaml` in these files with its lost uses accepted, or its error as the operator sees it, with the location. */
export function planChangeFile(files: Files, strategy: Strategy | "auto" = "auto"): PlanResult | string {
  return withFiles(files, (folder) => planIn(folder, null, strategy));
}

/** The same from live hosts, with all their files except `unread`. `since` has the arguments of each `ip` that ran on a host after its boot. */
export function planLiveChange(
  files: Files,
  unread: readonly string[] = [],
  since: Readonly<Record<string, readonly string[]>> = {},
  complete = completeSnapshot,
): PlanResult | string {
  return withFiles(files, (folder) => {
    const opened = openNetwork(sourceIn(folder));
    if (!opened.ok) throw new Error(opened.error.message);
    const { hosts, segments } = mapHosts(
      opened.value.snapshot,
      (host) => runIpLines(host, since[host.id] ?? []).stages.at(-1) ?? host,
    );
    const live = new Map([...hosts].filter(([id]: readonly [HostId, unknown]) => !unread.includes(id)));
    const ports = (segment: Snapshot["segments"][number]): Snapshot["segments"][number] => ({
      ...segment,
      ports: segment.ports.filter(({ host }) => live.has(host)),
    });
    const directory = join(folder, "state");
    const rendered = [...renderSnapshot({ hosts: live, segments: segments.map(ports) })];
    writeFiles(directory, Object.fromEntries(rendered.filter(([path]) => !(`state/${path}` in files))));
    complete(directory);
    return planIn(folder, directory, "auto");
  });
}

function sourceIn(folder: string): FleetSource {
  return { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" };
}

function planIn(folder: string, directory: string | null, strategy: Strategy | "auto"): PlanResult | string {
  const live = directory === null ? null : loadSnapshot(directory);
  if (live?.ok === false) throw new Error(live.error.message);
  const edited = edit({
    from: sourceIn(folder),
    change: join(folder, "change.yaml"),
    ...(live === null ? {} : { live: live.value.snapshot, directory: directory ?? undefined }),
  });
  if (!edited.ok) {
    const { where, message, hint } = edited.error;
    return `${where?.slice(folder.length + 1) ?? ""} ${message} ${hint}`;
  }
  const { before, after, details, refusals } = edited.value;
  if (after === null) throw new Error(refusals.map(({ message }) => message).join("\n"));
  const files = { ...details, before, after };
  const ends = directory === null ? files : orThrow(changeLive(directory, files));
  return acceptingLostUses((accepted) =>
    orThrow(planOpened(ends, { names: { from: ".", to: "change.yaml" }, strategy, version: "0", accepted })),
  );
}

function orThrow<T>(result: { ok: true; value: T } | { ok: false; error: { message: string } }): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
