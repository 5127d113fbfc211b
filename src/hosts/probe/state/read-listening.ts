import { CLUSTER_PORTS } from "#model/index.js";

/** The port on which members of etcd hear each other, as k3s and kubeadm set it. */
const ETCD_PEER_PORT = "094C";

/** `sl local_address rem_address st ...` of /proc/net/tcp, the address in the byte order of the host; proc_pid_net(5). */
const LINE = /^\s*\d+: ([0-9A-F]{8}):([0-9A-F]{4}) /;

/**
 * The address at which the other members dial the etcd member of this host: where something listens on port 2380, which for k3s is the
 * node's address and 127.0.0.1. null where nothing does, or it listens everywhere, or on several addresses: then nobody can tell from here.
 */
export function readEtcdPeerAddress(lines: readonly string[]): string | null {
  const addresses = lines.flatMap((line) => {
    const match = LINE.exec(line);
    return match !== null && match[2] === ETCD_PEER_PORT ? [dottedQuad(match[1] ?? "")] : [];
  });
  const outside = [...new Set(addresses)].filter((address) => !address.startsWith("127."));
  const [only] = outside;
  return outside.length === 1 && only !== undefined && only !== "0.0.0.0" ? only : null;
}

/** The same of /proc/net/tcp6 as well: Go listens there for both families. */
const ANY_LINE = /^\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) /;
/** 127.0.0.0/8, also mapped, and ::1. */
const LOOPBACK = /^(?:0{16}FFFF0{4})?.{6}7F$|^0{25}10{6}$/;

/** The ports of a cluster on which this host listens for others. */
export function readClusterPorts(lines: readonly string[]): readonly number[] {
  const open = lines.flatMap((line) => {
    const [, address = "", port = ""] = ANY_LINE.exec(line) ?? [];
    return LOOPBACK.test(address) ? [] : [Number.parseInt(port, 16)];
  });
  return CLUSTER_PORTS.map(({ number }) => number).filter((number) => open.includes(number));
}

/** The hosts that run etcd (amd64, arm64) have the lowest byte first. */
function dottedQuad(hex: string): string {
  return [6, 4, 2, 0].map((at) => Number.parseInt(hex.slice(at, at + 2), 16)).join(".");
}
