import { distributionOfService, groupBy } from "#model/index.js";
import type { ObservedFact } from "./fact.js";

/** What the host prints about its listening sockets. */
export interface ListenerLines {
  /** Of `ss -lntup`, or of `netstat -lntup`. */
  readonly sockets: readonly string[];
  /** Of `grep -H` in the files /proc/PID/cgroup. */
  readonly groups: readonly string[];
  /** The sysctl `ip_local_port_range`. */
  readonly clientPorts: string;
}

/** A socket that listens. */
export interface ListeningPort extends ObservedFact {
  readonly program: string;
  /** Its systemd service; empty if it was started some other way. */
  readonly unit: string;
}

const DHCP_CLIENT_PORTS = [68, 546];

/** The control groups of pods and containers. */
const CONTAINERS = /kubepods|\/(?:docker|libpod|cri-containerd|crio)[-/][0-9a-f]{12}|\/lxc[./]/;

/**
 * One fact for each port of the host's own programs, whatever its addresses: a program follows those by itself. Left out are the ports of
 * clients, of Kubernetes and containers, and of tunnels, which have no process.
 */
export function parseListeners({ sockets, groups, clientPorts }: ListenerLines): readonly ListeningPort[] {
  const [lowest = 32768, highest = 60999] = clientPorts.match(/\d+/g)?.map(Number) ?? [];
  const groupsByPid = groupBy(groups, (line) => line.split("/")[2]);
  const isOfClient = ({ protocol, isLocal, port }: Socket): boolean =>
    ((protocol === "UDP" || isLocal) && port >= lowest && port <= highest) ||
    (protocol === "UDP" && DHCP_CLIENT_PORTS.includes(port));
  return sockets
    .flatMap(parseSocket)
    .filter((socket) => !isOfClient(socket))
    .flatMap(({ protocol, isLocal, port, program, pid }) => {
      const group = groupsByPid.get(pid)?.join("\n") ?? "";
      const unit = pid === "1" ? "init.scope" : (/[^/]+\.service/.exec(group)?.[0] ?? "");
      if (CONTAINERS.test(group) || isOfRuntime(unit)) return [];
      const name = `${protocol} port ${port}${isLocal ? " of localhost" : ""}`;
      return { kind: "listener", link: "", name, value: "", program, unit };
    });
}

function isOfRuntime(unit: string): boolean {
  const name = unit.replace(/\.service$/, "");
  return name === "containerd" || name === "docker" || distributionOfService(name) !== "other";
}

interface Socket {
  readonly protocol: string;
  readonly isLocal: boolean;
  readonly port: number;
  readonly program: string;
  readonly pid: string;
}

function parseSocket(line: string): readonly Socket[] {
  const [, protocol, address = "", port] = /^(tcp|udp)6?\s.*?\s(\S*):(\d+)\s/.exec(line) ?? [];
  const process =
    /"(?<program>[^"]*)",pid=(?<pid>\d+)/.exec(line) ?? /\s(?<pid>\d+)\/(?<program>\S+)/.exec(line);
  const { program = "", pid } = process?.groups ?? {};
  if (protocol === undefined || pid === undefined) return [];
  const isLocal = /^(?:127\.|\[?::1\]?$)/.test(address);
  return [{ protocol: protocol.toUpperCase(), isLocal, port: Number(port), program, pid }];
}
