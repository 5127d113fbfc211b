import {
  applyMergePatch,
  findBalancers,
  findMergePatch,
  moveObject,
  withoutBalancers,
} from "#formats/pins/index.js";
import { err, grouped, isSameValue, ok, type Result } from "#model/index.js";
import { type BalancerObject, isSameObject, nameObject } from "#model/pools/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { ObjectChange } from "#plan/activation/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { Obstacle } from "./refusals.js";

type Changes = Result<readonly ObjectChange[], Obstacle>;

const SEPARATELY = "Deploy that file separately.";

/** What edited manifests or a renumbering do to the objects of load balancers. If the cluster was read, its objects are the start. */
export function findObjectChanges({ before, after }: NetworkEnds): Changes {
  const known = before.balancers ?? after.balancers;
  const live = known?.isCollected ? known.objects.filter(({ server }) => server !== null) : null;
  const { renumbered } = after;
  if (renumbered !== undefined && live !== null)
    return ok(
      live
        .map((object) => ({ object, from: object.content, to: moveObject(object, renumbered).content }))
        .filter(differs),
    );
  if (lacksManifests({ before, after })) return ok([]);
  const unread = findNewlyUnread(after, before) ?? findNewlyUnread(before, after);
  if (unread !== null) return err(unread);
  // A manifest that a change file copies to a host has its own activation.
  const copied = new Set(
    [...(after.requested?.values() ?? [])].flatMap(({ files }) => files.map(({ path }) => path)),
  );
  const [old = [], young = []] = [before, after].map((end) =>
    statedIn(end).filter(({ source }) => !copied.has(source.file)),
  );
  const changes: ObjectChange[] = [];
  const both = [...young, ...old];
  for (const object of both.filter((one) => both.find((other) => isSameObject(one, other)) === one)) {
    const versions = (all: readonly BalancerObject[]) => all.filter((each) => isSameObject(each, object));
    const found = compareVersions(object, [versions(old), versions(young)], live);
    if (!found.ok) return found;
    changes.push(...found.value);
  }
  return ok(changes);
}

/** The target with the cluster's objects as the change leaves them, so that the checks judge those. */
export function foreseeObjects(ends: NetworkEnds): NetworkEnds {
  const { balancers } = ends.after;
  const changes = findObjectChanges(ends);
  if (balancers === undefined || !changes.ok) return ends;
  const objects = balancers.objects.flatMap((object) => {
    const change = changes.value.find((each) => object.server !== null && isSameObject(each.object, object));
    if (change === undefined) return object;
    return change.to === null ? [] : { ...object, content: change.to };
  });
  const created = changes.value.flatMap(({ object, from }) =>
    from === null && object.server !== null ? object : [],
  );
  const foreseen = findBalancers({ objects: [...created, ...objects], unread: [] });
  return {
    ...ends,
    after: { ...ends.after, balancers: { ...balancers, ...foreseen, unread: balancers.unread } },
  };
}

/** The manifests that differ in nothing but what is read of load balancers. */
export function listCoveredManifests({ before, after }: NetworkEnds): readonly string[] {
  if (lacksManifests({ before, after })) return [];
  const paths = new Set([before, after].flatMap(statedIn).map(({ source }) => source.file));
  const rest = ({ tree }: Network, path: string): string => withoutBalancers(tree?.readOriginal(path) ?? "");
  return [...paths].filter((path) => rest(before, path) === rest(after, path));
}

/** A target with new files for hosts and no manifest at all is a partial copy. Nobody means it to delete every pool. */
function lacksManifests({ before, after }: NetworkEnds): boolean {
  const count = (end: Network): number => statedIn(end).length + (end.balancers?.unread.length ?? 0);
  return count(before) > 0 && count(after) === 0 && findChangedFiles(before, after).length > 0;
}

function differs({ from, to }: ObjectChange): boolean {
  return !isSameValue(from, to);
}

function findNewlyUnread(one: Network, other: Network): Obstacle | null {
  const known = new Set(other.balancers?.unread.map(({ digest }) => digest));
  const found = one.balancers?.unread.find(({ digest }) => !known.has(digest));
  if (found === undefined) return null;
  return {
    message: `A pool in \`${found.source.file}\` cannot be read: ${found.why}.`,
    hint: "Correct the file, or deploy it separately.",
  };
}

function statedIn({ balancers }: Network): readonly BalancerObject[] {
  return balancers?.objects.filter(({ server }) => server === null) ?? [];
}

function identify(object: BalancerObject): string {
  return `${object.kind} \`${nameObject(object)}\``;
}

/** The namespace of a default installation, if the manifest has none. Cilium's objects need none. */
function withNamespace(object: BalancerObject): BalancerObject {
  const usual = {
    MetalLB: "metallb-system",
    "kube-vip": "kube-system",
    ServiceLB: "kube-system",
    Cilium: "",
  };
  return {
    ...object,
    namespace: object.namespace || (object.program === null ? "default" : usual[object.program]),
  };
}

/** Services, workloads and BGP sessions are deployed by other tools, so only a change to one that stays counts. */
function compareVersions(
  object: BalancerObject,
  ends: readonly (readonly BalancerObject[])[],
  live: readonly BalancerObject[] | null,
): Changes {
  const [old = [], young = []] = ends.map((all) =>
    grouped(all, ({ content }) => JSON.stringify(content)).map(([{ content }]) => content),
  );
  const [[from = null], [to = null]] = [old, young];
  const staysThere = from !== null && to !== null;
  if (isSameValue(old, young) || (["service", "evidence"].includes(object.role) && !staysThere))
    return ok([]);
  const files = fewQuoted([...new Set(ends.flat().map(({ source }) => source.file))]);
  const refuse = (why: string, hint = SEPARATELY): Changes =>
    err({ message: `${identify(object)} in ${files} ${why}.`, hint });
  if (object.role === "evidence" || (object.role === "legacy-config" && !staysThere))
    return refuse("is not an object that `pointsman apply` deploys");
  const [held, second] = (live ?? []).filter((each) => isSameObject(each, object));
  if (old.length > 1 || young.length > 1 || second !== undefined)
    return refuse("has several versions, and it is unknown which one is meant");
  if (held !== undefined) return ok([rebase({ object, from, to }, held)].filter(differs));
  if (live === null) return ok([{ object: withNamespace(object), from, to }]);
  if (staysThere) return refuse("is not in the cluster", "Deploy it first, and run `pointsman collect`.");
  return ok(to === null ? [] : [{ object: placeAmong(object, live), from, to }]);
}

/** The cluster's object also has defaults, which stay. */
function rebase({ from, to }: ObjectChange, held: BalancerObject): ObjectChange {
  return {
    object: held,
    from: held.content,
    to: to && applyMergePatch(held.content, findMergePatch(from ?? {}, to)),
  };
}

/** A new object goes where its program's other objects are. */
function placeAmong(object: BalancerObject, live: readonly BalancerObject[]): BalancerObject {
  const [only, second] = grouped(
    live.filter(({ program }) => program === object.program),
    ({ server }) => `${server}`,
  );
  if (only === undefined || second !== undefined) return withNamespace(object);
  return { ...object, server: only[0].server, namespace: object.namespace || only[0].namespace };
}
