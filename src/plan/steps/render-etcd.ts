import {
  type EtcdOperation,
  type Host,
  K3S_DROP_IN,
  k3sUnitOf,
  type NodeProgram,
  type Operation,
  serviceOfRole,
} from "#model/index.js";
import { formatIp, formatUrlHost, type Ip, isIPv6 } from "#model/ip/index.js";

const IS_HEALTHY = "every etcd member has a leader and sees all others";

/** The manual step for a host's etcd member, and how to verify it. */
export function describeEtcdStep(
  operation: EtcdOperation,
  program: NodeProgram,
  isDualStack = false,
): string {
  switch (operation.kind) {
    case "etcd-peer":
      return `set the peer URL of this host's etcd member to ${peerUrl(operation.ip)} (etcdctl member update), restart it, and wait until all members are healthy`;
    case "etcd-certificates":
      return describeCertificates(operation, program, isDualStack);
    case "etcd-urls":
      return `set this server's ${describeUrls(operation)}, without a restart (etcdctl member update); check the member list`;
    case "etcd-restart":
      return describeMove(operation.ip, null, program, isDualStack);
  }
}

/** The restart of a server at a new address; `announced`: the address that flannel announces to the other nodes from then on. */
export function describeMove(
  ip: Ip,
  announced: string | null,
  program: NodeProgram = "k3s",
  isDualStack = false,
): string {
  const address = formatIp(ip);
  const flannel = announced === null ? "" : ` and flannel's public-ip ${announced}`;
  // A `node-ip` in the drop-in would hide the address of the other family.
  const pin = isDualStack ? "" : `set \`node-ip: ${address}\` in ${dropInOf(program)}, `;
  return `install the config files for this step, ${pin}${restartOf(program)}; check that ${IS_HEALTHY}, and that the node is Ready with InternalIP ${address}${flannel}`;
}

function describeCertificates(
  { oldIp, newIp, names }: Extract<Operation, { kind: "etcd-certificates" }>,
  program: NodeProgram,
  isDualStack: boolean,
): string {
  if (names === "old") return `remove ${dropInOf(program)}, ${restartOf(program)}; check that ${IS_HEALTHY}`;
  const [old, next] = [oldIp, newIp].map((ip) => (isIPv6(ip) ? `"${ip}"` : formatIp(ip)));
  const pin = isDualStack ? "" : `\`node-ip: ${old}\` and `;
  return `write ${pin}\`tls-san+: [${old}, ${next}]\` to ${dropInOf(program)}, ${restartOf(program)}; check that /var/lib/rancher/${program}/server/tls/etcd/peer-server-client.crt lists both addresses, and that ${IS_HEALTHY}`;
}

type UrlsOperation = Extract<Operation, { kind: "etcd-urls" }>;

/** A member's URLs after a step, and their roles. */
export function describeUrls({ oldIp, newIp, names }: UrlsOperation): string {
  return names === "both"
    ? `etcd peer URLs to ${peerUrl(oldIp)} and ${peerUrl(newIp)}`
    : `etcd peer URL to ${peerUrl({ old: oldIp, new: newIp }[names])} only`;
}

/** Contains all of a server's settings for the move: a later file wins, and `key+:` appends; k3s, pkg/configfilearg/parser.go. */
export function dropInOf(program: NodeProgram): string {
  return `/etc/rancher/${program}/config.yaml.d/${K3S_DROP_IN}`;
}

/**
 * Adapts a step's line to its host's unit. If that reads its settings from a different file, the drop-in is next to that file.
 */
export function withDropInOf({ owners }: Pick<Host, "owners">, usual: string): string {
  const line = usual.replaceAll(
    "`systemctl restart k3s`",
    `\`systemctl restart ${k3sUnitOf("server", undefined, owners?.service)}\``,
  );
  const file = owners?.configFile;
  if (file === undefined) return line;
  const own = (): string => `${file}.d/${K3S_DROP_IN}`;
  return line.replace(dropInOf("k3s"), own).replace(dropInOf("rke2"), own);
}

function restartOf(program: NodeProgram): string {
  return `transfer etcd leadership if this server is the leader, and run \`systemctl restart ${serviceOfRole(program, "server")}\``;
}

/** The URL that other members connect to. */
function peerUrl(ip: Ip): string {
  return `https://${formatUrlHost(ip)}:2380`;
}
