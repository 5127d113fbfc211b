import type { Advice, Finding } from "#checks/index.js";
import type { PinKind, Scans } from "#formats/pins/index.js";
import {
  applyAll,
  type Cluster,
  type Host,
  type HostId,
  type K3sConfiguration,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { joinPortOf } from "#model/nodes/index.js";
import { describeHarmedUses, describeLosses } from "#plan/differential/index.js";
import { listLostUses } from "#plan/file/index.js";
import { noteSettings, planIntent } from "#plan/planner/index.js";
import { checkChange } from "#plan/review/index.js";
import { listUses, NAMING_KINDS } from "#plan/uses/index.js";
import type { ChangeDetails, Network, OpenedChange } from "#simulate/boot/index.js";
import { findSafeOrder } from "./find-safe-order.js";

/** The starting point for advice: the current network, and the network that a finding is about. */
export interface AdviceTrial {
  readonly now: Network;
  readonly target: Network;
  /** Of the change that leads from one to the other. */
  readonly details: ChangeDetails;
  /** Called only for advice that has passed the checks. */
  readonly openScans: (network: Network, kinds?: readonly PinKind[]) => Scans;
}

/** Whether advice may be printed: it resolves the finding, causes no new error, has a proved plan, and harms nothing in use. */
export function passes(
  { now, target, details, openScans }: AdviceTrial,
  finding: Finding,
  advice: Advice,
): boolean {
  const snapshot = carryOut(target.snapshot, advice);
  if (snapshot === null) return false;
  const { virtualAddress } = advice;
  const stepped: Network = { ...target, snapshot };
  const advised = virtualAddress === undefined ? stepped : withAdvisedVip(stepped, virtualAddress);
  const { findings, newErrors } = checkChange(now, advised);
  const isLeft = findings.some(({ rule, host }) => rule === finding.rule && host === finding.host);
  // Existing errors may remain, but not on a host that the advice changes.
  const changed = new Set<string | null>(advice.steps.map(({ host }) => host));
  const isWrong = findings.some(({ severity, host }) => severity === "error" && changed.has(host));
  if (isLeft || isWrong || newErrors.length > 0) return false;
  const { before, after } = noteSettings({ before: now, after: advised });
  return isHarmless({ ...details, before, after }, openScans(now, NAMING_KINDS));
}

/** `plan` accepts the loss of what only a file names, and says so first. Advice has no room for that warning. */
function isHarmless(ends: OpenedChange, scans: Scans): boolean {
  const intent = planIntent(ends);
  const uses = listUses(ends, intent, scans);
  const { outcome, packets } = findSafeOrder(ends, intent, { strategy: "live", helpers: [], uses });
  if (outcome.kind !== "proved") return false;
  const caveats = [...describeHarmedUses({ ...ends, intent, ...packets }, uses), ...describeLosses(packets)];
  return listLostUses({ caveats }).length === 0;
}

/** The network after the advised steps, or null if the kernel refuses one. */
function carryOut({ hosts, segments }: Snapshot, { steps }: Advice): Snapshot | null {
  const after = new Map<HostId, Host>(hosts);
  for (const { host: id, operations } of steps) {
    const host = after.get(id);
    const stages = host && applyAll(host, operations);
    if (!host || !stages) return null;
    after.set(id, stages.at(-1) ?? host);
  }
  return { hosts: after, segments };
}

type Desired = NonNullable<Advice["virtualAddress"]>;

/** The network once a change file has given a cluster this virtual address, kept by keepalived. */
function withAdvisedVip(network: Network, { cluster: name, ip }: Desired): Network {
  const { fleet } = network;
  const old = fleet?.clusters.find((each) => each.name === name);
  if (fleet === null || old === undefined) return network;
  const cluster: Cluster = { ...old, vip: ip, newHolder: "keepalived" };
  const address = formatIp(ip);
  const edited = (k3s: K3sConfiguration, isServer: boolean): K3sConfiguration => ({
    ...k3s,
    tlsSans: isServer ? [...k3s.tlsSans, address] : k3s.tlsSans,
    server: k3s.server === null ? null : `https://${address}:${joinPortOf(cluster)}`,
  });
  const configurations = [...network.configurations].map(([host, configuration]) => {
    const [role, { k3s }] = [roleOf(cluster, host), configuration];
    const isKept = role === null || k3s === null;
    return [
      host,
      isKept ? configuration : { ...configuration, k3s: edited(k3s, role === "server") },
    ] as const;
  });
  const clusters = fleet.clusters.map((each) => (each === old ? cluster : each));
  return { ...network, fleet: { ...fleet, clusters }, configurations: new Map(configurations) };
}
