import { quoted, quotedWith } from "#model/text/index.js";
import type { NodeRestart } from "../terms/cluster-batch.js";
import type { KubePod } from "./parse-objects.js";

type Named = Pick<KubePod, "namespace" | "name">;

/** The maximum number of pods listed in one sentence. */
const MOST_NAMED = 10;

/** Messages about nodes and pods. */
export const messages = {
  noKubectl: (servers: readonly string[]): string =>
    `No kubectl on ${quoted(servers)}: nodes are not checked, and no pod is evicted`,
  noAnswer: (servers: readonly (readonly [host: string, why: string | null])[]): string =>
    `The request failed on every API server (${servers.map(([host, why]) => `\`${host}\`: ${why ?? "no kubectl"}`).join("; ")})`,
  noNode: ({ host, before, after }: NodeRestart): string =>
    `No Node is called \`${host}\` or has the address ${quotedWith([...new Set([before.address, after.address])], " or ")}`,
  serverWithoutNode: (host: string): string =>
    `The server \`${host}\` has no Node (as with \`disable-agent\`), so only the endpoints of the \`kubernetes\` Service are checked`,
  startUnknown: (host: string, why: string): string =>
    `Cannot tell whether the Kubernetes service on \`${host}\` has started: ${why}`,
  notRunning: (host: string): string => `The Kubernetes service on \`${host}\` is not running`,
  notReady: (node: string): string => `Node \`${node}\` is not Ready`,
  noHeartbeat: (node: string): string => `Node \`${node}\` has not renewed its Lease yet`,
  otherAddress: (node: string, fact: string, wanted: string, found: readonly string[]): string =>
    `Node \`${node}\`: expected \`${wanted}\` as \`${fact}\`, found ${quoted(found) || "none"}`,
  endpointStays: (host: string, address: string): string =>
    `The \`kubernetes\` endpoints still list \`${address}\`, the previous address of \`${host}\``,
  endpointMissing: (host: string, address: string): string =>
    `The \`kubernetes\` endpoints do not list \`${address}\` (\`${host}\`)`,
  pod: (pod: KubePod): string => `${named([pod])} on \`${pod.node}\``,
  evicted: (pod: KubePod): string =>
    `${named([pod])} on \`${pod.node}\`${pod.hasEmptyDir ? "; its emptyDir data is lost" : ""}`,
  notEvicted: (pod: Named, why: string): string => `Pod ${named([pod])} was not evicted. ${why}`,
  budgetForbids: (pod: Named): string => `The disruption budget of pod ${named([pod])} allows no eviction`,
  notGone: (pods: readonly Named[]): string => `Evicted pods are still terminating: ${named(pods)}`,
  notReplaced: (pod: Named): string => `The replacement of pod ${named([pod])} is not ready`,
  podsLeft: (pods: readonly Named[], address: string): string =>
    `Static or unmanaged pods were not evicted: ${named(pods, pods.length)}. They may keep \`${address}\` until you recreate them`,
  proxyUnknown: (host: string, why: string): string =>
    `Cannot tell which API server kube-proxy on \`${host}\` uses: ${why}`,
  proxyBehind: (host: string, address: string | undefined): string =>
    `kube-proxy on \`${host}\` ${address === undefined ? "is not connected to an API server" : `still uses the API server at \`${address}\``}`,
  noController: (pods: readonly Named[]): string =>
    `Cannot drain: no controller would recreate ${named(pods)}. Move or delete these pods first`,
  notUncordoned: (node: string, why: string): string =>
    `Node \`${node}\` is still cordoned. Run \`kubectl uncordon ${node}\`. ${why}`,
};

function named(pods: readonly Named[], most = MOST_NAMED): string {
  return quoted(
    pods.map(({ namespace, name }) => `${namespace}/${name}`),
    most,
  );
}
