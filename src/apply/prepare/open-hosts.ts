import { resolve } from "node:path";
import {
  HostClient,
  type HostProgram,
  type HostStatus,
  type RunProgram,
  withScriptsOfRun,
} from "#apply/engine/index.js";
import {
  collectSnapshot,
  describeDetour,
  findDetours,
  probeSessions,
  reachFromHere,
  stateFolderHere,
} from "#hosts/collect/index.js";
import { LabError, labReach, labStateFolder, labWords, openLab } from "#hosts/lab/index.js";
import { joinCommands } from "#hosts/probe/index.js";
import { type DetourOptions, openSshReach } from "#hosts/transport/index.js";
import {
  err,
  type Failure,
  failure,
  fixedIpv6,
  type Host,
  type HostId,
  type HostReach,
  ok,
  type Result,
  type Snapshot,
  STATE_FOLDER,
  type Unreachable,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { guardedStepsOf, type PlanFile } from "#plan/file/index.js";
import { excusePeers } from "./gate-probes/excuse-peers.js";
import { spareKnownSilence } from "./gate-probes/known-silence.js";
import { readHostProgram } from "./host-program.js";
import { comesAndGoes } from "./live-fit.js";
import { maskAnswers } from "./mask-answers.js";
import { say } from "./messages.js";
import type { OpenedHosts, OpenedReach } from "./ports/opened-hosts.js";
import type { ApplyRequest, NamedReach, RunReach } from "./request.js";
import type { SharedLogins } from "./shared-logins.js";
import { whoControls } from "./who.js";
import { buildMeasure } from "./workloads/measure-workloads.js";

/** Where the hosts are. */
export interface HostsRequest {
  readonly reach: RunReach;
  /** What `ssh` is given, by host; a host that is not named is reached by its own name. */
  readonly destinations: ReadonlyMap<string, string>;
  /** The same when the run began, if it is continued. */
  readonly formerDestinations?: ReadonlyMap<string, string>;
  /** The host that this program runs on. Without a destination of its own, it needs no login. */
  readonly thisMachine: HostId | null;
  /** A workstation that is not this machine. It is never dialled, and counts as down. */
  readonly elsewhere?: HostId | undefined;
  /** Other addresses to connect to, in case the one a host was found at is gone. */
  readonly addressesOf: (host: HostId) => readonly string[];
  /** Those that gain or lose an address, and are followed as jump hosts too. Missing: none. */
  readonly movingHosts?: readonly HostId[];
  readonly detours?: DetourOptions | undefined;
  readonly requestTimeoutMs: number;
  /** The host program's directory, by host; unlisted hosts use `/var/lib/pointsman`. */
  readonly stateFolders: ReadonlyMap<string, string>;
  /** The run that is to begin. Its scripts then come with the first installation, and cost no request of their own. */
  readonly program?: RunProgram;
  readonly logins?: SharedLogins | undefined;
  /** Asked before a host gets its first session; it may ask the host itself. Returns null, or why there is none. Missing: all get one. */
  readonly admit?: (host: HostId, hosts: Unguarded) => Promise<Unreachable | null>;
}

type Unguarded = Pick<OpenedHosts, "reach" | "hostProgram">;

/** Sets up access to the hosts of a run; no host is contacted yet. */
export function openHosts(request: HostsRequest): Result<OpenedHosts, Failure> {
  if (request.reach.kind === "open") return ok({ ...request.reach.hosts, close: async () => undefined });
  const opened = openReach(request, request.reach);
  if (!opened.ok) return opened;
  const { requestTimeoutMs, stateFolders } = request;
  const folderOf = (host: HostId): string => {
    const folder = opened.value.folderOf(host);
    return folder === STATE_FOLDER ? (stateFolders.get(host) ?? folder) : folder;
  };
  const plain: HostProgram = { ...readHostProgram(), folderOf };
  const hostProgram = request.program === undefined ? plain : withScriptsOfRun(plain, request.program);
  const admitted = admitFirst({ reach: maskAnswers(opened.value.reach), hostProgram }, request);
  const { reach, failed, leaveOut, lostLogins } = trackFailures(admitted);
  const sessionOf = probeSessions(reach);
  const measure = excusePeers(buildMeasure(joinCommands(sessionOf)));
  const installed = new Set<HostId>();
  return ok({
    reach,
    sessionOf,
    measure: spareKnownSilence(measure, () => performance.now()),
    hostProgram,
    statusOf: async (host) => {
      const why = failed.get(`probe ${host}`)?.why;
      return why === undefined
        ? askStatus(new HostClient({ host, reach, hostProgram, requestTimeoutMs }), installed)
        : err(why);
    },
    collect: (hosts, segments, withinMs) => collectSnapshot({ sessionOf, hosts, segments, withinMs }),
    leaveOut,
    lostLogins,
    thisMachine: request.thisMachine,
    hasPinned: opened.value.hasPinned,
    proxyOf: opened.value.proxyOf,
    pipeTo: opened.value.pipeTo,
    failedLogins: () => [...failed.values()].flatMap(({ login }) => login ?? []),
    close: opened.value.reach.close,
  });
}

function admitFirst(hosts: Unguarded, { admit, elsewhere }: HostsRequest): HostReach {
  const admitted = new Set<HostId>();
  return {
    open: async (host, purpose, use) => {
      if (host === elsewhere) return err(say.elsewhere(host));
      const refusal = admit === undefined || admitted.has(host) ? null : await admit(host, hosts);
      if (refusal !== null) return err(refusal);
      admitted.add(host);
      return hosts.reach.open(host, purpose, use);
    },
  };
}

interface TrackedReach extends Required<Pick<OpenedHosts, "reach" | "leaveOut" | "lostLogins">> {
  /** By purpose and host. */
  readonly failed: ReadonlyMap<string, Unreachable>;
}

function trackFailures(hosts: HostReach): TrackedReach {
  const failed = new Map<string, Unreachable>();
  const lost = new Map<HostId, Unreachable>();
  const leftOut: HostId[] = [];
  const open: HostReach["open"] = async (host, purpose, use) => {
    const last = leftOut.includes(host) ? failed.get(`probe ${host}`) : undefined;
    if (last !== undefined) return err(last);
    const session = await hosts.open(host, purpose, use);
    if (session.ok) failed.delete(`${purpose} ${host}`);
    else failed.set(`${purpose} ${host}`, session.error);
    if (session.ok) lost.delete(host);
    else lost.set(host, session.error);
    return session;
  };
  return {
    reach: { open },
    failed,
    leaveOut: (down) => leftOut.push(...down),
    lostLogins: () => new Map([...lost].filter(([host]) => !leftOut.includes(host))),
  };
}

async function askStatus(client: HostClient, installed: Set<HostId>): Promise<Result<HostStatus, string>> {
  try {
    const laid = installed.has(client.host) ? null : await client.install();
    if (laid !== null && laid.kind !== "done") return err(laid.why);
    installed.add(client.host);
    const reply = await client.observe();
    if (reply.kind !== "done") return err(reply.why);
    // The program of an earlier release refuses this, and stays while its run holds the host.
    const said = reply.value.claim === null ? null : await client.look(["holder"]);
    const controller = said?.kind === "done" ? /^holder \S+@(\S+)$/m.exec(said.value)?.[1] : undefined;
    return ok({ ...reply.value, ...(controller && { holder: whoControls(controller) }) });
  } finally {
    await client.renew();
  }
}

function openReach(request: HostsRequest, reach: NamedReach): Result<OpenedReach, Failure> {
  const open = (): Result<OpenedReach, Failure> =>
    reach.kind === "ssh" ? ok(reachBySsh(request, reach.configFile)) : reachLab(reach.name);
  if (request.logins === undefined) return open();
  const { destinations, thisMachine, movingHosts = [], detours } = request;
  const moves = movingHosts.map((host) => [host, request.addressesOf(host)]);
  const way = reach.kind === "ssh" ? reach.configFile && resolve(reach.configFile) : reach;
  const settings = [way, [...destinations], thisMachine, moves, detours !== undefined];
  return request.logins.open(JSON.stringify(settings), open);
}

function reachBySsh(request: HostsRequest, configFile: string | null): OpenedReach {
  const { destinations, addressesOf, movingHosts = [], detours } = request;
  const ssh = openSshReach({
    destinationOf: (host) => destinations.get(host) ?? host,
    formerOf: (host) => request.formerDestinations?.get(host) ?? null,
    addressesOf,
    movingHosts,
    detours,
    configFile,
  });
  const isNamed = request.thisMachine !== null && destinations.has(request.thisMachine);
  const here = isNamed ? null : request.thisMachine;
  return {
    reach: reachFromHere(ssh, here),
    hasPinned: ssh.hasPinned,
    proxyOf: async (host) => (host === here ? null : ssh.proxyOf(host)),
    folderOf: (host) => (host === here ? stateFolderHere() : STATE_FOLDER),
    pipeTo: async (host, words) => (host === here ? ok(words) : ssh.wordsOn(host, words)),
  };
}

function reachLab(name: string): Result<OpenedReach, Failure> {
  try {
    const lab = openLab(name);
    return ok({
      reach: labReach(name),
      folderOf: (host) => labStateFolder(lab, host),
      pipeTo: async (host, words) => ok(labWords(name, host, words)),
    });
  } catch (error) {
    if (error instanceof LabError) return err(failure("usage", error.message, { hint: error.hint }));
    throw error;
  }
}

/**
 * The addresses to connect to if a host's destination does not answer: those it has in the states of a plan. The change may have broken
 * the DNS server.
 */
export function findOtherAddresses(
  plan: Pick<PlanFile, "guarded">,
  states: readonly Snapshot[],
  host: HostId,
): readonly string[] {
  const stages = states.flatMap((state) => state.hosts.get(host) ?? []);
  const added = guardedStepsOf(plan).find((step) => step.host === host)?.addresses?.added ?? [];
  return [...reachableAddresses(stages), ...added.map((cidr) => cidr.replace(/\/.*/, ""))];
}

/** The hosts that gain or lose such an address between the first and the last state, or in a guarded step. */
export function findMovingHosts(
  plan: Pick<PlanFile, "guarded">,
  states: readonly Snapshot[],
): readonly HostId[] {
  const ends = [...states.slice(0, 1), ...states.slice(-1)];
  const guarded = new Set(
    guardedStepsOf(plan).flatMap(({ host, addresses }) =>
      addresses && addresses.added.length + addresses.removed.length > 0 ? host : [],
    ),
  );
  return [...(states[0]?.hosts.keys() ?? [])].filter((host) => {
    const [first = [], last = []] = ends.map(({ hosts }) =>
      reachableAddresses([hosts.get(host) ?? []].flat()),
    );
    return guarded.has(host) || first.length !== last.length || first.some((each) => !last.includes(each));
  });
}

/** Only a fix reaches hosts through their neighbours. Any other plan needs a network that works. */
export function detoursOf(
  plan: PlanFile,
  states: readonly Snapshot[],
  {
    mayPinArp = false,
    tell,
    thisMachine,
  }: Pick<ApplyRequest, "mayPinArp" | "tell"> & Pick<HostsRequest, "thisMachine">,
): DetourOptions | undefined {
  if (plan.fix === undefined) return undefined;
  return {
    mayPin: mayPinArp,
    candidatesOf: (host) => findDetours(host, states, thisMachine),
    onTaken: (host, detour) => tell?.(describeDetour(host, detour)),
  };
}

/** The addresses by which a host may be reached from elsewhere, those of containers and machines left out. */
export function reachableAddresses(hosts: readonly Host[]): readonly string[] {
  const addresses = [...hosts.flatMap((host) => host.addresses), ...hosts.flatMap(fixedIpv6)].filter(
    ({ link, scope }) => scope === "global" && !comesAndGoes(link),
  );
  return [...new Set(addresses.map(({ ip }) => formatIp(ip)))];
}
