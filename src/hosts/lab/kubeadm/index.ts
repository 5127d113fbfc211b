/**
 * A real Kubernetes cluster on lab hosts: the files of its nodes, and the commands that make a cluster of them.
 *
 * For: the lab, once it has the root with Kubernetes.
 * Not for: k3s and RKE2, which have a stand-in (`platforms`).
 * Law: kubeadm makes every certificate, manifest and kubeconfig; nothing is pulled, and no sysctl of the whole machine is set.
 */
export { type LabCluster, type LabNode, PROXY_MODES, type ProxyMode } from "./lab-cluster.js";
export { NODE_INIT, nodeFiles } from "./node-files.js";
export { type SetUpStep, setUpSteps } from "./set-up-steps.js";
