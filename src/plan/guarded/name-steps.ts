import { listDnsmasqAddresses, listenAlsoOn } from "#formats/dnsmasq/index.js";
import {
  type Activation,
  DISTRIBUTIONS,
  type FleetHost,
  grouped,
  type HostId,
  hasNoLogin,
  hostId,
  type RequestedFile,
  roleOf,
} from "#model/index.js";
import { findIps, type Ip } from "#model/ip/index.js";
import {
  findActivations,
  RESTART_DNSMASQ,
  restartCoreDns,
  type ServerSwap,
  swapServers,
} from "#plan/activation/index.js";
import type { ChangedFile, GuardedStep } from "#plan/file/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import { findChangedDns } from "./changed-values.js";
import { findNewDnsServers } from "./dns-servers.js";
import { renewsLeases } from "./dnsmasq-files.js";
import { findNameWindow, listStates, type OrderRules, type ProvedOutcome } from "./name-window.js";
import { listNameWork, type NameWork, UCI_DHCP_FILE } from "./name-work.js";
import { findPendingFiles, type GuardedChange, listOwnFiles, readFile } from "./pending-files.js";
import { refuseFile } from "./refusals.js";
import { storeFile, storeTemporaryFile } from "./store-file.js";

/** The guarded steps that change names while the old and the new addresses both exist. */
export interface NameSteps {
  /** The proved phases, which may be divided differently for them. */
  readonly outcome: PlanOutcome;
  /** How many of those come before the steps. */
  readonly index: number;
  readonly steps: readonly GuardedStep[];
  /** The files that need no later guarded step, as `HOST PATH`. */
  readonly settled: ReadonlySet<string>;
  /** The servers that each host's running resolver has exchanged by then. */
  readonly swaps: ReadonlyMap<HostId, readonly ServerSwap[]>;
}

/**
 * Takes the changes to names out of a change's guarded work, if the proved phases remove an address on which they depend. No such step
 * loads a network file: that would put its host into a state which the proof does not cover.
 */
export function buildNameSteps(change: GuardedChange, outcome: PlanOutcome, rules: OrderRules): NameSteps {
  const none = { outcome, index: 0, steps: [], settled: new Set<string>(), swaps: new Map() };
  if (outcome.kind !== "proved" || outcome.strategy !== "live") return none;
  const ofDns = listFilesForDns(change);
  const [start, ...later] = listStates(outcome, outcome.phases);
  const all = listNameWork(change.after.fleet?.hosts.filter((host) => !hasNoLogin(host)) ?? [], {
    ...change,
    start,
    end: later.at(-1) ?? start,
    filesOf: (host) => listMovableFiles(host, ofDns, change),
    renewsLeases: renewsLeases(outcome),
  });
  if (all.length === 0) return none;
  const window = findNameWindow(outcome, all, rules);
  const { work } = window;
  const swaps = new Map(work.flatMap(({ host, swaps }) => (swaps.length > 0 ? [[host.id, swaps]] : [])));
  const written = work.flatMap(({ host, files }) => files.map(({ path }) => `${host.id} ${path}`));
  const proved = listProvedFiles(
    ofDns.filter(({ host, path }) => !written.includes(`${host} ${path}`)),
    { ...window, change, swaps },
  );
  const settled = new Set([...written, ...proved.map(({ host, path }) => `${host} ${path}`)]);
  return { outcome: window.outcome, index: window.index, steps: buildSteps(work, change), settled, swaps };
}

/** The config files that wait for a guarded step only because DNS settings change. */
function listFilesForDns(change: GuardedChange): readonly ChangedFile[] {
  const others = findPendingFiles({ ...change, lines: { ...change.lines, dns: [] } });
  const taken = new Set(others.map(({ host, path }) => `${host} ${path}`));
  return findPendingFiles(change).filter(({ host, path }) => !taken.has(`${host} ${path}`));
}

function listMovableFiles(
  host: FleetHost,
  ofDns: readonly ChangedFile[],
  change: GuardedChange,
): readonly RequestedFile[] {
  const ofServer = ofDns.filter((file) => file.host === host.id && file.at === UCI_DHCP_FILE);
  return [...listOwnFiles(host, change), ...ofServer.map((file) => readFile(file, change))].filter(
    (file) => file.hasCommand !== true && refuseFile(host, file) === null,
  );
}

interface SwappedPlan extends Pick<NameSteps, "index" | "swaps"> {
  readonly outcome: ProvedOutcome;
  readonly change: GuardedChange;
}

/**
 * The files whose DNS settings are all in effect once the servers are exchanged. Their host's last proved step writes them like any
 * network file. A guarded reload would add nothing, and its rollback would bring back the old addresses too early.
 */
function listProvedFiles(files: readonly ChangedFile[], plan: SwappedPlan): readonly ChangedFile[] {
  const later = new Set<string>(
    plan.outcome.phases.slice(plan.index).flatMap(({ steps }) => steps.map(({ host }) => host)),
  );
  return grouped(files, ({ host }) => host)
    .filter((own) => later.has(own[0].host) && own.every(({ dialect }) => dialect !== "nixos"))
    .filter((own) => isOnlySwapped(own, plan))
    .flat();
}

