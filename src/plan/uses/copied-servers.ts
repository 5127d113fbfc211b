import { DNSMASQ_FORMAT } from "#formats/dnsmasq/index.js";
import { readWgQuick } from "#formats/wg-quick/index.js";
import {
  etcOf,
  type FleetHost,
  type HostConfiguration,
  type HostId,
  type RequestedFile,
  type Source,
  treeOf,
  tryRead,
} from "#model/index.js";
import { findLooseFiles, listDnsmasqFiles } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

const OF_DNSMASQ = /^\/etc\/dnsmasq\.(?:conf$|d\/)/;

/** A file of a host at one end of a change. */
type Copy = Pick<RequestedFile, "at" | "path"> & { readonly text: string | null | undefined };

/**
 * The two ends with what the files of wg-quick and dnsmasq say that the fleet file does not list: the copies in a host's directory, and
 * those that a change file brings. So they are judged as listed ones are. A tunnel whose file the change removes stays, and carries nothing.
 */
export function withCopiedServers(ends: OpenedChange): NetworkEnds {
  const { before, after, requested } = ends;
  const loose = findLooseFiles(ends, "none");
  const add = (network: Network, side: "old" | "text"): Network => {
    const hosts = new Map(network.fleet?.hosts.map((host) => [host.id, host]));
    const configurations = [...network.configurations].map(([id, own]) => {
      const files = requested.get(id)?.files ?? loose.get(id)?.filter(({ text }) => text === null) ?? [];
      const copies = files.map((file) => ({ ...file, text: file[side] }));
      const host = hosts.get(id);
      const served = host === undefined ? own : addDnsmasq(own, listUnlisted(host, network, copies));
      return [id, copies.reduce((sum, copy) => addTunnels(sum, id, copy), served)] as const;
    });
    return { ...network, configurations: new Map(configurations) };
  };
  return { before: add(before, "old"), after: add(after, "text") };
}

function listUnlisted(host: FleetHost, { tree }: Network, written: readonly Copy[]): readonly Copy[] {
  if (tree === null) return [];
  const etc = host.os === "openwrt" ? null : etcOf(host);
  const paths =
    etc === null ? [] : [`${etc}/dnsmasq.conf`, ...(tryRead(() => tree.list(`${etc}/dnsmasq.d`)) ?? [])];
  const kept = paths.map((path) => ({
    at: `/etc${path.slice(etc?.length)}`,
    path,
    text: tryRead(() => tree.read(path)),
  }));
  const own = [...kept, ...written.filter(({ at, text }) => OF_DNSMASQ.test(at) && text !== undefined)];
  const present = [...new Map(own.map((copy) => [copy.at, copy])).values()].filter(({ text }) =>
    /^\s*\w/m.test(text ?? ""),
  );
  if (present.length === 0) return [];
  const listed = listDnsmasqFiles(host, tree);
  return present.filter(({ at, text }) => !listed.some((file) => file.at === at && file.text === text));
}

/** The files are read in their places on the host, where their includes lead. Findings name the copies. */
function addDnsmasq(own: HostConfiguration, copies: readonly Copy[]): HostConfiguration {
  if (copies.length === 0) return own;
  const tree = treeOf(new Map(copies.map(({ at, text }) => [at.slice(1), text ?? ""])));
  const read = DNSMASQ_FORMAT.read(tree, "etc");
  const place = <T extends { readonly source: Source }>(each: T): T => {
    const file = copies.find(({ at }) => at === `/${each.source.file}`)?.path ?? each.source.file;
    return { ...each, source: { ...each.source, file } };
  };
  const join = <T extends { readonly source: Source }>(some: readonly T[] = [], more: readonly T[] = []) => [
    ...some,
    ...more.map(place),
  ];
  const services = (read.dnsmasq ?? []).map((each) => ({ ...each, told: each.told.map(place) }));
  return {
    ...own,
    answers: join(own.answers, read.answers),
    dhcpReservations: join(own.dhcpReservations, read.dhcpReservations),
    dhcpRanges: join(
      own.dhcpRanges,
      read.dhcpRanges.map((range) => ({ ...range, isOfCopy: true })),
    ),
    ipv6Daemons: join(own.ipv6Daemons, read.ipv6Daemons),
    dnsmasq: [...(own.dnsmasq ?? []), ...services],
  };
}

function addTunnels(own: HostConfiguration, host: HostId, { at, text }: Copy): HostConfiguration {
  if (text === undefined || !at.startsWith("/etc/wireguard/")) return own;
  const { tunnels = [] } = readWgQuick(treeOf(new Map([[at.slice(1), text ?? ""]])), "etc", host);
  const others = (own.tunnels ?? []).filter(({ link }) => tunnels.every((each) => each.link !== link));
  return { ...own, tunnels: [...others, ...tunnels] };
}
