import { rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Learnt } from "#apply/engine/index.js";
import { collectTraffic, indexAddresses } from "#hosts/collect/index.js";
import { configuredAddresses, type HostId, hostId, type Snapshot, tryParseJson } from "#model/index.js";
import { familyOf, formatIp, parseIp } from "#model/ip/index.js";
import { type ClientInUse, clientInUseSchema, listGivenUp, type ReadPlan } from "#plan/file/index.js";
import { checkClients, checkContainers } from "#plan/safety/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { createFile } from "../store/durable-files.js";
import { type RunFolder, readRunFile } from "../store/run-folder.js";
import { describeClients } from "./describe-clients.js";
import { listLiveClients, listPlannedClients } from "./list-live-clients.js";
import { say } from "./messages.js";

/** A run whose guarded steps must keep the hosts open to their clients. */
export interface ClientRun {
  readonly read: Pick<ReadPlan, "plan" | "before" | "after">;
  readonly program: { readonly movingAddresses: readonly string[] };
  readonly hosts: OpenedHosts;
  readonly folder: RunFolder;
  /** The names that `--accept` was given. */
  readonly accepted: readonly string[];
}

/** In the run's directory, for later phases and for a controller that resumes one. */
const SAVED = "clients.json";

/** Adds the clients that these hosts have now to those of the plan and of earlier phases. */
export async function saveClients(run: ClientRun, state: Snapshot, ids: readonly HostId[]): Promise<void> {
  const asked = ids.flatMap((id) => state.hosts.get(id) ?? []);
  const traffic = await collectTraffic(run.hosts.sessionOf, asked, undefined, "compared");
  const clients = listLiveClients(run.read.plan, state, traffic, readClients(run));
  const path = join(run.folder.path, SAVED);
  rmSync(path, { force: true });
  createFile(path, JSON.stringify(clients));
}

function readClients({ folder, read: { plan } }: ClientRun): readonly ClientInUse[] {
  const saved = z.array(clientInUseSchema).safeParse(tryParseJson(readRunFile(folder, SAVED) ?? ""));
  return saved.data ?? listPlannedClients(plan);
}

/** The real states around a phase. `later` has its effect also on the hosts that will do the same. */
interface ClientStates extends Readonly<Record<"before" | "now" | "later", Snapshot>> {
  readonly changed: readonly HostId[];
}

/** Simulates the clients against what a phase has done. Its failure also names those of the hosts that follow, which saves a run for each. */
export function testClients(run: ClientRun, { before, now, later, changed }: ClientStates): Learnt {
  const given = { plan: run.read.plan, accepted: run.accepted };
  const clients = listTested(run, before, now);
  const harmed = checkClients({ ...given, before, after: now, changed }, clients);
  const following = [...later.hosts].flatMap(([id, host]) => (now.hosts.get(id) === host ? [] : id));
  const ahead = checkClients(
    { ...given, before: now, after: later, changed: following },
    following.length === 0 ? [] : clients,
  );
  const learnt = describeClients(
    harmed,
    ahead.filter(({ isClosed }) => isClosed),
  );
  const narrowed = checkContainers({ ...given, before, after: now, changed }).slice(0, 1);
  return {
    ...learnt,
    faults: [...learnt.faults, ...narrowed.map(({ why, name }) => say.narrowed(why, name))],
  };
}

/** The result if the hosts of a phase cannot be read after it. */
export function doubtClients(run: ClientRun, changed: readonly HostId[]): Learnt {
  const { plan, after } = run.read;
  const scene = { plan, accepted: run.accepted, before: after, after, changed, isUnread: true } as const;
  return describeClients(checkClients(scene, listTested(run, after, after)), []);
}

/**
 * A new login tests Pointsman's own way in. Also left out are the clients at an address that the run has replaced, and those of a
 * virtual address that has left its host, since the gate pings that.
 */
function listTested(run: ClientRun, before: Snapshot, now: Snapshot): readonly ClientInUse[] {
  const { plan, before: start } = run.read;
  const virtual = new Set([
    ...run.program.movingAddresses,
    ...listGivenUp(plan),
    ...(plan.guarded?.vrrp ?? []).flatMap(({ addresses }) => addresses.map(formatIp)),
  ]);
  const index = ({ hosts }: Snapshot) => indexAddresses([...hosts.values()]).hostOf;
  const [atStart, atPhase, atGate] = [index(start), index(before), index(now)];
  return readClients(run).filter(({ host, client, server, wayIn }) => {
    const from = parseIp(client);
    if (wayIn === "login" || from === null || (atStart(from) && !atPhase(from))) return false;
    const [own, kept] = [before, now].map(({ hosts }) =>
      configuredAddresses(hosts.get(hostId(host)) ?? { addresses: [] }).find(
        ({ ip }) => formatIp(ip) === server,
      ),
    );
    if (own === undefined || kept !== undefined) return own !== undefined;
    // kube-vip adds its address without a subnet.
    return !atGate(own.ip) && own.length < familyOf(own.ip).bits && !virtual.has(server);
  });
}
