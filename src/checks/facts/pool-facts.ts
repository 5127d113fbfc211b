import { grouped } from "#model/index.js";
import {
  type AddressPool,
  type BalancerObject,
  formatRanges,
  isSameObject,
  namePool,
  subtractRanges,
} from "#model/pools/index.js";
import type { CheckInput } from "../findings/rule.js";
import { type ClusterView, clustersOf } from "./cluster-view.js";

/** Each pool once, even if both the cluster and a manifest have it. The manifest counts, because that is where it is edited. */
export function distinctPools({ balancers }: CheckInput): readonly AddressPool[] {
  const all = balancers?.pools ?? [];
  const isRepeated = ({ object, ranges }: AddressPool): boolean =>
    object.role === "values" &&
    all.some((other) => other.object.role !== "values" && subtractRanges(ranges, other.ranges).length === 0);
  return grouped(
    all.filter((pool) => !isRepeated(pool)),
    describePool,
  ).map((same) => same.at(-1) ?? same[0]);
}

/** Why a pool in a file may not be in effect as it was read, or null. A repository often has several clusters, overlays and leftovers. */
export function findDoubt({ balancers }: CheckInput, pool: AddressPool): string | null {
  const { object } = pool;
  const { pools = [], hasBgp = false } = balancers ?? {};
  const live = pools.filter((each) => each.object.server !== null);
  if (live.some((each) => describePool(each) === describePool(pool))) return null;
  if (live.length > 0 && !live.some((each) => isSameObject(each.object, object)))
    return "the cluster does not have this pool";
  if (hasBgp || pools.some((each) => each.object.role === "values"))
    return "templates, patches and Helm values are not rendered";
  const fileName = ({ source }: BalancerObject): string => source.file.replace(/.*\//, "");
  const isVersion = ({ object: other }: AddressPool): boolean =>
    other.source.file !== object.source.file &&
    (isSameObject(other, object) || (other.kind === object.kind && fileName(other) === fileName(object)));
  return pools.some(isVersion)
    ? "several manifests define this pool, so this one may be for another cluster"
    : null;
}

/** "MetalLB pool `lan` (`10.0.0.240-10.0.0.250`)". */
export function describePool(pool: AddressPool): string {
  return `${namePool(pool)} (\`${formatRanges(pool.ranges)}\`)`;
}

/** The clusters that a pool may belong to: a manifest does not say. */
export function clustersOfPool(
  input: CheckInput,
  { object: { server } }: AddressPool,
): readonly ClusterView[] {
  return clustersOf(input).filter(
    ({ members }) => server === null || members.some(({ host }) => host.id === server),
  );
}
