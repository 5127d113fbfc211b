/**
 * The table of tools that put changed files into effect on a host, and of how each is undone.
 *
 * For: the commands of guarded steps, and what each variant of a tool does and restarts.
 * Not for: restoring files, sysctls, firewall tables and kernel state, which the host program does after each undo.
 * Law: an activation that is not confirmed changes nothing that the next boot reads.
 */

export { explainActivation } from "./explain-activation.js";
export { configuresNetwork, findActivations } from "./find-activations.js";
export { firewalld, whileRunning } from "./firewalls.js";
export { AGENT_RESTART, EXPECT_WIREGUARD, REMOVE_VXLAN, SEND_BY_WIREGUARD } from "./flannel.js";
export { copyKubeVip, retireKubeVip } from "./kube-vip.js";
export { changeObjects, listReplaced, type ObjectChange } from "./kubectl.js";
export { RESTART_DNSMASQ, releaseServers, restartCoreDns, type ServerSwap, swapServers } from "./names.js";
export { NIXOS_ACTIVATION } from "./nixos.js";
export { startKeepalived } from "./services.js";
export { removesSysctl } from "./sysctl.js";
export {
  type AddressPairs,
  copyVrrpInstance,
  removeVrrpInstance,
  TEST_VRRP_INSTANCE,
} from "./vrrp-instance.js";
