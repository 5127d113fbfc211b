import { findBalancers, readManifestTree } from "#formats/pins/index.js";
import { isSameValue } from "#model/index.js";
import { type BalancerObject, formatRanges, isSameObject, namePool } from "#model/pools/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findObjectChanges } from "./object-changes.js";

/** The target with the cluster's objects as the change leaves them, so that the checks judge those. */
export function foreseeObjects(given: OpenedChange): OpenedChange {
  const ends = withCopiedManifests(given);
  const { balancers } = ends.after;
  const changes = findObjectChanges(ends);
  if (balancers === undefined || !changes.ok) return ends;
  const objects = balancers.objects.flatMap((object) => {
    const change = changes.value.find((each) => object.server !== null && isSameObject(each.object, object));
    if (change === undefined) return object;
    return change.to === null ? [] : { ...object, source: change.object.source, content: change.to };
  });
  const created = changes.value.flatMap(({ object, from }) =>
    from === null && object.server !== null ? object : [],
  );
  const after = withObjects(ends.after, [...created, ...objects]);
  return { ...ends, after, caveats: [...ends.caveats, ...describeDrift(ends.before, after)] };
}

/** A manifest that a change file copies to a host belongs to the target alone, wherever the file is kept. */
function withCopiedManifests(ends: OpenedChange): OpenedChange {
  const files = [...ends.requested.values()].flatMap((request) => request.files);
  const texts = new Map(files.flatMap(({ path, text }) => (text === null ? [] : [[path, text]])));
  const { objects } = readManifestTree(texts);
  if (objects.length === 0) return ends;
  const others = ({ balancers }: Network) =>
    balancers?.objects.filter(({ source }) => !texts.has(source.file)) ?? [];
  return {
    ...ends,
    before: withObjects(ends.before, others(ends.before)),
    after: withObjects(ends.after, [...others(ends.after), ...objects]),
  };
}

function withObjects(network: Network, objects: readonly BalancerObject[]): Network {
  const { balancers } = network;
  return {
    ...network,
    balancers: { ...balancers, ...findBalancers({ objects, unread: [] }), unread: balancers?.unread ?? [] },
  };
}

/** The pools that differ from all their manifests at both ends, as after an edit that was committed but never applied. */
function describeDrift(...ends: readonly Network[]): readonly string[] {
  const [old = [], young = []] = ends.map(({ balancers }) => {
    const pools = balancers?.pools ?? [];
    const stated = pools.filter(({ object }) => object.server === null);
    return pools.flatMap((pool) => {
      const own = stated.find(
        ({ name, object, ranges }) =>
          name === pool.name && isSameObject(object, pool.object) && ranges.length > 0,
      );
      if (own === undefined || stated.some(({ ranges }) => isSameValue(ranges, pool.ranges))) return [];
      return `The ${namePool(pool)} is ${formatRanges(pool.ranges)} in the cluster, but ${formatRanges(own.ranges)} in \`${own.object.source.file}\`. This plan leaves that as it is.`;
    });
  });
  return young.filter((message) => old.includes(message));
}
