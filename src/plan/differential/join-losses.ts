import { type Group, grouped } from "#model/index.js";
import { comparePrefixes, covers, formatPrefix, type Prefix } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { PacketLoss, PortClass } from "./packet-class.js";
import { HARMS } from "./word-harms.js";

/** Lost packets as a plan stores them. */
export type StoredLoss = NonNullable<Caveat["packets"]>[number];

/** Joins destinations, then senders, then sources, wherever all else is equal. */
export function joinLosses(losses: readonly PacketLoss[]): readonly StoredLoss[] {
  const rows = joinPorts(losses).map(({ harm, hosts, from, to, ports }) => ({
    effect: HARMS[harm.kind].effect,
    sender: from?.kind ?? "host",
    hosts,
    sources: from?.kind === "others" ? from.networks : [],
    to: to.networks,
    ports,
  }));
  type Row = (typeof rows)[number];
  const join = (
    some: readonly Row[],
    key: keyof Row,
    merge: (same: Group<Row>) => Partial<Row>,
  ): readonly Row[] =>
    grouped(some, (row) => JSON.stringify({ ...row, [key]: null })).map((same) => ({
      ...same[0],
      ...merge(same),
    }));
  const byTarget = join(rows, "to", (same) => ({ to: outermost(same.flatMap(({ to }) => to)) }));
  const byHost = join(byTarget, "hosts", (same) => ({
    hosts: [...new Set(same.flatMap(({ hosts }) => hosts))],
  }));
  const bySource = join(byHost, "sources", (same) => ({
    sources: outermost(same.flatMap(({ sources }) => sources)),
  }));
  return bySource.map(({ effect, sender, hosts, sources, to, ports }) => ({
    effect,
    hosts: [...hosts],
    sender,
    ...(sender === "others" && { sources: sources.map(formatPrefix) }),
    to: to.map(formatPrefix),
    ...(ports && { ports }),
  }));
}

/** Intermediate states are tried port by port. */
function joinPorts(
  losses: readonly PacketLoss[],
): readonly (Omit<PacketLoss, "ports"> & { readonly ports: string[] | null })[] {
  return grouped(
    losses,
    ({ host, from, to, use }) => `${host} ${from?.sample} ${to.sample} ${use?.evidence.kind}`,
  ).map((same) => {
    const ports = formatPorts(same.flatMap((loss) => loss.ports ?? []));
    const isAll =
      same.some((loss) => loss.ports === null) ||
      ["icmp", "tcp/1-65535", "udp/1-65535"].every((each) => ports.includes(each));
    return { ...same[0], ports: isAll ? null : ports };
  });
}

/**
 * Leaves out each network that another one covers. A default route is the exception: it stands for the internet, so a
 * lost network such as 10.8.0.0/16 is still listed beside it.
 */
function outermost(networks: readonly Prefix[]): readonly Prefix[] {
  const kept: Prefix[] = [];
  for (const network of networks.toSorted(comparePrefixes)) {
    const last = kept.at(-1);
    if (last === undefined || !covers(last, network) || (last.length === 0 && network.length > 0))
      kept.push(network);
  }
  return kept;
}

function formatPorts(classes: readonly PortClass[]): string[] {
  return grouped(classes, ({ sample }) => sample?.protocol).flatMap((same) => {
    const protocol = same[0].sample?.protocol;
    if (protocol === undefined) return "icmp";
    const joined: { from: number; to: number }[] = [];
    for (const range of same.flatMap(({ ranges }) => ranges).sort((a, b) => a.from - b.from)) {
      const last = joined.at(-1);
      if (last !== undefined && last.to >= range.from - 1) last.to = Math.max(last.to, range.to);
      else joined.push({ ...range });
    }
    return joined.map(({ from, to }) => `${protocol}/${from === to ? from : `${from}-${to}`}`);
  });
}
