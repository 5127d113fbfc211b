import type { AddressHolder } from "#model/index.js";

/** A file that `apply` or the operator installs. */
interface HolderFile {
  readonly name: string;
  readonly text: string;
}

/** The configuration by which a server takes part in keeping the virtual address, ready to use; null if its own is edited instead. */
export function holderFile(holder: AddressHolder): HolderFile | null {
  if (holder.program === "other" || (holder.isAutomatic && holder.replaces !== undefined)) return null;
  if (holder.program === "kube-vip")
    return { name: `${nameKubeVip(holder)}.yaml`, text: renderKubeVip(holder) };
  return holder.replaces === undefined
    ? { name: "/etc/keepalived/keepalived.conf", text: renderKeepalived(holder) }
    : null;
}

/**
 * Every server starts as a backup and none takes the address from a living holder, so they may start in any order. A /32 is never the
 * first address of the link, which flannel would announce; keepalived.conf(5).
 */
function renderKeepalived({ address, port, link, own, peers }: AddressHolder): string {
  const rank = [own, ...peers].sort().indexOf(own);
  return `global_defs {
  enable_script_security
  script_user root
}
vrrp_script control_plane_answers {
  script "/usr/bin/env curl -sk -o /dev/null -m 2 https://${own}:${port}/ping"
  interval 2
  timeout 3
  fall 2
  rise 2
}
vrrp_instance control_plane {
  state BACKUP
  nopreempt
  interface ${link}
  virtual_router_id ${Number(address.split(".").at(-1)) || 1}
  priority ${Math.max(1, 150 - rank)}
  advert_int 1
  unicast_src_ip ${own}
  unicast_peer {
${peers.map((peer) => `    ${peer}`).join("\n")}
  }
  virtual_ipaddress {
    ${address}/32
  }
  track_script {
    control_plane_answers
  }
}
`;
}

/** kube-vip has one address for the control plane, so a second runs beside it, with its own objects and without the metrics port. */
function nameKubeVip({ address, replaces }: AddressHolder): string {
  return replaces === undefined ? "kube-vip" : `kube-vip-${address.replaceAll(".", "-")}`;
}

/** Its pods elect the holder by a Lease, the only object that they may write; kube-vip.io, "DaemonSet". */
function renderKubeVip(holder: AddressHolder): string {
  const [{ address, link, replaces }, own] = [holder, nameKubeVip(holder)];
  const variables = {
    ...{ address, port: "6443", vip_cidr: "32", ...(link === null ? {} : { vip_interface: link }) },
    ...{ vip_arp: "true", cp_enable: "true", cp_namespace: "kube-system", vip_leaderelection: "true" },
    ...{ vip_leaseduration: "5", vip_renewdeadline: "3", vip_retryperiod: "1" },
    ...(replaces !== undefined && { vip_leasename: own }),
  };
  const lines = Object.entries(variables).map(([name, value]) => `{ name: ${name}, value: "${value}" }`);
  return `${renderAccount(own)}---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: ${own}, namespace: kube-system }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: ${own} } }
  template:
    metadata: { labels: { app.kubernetes.io/name: ${own} } }
    spec:
      hostNetwork: true
      serviceAccountName: ${own}
      nodeSelector: { node-role.kubernetes.io/control-plane: "true" }
      tolerations: [{ operator: Exists }]
      containers:
        - name: kube-vip
          image: ghcr.io/kube-vip/kube-vip:v0.8.9
          args: [manager${replaces === undefined ? "" : ", --prometheusHTTPServer="}]
          securityContext: { capabilities: { add: [NET_ADMIN, NET_RAW] } }
          env:
${lines.map((line) => `            - ${line}`).join("\n")}
`;
}

function renderAccount(own: string): string {
  return `apiVersion: v1
kind: ServiceAccount
metadata: { name: ${own}, namespace: kube-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: ${own} }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: ${own} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ${own} }
subjects: [{ kind: ServiceAccount, name: ${own}, namespace: kube-system }]
`;
}
