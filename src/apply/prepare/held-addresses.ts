import { fixedAddresses, groupBy, type HostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import { guardedStepsOf, type ReadPlan, replayPlan } from "#plan/file/index.js";
import type { PlannedAddresses } from "./health/baseline.js";
import { reachableAddresses } from "./open-hosts.js";
import type { ReadyPlan } from "./program/ready-plan.js";

/** An address of either family. A guarded step does not tell the link of those that it adds. */
export interface HeldAddress {
  readonly address: string;
  readonly link: string | null;
  /** Stands in for an unknown link. */
  readonly cidr?: string;
}

/** A plan's networks have only the addresses of its proved part. */
export function addressesAt(read: ReadPlan, id: HostId, end: "before" | "after"): readonly HeldAddress[] {
  const host = replayPlan(read).ends[end].hosts.get(id);
  if (host === undefined) return [];
  const reachable = reachableAddresses([host]);
  const proved = fixedAddresses(host)
    .map(({ ip, link }) => ({ address: formatIp(ip), link }))
    .filter(({ address }) => reachable.includes(address));
  const guarded =
    end === "after" ? guardedStepsOf(read.plan).find((step) => step.host === id)?.addresses : undefined;
  const { removed = [], added = [] } = guarded ?? {};
  return [
    ...proved.filter(({ address }) => !removed.some((cidr) => cidr.startsWith(`${address}/`))),
    ...added.map((cidr) => ({ address: cidr.replace(/\/.*/, ""), link: null, cidr })),
  ].filter(({ address }) => !address.startsWith("fe80:"));
}

/** A guarded step does not tell which of the addresses that it adds becomes the node's. */
export function listNodeAddresses({ plan, states }: Pick<ReadyPlan, "plan" | "states">): PlannedAddresses {
  const steps = groupBy(guardedStepsOf(plan), ({ host }) => host);
  return [...states[0].hosts.keys()].map((id) => [
    ...new Set(states.flatMap(({ hosts }) => nodeAddressesOf(hosts.get(id)).map(formatIp))),
    ...(steps.get(id) ?? [])
      .flatMap(({ addresses }) => addresses?.added ?? [])
      .map((cidr) => cidr.replace(/\/.*/, "")),
  ]);
}
