import { formatIPv4, type IPv4 } from "#ip/index.js";
import type { EtcdOperation, Operation } from "#model/index.js";

/** Holds all that k3s is told for the move: a later file wins, and `key+:` appends; k3s, pkg/configfilearg/parser.go. */
const DROP_IN = "/etc/rancher/k3s/config.yaml.d/90-pointsman.yaml";
const CERTIFICATE = "/var/lib/rancher/k3s/server/tls/etcd/peer-server-client.crt";
const RESTART = "hand etcd's leadership over if this server has it, and run `systemctl restart k3s`";
const IS_HEALTHY = "every etcd member has a leader and sees all others";

/** What a person does to the etcd member of a host, and how to see that it is done. Plan files hold these words, and `prove` compares them. */
export function describeEtcdStep(operation: EtcdOperation): string {
  switch (operation.kind) {
    case "etcd-peer":
      return `make ${peerUrl(operation.ip)} the peer URL of this host's etcd member (etcdctl member update), restart it, and wait until all members are healthy`;
    case "etcd-certificates":
      return describeCertificates(operation);
    case "etcd-urls":
      return describeUrls(operation);
    case "etcd-restart":
      return describeMove(operation.ip, null);
  }
}

/** The restart of a server at another address; `announced`: what flannel tells the other nodes from then on. */
export function describeMove(ip: IPv4, announced: IPv4 | null): string {
  const address = formatIPv4(ip);
  const flannel = announced === null ? "" : ` and flannel's public-ip ${formatIPv4(announced)}`;
  return `put the configuration files of this state in place, set \`node-ip: ${address}\` in ${DROP_IN}, ${RESTART}; check that ${IS_HEALTHY}, and that the node is Ready with InternalIP ${address}${flannel}`;
}

function describeCertificates({
  oldIp,
  newIp,
  names,
}: Extract<Operation, { kind: "etcd-certificates" }>): string {
  if (names === "old") return `remove ${DROP_IN}, ${RESTART}; check that ${IS_HEALTHY}`;
  const [old, next] = [formatIPv4(oldIp), formatIPv4(newIp)];
  return `write \`node-ip: ${old}\` and \`tls-san+: [${old}, ${next}]\` to ${DROP_IN}, ${RESTART}; check that ${CERTIFICATE} names both addresses, and that ${IS_HEALTHY}`;
}

function describeUrls({ oldIp, newIp, names }: Extract<Operation, { kind: "etcd-urls" }>): string {
  const urls =
    names === "both"
      ? `${peerUrl(oldIp)} and ${peerUrl(newIp)} the peer URLs`
      : `${peerUrl({ old: oldIp, new: newIp }[names])} the only peer URL`;
  const unused =
    names === "new"
      ? `, and that \`ss -Htn state established\` shows no connection of ${formatIPv4(oldIp)}`
      : "";
  return `make ${urls} of this server's etcd member, without a restart (k3s has no etcdctl: the runbook has a script); check the member list${unused}`;
}

function peerUrl(ip: IPv4): string {
  return `https://${formatIPv4(ip)}:2380`;
}
