import { quoted, quotedWith } from "#model/text/index.js";
import type { NodeRestart } from "../terms/cluster-turn.js";
import type { KubePod } from "./parse-objects.js";

type Named = Pick<KubePod, "namespace" | "name">;

/** So many pods are named in one sentence. */
const MOST_NAMED = 10;

/** What is said of nodes and pods. */
export const messages = {
  noKubectl: (servers: readonly string[]): string =>
    `No kubectl on ${quoted(servers)}: nodes are not measured, and no pod is evicted`,
  noAnswer: (servers: readonly (readonly [host: string, why: string | null])[]): string =>
    `No API server has answered as expected (${servers.map(([host, why]) => `\`${host}\`: ${why ?? "no kubectl"}`).join("; ")})`,
  noNode: ({ host, before, after }: NodeRestart): string =>
    `No Node is called \`${host}\` or has the address ${quotedWith([...new Set([before.address, after.address])], " or ")}`,
  serverWithoutNode: (host: string): string =>
    `The server \`${host}\` has no Node, as with \`disable-agent\`: only the endpoints of \`kubernetes\` are measured`,
  startUnknown: (host: string, why: string): string =>
    `\`${host}\` does not say whether its service has started: ${why}`,
  notRunning: (host: string): string => `The service of \`${host}\` does not run`,
  notReady: (node: string): string => `Node \`${node}\` is not Ready`,
  noHeartbeat: (node: string): string =>
    `Node \`${node}\` was not yet seen to renew its Lease since the restart`,
  otherAddress: (node: string, fact: string, wanted: string, found: readonly string[]): string =>
    `Node \`${node}\`: expected \`${wanted}\` as \`${fact}\`, found ${quoted(found) || "none"}`,
  endpointStays: (host: string, address: string): string =>
    `The endpoints of \`kubernetes\` still have \`${address}\`, which \`${host}\` has left`,
  endpointMissing: (host: string, address: string): string =>
    `The endpoints of \`kubernetes\` lack \`${address}\` of \`${host}\``,
  pod: (pod: KubePod): string => `${named([pod])} on \`${pod.node}\``,
  evicted: (pod: KubePod): string =>
    `${named([pod])} on \`${pod.node}\`${pod.hasEmptyDir ? ", with what its emptyDir held" : ""}`,
  notEvicted: (pod: Named, why: string): string => `Pod ${named([pod])} was not evicted. ${why}`,
  budgetForbids: (pod: Named): string => `The disruption budget of pod ${named([pod])} allows no eviction`,
  notGone: (pods: readonly Named[]): string => `Evicted, and not yet gone: ${named(pods)}`,
  notReplaced: (pod: Named): string => `The replacement of pod ${named([pod])} is not ready`,
  podsLeft: (pods: readonly Named[], address: string): string =>
    `Static or without a controller, so not evicted: ${named(pods, pods.length)}. They may keep \`${address}\` until you make them anew`,
  noController: (pods: readonly Named[]): string =>
    `Not drained, since no controller would bring back ${named(pods)}: move or delete such pods first`,
  notUncordoned: (node: string, why: string): string =>
    `Node \`${node}\` is still cordoned; \`kubectl uncordon ${node}\` ends that. ${why}`,
};

function named(pods: readonly Named[], most = MOST_NAMED): string {
  return quoted(
    pods.map(({ namespace, name }) => `${namespace}/${name}`),
    most,
  );
}
