import { cached, type HostId, type Requirement } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { describeSteps, type FleetClasses, type FlowKey, type FlowKind } from "#simulate/dataplane/index.js";
import type { Crowd, PhaseProblem } from "./phase.js";

/** A phase of a fleet with bystanders, and the classes of its hosts in this phase. */
export interface CrowdedPhase extends PhaseProblem {
  readonly crowd: Crowd;
  readonly classes: FleetClasses;
}

/** Describes all that a flow's result depends on. Bystanders at its ends are given by their roles, not their names. */
export function buildSituations(phase: CrowdedPhase): (kind: FlowKind<Requirement>) => string {
  const { hosts, crowd, classes, mayPause } = phase;
  const historyOf = buildHistories(phase);
  const hasGaps = hosts.some(({ stages }) => stages.some(({ isInCutover }) => isInCutover));
  return ({ key, flow, demand }) => {
    const ends = endsOf(classes, key).filter((host) => crowd.bystanders.has(host));
    const hostText = (id: HostId | "self"): string => {
      const end = ends.findIndex((host) => hosts[host]?.id === id);
      return end < 0 ? id : `end ${end}`;
    };
    const addressText = (ip: Ip): string => {
      const home = classes.homes.homeOf(ip);
      return home !== null && ends.includes(home.host) ? `${ends.indexOf(home.host)}@${home.place}` : `${ip}`;
    };
    const { to, pod, follows, size, port, keptMtus, isService, followsFilters } = key;
    const parts: Record<keyof FlowKey, unknown> = {
      host: hostText(flow.from),
      to: addressText(to),
      pod: pod && addressText(pod),
      follows: follows && `${hostText(follows.host)} ${follows.addresses.map(addressText)}`,
      port: port && JSON.stringify(port),
      keptMtus: keptMtus && JSON.stringify(keptMtus),
      size,
      isService,
      followsFilters,
    };
    const required = typeof demand === "string" ? demand : `exits ${demand.exits.map(hostText)}`;
    const far = ends.map((host) => classes.farRoutesTo(to).get(host));
    return `${historyOf(ends)};${far};${Object.values(parts).join(";")};${required};${hasGaps && mayPause?.(flow)}`;
  };
}

/** The sender, and the hosts that the flow's addresses belong to. */
export function endsOf({ homes }: FleetClasses, { host, to, pod, follows }: FlowKey): readonly number[] {
  const ends = [host];
  const add = (ip: Ip): void => {
    const owner = homes.homeOf(ip)?.host;
    if (owner !== undefined && !ends.includes(owner)) ends.push(owner);
  };
  add(to);
  if (pod !== undefined) add(pod);
  follows?.addresses.forEach(add);
  return ends;
}

interface Past {
  /** The number of a text with its role, its flushes and the stages in which it waited. */
  readonly steps: number;
  /** The earlier phases in which it moved. */
  readonly phases: readonly number[];
}

/**
 * Numbers the steps of some bystanders and all other hosts, with the order in which they were made. A phase in which none of them
 * moved leaves nothing in their caches.
 */
function buildHistories({ hosts, crowd }: CrowdedPhase): (ends: readonly number[]) => number {
  const numberOf = (text: string): number => cached(crowd.histories, text, () => crowd.histories.size);
  const readPast = (host: number): Past => {
    const staged = hosts[host];
    const way = staged?.way;
    const starts = way?.starts ?? [];
    const own = way && `${describeSteps(staged)} ${way.isHeardAtOnce}`;
    const phases = [...starts.keys()].filter((phase) => phase > 0 && starts[phase] !== starts[phase - 1]);
    return { steps: numberOf(`${crowd.roles[host]};${own}`), phases };
  };
  const others = [...hosts.keys()].filter((host) => !crowd.bystanders.has(host));
  const [pasts, known] = [new Map<number, Past>(), new Map<string, number>()];
  return (ends) =>
    cached(known, ends.join(), () => {
      const all = ends.concat(others).map((host) => cached(pasts, host, readPast));
      const order: number[] = [];
      for (const { phases } of all) order.push(...phases);
      order.sort((a, b) => a - b);
      return numberOf(
        all.map(({ steps, phases }) => `${steps}:${phases.map((at) => order.indexOf(at))}`).join(" "),
      );
    });
}
