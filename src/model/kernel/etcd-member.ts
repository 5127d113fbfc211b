import type { Ip } from "#model/ip/index.js";
import { holdsIp } from "../family-view.js";
import { FLANNEL_POD } from "../flannel-objects.js";
import type { Host } from "../host.js";
import type { EtcdOperation, Operation } from "../operation.js";
import { err, ok, type Result } from "../result.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";

/** Whether an operation concerns only a host's etcd member, and so changes no packet's path. */
export function isOfEtcd(operation: Operation): operation is EtcdOperation {
  return operation.kind.startsWith("etcd-");
}

/** Whether an operation restarts the cluster's service, so that its node is briefly down. */
export function isRestart(operation: Operation): boolean {
  if (operation.kind === "owner-acts") return operation.isRestart;
  return isOfEtcd(operation) && operation.kind !== "etcd-urls";
}

/** Whether an operation is a restart that may take up the new files of its node. */
export function takesFiles(operation: Operation): boolean {
  return isRestart(operation) && !(operation.kind === "owner-acts" && operation.keepsFiles);
}

/** Whether an operation restarts the unit of a node, and not only flannel's pod. */
export function restartsNode(operation: Operation): boolean {
  const isOfPod =
    operation.kind === "owner-acts" && operation.service === FLANNEL_POD && operation.etcdPeer === undefined;
  return isRestart(operation) && !isOfPod;
}

/** The host after one step of its etcd member; refused if the previous step is not done, forward or in rollback. */
export function moveMember(host: Host, operation: EtcdOperation): Result<Host, Refusal> {
  switch (operation.kind) {
    case "etcd-peer":
      return host.etcdMove === undefined
        ? ok({ ...host, etcdPeer: operation.ip })
        : err(refuse.memberElsewhere());
    case "etcd-certificates":
      return certify(host, operation);
    case "etcd-urls":
      return list(host, operation);
    case "etcd-restart":
      return restartMember(host, operation.ip);
  }
}

function certify(
  { etcdMove, ...host }: Host,
  { oldIp, newIp, names }: Extract<Operation, { readonly kind: "etcd-certificates" }>,
): Result<Host, Refusal> {
  if (host.etcdPeer !== oldIp) return err(refuse.memberElsewhere());
  if (names === "both" && etcdMove === undefined)
    return ok({ ...host, etcdMove: { oldIp, newIp, isListed: false } });
  const isUndone = names === "old" && etcdMove?.newIp === newIp && !etcdMove.isListed;
  return isUndone ? ok(host) : err(refuse.memberElsewhere());
}

function list(
  { etcdMove, ...host }: Host,
  { oldIp, newIp, names }: Extract<Operation, { readonly kind: "etcd-urls" }>,
): Result<Host, Refusal> {
  // A member that has finished moving keeps both addresses in its certificates: k3s regenerates them only if one is missing.
  const hasArrived = etcdMove === undefined && host.etcdPeer === newIp;
  if (!hasArrived && (etcdMove?.oldIp !== oldIp || etcdMove.newIp !== newIp))
    return err(refuse.notCertified());
  if (names === "both") return ok({ ...host, etcdMove: { oldIp, newIp, isListed: true } });
  if (host.etcdPeer !== { old: oldIp, new: newIp }[names]) return err(refuse.notListed());
  return ok(names === "new" ? host : { ...host, etcdMove: { oldIp, newIp, isListed: false } });
}

/** k3s serves only once the member list has its `node-ip` (k3s, pkg/etcd/etcd.go, Test), and etcd binds to that address. */
export function restartMember(host: Host, ip: Ip): Result<Host, Refusal> {
  const { etcdMove } = host;
  if (etcdMove?.isListed !== true || (ip !== etcdMove.oldIp && ip !== etcdMove.newIp))
    return err(refuse.notListed());
  return holdsIp(host, ip) ? ok({ ...host, etcdPeer: ip }) : err(refuse.cannotBind());
}
