import { replaceRanges } from "#formats/pins/index.js";
import { attempt, err, isSameValue, ok, type Result } from "#model/index.js";
import {
  type AddressPool,
  type BalancerObject,
  formatRanges,
  namePool,
  subtractRanges,
} from "#model/pools/index.js";
import type { ObjectChange } from "#plan/activation/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { listUnreadPaths } from "#plan/review/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import type { Obstacle } from "./refusals.js";

/** The advice for a file whose change no step can make. */
export const SEPARATELY = "Deploy that file separately.";

/**
 * Adds the edits of Helm values, patches and variables to the changes of manifests. No chart is rendered: an edited range belongs to the
 * object that has its old value in the cluster.
 */
export function addValueChanges(
  known: readonly ObjectChange[],
  ends: OpenedChange,
  copied: ReadonlySet<string>,
): Result<readonly ObjectChange[], Obstacle> {
  const live = ends.before.balancers?.pools.filter(({ object }) => object.server !== null) ?? [];
  const edits = listEdits(ends, copied);
  if (!edits.ok) return edits;
  const holders = ({ ranges }: AddressPool): readonly AddressPool[] =>
    live.filter((pool) => ranges.every((range) => pool.ranges.some((own) => isSameValue(own, range))));
  const changes = new Map<BalancerObject, ObjectChange>(known.map((change) => [change.object, change]));
  for (const [pool, next] of edits.value) {
    const [held, second] = holders(pool);
    const isDeployed =
      holders(next).length > 0 &&
      (held === undefined || subtractRanges(pool.ranges, next.ranges).length === 0);
    if (isDeployed) continue;
    if (held === undefined || second !== undefined)
      return err({
        message: `\`${pool.name}\` changes \`${formatRanges(pool.ranges)}\`, but it is unknown which object in the cluster has that range.`,
        hint: "Run `pointsman collect`, and plan from that snapshot.",
      });
    const { object } = held;
    const content = changes.get(object)?.to ?? object.content;
    changes.set(object, {
      object: { ...object, source: next.object.source },
      from: object.content,
      to: replaceRanges(content, pool, next),
    });
  }
  const missed = findMissedEdit(
    live.filter(({ object }) => !changes.has(object)),
    ends,
  );
  return missed === null ? ok([...changes.values()]) : err(missed);
}

type Edit = readonly [old: AddressPool, next: AddressPool];

/** Such pools have no names, so those of a file are paired in their order. */
function listEdits(
  { before, after }: NetworkEnds,
  copied: ReadonlySet<string>,
): Result<readonly Edit[], Obstacle> {
  const [old = [], young = []] = [before, after].map(({ balancers }) =>
    balancers?.pools.filter(({ object }) => object.role === "values" && !copied.has(object.source.file)),
  );
  const edits: Edit[] = [];
  for (const file of new Set([...old, ...young].map(({ name }) => name))) {
    const [from = [], to = []] = [old, young].map((all) => all.filter(({ name }) => name === file));
    if (!isSameValue(from.map(optionsOf), to.map(optionsOf)))
      return err({
        message: `\`${file}\` changes more than the ranges of its pools, and is not a plain manifest.`,
        hint: SEPARATELY,
      });
    edits.push(...from.map((pool, index): Edit => [pool, to[index] ?? pool]));
  }
  return ok(edits.filter(([pool, next]) => !isSameValue(pool.ranges, next.ranges)));
}

function optionsOf(pool: AddressPool): unknown {
  return pool.object.content["digest"];
}

/** A file in any other format that no longer has a range of the cluster's. NixOS deploys its own, and prose deploys nothing. */
function findMissedEdit(pools: readonly AddressPool[], ends: OpenedChange): Obstacle | null {
  const { before, after } = ends;
  if (pools.length === 0) return null;
  const read = new Set(after.balancers?.pools.map(({ object }) => object.source.file));
  const isWanted = (path: string, isInBoth: boolean): boolean =>
    isInBoth && !read.has(path) && !/\.(?:md|txt|rst|adoc|nix)$/.test(path);
  for (const path of listUnreadPaths(ends, isWanted)) {
    const [old = "", young = ""] = [before, after].map(({ tree }) => {
      const text = attempt(() => ok(tree?.readOriginal(path)));
      return text.ok ? text.value?.replaceAll(" ", "") : "";
    });
    const pool = pools.find(({ ranges }) =>
      ranges
        .map((range) => formatRanges([range]))
        .some((word) => word.includes("-") && old.includes(word) && !young.includes(word)),
    );
    if (pool !== undefined)
      return {
        message: `\`${path}\` changes the range of the ${namePool(pool)}, in a format that is not read.`,
        hint: SEPARATELY,
      };
  }
  return null;
}
