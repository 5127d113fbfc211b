import {
  type Cluster,
  configuredAddresses,
  groupBy,
  type Host,
  type HostId,
  tellOwners,
  writeOut,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Cell, type ProbeKind, parseProbe } from "#model/probes/index.js";
import type { EventFlow } from "./event.js";
import { factsOf, findAllDifferences, type WatchDifference } from "./facts.js";
import { textOf, type WatchFinding, wordsOf } from "./finding.js";
import type { Taking } from "./revise-baseline.js";
import type { Lens } from "./steady-part.js";
import { isOfIpv6 } from "./watched-views.js";

/** What a run's plan and program say that it will do. */
export interface RunIntent {
  /** For each host all states that it goes through. */
  readonly stages: readonly (readonly Host[])[];
  /** What its gates expect, before the first phase and after each. */
  readonly cells: readonly Cell[];
  readonly clusters: readonly Cluster[];
  /** The hosts for which it has IPv6 commands. */
  readonly ipv6?: readonly string[];
}

/** The parts of a network that a run changes. */
export interface AnnouncedParts {
  /** As `HOST SUBJECT`. */
  readonly subjects: ReadonlySet<string>;
  /** Addresses that come or go. */
  readonly addresses: ReadonlySet<string>;
  /** Hosts that lose an address, possibly the one that their session uses. */
  readonly moving: ReadonlySet<string>;
  /** Flows whose expected result differs between gates, as `SENDER ADDRESS` or `SENDER ADDRESS:PORT`. */
  readonly flows: ReadonlySet<string>;
  readonly changesMtu: boolean;
  /** Hosts whose IPv6 may change: by commands, or together with an interface. */
  readonly ipv6: readonly string[];
}

/** A run as a watch knows it. */
export interface RunAnnouncement extends AnnouncedParts {
  readonly run: string;
  readonly phase: number;
  /** Hosts whose cluster software it has stopped or restarted until now, or is about to. */
  readonly restarts: readonly string[];
  /** Hosts whose steps have begun, and whose files it may so have written. */
  readonly writes: readonly string[];
  /** Whether it deliberately breaks a quorum. */
  readonly stopsAll: boolean;
}

const PLAIN: Lens = { plugged: [], uplinks: [], stated: [] };

/** What differs between any two states of a run. */
export function findAnnounced({ stages, cells, clusters, ipv6 = [] }: RunIntent): AnnouncedParts {
  const changed = stages.flatMap((states) => findChanges(states, clusters));
  const going = changed.flatMap(({ host, subject, wanted, found }) => {
    const [kind, address = ""] = subject.split(" ");
    return kind === "address" && (wanted === null || found === null) ? [{ host, address, found }] : [];
  });
  const flows = [...groupBy(cells, ({ from, to }) => `${from} ${to}`)];
  return {
    subjects: new Set(changed.map(({ host, subject }) => `${host} ${subject}`)),
    addresses: new Set(going.map(({ address }) => address)),
    moving: new Set(going.flatMap(({ host, found }) => (found === null ? [host] : []))),
    flows: new Set(
      flows.flatMap(([id, all]) => (all.some(({ expected }) => expected !== all[0].expected) ? [id] : [])),
    ),
    ipv6: [
      ...new Set([
        ...ipv6,
        ...changed.flatMap(({ host, subject }) =>
          subject.startsWith("link ") || isOfIpv6(subject) ? host : [],
        ),
      ]),
    ],
    changesMtu: changed.some(
      ({ subject, wanted, found }) => subject.startsWith("mtu ") && wanted !== null && found !== null,
    ),
  };
}

function findChanges(
  states: readonly Host[],
  clusters: readonly Cluster[],
): readonly (WatchDifference & { host: HostId })[] {
  const [first] = states;
  if (first === undefined) return [];
  const stated = states.flatMap(configuredAddresses).map(({ ip }) => formatIp(ip));
  const [before = {}, ...later] = states.map((state) => {
    const told = tellOwners({ hosts: new Map([[state.id, writeOut(state)]]), segments: [] }, clusters);
    return factsOf(told.hosts.get(state.id) ?? state, { ...PLAIN, stated });
  });
  return later.flatMap((facts) =>
    findAllDifferences(before, facts).map((one) => ({ ...one, host: first.id })),
  );
}

/** Whether a run announced this condition, as temporary or permanent. */
export function isAnnounced(
  run: RunAnnouncement,
  { kind, hosts, id, key, difference, flow }: WatchFinding,
): boolean {
  const [host = ""] = hosts;
  if (difference !== undefined) return isFactAnnounced(run, host, difference);
  if (flow !== undefined) {
    const isAway = run.restarts.includes(flow.to) || (flow.to === flow.address && run.restarts.length > 0);
    const probe = parseProbe(flow.probe);
    if (probe.kind === "tcp" && isAway) return true;
    if (flow.isOwned && (isAway || run.restarts.includes(flow.from))) return true;
    return isFlowAnnounced(run, { ...flow, probe });
  }
  switch (kind) {
    case "host":
      return run.moving.has(host);
    case "file":
      return run.writes.includes(host);
    case "etcd":
    case "component":
      // Other members miss the one that restarts, and a new endpoint restarts every kube-proxy.
      return run.restarts.includes(host) || (["peers", "kube-proxy"].includes(id) && run.restarts.length > 0);
    case "quorum":
      return run.stopsAll;
    case "vtep":
      return hosts.some((one) => run.restarts.includes(one));
    case "vip":
      return run.stopsAll || run.addresses.has(key.slice("vip:".length));
    default:
      return false;
  }
}

/** What a finished run changes in the baseline: only what it announced. */
export function takingRun(run: RunAnnouncement): Taking {
  return {
    host: () => false,
    files: (host) => run.writes.includes(host),
    fact: (host, difference) => isFactAnnounced(run, host, difference),
    pair: ({ from, to, target, probe }) =>
      isFlowAnnounced(run, { from, to: target, address: formatIp(to), probe }),
  };
}

/** flannel updates itself on a node that restarts, and on all nodes that refer to a removed address. */
function isFactAnnounced(run: RunAnnouncement, host: string, difference: WatchDifference): boolean {
  if (run.subjects.has(`${host} ${difference.subject}`)) return true;
  if (isOfIpv6(difference.subject) && run.ipv6.includes(host)) return true;
  const text = textOf(difference);
  if (run.restarts.includes(host) && text.includes("flannel")) return true;
  const names = (value: string | null): boolean =>
    wordsOf(value ?? "").some((word) => run.addresses.has(word));
  return names(difference.wanted) && names(difference.found);
}

function isFlowAnnounced(
  { flows, addresses, changesMtu, ipv6 }: AnnouncedParts,
  { from, to, address, probe }: Omit<EventFlow, "probe" | "expected"> & { readonly probe: ProbeKind },
): boolean {
  if (address.includes(":") && (ipv6.includes(from) || ipv6.includes(to))) return true;
  if (addresses.has(address) || (changesMtu && probe.kind === "full-size")) return true;
  return (
    flows.has(`${from} ${address}`) || (probe.kind === "tcp" && flows.has(`${from} ${address}:${probe.port}`))
  );
}
