import { HostClient, type HostStep, type RunPhase } from "#apply/engine/index.js";
import { collectSockets, type OpenSocket } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { cached, type Host, type HostId, networkOf, type Snapshot } from "#model/index.js";
import { contains, formatIp, type Ip } from "#model/ip/index.js";
import { carriesOthers } from "../gate-probes/use-cells.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { FIREWALLS } from "../renewals/exposure.js";
import { say } from "./messages.js";

interface TrackedRun {
  readonly program: { readonly hosts: readonly HostId[] };
  readonly read: { readonly after: Snapshot };
  readonly hosts: OpenedHosts;
  readonly accepted: readonly string[];
}

const TRACKING_MS = 30_000;

/**
 * Enters the open connections into the connection tracking of the hosts whose step may load a firewall, which would otherwise drop the
 * next packet of an idle one. Both return a clause for each host that would lose some.
 */
export interface ConnectionTracker {
  readonly before: (phase: RunPhase) => Promise<readonly string[]>;
  /** Adds those that were opened meanwhile. Only now does it show whether a command has loaded a firewall. */
  readonly after: (phase: RunPhase) => Promise<readonly string[]>;
}

/** What has become of a host's connections. */
interface Tracking {
  readonly step: HostStep;
  /** `seen-only`: they could not be entered, and the host tracks those of which it sees a packet. */
  readonly result: "tracked" | "seen-only" | "untracked";
  /** Those that would stall. The rules that admit a host's new clients also admit those that are connected. */
  readonly exposed: readonly OpenSocket[];
}

type SocketsOf = (host: HostId) => Promise<readonly OpenSocket[]>;

/**
 * Nothing is stored, because a controller that resumes a phase begins it again.
 *
 * @accept `untracked:HOST`: The host's first firewall would stall its idle connections.
 */
export function buildTracker(run: TrackedRun): ConnectionTracker {
  let unseen = new Map<HostId, ReadonlySet<string>>();
  const object = (word: typeof say.untracked, host: HostId, socket?: OpenSocket): readonly string[] =>
    socket === undefined || run.accepted.includes(`untracked:${host}`)
      ? []
      : [word(host, formatIp(socket.server.ip), `untracked:${host}`)];
  return {
    before: async (phase) => {
      const left = (await trackAll(run, phase)).filter(({ result }) => result === "untracked");
      unseen = new Map(left.map(({ step, exposed }) => [step.host, new Set(exposed.map(lineOf))]));
      return left.flatMap(({ step, exposed }) =>
        loadsRules(step) ? object(say.untracked, step.host, exposed[0]) : [],
      );
    },
    after: async (phase) =>
      (await trackAll(run, phase)).flatMap(({ step: { host }, result, exposed }) => {
        const old = exposed.find((each) => unseen.get(host)?.has(lineOf(each)));
        return result === "seen-only" ? object(say.beganTracking, host, old) : [];
      }),
  };
}

async function trackAll(run: TrackedRun, { steps }: RunPhase): Promise<readonly Tracking[]> {
  const read = new Map<HostId, Promise<readonly OpenSocket[]>>();
  const socketsOf: SocketsOf = (host) => cached(read, host, () => collectSockets(run.hosts.sessionOf, host));
  const risky = steps.filter(
    (step) =>
      loadsRules(step) ||
      step.guarded?.activations.some(({ tool }) => tool === "command" || tool === "nixos"),
  );
  return inParallel(risky, 32, (step) => track(run, step, socketsOf));
}

function loadsRules({ guarded }: HostStep): boolean {
  return guarded?.activations.some(({ tool }) => FIREWALLS.includes(tool)) ?? false;
}

async function track(run: TrackedRun, step: HostStep, socketsOf: SocketsOf): Promise<Tracking> {
  const { host } = step;
  const { reach, hostProgram } = run.hosts;
  const [own, carried] = await Promise.all([socketsOf(host), listCarried(run, host, socketsOf)]);
  const lines = [...own, ...carried].map(lineOf);
  const tracked = { step, result: "tracked", exposed: [] } as const;
  if (lines.length === 0) return tracked;
  const client = new HostClient({ reach, hostProgram, host, requestTimeoutMs: TRACKING_MS });
  const reply = await client.tell(["track", loadsRules(step) ? "load" : "loaded"], lines.join(""));
  await client.renew();
  const said = reply.kind === "done" ? reply.value.trim() : null;
  // A run that an earlier release has begun keeps that release's host program, and goes on as it would have.
  if (said === "tracked" || reply.kind === "refused") return tracked;
  const exposed = [...own.filter(({ isDialled }) => isDialled), ...carried];
  return { step, result: said === "seen-only" ? said : "untracked", exposed };
}

function lineOf({ client, server }: OpenSocket): string {
  return `${formatIp(client.ip)} ${client.port} ${formatIp(server.ip)} ${server.port}\n`;
}

/**
 * The connections of other hosts that pass this router. Those of machines without a login are not known. Any host with containers
 * forwards, and an entry that no packet ever closes would stay there for days.
 */
async function listCarried(
  { read, program }: TrackedRun,
  id: HostId,
  socketsOf: SocketsOf,
): Promise<readonly OpenSocket[]> {
  const router = read.after.hosts.get(id);
  if (router === undefined || !carriesOthers(read.after, id)) return [];
  const addresses = [...router.addresses, ...(router.ipv6?.addresses ?? [])];
  const networks = addresses.filter(({ scope }) => scope === "global").map(networkOf);
  const others = program.hosts.filter((host) => host !== id);
  const found = await inParallel(others, 32, async (host) => {
    const isGateway = listRoutes(read.after.hosts.get(host)).some(({ gateway }) =>
      addresses.some(({ ip }) => ip === gateway),
    );
    return (await socketsOf(host)).filter(
      ({ client, server }) =>
        networks.some((network) => contains(network, client.ip) !== contains(network, server.ip)) &&
        (isGateway || findWay(router, client.ip) !== findWay(router, server.ip)),
    );
  });
  return found.flat();
}

function listRoutes(host: Host | undefined): Host["routes"] {
  return [...(host?.routes ?? []), ...(host?.ipv6?.routes ?? [])];
}

/** The link of the most specific route to an address. */
function findWay(host: Host, ip: Ip): string | null {
  const routes = listRoutes(host).filter(({ destination }) => contains(destination, ip));
  return routes.toSorted((a, b) => b.destination.length - a.destination.length)[0]?.link ?? null;
}
