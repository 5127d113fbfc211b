import type { DownHost } from "#plan/file/index.js";
import type { KubernetesView } from "./kubernetes.js";

/** A host that did not answer when a controller began its work. */
export type AbsentHost = Pick<DownHost, "host" | "addresses">;

/**
 * A view that says the same of these hosts' nodes whatever Kubernetes has noticed so far, which takes it most of a minute. Their pods
 * are left out. They count as `unready` in a baseline, so that no heartbeat is awaited, and as `ready` later, so that nothing is blamed.
 */
export function discountNodes(
  view: KubernetesView,
  down: readonly AbsentHost[],
  countAs: "ready" | "unready",
): KubernetesView {
  if (view.kind !== "seen" || down.length === 0) return view;
  const isDown = (node: string): boolean =>
    down.some(
      ({ host, addresses }) =>
        node === host.toLowerCase() || view.addresses?.[node]?.some((each) => addresses.includes(each)),
    );
  const nodes = view.nodes.filter(isDown);
  const others = view.unreadyNodes.filter((node) => !nodes.includes(node));
  return {
    ...view,
    unreadyNodes: countAs === "ready" ? others : [...others, ...nodes],
    pods: view.pods.filter(({ node }) => node === undefined || !nodes.includes(node)),
  };
}
