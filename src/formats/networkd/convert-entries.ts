import type { Placed } from "#formats/systemd/index.js";
import { type HostFacts, type LinkName, linkName, type Operation } from "#model/index.js";
import type { BridgeVlans, NetdevDocument } from "./document.js";
import { hasRelease, RELEASE } from "./platform.js";
import type { Assignment } from "./select.js";

/** The neighbours of a link, and the remote ends of a VXLAN link. */
export function convertEntries({ link: name, network, netdev }: Assignment): readonly Placed<Operation>[] {
  const link = linkName(name);
  const own = netdev?.own.kind === "vxlan" ? netdev.own : null;
  const remotes =
    own === null ? [] : [...(own.remote === null ? [] : [own.remote]), ...(network?.remotes ?? [])];
  return [
    ...(network?.neighbours ?? []).map(
      ({ value, source }): Placed<Operation> => ({
        value: {
          kind: "neighbour-replace",
          neighbour: { link, ...value, state: "permanent", isProxy: value.mac === null },
        },
        source,
      }),
    ),
    ...remotes.map(
      ({ value: { ip, mac }, source }): Placed<Operation> => ({
        value: {
          kind: "fdb-append",
          entry: { link, mac, remote: ip, master: null, vlan: null, isPermanent: true },
        },
        source,
      }),
    ),
  ];
}

/** A VLAN-aware bridge, or one of its ports. */
interface Port {
  readonly link: LinkName;
  readonly isSelf: boolean;
}

/**
 * The VLANs of a VLAN-aware bridge or of one of its ports (networkd-bridge-vlan.c). Since systemd 256, a port with a different PVID
 * leaves the default VLAN. If the release is unknown it stays: it cannot send into that VLAN either way.
 */
export function convertVlans(
  { link, network, netdev }: Assignment,
  bridge: NetdevDocument | null,
  host: HostFacts | undefined,
): readonly Placed<Operation>[] {
  if (bridge?.own.kind !== "bridge" || !bridge.own.isVlanAware) return [];
  const port = { link: linkName(link), isSelf: netdev === bridge };
  const { defaultPvid } = bridge.own;
  const vlans = network?.vlans ?? null;
  if (vlans === null) return [];
  const isExact = hasRelease(host, RELEASE.exactVlans) === true;
  return vlanOperations(port, vlans, { defaultPvid, isExact }).map((value) => ({
    value,
    source: vlans.source,
  }));
}

function vlanOperations(
  port: Port,
  { tagged, untagged, pvid }: BridgeVlans,
  given: { readonly defaultPvid: number | null; readonly isExact: boolean },
): readonly Operation[] {
  const { defaultPvid, isExact } = given;
  const has = (ranges: BridgeVlans["tagged"], id: number): boolean =>
    ranges.some(([first, last]) => first <= id && id <= last);
  const operations = [
    ...tagged.map((range) => add(port, range, {})),
    ...untagged.map((range) => add(port, range, { isUntagged: true })),
  ];
  if (typeof pvid === "number")
    operations.push(add(port, [pvid, pvid], { isPvid: true, isUntagged: has(untagged, pvid) }));
  if (defaultPvid === null || pvid === defaultPvid) return operations;
  const isListed = has([...tagged, ...untagged], defaultPvid);
  if (pvid === "kept" && isExact && isListed)
    operations.push(add(port, [defaultPvid, defaultPvid], { isPvid: true, isUntagged: true }));
  if (!isListed && (pvid === "none" || (isExact && pvid !== "kept")))
    operations.push({ kind: "bridge-vlan-delete", ...port, vlan: defaultPvid, lastVlan: defaultPvid });
  return operations;
}

function add(
  port: Port,
  [vlan, lastVlan]: readonly [number, number],
  flags: { readonly isPvid?: boolean; readonly isUntagged?: boolean },
): Operation {
  return { kind: "bridge-vlan-add", ...port, vlan, lastVlan, isPvid: false, isUntagged: false, ...flags };
}
