import {
  type Host,
  type HostId,
  inFamily,
  type Operation,
  type Recollection,
  tryOperation,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import type { HostChange } from "../phases/plan.js";
import type { OperationRange } from "../phases/temporary-setting.js";

/** A flush of one cache, after a given number of its host's operations. */
export interface Flush {
  readonly host: HostId;
  readonly at: number;
  readonly operation: Operation;
}

/** The operation that flushes a cached entry. Permanent entries stay, including an overlay's. */
export function flushOperation({ entry }: Recollection): Operation {
  switch (entry.kind) {
    case "neighbour":
      return inFamily({ kind: "neighbour-flush", link: entry.link }, familyOf(entry.ip));
    case "redirect":
      return inFamily({ kind: "route-cache-flush" }, familyOf(entry.destination));
  }
}

/** A unique key for a flush. */
export function flushName({ host, at, operation }: Flush): string {
  return `${host} ${at} ${JSON.stringify(operation)}`;
}

/** The changes with the flushes inserted, in fleet order. An otherwise unchanged host only flushes. */
export function withFlushes(
  hosts: readonly Host[],
  changes: readonly HostChange[],
  flushes: readonly Flush[],
): readonly HostChange[] {
  if (flushes.length === 0) return changes;
  const known = new Map(changes.map((change) => [change.host, change]));
  return hosts.flatMap((host) => {
    const own = flushes.filter((flush) => flush.host === host.id);
    const change = known.get(host.id) ?? { host: host.id, operations: [], stages: [host] };
    if (own.length === 0) return change.operations.length === 0 ? [] : [change];
    return [insertAll(change, own)];
  });
}

/** Inserts from last to first, so that each index refers to the original operations. Flushes at the same index keep their order. */
function insertAll(change: HostChange, flushes: readonly Flush[]): HostChange {
  const ordered = flushes.toReversed().sort((a, b) => b.at - a.at);
  const flushed = ordered.reduce((own, { at, operation }) => insert(own, at, operation), change);
  const end = flushed.operations.length;
  const helpers = (flushed.helpers ?? []).map((temporarySetting) =>
    temporarySetting.kind === "flush"
      ? { ...temporarySetting, unmade: { from: end, to: end } }
      : temporarySetting,
  );
  return { ...flushed, helpers };
}

function insert(change: HostChange, at: number, flush: Operation): HostChange {
  const shift = ({ from, to }: OperationRange): OperationRange => ({
    from: from >= at ? from + 1 : from,
    to: to > at ? to + 1 : to,
  });
  const temporarySettings = (change.helpers ?? []).map((temporarySetting) => ({
    ...temporarySetting,
    made: shift(temporarySetting.made),
    unmade: shift(temporarySetting.unmade),
  }));
  return {
    host: change.host,
    operations: change.operations.toSpliced(at, 0, flush),
    stages: [...change.stages.slice(0, at + 1), ...replay(change, at, flush)],
    helpers: [
      ...temporarySettings,
      {
        kind: "flush",
        host: change.host,
        make: [flush],
        unmake: [],
        why: "clears cached entries for hosts that have changed",
        made: { from: at, to: at + 1 },
        unmade: { from: change.operations.length + 1, to: change.operations.length + 1 },
      },
    ],
  };
}

/** The stages from the flush on; the same objects as before if it removes nothing. */
function replay({ operations, stages }: HostChange, at: number, flush: Operation): readonly Host[] {
  const start = stages[at];
  if (start === undefined) return [];
  const flushed = tryOperation(start, flush);
  if (flushed === start) return stages.slice(at);
  const rest = [flushed];
  // The kernel accepts these operations again: a flush never causes a refusal.
  for (const operation of operations.slice(at)) rest.push(tryOperation(rest.at(-1) ?? flushed, operation));
  return rest;
}
