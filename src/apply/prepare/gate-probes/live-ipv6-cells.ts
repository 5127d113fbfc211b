import type { RunProgram } from "#apply/engine/index.js";
import { findDisturbedLinks, isLinkLeft } from "#model/difference/index.js";
import {
  addressesOfLink,
  type Cell,
  distinctBy,
  grouped,
  type HostId,
  isCniLink,
  lastingIpv6,
  type Snapshot,
  subnetOfIpv6,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { invariantsOf } from "#plan/file/index.js";
import { wiringPartOf } from "#plan/search/index.js";
import { mayStop, readInvariants } from "../guarded/intent.js";
import { type CellEnds, type GateProbe, nameOfCell } from "../program/gates.js";
import type { ReadyPlan } from "../program/ready-plan.js";

/** An address that the plan leaves alone. */
interface Kept {
  readonly host: HostId;
  readonly address: string;
  readonly subnet: string;
  /** Those that its link has at some time. */
  readonly ipv4: readonly string[];
  readonly isListed: boolean;
}

/** Each address is pinged by this many of its neighbours. */
const PEERS = 10;

/**
 * Protects the IPv6 addresses that hosts have and the plan does not list, such as those from router advertisements. Neighbours that
 * reach each other before the run do so at each gate, unless an invariant frees them, or the gate expects IPv4 between their interfaces
 * to be lost.
 */
export function probeLiveIpv6(ready: ReadyPlan, { hosts }: RunProgram, live: Snapshot): GateProbe | null {
  const recabled = new Set(
    [...ready.changes.keys()].map(wiringPartOf).flatMap((part) => (part?.kind === "port" ? part.host : [])),
  );
  const stated = readInvariants(invariantsOf(ready.plan), ready.states[0]);
  const subnets = grouped(
    hosts.flatMap((host) => (recabled.has(host) ? [] : listKept(ready, live, host))),
    ({ subnet }) => subnet,
  );
  const pairs = distinctBy(subnets.flatMap(pairUp), nameOfCell).filter(
    ({ from, to, host, ipv4 }) => ![to, ...ipv4].some((address) => mayStop(stated(from, address, host))),
  );
  if (pairs.length === 0) return null;
  return {
    baseline: pairs.map(({ from, to }) => ({ from, to, expected: "any" })),
    gates: ["start", "phase"],
    expect: ({ cells }, worked) => {
      const known = new Map(cells.map((cell) => [nameOfCell(cell), cell.expected]));
      const isCut = ({ from, ipv4 }: Pair): boolean =>
        ipv4.length > 0 && ipv4.every((to) => known.get(nameOfCell({ from, to })) === "lost");
      const kept = pairs.filter((pair) => worked(pair) && !known.has(nameOfCell(pair)) && !isCut(pair));
      return [...cells, ...kept.map(({ from, to }): Cell => ({ from, to, expected: "delivered" }))];
    },
  };
}

interface Pair extends CellEnds, Pick<Kept, "host" | "ipv4"> {}

/** `probeIpv6` has the pairs of listed addresses. */
function pairUp(subnet: readonly Kept[]): readonly Pair[] {
  return subnet.flatMap((target, at) =>
    Array.from(
      { length: Math.min(PEERS, subnet.length - 1) },
      (_, step) => subnet[(at + step + 1) % subnet.length],
    ).flatMap((sender) =>
      sender === undefined || sender.host === target.host || (sender.isListed && target.isListed)
        ? []
        : { from: sender.host, to: target.address, host: target.host, ipv4: target.ipv4 },
    ),
  );
}

/** An interface loses its IPv6 if it goes down or joins a master. It may be left behind if it loses a port or its IPv4, and pods' come and go. */
function listKept({ plan, changes, states }: ReadyPlan, live: Snapshot, host: HostId): readonly Kept[] {
  const addresses = lastingIpv6(live.hosts.get(host)?.measuredIpv6?.addresses);
  if (addresses.length === 0) return [];
  const stages = changes.get(host)?.stages ?? [];
  const [start, target] = [stages[0], stages.at(-1)];
  const disturbed = findDisturbedLinks(stages);
  const { before = [], after = [] } = plan.ipv6?.find((each) => each.host === host) ?? {};
  return addresses.flatMap((own) => {
    const [was, is] = [before, after].map((all) =>
      all.some((each) => each.kind === "address" && each.address === own.ip),
    );
    const ipv4 = states.map(({ hosts }) => {
      const state = hosts.get(host);
      return state === undefined ? [] : addressesOfLink(state, own.link).map(({ ip }) => formatIp(ip));
    });
    const isLeft = start && target && isLinkLeft(own.link, start, target);
    if (was !== is || isLeft || disturbed.has(own.link) || isCniLink(own.link)) return [];
    return {
      host,
      address: own.ip,
      subnet: subnetOfIpv6(own),
      ipv4: [...new Set(ipv4.flat())],
      isListed: is === true,
    };
  });
}
