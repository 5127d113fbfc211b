/**
 * How names start in the firewall rules of Kubernetes, CNIs, Docker and similar software, as patterns for JavaScript, awk and grep alike.
 * The host program has the same. A rollback keeps such rules, so no pattern may match what an operator would write, such as `kubernetes`.
 */
export const FOREIGN_RULES = {
  chains: "(KUBE-|CNI-|FLANNEL|cali-|CILIUM|ANTREA|WEAVE|DOCKER|NETAVARK|LIBVIRT|f2b-|ts-)",
  tables:
    "(kube[-_](proxy|router|vip|network-policies)|flannel-ip|calico|cilium|cni[-_]|kindnet|docker-bridges|netavark|libvirt_|f2b-|crowdsec|proxmox-firewall)",
  comments: "(kube-router|KUBE-ROUTER|kubenet:|flanneld|cali:|cilium:)",
} as const;
