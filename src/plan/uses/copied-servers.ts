import { DNSMASQ_FORMAT } from "#formats/dnsmasq/index.js";
import { readWgQuick } from "#formats/wg-quick/index.js";
import { type HostConfiguration, type HostId, type RequestedFile, treeOf } from "#model/index.js";
import { findLooseFiles } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/**
 * The two ends with the tunnels, answers and reservations of the files of wg-quick and dnsmasq that a change file copies. So such a file
 * is judged as an edit of it in the config directory is. A tunnel whose file the change removes stays, and carries nothing.
 */
export function withCopiedServers(ends: OpenedChange): NetworkEnds {
  const { before, after, requested } = ends;
  const hasTunnels = [...before.configurations.values()].some(({ tunnels }) => tunnels !== undefined);
  if (requested.size === 0 && !hasTunnels) return { before, after };
  const loose = findLooseFiles(ends, "none");
  const add = (network: Network, side: "old" | "text"): Network => {
    const configurations = [...network.configurations].map(([host, own]) => {
      const files = requested.get(host)?.files ?? loose.get(host)?.filter(({ text }) => text === null) ?? [];
      return [host, files.reduce((sum, file) => addFile(sum, host, file, side), own)] as const;
    });
    return { ...network, configurations: new Map(configurations) };
  };
  return { before: add(before, "old"), after: add(after, "text") };
}

function addFile(
  own: HostConfiguration,
  host: HostId,
  file: RequestedFile,
  side: "old" | "text",
): HostConfiguration {
  const { at, path } = file;
  const text = side === "text" ? (file.text ?? "") : file.old;
  if (text == null) return own;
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
