/**
 * `corosync.conf`, `ceph.conf` and the state of Proxmox HA.
 *
 * For: who votes, and at which addresses and ports the members talk.
 * Not for: any other setting, or writing these files.
 * Law: only the settings that are read leave a host, so no key does.
 */
export { isQuorumFile, listCollected, type QuorumFile, type QuorumReading, readQuorums } from "./read.js";
export { QUORUM_SCRIPT } from "./script.js";
