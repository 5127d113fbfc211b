import { cached, groupBy, type Host, type HostId, type Snapshot } from "#model/index.js";
import type { HostChange } from "../phases/plan.js";
import type { TemporaryProposal } from "../phases/temporary-setting.js";
import { proposalName } from "./propose.js";
import { scaffold } from "./scaffold.js";

/** A change with temporary settings, and with some hosts' own operations reordered (by `operationName`). */
export interface TemporaryDraft {
  readonly helpers: readonly TemporaryProposal[];
  readonly orders: ReadonlyMap<HostId, readonly string[]>;
}

/** One addition to a draft: a group of related temporary settings, or a new order for some hosts. */
export type Addition =
  | { readonly kind: "helpers"; readonly helpers: readonly TemporaryProposal[] }
  | { readonly kind: "order"; readonly orders: TemporaryDraft["orders"] };

/** The plain change, as computed by the difference. */
export const PLAIN_DRAFT: TemporaryDraft = { helpers: [], orders: new Map() };

/** Extends the draft, without adding duplicates. */
export function extend(draft: TemporaryDraft, addition: Addition): TemporaryDraft {
  if (addition.kind === "order") return { ...draft, orders: new Map([...draft.orders, ...addition.orders]) };
  const known = new Set(draft.helpers.map(proposalName));
  const fresh = addition.helpers.filter((temporarySetting) => !known.has(proposalName(temporarySetting)));
  return fresh.length === 0 ? draft : { ...draft, helpers: [...draft.helpers, ...fresh] };
}

/** A key for a draft's contents, independent of insertion order. */
export function draftName({ helpers, orders }: TemporaryDraft): string {
  const reordered = [...orders].map(([host, order]) => `${host}: ${order.join(" ")}`);
  return [...helpers.map(proposalName), ...reordered].sort().join("\n");
}

/** Every host's stages under a draft, or null if the kernel refuses part of it. */
export type BuildChanges = (draft: TemporaryDraft) => readonly HostChange[] | null;

/** Builds changes in fleet order, caching the results for each host. */
export function changesBuilder(
  before: Snapshot,
  after: Snapshot,
  changes: readonly HostChange[],
): BuildChanges {
  const plain = new Map(changes.map((change) => [change.host, change]));
  const known = new Map<string, HostChange | null>();
  const build = (
    host: Host,
    own: TemporaryDraft["helpers"],
    { orders }: TemporaryDraft,
  ): HostChange | null | undefined => {
    const order = orders.get(host.id) ?? null;
    if (own.length === 0 && order === null) return plain.get(host.id);
    const name = [...own.map(proposalName), host.id, ...(order ?? [])].join("\n");
    return cached(known, name, () =>
      scaffold({
        host: host.id,
        before: host,
        after: after.hosts.get(host.id) ?? host,
        helpers: own,
        order,
        plain: plain.get(host.id)?.operations,
      }),
    );
  };
  return (draft) => {
    const temporarySettings = groupBy(draft.helpers, ({ host }) => host);
    const built = [...before.hosts.values()].map((host) =>
      build(host, temporarySettings.get(host.id) ?? [], draft),
    );
    return built.includes(null) ? null : built.filter((change) => change !== undefined && change !== null);
  };
}