function isOnlySwapped(files: readonly ChangedFile[], { change, swaps }: SwappedPlan): boolean {
  const id = hostId(files[0]?.host ?? "");
  const own = swaps.get(id) ?? [];
  const paths = new Set(files.map(({ path }) => path));
  const swapped = new Set(own.flatMap(({ old, next }) => [old, next]));
  const lines = change.lines.dns.filter(({ hosts, file }) => hosts.includes(id) && paths.has(file));
  const namesServer = lines.every(({ file, line, change: how }) => {
    const text = change[how === "removed" ? "before" : "after"].tree?.read(file)?.split("\n")[line - 1];
    return findIps(text ?? "").some(({ ip }) => swapped.has(ip));
  });
  const describe = (end: "before" | "after", next: (ip: Ip) => Ip): string =>
    JSON.stringify(
      (change[end].configurations.get(id)?.dns ?? [])
        .filter(({ source }) => paths.has(source.file))
        .map((dns) => ({ ...dns, servers: dns.servers.map((each) => ({ ...each, ip: next(each.ip) })) })),
      (key, value) => (key === "source" ? undefined : value),
    );
  const successorOf = (ip: Ip): Ip => own.find(({ old }) => old === ip)?.next ?? ip;
  return namesServer && describe("before", successorOf) === describe("after", (ip) => ip);
}

/** The DNS servers answer on both addresses, then their clients change, and then the rest follows. */
function buildSteps(work: readonly NameWork[], change: GuardedChange): readonly GuardedStep[] {
  const ofHosts = (isServer: boolean): readonly NameWork[] =>
    grouped(
      work.filter(({ kind }) => (kind === "server") === isServer),
      ({ host }) => host.id,
    ).map((own) => ({
      ...own[0],
      files: own.flatMap(({ files }) => files),
      swaps: own.flatMap(({ swaps }) => swaps),
    }));
  const clients = work.flatMap(({ host, kind }) => (kind === "resolver" ? host.id : []));
  const steps = [
    ...ofHosts(true).flatMap((each) => buildServerSteps(each, change)),
    ...ofHosts(false).map((each) => buildClientStep(each, clients.includes(each.host.id), change)),
    ...buildCoreDnsSteps(clients, change),
  ];
  // A server of a cluster may also run dnsmasq.
  return grouped(steps, ({ pass, host }) => `${pass} ${host}`).map((same) => ({
    ...same[0],
    activations: same.flatMap(({ activations }) => activations),
  }));
}

/** A dnsmasq that lists its addresses listens on the old ones too, until its clients have changed. */
function buildServerSteps({ host, files }: NameWork, { display }: GuardedChange): readonly GuardedStep[] {
  const listened = (text: string | null | undefined): readonly Ip[] =>
    listDnsmasqAddresses(text ?? "", "listen-address");
  const kept = files.flatMap(({ text }) => listened(text));
  const dropped = files.flatMap(({ old }) => listened(old)).filter((ip) => !kept.includes(ip));
  const last = dropped.length === 0 ? undefined : files.find(({ text }) => listened(text).length > 0);
  const activations = host.os === "openwrt" ? activationsFor(host, files) : [RESTART_DNSMASQ];
  const step = { host: host.id, activations, checks: [] };
  const others = files.filter((file) => file !== last).map((file) => storeFile(file, display));
  if (last === undefined) return [{ ...step, pass: "dns-servers", files: others }];
  const text = listenAlsoOn(last.text ?? "", dropped);
  const first = storeTemporaryFile({ ...last, text }, display);
  return [
    { ...step, pass: "dns-servers", files: [...others, first] },
    { ...step, pass: "dns-rest", files: [storeFile({ ...last, old: text }, display)] },
  ];
}

function buildClientStep(
  { host, files, swaps }: NameWork,
  hasResolver: boolean,
  change: GuardedChange,
): GuardedStep {
  const newDnsServers = hasResolver ? [...findNewDnsServers(host, change, files).queried] : [];
  return {
    host: host.id,
    pass: "dns-clients",
    files: files.map((file) => storeFile(file, change.display)),
    activations: [...activationsFor(host, files), ...(swaps.length > 0 ? [swapServers(swaps)] : [])],
    checks: [],
    ...(newDnsServers.length > 0 && { newDnsServers }),
    ...(hasResolver && findChangedDns(host, change, files)),
  };
}

function activationsFor({ os }: FleetHost, files: readonly RequestedFile[]): Activation[] {
  const changed = files.map(({ at, old, text }) => ({ at, before: old, after: text }));
  return [...findActivations({ os, files: changed }).activations];
}

/** One server restarts CoreDNS for each cluster whose nodes get other DNS servers. */
function buildCoreDnsSteps(clients: readonly HostId[], { after }: GuardedChange): readonly GuardedStep[] {
  return (after.fleet?.clusters ?? []).flatMap((cluster): readonly GuardedStep[] => {
    const { kubectl, ownKubectl, dnsDeployment } = DISTRIBUTIONS[cluster.distribution];
    const host = cluster.servers[0]?.host;
    if (
      host === undefined ||
      cluster.distribution === "other" ||
      !clients.some((id) => roleOf(cluster, id) !== null)
    )
      return [];
    const { there, back } = restartCoreDns(ownKubectl ?? kubectl, dnsDeployment);
    return [
      { host, pass: "dns-servers", files: [], activations: [back], checks: [] },
      { host, pass: "dns-rest", files: [], activations: [there], checks: [] },
    ];
  });
}
