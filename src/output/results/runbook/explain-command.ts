import { type CommandWords, K3S_DROP_IN } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";

const EXPLANATIONS: Readonly<Record<string, (words: readonly string[]) => string>> = {
  "ip-batch": () => "several `ip` commands in one process",
  "address-wait": () => "wait for duplicate address detection",
  "address-probe": () => "fail if another machine answers ARP for the first address of a word",
  "cutover-begin": () => "one batch, which cuts the host off; never type it line by line over SSH",
  "cutover-end": () => "tell the neighbours where the addresses are now",
  "lease-renew": () => "renew the DHCP lease, and wait for these routes; the server must offer them by now",
  "lease-gateway": () => "fail unless the DHCP server offers this gateway",
  "repeat-at-boot": () => "a reboot repeats this step until the host's files are written",
  "own-address-first": () =>
    "remove a virtual address that gets ahead of the node's own; its program adds it again",
  "reboot-if-stuck": () => "no commands undo this step: the host restores its saved state, or else reboots",
  "reset-connections": () => "abort the TCP connections of this address, except logins",
  "node-settings": ([, first]) =>
    first === undefined
      ? `remove ${K3S_DROP_IN}`
      : `write ${parseIp(first.split(",")[0] ?? "") === null ? "flannel-backend, " : ""}node-ip, and then any tls-san, to ${K3S_DROP_IN}`,
  "node-files": ([which]) => `install the ${which} config files of the node`,
  "node-restart": ([unit, link]) =>
    `systemctl restart ${unit}, and wait for it${link === undefined ? "" : "; flannel reads the first MTU, and the others follow"}`,
  "node-pods": ([, mtu, bridge, tunnel = bridge]) =>
    `resize the running pods and these interfaces, as in: ip link set dev ${tunnel} mtu ${mtu}`,
  "node-cni": () => "set the MTU in /etc/cni/net.d, on the bridge and in the running pods",
  "node-flannel": () => "end flanneld, and wait until the kubelet has started it again",
  "node-backend": () => "set the backend in flannel's ConfigMap",
  "node-system": () => "activate this NixOS system with `switch-to-configuration test`",
  "node-unit": () => "load only the unit from this NixOS system",
  "etcd-urls": () => "set the peer URLs of this etcd member",
  "etcd-hand-over": () => "fail unless etcd can spare this member; if it leads, make one of these the leader",
  "etcd-certified": () => "check that etcd's certificate lists these addresses",
  "kubeadm-snapshot": () => "save a snapshot of etcd in /var/backups/etcd",
  "kubeadm-certify": ([ip]) =>
    ip === undefined ? "restore the old certificates" : "add to the certificates, without a restart",
  "kubeadm-handover": () => "stop kube-vip for this step, and wait until another server has its Leases",
  "kubeadm-move": () =>
    "replace FROM TO... in manifests, kubelet flags and kubeconfigs, and restart what reads them",
  "kubeadm-cluster": () => "replace FROM TO... in the cluster's ConfigMaps, and restart kube-proxy",
};

/** What a command of the host program's own does; null for one that operators know, such as `ip`. */
export function explainCommand([name, ...words]: CommandWords): string | null {
  return EXPLANATIONS[name]?.(words) ?? null;
}
