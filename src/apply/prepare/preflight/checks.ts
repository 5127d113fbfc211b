import { networkManager } from "./checks/active-profiles.js";
import { commands, guardable } from "./checks/armable.js";
import { baseline } from "./checks/baseline.js";
import type { PreflightRule } from "./checks/check.js";
import { clockSkew } from "./checks/clock-skew.js";
import { cloudInit } from "./checks/cloud-init.js";
import { committed } from "./checks/committed.js";
import { consoleNoted } from "./checks/console.js";
import { etcdMembers, etcdSnapshot } from "./checks/etcd.js";
import { evictedPods } from "./checks/evicted-pods.js";
import { firstHost, newDns } from "./checks/guarded.js";
import { bootIds, hostProgram } from "./checks/host-program.js";
import { keepalived } from "./checks/keepalived.js";
import { kernelModules } from "./checks/kernel-modules.js";
import { leftovers } from "./checks/leftovers.js";
import { newAddress } from "./checks/new-address.js";
import { newGateway } from "./checks/new-gateway.js";
import { newSystem } from "./checks/new-system.js";
import { oldSystem } from "./checks/old-system.js";
import { peers } from "./checks/peers.js";
import { ifupdown2, interfacesNew, uciChanges } from "./checks/pending-changes.js";
import { reboots } from "./checks/reboots.js";
import { redeployed } from "./checks/redeployed.js";
import { sessions } from "./checks/sessions.js";
import { sshAddress } from "./checks/ssh-address.js";
import { unloadedLines } from "./checks/unloaded-lines.js";
import { virtualAddress } from "./checks/virtual-address.js";
import { workloads } from "./checks/workloads.js";

/** All checks, in the order of their results: what needs no host first, the matrix last. */
export const CHECKS: readonly PreflightRule[] = [
  committed,
  consoleNoted,
  sessions,
  hostProgram,
  bootIds,
  leftovers,
  commands,
  guardable,
  clockSkew,
  oldSystem,
  newSystem,
  interfacesNew,
  uciChanges,
  unloadedLines,
  ifupdown2,
  kernelModules,
  cloudInit,
  networkManager,
  sshAddress,
  keepalived,
  /** @preflight `firewalls`: The plan is still proved under the hosts' current rules (`unmodelled-rule:HOST`). */
  // A rollback is not proved.
  { name: "firewalls", appliesTo: ["proved", "guarded"], look: async ({ ofFirewalls = [] }) => ofFirewalls },
  /**
   * @preflight `quorums`: [Corosync and Ceph](cluster.md#quorums) are healthy (`degraded:KIND:HOST`). If Proxmox HA is
   * active, the plan stops it or leaves a corosync link alone (`unplanned-ha:HOST`), and the fleet has a login for each
   * node on which it must stop (`unprotected-ha:NODE`).
   */
  // A rollback asks corosync and Ceph for its own baseline, and its gates keep their quorums.
  { name: "quorums", appliesTo: ["proved", "guarded"], look: async ({ ofQuorums = [] }) => ofQuorums },
  etcdMembers,
  etcdSnapshot,
  evictedPods,
  redeployed,
  newAddress,
  virtualAddress,
  reboots,
  newGateway,
  newDns,
  workloads,
  /** @preflight `in-use`: The plan cuts no connection that is open now (`HOST-to-ADDRESS`). */
  {
    name: "in-use",
    appliesTo: ["proved", "guarded", "rollback"],
    look: async ({ ofConnections = [] }) => ofConnections,
  },
  peers,
  firstHost,
  baseline,
];
