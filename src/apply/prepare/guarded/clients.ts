import { rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Learnt } from "#apply/engine/index.js";
import { collectTraffic } from "#hosts/collect/index.js";
import {
  configuredAddresses,
  distinctBy,
  groupBy,
  type HostId,
  hostId,
  mapHosts,
  type Snapshot,
  tryParseJson,
} from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import { type ClientInUse, clientInUseSchema, listGivenUp, type ReadPlan } from "#plan/file/index.js";
import { checkClients, listClients, reopenChange } from "#plan/safety/index.js";
import { listUses } from "#plan/uses/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { createFile } from "../store/durable-files.js";
import { type RunFolder, readRunFile } from "../store/run-folder.js";
import { describeClients } from "./describe-clients.js";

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

/**
 * Adds the clients that these hosts have now to those of the plan and of earlier phases. One whose port is no longer served is dropped: no
 * step can take that from it.
 */
export async function saveClients(run: ClientRun, state: Snapshot, ids: readonly HostId[]): Promise<void> {
  const asked = ids.flatMap((id) => state.hosts.get(id) ?? []);
  const traffic = await collectTraffic(run.hosts.sessionOf, asked, undefined, "compared");
  const before = mapHosts(state, (host) => {
    const own = traffic.get(host.id);
    return own === undefined ? host : { ...host, traffic: own };
  });
  const change = reopenChange({ plan: run.read.plan, ends: { before, after: before } });
  const isServed = ({ host, server, port }: ClientInUse): boolean =>
    traffic
      .get(hostId(host))
      ?.listeners.some(
        (each) =>
          each.port.protocol === port.protocol &&
          each.port.number === port.number &&
          (each.address === null || formatIp(each.address) === server),
      ) ?? true;
  const clients = distinctBy(
    [...listClients(listUses(change, change.intent)), ...readClients(run)].filter(isServed),
    ({ host, client, server, port }) => `${host} ${client} ${server} ${port.protocol} ${port.number}`,
  );
  const path = join(run.folder.path, SAVED);
  rmSync(path, { force: true });
  createFile(path, JSON.stringify(clients));
}

/** The plan may have been made at another machine, whose login this run does not test. */
function readClients({ folder, read: { plan } }: ClientRun): readonly ClientInUse[] {
  const saved = z.array(clientInUseSchema).safeParse(tryParseJson(readRunFile(folder, SAVED) ?? ""));
  return (
    saved.data ??
    (plan.clientsInUse ?? []).map((each) => (each.wayIn ? { ...each, wayIn: "recorded" } : each))
  );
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
  return describeClients(
    harmed,
    ahead.filter(({ isClosed }) => isClosed),
  );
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
  const [first, held, last] = [indexAddresses(start), indexAddresses(before), indexAddresses(now)];
  return readClients(run).filter(({ host, client, server, wayIn }) => {
    if (wayIn === "login" || (first.has(client) && !held.has(client))) return false;
    const own = held.get(server)?.find((each) => each.host === host);
    const holders = last.get(server) ?? [];
    if (own === undefined || holders.some((each) => each.host === host)) return own !== undefined;
    return holders.length === 0 && !own.isSingle && !virtual.has(server);
  });
}

/** `isSingle`: the address has no subnet, as kube-vip adds it. */
function indexAddresses({
  hosts,
}: Snapshot): ReadonlyMap<string, readonly { readonly host: string; readonly isSingle: boolean }[]> {
  const all = [...hosts.values()].flatMap((host) =>
    configuredAddresses(host).map(({ ip, length }) => ({
      host: host.id,
      ip,
      isSingle: length === familyOf(ip).bits,
    })),
  );
  return groupBy(all, ({ ip }) => formatIp(ip));
}
