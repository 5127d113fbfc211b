import {
  applyMergePatch,
  findMergePatch,
  moveObject,
  valueAt,
  withoutBalancers,
} from "#formats/pins/index.js";
import { err, grouped, isSameValue, ok, type Result } from "#model/index.js";
import { type BalancerObject, isMetalLbPeer, isSameObject, nameObject } from "#model/pools/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { ObjectChange } from "#plan/activation/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import type { Obstacle } from "./refusals.js";
import { addValueChanges, SEPARATELY } from "./value-changes.js";

type Changes = Result<readonly ObjectChange[], Obstacle>;

/** Why an object cannot be changed, and what to do if not to deploy it separately. */
type Reason = readonly [why: string, hint?: string];

/** What edited manifests or a renumbering do to the objects of load balancers. If the cluster was read, its objects are the start. */
export function findObjectChanges(ends: OpenedChange): Changes {
  const { before, after, renumbered } = ends;
  const known = before.balancers ?? after.balancers;
  const live = known?.isCollected ? known.objects.filter(({ server }) => server !== null) : null;
  if (renumbered.length > 0 && live !== null)
    return ok(
      live
        .map((object) => ({ object, from: object.content, to: moveObject(object, renumbered).content }))
        .filter(differs),
    );
  if (
    after.tree === null &&
    live !== null &&
    after.balancers?.isCollected &&
    !haveSameSettings(live, after.balancers.objects)
  )
    return err({
      message: "The two snapshots have different address pools or BGP peers.",
      hint: "Plan that change from manifests.",
    });
  if (lacksManifests(ends)) return ok([]);
  const unread = findNewlyUnread(after, before) ?? findNewlyUnread(before, after);
  if (unread !== null) return err(unread);
  // A manifest that a change file copies to a host has its own activation.
  const copied = new Set([...ends.requested.values()].flatMap(({ files }) => files.map(({ path }) => path)));
  const [old = [], young = []] = [before, after].map((end) =>
    statedIn(end).filter(({ role, source }) => role !== "values" && !copied.has(source.file)),
  );
  const changes: ObjectChange[] = [];
  const both = [...young, ...old];
  for (const object of both.filter((one) => both.find((other) => isSameObject(one, other)) === one)) {
    const versions = (all: readonly BalancerObject[]) => all.filter((each) => isSameObject(each, object));
    const found = compareVersions(object, [versions(old), versions(young)], live);
    if (!found.ok) return found;
    changes.push(...found.value);
  }
  return addValueChanges(changes, ends, copied);
}

/** The manifests that differ in nothing but what is read of load balancers. */
export function listCoveredManifests(ends: OpenedChange): readonly string[] {
  const { before, after } = ends;
  if (lacksManifests(ends)) return [];
  const sources = [before, after].flatMap(statedIn).map(({ source }) => source);
  const paths = new Set([...sources, ...(after.balancers?.valueLines ?? [])].map(({ file }) => file));
  const rest = ({ tree, balancers }: Network, path: string): string =>
    withoutBalancers(
      tree?.readOriginal(path) ?? "",
      balancers?.valueLines?.flatMap(({ file, line }) => (file === path ? line : [])) ?? [],
    );
  return [...paths].filter((path) => rest(before, path) === rest(after, path));
}

/** A target with new files for hosts and no manifest at all is a partial copy. Nobody means it to delete every pool. */
function lacksManifests(ends: OpenedChange): boolean {
  const { before, after } = ends;
  const count = (end: Network): number => statedIn(end).length + (end.balancers?.unread.length ?? 0);
  return count(before) > 0 && count(after) === 0 && findChangedFiles(ends).length > 0;
}

function haveSameSettings(...ends: readonly (readonly BalancerObject[])[]): boolean {
  const [old, young] = ends.map((all) =>
    all.flatMap(({ role, server, name, content }) =>
      server === null || role === "service" || role === "evidence" ? [] : { name, content },
    ),
  );
  return isSameValue(old, young);
}

function differs({ from, to }: ObjectChange): boolean {
  return !isSameValue(from, to);
}

