/**
 * k3s and RKE2: `config.yaml` with its drop-ins, and the flags and environment of a systemd unit, as the network settings of one node.
 *
 * For: what the cluster's network depends on: node address, pod and service CIDR, flannel's backend and link, the server's address.
 * Not for: the flags' meaning (see the model's `readK3sFlags`), tokens and other secrets (never kept), workloads.
 * Law: never throws; a network setting is a fact or an issue with a location, and k3s's own order of precedence is kept.
 */

export { K3S_FORMAT } from "./format.js";
export { readK3s, readOtherK3sFlags } from "./read.js";
