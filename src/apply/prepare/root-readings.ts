import { SCAN_READINGS, STATE_READING, TRAFFIC_READING } from "#hosts/collect/index.js";
import {
  COMPONENTS_READING,
  HOLDERS_READING,
  KUBE_VIPS_READING,
  type RootReading,
} from "#hosts/probe/index.js";
import { KNOWN_DISTRIBUTIONS, STATE_FOLDER } from "#model/index.js";
import { claimReading } from "./ask-claim.js";
import { STARTS_READING } from "./fit-time-limits.js";
import { STORED_RULES_READING } from "./guarded/guarded-ports.js";
import { HEARTBEATS_READING } from "./health/heartbeats.js";
import { KUBERNETES_READING } from "./health/kubernetes.js";
import { LOGS_READING } from "./health/logs.js";
import { CLOUD_INIT_READING } from "./preflight/checks/cloud-init.js";
import { snapshotReading } from "./preflight/checks/etcd.js";
import { USER_READING } from "./preflight/checks/guarded.js";
import { BOOT_RISKS_READING } from "./preflight/checks/reboots.js";
import { VRRP_READING } from "./preflight/checks/virtual-address.js";
import { QUORUM_READINGS } from "./quorums/status.js";
import { NEEDS_READING } from "./renewals/ask-needs.js";
import { POLICIES_READING, SERVICES_READING } from "./workloads/ask-services.js";

/** All that the narrow sudo rule lets a user read as root. The texts of config files are not among it, because they may have secrets. */
export const ROOT_READINGS: readonly RootReading[] = [
  STATE_READING,
  TRAFFIC_READING,
  ...SCAN_READINGS,
  HOLDERS_READING,
  COMPONENTS_READING,
  KUBE_VIPS_READING,
  KUBERNETES_READING,
  HEARTBEATS_READING,
  SERVICES_READING,
  POLICIES_READING,
  LOGS_READING,
  STARTS_READING,
  ...KNOWN_DISTRIBUTIONS.map(snapshotReading),
  ...Object.values(QUORUM_READINGS),
  NEEDS_READING,
  STORED_RULES_READING,
  CLOUD_INIT_READING,
  BOOT_RISKS_READING,
  VRRP_READING,
  USER_READING,
  claimReading(STATE_FOLDER),
];
