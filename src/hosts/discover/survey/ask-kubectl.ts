import { DISTRIBUTIONS } from "#model/index.js";

const { k3s, rke2, kubeadm } = DISTRIBUTIONS;

/**
 * Defines `ask`, which passes its arguments to the kubectl for the host's own cluster. k3s, RKE2, MicroK8s and kubeadm each have their
 * own access method. The choice depends on what is installed, never on what responds: if the host's API server is down, a plain kubectl
 * may answer for another cluster. Plain kubectl is used only if there is no alternative or the user cannot read the k3s file. `can_ask`
 * reports whether any method exists. After sudo, plain kubectl runs as the SSH user, unless root has a kubeconfig.
 */
export const ASK_KUBECTL = `
rke=${rke2.binDir}/kubectl k3s=${k3s.kubeconfig}
has() { command -v "$1" >/dev/null 2>&1; }
can_ask() { has k3s || [ -x $rke ] || has microk8s || has kubectl; }
ask() {
  if has k3s && { [ ! -e $k3s ] || [ -r $k3s ] || ! has kubectl; }; then k3s kubectl --request-timeout=8s "$@"
  elif [ -x $rke ]; then $rke --kubeconfig ${rke2.kubeconfig} --request-timeout=8s "$@"
  elif has microk8s; then microk8s kubectl --request-timeout=8s "$@"
  elif [ -r ${kubeadm.kubeconfig} ]; then kubectl --kubeconfig ${kubeadm.kubeconfig} --request-timeout=8s "$@"
  elif [ -n "\${SUDO_USER:-}" ] && [ ! -e ~/.kube/config ]; then
    sudo -n -H -u "$SUDO_USER" -- "$(command -v kubectl)" --request-timeout=8s "$@"
  else kubectl --request-timeout=8s "$@"; fi
} 2>/dev/null
`;