function findNewlyUnread(one: Network, other: Network): Obstacle | null {
  const listUnread = ({ balancers }: Network) => [
    ...(balancers?.unread ?? []),
    ...(balancers?.unreadVariables ?? []),
  ];
  const known = new Set(listUnread(other).map(({ digest }) => digest));
  const found = listUnread(one).find(({ digest }) => !known.has(digest));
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

/** Services and workloads are deployed by other tools, so only a change to one that stays counts. */
function compareVersions(
  object: BalancerObject,
  ends: readonly (readonly BalancerObject[])[],
  live: readonly BalancerObject[] | null,
): Changes {
  const [was = [], is = []] = ends.map((all) =>
    grouped(all, ({ content }) => JSON.stringify(content)).map(([{ content }]) => content),
  );
  const [old, young] = [leaveOut(was, is), leaveOut(is, was)];
  const [[from = null], [to = null]] = [old, young];
  const staysThere = was.length > 0 && is.length > 0;
  const files = fewQuoted([...new Set(ends.flat().map(({ source }) => source.file))]);
  const refuse = (why: string, hint = SEPARATELY): Changes =>
    err({ message: `${identify(object)} in ${files} ${why}.`, hint });
  const [held, second] = (live ?? []).filter((each) => isSameObject(each, object));
  if (changesWithheld(ends, live && held !== undefined)) return refuse(...explainWithheld(object));
  if (isSameValue(old, young) || (["service", "evidence"].includes(object.role) && !staysThere))
    return ok([]);
  const unwritable = explainUnwritable({ object, from, to }, held);
  if (unwritable !== null) return refuse(...unwritable);
  if (second !== undefined || (Math.max(was.length, is.length) > 1 && !isInEffect([old, young], held)))
    return refuse("has several versions, and it is unknown which one is meant");
  if (held !== undefined) return ok([rebase({ object, from, to }, held)].filter(differs));
  if (live === null) return ok([{ object: withNamespace(object), from, to }]);
  if (staysThere) return refuse("is not in the cluster", "Deploy it first, and run `pointsman collect`.");
  return ok(to === null ? [] : [{ object: placeAmong(object, live), from, to }]);
}

/** Whether BGP settings differ that no step can write. `isHeld` says if the cluster has the object, and is null if that is unknown. */
function changesWithheld(ends: readonly (readonly BalancerObject[])[], isHeld: boolean | null): boolean {
  const [old = [], young = []] = ends;
  const hasAny = (all: readonly BalancerObject[]): boolean =>
    all.some(({ withheld }) => withheld !== undefined);
  if (old.length === 0) return isHeld !== true && hasAny(young);
  if (young.length === 0) return isHeld !== false && hasAny(old.filter(({ role }) => role === "evidence"));
  const digests = (all: readonly BalancerObject[]) =>
    [...new Set(all.map(({ withheld = "" }) => withheld))].sort();
  return !isSameValue(digests(old), digests(young));
}

function explainWithheld(object: BalancerObject): Reason {
  return isMetalLbPeer(object)
    ? [
        "changes a password or an unknown key, which a plan never holds",
        "Use `passwordSecret` in a new peer, or deploy that file separately.",
      ]
    : ["changes BGP settings that `pointsman apply` does not deploy"];
}

function explainUnwritable(
  { object: { role }, from, to }: ObjectChange,
  held: BalancerObject | undefined,
): Reason | null {
  if (role === "evidence" || (role === "legacy-config" && (from === null || to === null)))
    return ["is not an object that `pointsman apply` deploys"];
  // MetalLB requires this key, so a peer without it is from a snapshot that has only the names of peers.
  if (held !== undefined && isMetalLbPeer(held) && valueAt(held.content, "spec", "myASN") === null)
    return ["is not in the snapshot with its settings", "Run `pointsman collect` again."];
  const written = JSON.stringify(findMergePatch(from ?? {}, to ?? {}));
  return /\$\{|\{\{/.test(written) ? ["uses a variable whose value is unknown"] : null;
}

/** Whether just one version among a base and its overlays is edited, and the cluster has that one. */
function isInEffect(
  ends: readonly (readonly BalancerObject["content"][])[],
  held: BalancerObject | undefined,
): boolean {
  return (
    held !== undefined &&
    ends.every(({ length }) => length === 1) &&
    ends.flat().some((content) => isSameValue(applyMergePatch(held.content, content), held.content))
  );
}

function leaveOut<T>(all: readonly T[], others: readonly T[]): readonly T[] {
  return all.filter((one) => !others.some((other) => isSameValue(one, other)));
}

const KUBE_VIP_REQUEST = "kube-vip.io/loadbalancerIPs";

/** The cluster's object also has defaults, which stay. kube-vip copies a Service's request to an annotation once, and then reads only that. */
function rebase({ from, to }: ObjectChange, held: BalancerObject): ObjectChange {
  const patch = findMergePatch(from ?? {}, to ?? {});
  const ip = valueAt(patch, "spec", "loadBalancerIP");
  const hasCopy = ip !== null && valueAt(held.content, "metadata", "annotations", KUBE_VIP_REQUEST) !== null;
  const copy = hasCopy ? { metadata: { annotations: { [KUBE_VIP_REQUEST]: ip } } } : {};
  return {
    object: held,
    from: held.content,
    to: to && applyMergePatch(applyMergePatch(held.content, copy), patch),
  };
}

/** A new object goes where its program's other objects are. */
function placeAmong(object: BalancerObject, live: readonly BalancerObject[]): BalancerObject {
  const own = live.filter(({ program }) => program === object.program);
  const [only, second] = grouped(own.length > 0 ? own : live, ({ server }) => `${server}`);
  if (only === undefined || second !== undefined) return withNamespace(object);
  return withNamespace({
    ...object,
    server: only[0].server,
    namespace: object.namespace || (own[0]?.namespace ?? ""),
  });
}
