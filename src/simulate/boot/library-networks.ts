import type { ChangeDetails, DownHosts, OpenedChange } from "./change.js";
import type { Network } from "./network.js";

/** A network as users of the library see it. Each end of a change carries its share of the change's details. */
export interface LibraryNetwork extends Network, Partial<OfTarget> {
  /** For the start of a change: its corosync and Ceph clusters; missing if there are none. */
  readonly quorums?: LibraryQuorums | undefined;
  /** For the start of a change: the hosts that load more firewall rules first. */
  readonly opening?: ChangeDetails["opening"];
  /** For the start of a change to live hosts: the snapshot directory with their state. */
  readonly liveStart?: string;
  /** For the start of a change: the hosts that both ends were reduced by; missing if there are none. */
  readonly down?: (Omit<DownHosts, "whole"> & { readonly whole: ChangeEnds }) | undefined;
  /** For either end of a change to live hosts: what their config files set beyond that state. */
  readonly unloaded?: ChangeDetails["loaded"];
  /** For the target of a change file that edits firewall rules, and so allows a guarded plan. */
  readonly editsRules?: true;
}

type OfTarget = Pick<
  ChangeDetails,
  "rulesFirst" | "requested" | "editedPodNetworks" | "renumbered" | "loaded" | "remarks" | "caveats"
>;

interface LibraryQuorums {
  readonly found: ChangeDetails["quorums"];
  /** @deprecated Read the network's `issues`. */
  readonly unread: ChangeDetails["unreadQuorums"];
}

/** The start and target of a change, as the library takes and returns them. */
export interface ChangeEnds {
  readonly before: LibraryNetwork;
  readonly after: LibraryNetwork;
}

/** Takes the details off two networks of the library. */
export function fromLibraryEnds(ends: ChangeEnds): OpenedChange {
  const { liveStart, down, quorums, opening, unloaded: atStart = [], ...before } = ends.before;
  const { rulesFirst, editsRules, requested, renumbered, editedPodNetworks, ...rest } = ends.after;
  const { unloaded: atTarget = [], loaded, remarks = [], caveats = [], ...after } = rest;
  return {
    before,
    after,
    liveStart: liveStart ?? null,
    down: down === undefined ? null : { ...down, whole: fromLibraryEnds(down.whole) },
    quorums: quorums?.found ?? [],
    unreadQuorums: quorums?.unread ?? [],
    opening: opening ?? new Map(),
    rulesFirst: rulesFirst ?? new Map(),
    editsRules: editsRules === true,
    requested: requested ?? new Map(),
    isWorkRequested: requested !== undefined,
    renumbered: renumbered ?? [],
    editedPodNetworks: editedPodNetworks ?? [],
    unloaded: { before: atStart, after: atTarget },
    loaded: loaded ?? [],
    isLoad: loaded !== undefined,
    remarks,
    caveats,
  };
}

/** The inverse of `fromLibraryEnds`. */
export function toLibraryEnds(change: OpenedChange): ChangeEnds {
  return { before: describeStart(change), after: describeTarget(change) };
}

function describeStart(change: OpenedChange): LibraryNetwork {
  const { before, liveStart, down, quorums, unreadQuorums, opening, unloaded } = change;
  return {
    ...before,
    ...(liveStart !== null && { liveStart, unloaded: unloaded.before }),
    ...(down !== null && { down: { ...down, whole: toLibraryEnds(down.whole) } }),
    ...(quorums.length + unreadQuorums.length > 0 && { quorums: { found: quorums, unread: unreadQuorums } }),
    ...(opening.size > 0 && { opening }),
  };
}

function describeTarget(change: OpenedChange): LibraryNetwork {
  const { after, rulesFirst, requested, renumbered, editedPodNetworks, loaded, remarks, caveats } = change;
  return {
    ...after,
    ...(change.liveStart !== null && { unloaded: change.unloaded.after }),
    ...(rulesFirst.size > 0 && { rulesFirst }),
    ...(change.editsRules && { editsRules: true }),
    ...(change.isWorkRequested && { requested }),
    ...(renumbered.length > 0 && { renumbered }),
    ...(editedPodNetworks.length > 0 && { editedPodNetworks }),
    ...(change.isLoad && { loaded }),
    remarks,
    caveats,
  };
}
