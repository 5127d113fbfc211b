import { collectTraffic, type EndedRun } from "#hosts/collect/index.js";
import { askHost, inParallel, type SessionOf } from "#hosts/probe/index.js";
import {
  type Host,
  type HostId,
  holdsIp,
  type Snapshot,
  type Traffic,
  type UsedConnection,
} from "#model/index.js";
import { type Ip, parseIp } from "#model/ip/index.js";
import type { SshPorts } from "#model/nodes/index.js";

/** What the hosts are connected to now. A host whose tables were not read has no entry. */
export type LiveTraffic = ReadonlyMap<HostId, Traffic>;

/** What tells Pointsman's own connections from the others. */
interface OwnTraces {
  readonly sshPorts: SshPorts;
  readonly recentRuns: EndedRun;
}

/** A session's end on a host. `client` is null if the host does not say, as under sudo, and then stands for any. */
interface Login {
  readonly host: Host;
  readonly client: Ip | null;
  readonly port: number;
}

const LOGIN_MS = 20_000;

/** Reads the hosts' connections as `collect` does, without this run's SSH sessions and the probes of recent runs. */
export async function readConnections(
  sessionOf: SessionOf,
  live: Snapshot,
  { sshPorts, recentRuns }: OwnTraces,
): Promise<LiveTraffic> {
  const hosts = [...live.hosts.values()];
  const [traffic, logins] = await Promise.all([
    collectTraffic(sessionOf, hosts, recentRuns),
    inParallel(hosts, 32, (host) => askLogin(sessionOf, host, sshPorts.get(host.id) ?? 22)),
  ]);
  const ports = new Set(logins.map(({ port }) => port));
  // A jump host lists the same session, as one that it has opened.
  const isOwn = ({ client, server, port }: UsedConnection): boolean =>
    port.protocol === "tcp" &&
    ports.has(port.number) &&
    logins.some(
      (login) =>
        login.port === port.number && (login.client ?? client) === client && holdsIp(login.host, server),
    );
  return new Map(
    [...traffic].map(([host, own]) => [
      host,
      { ...own, connections: own.connections.filter((each) => !isOwn(each)) },
    ]),
  );
}

/** The variable has the client's address and port, then the server's; ssh(1). */
async function askLogin(sessionOf: SessionOf, host: Host, usualPort: number): Promise<Login> {
  const script = 'echo "$SSH_CONNECTION"';
  const answer = await askHost(sessionOf, host.id, { script, words: [], timeoutMs: LOGIN_MS });
  const [client = "", , , port] = answer.ok ? answer.value.stdout.trim().split(" ") : [];
  return { host, client: parseIp(client), port: Number(port) || usualPort };
}
