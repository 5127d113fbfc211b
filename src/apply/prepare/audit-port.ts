import { join } from "node:path";
import { type HostAudit, HostClient, type RunProgram } from "#apply/engine/index.js";
import { type Fleet, type HostId, sha256Of, treeOf, tryParseJson } from "#model/index.js";
import { parseIpPrefix } from "#model/ip/index.js";
import { listRenames, type ReadPlan } from "#plan/file/index.js";
import type { BootSources } from "./audit/find-overriding.js";
import {
  extendHistory,
  type HostHistory,
  historySchema,
  startHistory,
  takeOverHistory,
} from "./audit/history.js";
import { judgeHost } from "./audit/judge-host.js";
import { LinkSizes } from "./audit/link-sizes.js";
import type { MovingParts } from "./audit/parse-ip.js";
import { isLeftOut, parseReading } from "./audit/parse-reading.js";
import { findPlannedChanges } from "./audit/planned-changes.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { bootFiles, NETWORK_FILES, readHostFiles, UNREADABLE } from "./preflight/checks/host-files.js";
import { nameOfBootLoss } from "./preflight/checks/runtime-state.js";
import { listUntestedAtBoot } from "./program/trial-boots.js";
import { makeFolder, replaceFile } from "./store/durable-files.js";
import { type RunFolder, readRunFile } from "./store/run-folder.js";

/** A run whose hosts are audited. */
export interface AuditedRun {
  readonly folder: RunFolder;
  readonly program: RunProgram;
  readonly hosts: OpenedHosts;
  readonly fleet?: Fleet | null;
  /** null if the run's plan is lost. */
  readonly read: ReadPlan | null;
  readonly accepted: readonly string[];
}

/** The readings hold digests of files with secrets, so they are kept with the run's texts, and forgotten with them. */
export function buildAuditPort(run: AuditedRun): HostAudit {
  const { folder, program, read, accepted } = run;
  const moving = listMovingParts(run);
  const known = new Map<HostId, HostHistory | undefined>();
  const sizes = new LinkSizes();
  let isFromStart = false;
  const nameOf = (host: HostId): string => join("texts", `network-${sha256Of(host).slice(0, 16)}.json`);
  const historyOf = (host: HostId): HostHistory | undefined => {
    if (!known.has(host) && !isFromStart) {
      const stored = historySchema.safeParse(tryParseJson(readRunFile(folder, nameOf(host)) ?? "")).data;
      known.set(host, stored && takeOverHistory(stored));
    }
    return known.get(host);
  };
  return {
    begin: () => {
      isFromStart = true;
      known.clear();
    },
    record: (host, answer, next) => {
      const reading = answer === null ? null : parseReading(answer, moving);
      if (reading !== null) sizes.note(host, reading);
      const old = historyOf(host);
      const history = old
        ? extendHistory(old, reading, next)
        : reading && startHistory(reading, next, isFromStart);
      if (history === null) return;
      known.set(host, history);
      try {
        makeFolder(join(folder.path, "texts"));
        replaceFile(join(folder.path, nameOf(host)), JSON.stringify(history));
      } catch {
        // A full disk must not stop a rollback. The run finds out with its next journal entry.
      }
    },
    takeNarrowed: () => sizes.takeNarrowed(),
    hasRead: (host) => historyOf(host) !== undefined,
    judge: async (host, goal) => {
      const history = historyOf(host);
      if (history === undefined) return { faults: [], remarks: [] };
      const steps = program.phases.flatMap((phase) => phase.steps.filter((step) => step.host === host));
      const writes = program.policy.persist === "on-confirm";
      const ends = { before: read?.before.hosts.get(host), after: read?.after.hosts.get(host) };
      const planned = findPlannedChanges(steps, ends, writes);
      const hasBootFiles = listUntestedAtBoot(program.phases).some((file) => file.host === host);
      return judgeHost(
        {
          host,
          history,
          planned: { ...planned, added: planned.added.filter((fact) => !isLeftOut(fact, moving)) },
          sources: writes ? bootSourcesOf(run, host) : undefined,
          renames: goal === "done" && read ? listRenames(read.plan).filter((each) => each.host === host) : [],
          mayLoseAtBoot: (kind) =>
            hasBootFiles || accepted.includes(`reboot-${host}-${nameOfBootLoss(kind)}`),
        },
        goal,
      );
    },
  };
}

function listMovingParts({ program, read }: AuditedRun): MovingParts {
  const { movingAddresses, elected = [], podNetworks = [] } = program;
  const owners = [...(read?.before.hosts.values() ?? [])].flatMap((host) => [host.owners, host.owners?.ipv6]);
  const ofClusters = read?.plan.clusters.flatMap(({ serviceCidr = [], podCidrs = [], serviceCidrs = [] }) =>
    [serviceCidr, podCidrs, serviceCidrs].flat(),
  );
  const networks = new Set(owners.flatMap((each) => each?.podNetworks ?? []));
  return {
    addresses: new Set([...movingAddresses, ...elected.flatMap(({ addresses }) => addresses)]),
    networks: [
      ...networks,
      ...[...podNetworks, ...(ofClusters ?? [])].flatMap((text) => parseIpPrefix(text) ?? []),
    ],
  };
}

function bootSourcesOf({ hosts, program, fleet = null, read }: AuditedRun, host: HostId): BootSources {
  const { reach, hostProgram } = hosts;
  return {
    readNetwork: async () => {
      if (read === null) return null;
      const files = await readHostFiles(hosts.sessionOf, host, NETWORK_FILES);
      if (!files.ok || [...files.value.values()].includes(UNREADABLE)) return null;
      const booted = bootFiles(treeOf(files.value), host, fleet, read.after)?.booted;
      return booted === undefined ? null : { booted, texts: files.value };
    },
    readSettings: async () => {
      const client = new HostClient({
        host,
        reach,
        hostProgram,
        requestTimeoutMs: program.policy.requestTimeoutMs,
      });
      const reply = await client.look(["network-at-boot"]);
      await client.renew();
      return reply.kind === "done" ? reply.value : null;
    },
  };
}
