import { DNSMASQ_FORMAT } from "#formats/dnsmasq/index.js";
import { readWgQuick } from "#formats/wg-quick/index.js";
import { type HostConfiguration, type HostId, type RequestedFile, treeOf } from "#model/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/**
 * The two ends with the tunnels, answers and reservations of the files of wg-quick and dnsmasq that a change file copies. So such a file
 * is judged as an edit of it in the config directory is.
 */
export function withCopiedServers({
  before,
  after,
  requested,
}: Pick<OpenedChange, "before" | "after" | "requested">): NetworkEnds {
  if (requested.size === 0) return { before, after };
  const add = (network: Network, side: "old" | "text"): Network => {
    const configurations = [...network.configurations].map(([host, own]) => {
      const files = requested.get(host)?.files ?? [];
      return [host, files.reduce((sum, file) => addFile(sum, host, file, file[side] ?? null), own)] as const;
    });
    return { ...network, configurations: new Map(configurations) };
  };
  return { before: add(before, "old"), after: add(after, "text") };
}

function addFile(
  own: HostConfiguration,
  host: HostId,
  { at, path }: RequestedFile,
  text: string | null,
): HostConfiguration {
  if (text === null) return own;
  if (at.startsWith("/etc/wireguard/")) {
    const { tunnels = [] } = readWgQuick(treeOf(new Map([[at.slice(1), text]])), "etc", host);
    const others = (own.tunnels ?? []).filter(({ link }) => tunnels.every((each) => each.link !== link));
    return { ...own, tunnels: [...others, ...tunnels] };
  }
  if (!/^\/etc\/dnsmasq\.(?:conf$|d\/)/.test(at)) return own;
  const { answers = [], dhcpReservations = [] } = DNSMASQ_FORMAT.read(treeOf(new Map([[path, text]])), path);
  return {
    ...own,
    answers: [...(own.answers ?? []), ...answers],
    dhcpReservations: [...(own.dhcpReservations ?? []), ...dhcpReservations],
  };
}
