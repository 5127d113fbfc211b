/**
 * Defines `ask`, which calls the kubectl that knows the host's own cluster, with its words behind it. k3s, RKE2, MicroK8s and kubeadm each keep
 * their own way in. Which one is taken follows from what is there, never from what answers: when the API server of the host is down, a plain
 * kubectl may well answer for another cluster. It is taken where there is no other, or where the user may not read the file of k3s. `can_ask`
 * says whether there is any of them.
 */
export const ASK_KUBECTL = `
rke=/var/lib/rancher/rke2/bin/kubectl k3s=/etc/rancher/k3s/k3s.yaml
has() { command -v "$1" >/dev/null 2>&1; }
can_ask() { has k3s || [ -x $rke ] || has microk8s || has kubectl; }
ask() {
  if has k3s && { [ ! -e $k3s ] || [ -r $k3s ] || ! has kubectl; }; then k3s kubectl --request-timeout=8s "$@"
  elif [ -x $rke ]; then $rke --kubeconfig /etc/rancher/rke2/rke2.yaml --request-timeout=8s "$@"
  elif has microk8s; then microk8s kubectl --request-timeout=8s "$@"
  elif [ -r /etc/kubernetes/admin.conf ]; then kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=8s "$@"
  else kubectl --request-timeout=8s "$@"; fi
} 2>/dev/null
`;
