import { HostClient, type RunPhase } from "#apply/engine/index.js";
import { collectSockets, type OpenSocket } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { type HostId, networkOf, type Snapshot } from "#model/index.js";
import { contains, formatIp } from "#model/ip/index.js";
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
 * next packet of an idle one. Returns a clause for each host that would lose some. Called again after the step, it adds those that were
 * opened meanwhile.
 */
export async function trackConnections(run: TrackedRun, { steps }: RunPhase): Promise<readonly string[]> {
  const faults = await inParallel(steps, 32, async ({ host, guarded }) => {
    const tools = guarded?.activations.map(({ tool }) => tool) ?? [];
    const isFirewall = tools.some((tool) => FIREWALLS.includes(tool));
    if (!isFirewall && !tools.includes("command") && !tools.includes("nixos")) return [];
    const stalled = await track(run, host, isFirewall ? "load" : "loaded");
    const waiver = `untracked:${host}`;
    if (stalled === undefined || !isFirewall || run.accepted.includes(waiver)) return [];
    return [say.untracked(host, formatIp(stalled.server.ip), waiver)];
  });
  return faults.flat();
}

/** If it fails, returns a connection that would stall. The rules that admit a host's new clients also admit those that are connected. */
async function track(
  run: TrackedRun,
  host: HostId,
  module: "load" | "loaded",
): Promise<OpenSocket | undefined> {
  const { sessionOf, reach, hostProgram } = run.hosts;
  const [own, carried] = await Promise.all([collectSockets(sessionOf, host), listCarried(run, host)]);
  const lines = [...own, ...carried].map(
    ({ client, server }) => `${formatIp(client.ip)} ${client.port} ${formatIp(server.ip)} ${server.port}\n`,
  );
  if (lines.length === 0) return undefined;
  const client = new HostClient({ reach, hostProgram, host, requestTimeoutMs: TRACKING_MS });
  const reply = await client.tell(["track", module], lines.join(""));
  await client.renew();
  if (reply.kind === "done" && reply.value.trim() === "tracked") return undefined;
  return own.find(({ isDialled }) => isDialled) ?? carried[0];
}

/** The connections of other hosts that have one end in a network of this router. Those of machines without a login are not known. */
async function listCarried({ read, hosts, program }: TrackedRun, id: HostId): Promise<readonly OpenSocket[]> {
  const router = read.after.hosts.get(id);
  if (router === undefined || !carriesOthers(read.after, id)) return [];
  const addresses = [...router.addresses, ...(router.ipv6?.addresses ?? [])].filter(
    ({ scope }) => scope === "global",
  );
  const others = program.hosts.filter((host) => host !== id);
  const found = await inParallel(others, 32, (host) => collectSockets(hosts.sessionOf, host));
  return found
    .flat()
    .filter(({ client, server }) =>
      addresses
        .map(networkOf)
        .some((network) => contains(network, client.ip) !== contains(network, server.ip)),
    );
}
