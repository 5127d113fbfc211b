import type { Firewall } from "#model/index.js";
import { factsOfSetup, modesOf } from "#model/nodes/index.js";
import { POD_NETWORKS } from "#model/software/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { portOf } from "../walk/header.js";
import type { Held, Station } from "../walk/held.js";
import type { Walk } from "../walk/walk.js";
import { evaluateChain } from "./chain.js";
import { askAbout, describeRule } from "./explain.js";
import { passHook } from "./hook.js";
import { ranksAt } from "./hook-order.js";

/** Runs the hooks attached to a link and its lower links: eBPF programs, and nft's `netdev` and `arp` families. */
export function passLink(walk: Walk, held: Held, link: CompiledLink, hook: "ingress" | "egress"): boolean {
  const { firewall, state } = held;
  if (!hasLinkHooks(firewall)) return true;
  const isIn = hook === "ingress";
  const station: Station = {
    family: "netdev",
    hook,
    incoming: isIn ? link : null,
    outgoing: isIn ? null : link,
  };
  const what = findUnknownProgram(held, link);
  if (what !== null) askAbout({ walk, held, station }, { rule: `eBPF on \`${link.name}\``, what });
  const { type, master } = link.link;
  if (type.kind !== "loopback" && master === null)
    askAboutArp(walk, held, { ...station, family: "arp", hook: isIn ? "input" : "output" });
  if (!passFrameHook(walk, held, station)) return false;
  if (type.kind !== "vlan" && type.kind !== "bond") return true;
  const below = state.links.filter(
    (each) =>
      each.link.type.kind !== type.kind &&
      (type.kind === "vlan"
        ? each.name === type.lower
        : each.link.master === link.name && each.link.type.kind === "ethernet"),
  );
  return below.every((each) => passLink(walk, held, each, hook));
}

/**
 * Why it is unknown what eBPF does with a packet on this link, or null. A pod network's programs pass the node's own traffic if its
 * settings show that they do not filter it. If they do, it counts even where no program was seen: only `bpftool` lists those of tcx.
 */
function findUnknownProgram({ firewall, state }: Held, { name, link }: CompiledLink): string | null {
  if (firewall.programmedLinks.length === 0) return null;
  const setup = state.host.podNetwork;
  if (link.type.kind !== "loopback" && modesOf(setup).some(({ filtersNodes }) => filtersNodes))
    return `the policies of ${setup?.name}'s host firewall are not modelled`;
  const passes =
    firewall.podNetworkLinks?.includes(name) && factsOfSetup(setup).nodePrograms && !setup?.isPartlyRead;
  return firewall.programmedLinks.includes(name) && !passes ? "the program's behaviour is unknown" : null;
}

/** From a link up to the route lookup. A bridge may have run PREROUTING already. */
export function passPrerouting(walk: Walk, held: Held, incoming: CompiledLink): boolean {
  if (!passLink(walk, held, incoming, "ingress")) return false;
  return (
    held.incomingPort !== null ||
    passHook(walk, held, { family: "ip", hook: "prerouting", incoming, outgoing: null }) === "passed"
  );
}

/** A hook that sees frames: the packet's own, and those of the preceding ARP exchange. */
export function passFrameHook(walk: Walk, held: Held, station: Station): boolean {
  if (passHook(walk, held, station) !== "passed") return false;
  askAboutArp(walk, held, station);
  return true;
}

const SOCKET_LINKS = POD_NETWORKS.flatMap(({ podNetwork }) =>
  podNetwork?.rewritesSockets ? (podNetwork.proxyLink ?? []) : [],
);

/** Some pod networks rewrite a socket's destination before it sends anything; kube-proxy's rules are then absent. */
export function askAboutSocket(walk: Walk, held: Held, station: Station): void {
  const { firewall, tuple } = held;
  if (walk.carrying !== "request" || portOf(tuple) === null || walk.world.owners.has(tuple.destination))
    return;
  const link = firewall.programmedLinks.find((name) => SOCKET_LINKS.includes(name));
  if (link !== undefined)
    askAbout(
      { walk, held, station },
      {
        rule: `eBPF of \`${link}\``,
        what: "it may handle this address as a Service, but its maps are not read",
      },
    );
}

/** ARP is resolved without rules. If they may block it, the packet gets through only while a cache entry lasts. */
function askAboutArp(walk: Walk, held: Held, station: Station): void {
  if (held.state.host.isIpv6View) return;
  const name = (station.outgoing ?? station.incoming)?.name ?? "";
  for (const rank of ranksAt(held.firewall, station)) {
    for (const step of rank[0] ?? []) {
      if (step.kind !== "chain" || step.table.family === "ip" || step.chain.links?.includes(name) === false)
        continue;
      const { fates } = evaluateChain({ ...held, type: "arp", bytes: null, mark: 0 }, station, step);
      const stop = fates.find(({ ending }) => ending.kind !== "accept");
      if (stop !== undefined)
        askAbout(
          { walk, held, station },
          { rule: describeRule(step, stop.place), what: "it may block ARP, which is not modelled" },
        );
    }
  }
}

function hasLinkHooks({ programmedLinks, tables }: Firewall): boolean {
  return programmedLinks.length > 0 || tables.some(({ backEnd }) => backEnd === "nftables");
}
