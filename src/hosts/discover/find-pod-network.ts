import {
  detectPodNetworks,
  type FlannelBackend,
  findPodRoutes,
  hasOtherCni,
  type K3sConfiguration,
  linksInUse,
  type Route,
  viewOf,
} from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import type { FoundHost } from "./found.js";
import type { KubernetesNode } from "./survey/host-survey.js";

/** Detects flannel from what the nodes report, its settings or its active links; otherwise another pod network. */
export function podNetworkOf(
  hosts: readonly FoundHost[],
  nodes: readonly KubernetesNode[],
  settings: readonly K3sConfiguration[],
): { readonly backend: FlannelBackend | null; readonly cni: string } {
  // A Node keeps flannel's annotation after flannel is removed.
  const isGone = hosts.length > 0 && hosts.every(({ state }) => hasOtherCni(state));
  const told = isGone
    ? undefined
    : nodes.map(({ flannelBackend }) => flannelBackend).find((text) => text !== "");
  const flannel =
    told ?? settings.flatMap(({ flannelBackend }) => flannelBackend ?? [])[0] ?? flannelByLinks(hosts, nodes);
  if (flannel !== null && flannel !== "none")
    return { backend: backendOf(flannel), cni: `flannel, ${flannel}` };
  const cni = hosts.flatMap(({ survey }) => survey.kubernetes.cni ?? [])[0] ?? cniByLinks(hosts);
  return { backend: cni === null && flannel === null ? null : "none", cni: cni ?? "not known" };
}

function backendOf(text: string): FlannelBackend {
  if (text === "host-gw" || text === "vxlan") return text;
  return text.startsWith("wireguard") ? "wireguard-native" : "none";
}

/** The links that flanneld makes; `host-gw` has only routes. */
function flannelByLinks(hosts: readonly FoundHost[], nodes: readonly KubernetesNode[]): string | null {
  const names = new Set(hosts.flatMap(({ state }) => linksInUse(state).map(({ name }): string => name)));
  if (names.has("flannel-wg") || names.has("flannel-wg-v6")) return "wireguard";
  if (names.has("flannel.1") || names.has("flannel-v6.1")) return "vxlan";
  // flanneld would have annotated the Nodes.
  if (nodes.length > 0) return null;
  // It gives its routes no protocol (pkg/backend/hostgw), unlike a network daemon or a routing daemon.
  return routesBetweenBridges(hosts).some(({ protocol }) => protocol === "boot") ? "host-gw" : null;
}

function routesBetweenBridges(hosts: readonly FoundHost[]): readonly Route[] {
  return hosts.flatMap(({ state }) =>
    linksInUse(state).some(({ name }) => name === "cni0")
      ? FAMILIES.flatMap((family) => findPodRoutes(viewOf(state, family)))
      : [],
  );
}

function cniByLinks(hosts: readonly FoundHost[]): string | null {
  const found = detectPodNetworks(hosts.flatMap(({ state }) => linksInUse(state)));
  // The caller has ruled flannel out, whatever interfaces it has left.
  const named = found.find(({ name }) => name !== "flannel")?.name;
  return named ?? (routesBetweenBridges(hosts).length > 0 ? "bridges with plain routes" : null);
}
