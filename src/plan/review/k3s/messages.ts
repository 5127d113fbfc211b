import { formatSource, type HostId, K3S_DROP_IN, type K3sUnread, type Source } from "#model/index.js";
import { few, fewQuoted } from "#model/text/index.js";

/** A setting that names an address which the target removes. */
export interface Stale {
  readonly host: HostId;
  readonly name: string;
  readonly address: string;
  readonly source: Source;
}

/** A cluster, and the program that runs its nodes. */
export interface Named {
  readonly cluster: string;
  readonly program: string;
}

/** Why a target is refused for what it does to k3s or RKE2, and what works instead. */
export const refusal = {
  secondFamily: ({ cluster, program }: Named, from: string): string =>
    [
      `\`${cluster}\` would become dual stack, which ${program} supports only for new clusters. A Node gets its pod ranges when it is created, and flannel exits on a Node that lacks one. Convert it manually, with downtime:`,
      `1. Plan and apply the hosts' new addresses and routes, without the ${program} settings.`,
      "2. Back up the datastore, and note each Node's labels and taints.",
      `3. Remove all nodes but one server, one at a time: drain it, delete its Node, and stop ${program}.`,
      `4. On that server, add the second family to \`cluster-cidr\`, \`service-cidr\` and \`node-ip\`, with ${from} first. Delete its Node and reboot.`,
      "5. Give the other nodes the same settings, and reboot them to join again. A server needs an empty `server/db` for that.",
      "6. Recreate all pods. Set `ipFamilyPolicy` on Services that need both families.",
    ].join("\n"),
  families: ({ cluster }: Named, from: string, to: string): string =>
    `The families in \`cluster-cidr\` of \`${cluster}\` change from ${shown(from)} to ${shown(to)}. Nodes keep their pod ranges, and Services their primary family. Keep the families and their order, or create a new cluster.`,
  podIpv6: ({ cluster, program }: Named, from: string, to: string): string =>
    `The IPv6 pod network of \`${cluster}\` changes from ${shown(from)} to ${shown(to)}. A Node gets its pod ranges only when it is created, and ${program} does not start with Nodes whose ranges do not match \`cluster-cidr\`. Plan the hosts' addresses without this. Then change \`cluster-cidr\`, delete each Node and restart ${program} on it, or create a new cluster.`,
  services: ({ cluster, program }: Named, from: string, to: string): string =>
    `The Service CIDR of \`${cluster}\` changes from ${shown(from)} to ${shown(to)}. Restarting ${program} is not enough. Services, including \`kubernetes\` and \`kube-dns\`, keep their addresses until recreated, and running pods keep using those two. Keep \`service-cidr\`, or recreate every Service and then every pod in a maintenance window.`,
  dns: ({ cluster, program }: Named, from: string, to: string): string =>
    `The DNS address of \`${cluster}\` changes from ${shown(from)} to ${shown(to)}. Services keep their addresses until they are recreated, so new pods would query an address that \`kube-dns\` does not have. Keep \`cluster-dns\`, or delete the Service \`kube-dns\`, restart ${program} on all nodes and recreate every pod in a maintenance window.`,
  nodePorts: (host: HostId): string =>
    `\`${host}\` would lose its node ports: \`nodeport-addresses\` in its \`kube-proxy-arg\` covers none of its new addresses. Add the new network there first, as a guarded change of its own.`,
  stale: (all: readonly Stale[]): string => {
    const each = all.map(
      ({ host, name, address, source }) =>
        `\`${address}\` in \`${name}\` on \`${host}\` (${formatSource(source)})`,
    );
    return `The change removes addresses that the nodes' settings still use: ${few(each)}. Keep the addresses, or update these settings too. To get the edited files for a change file, run \`pointsman edit\`.`;
  },
} as const;

/** Reasons why a change is not proved. */
export const doubt = {
  unread: (host: HostId, { flag, why, source }: K3sUnread): string => {
    const what = flag === null ? "flags" : flag === "config" ? "settings" : `\`--${flag}\``;
    return `The change depends on the node's ${what} on \`${host}\`, but ${why} (${formatSource(source)}). Set the value in its config, and plan again.`;
  },
  environment: (path: string): string => `\`K3S_URL\` is unknown because \`${path}\` was not read`,
  lateSans: (host: HostId, source: Source): string =>
    `The certificates of \`${host}\` need more names during the change, but \`tls-san\` at ${formatSource(source)} would replace them: that file is read after \`${K3S_DROP_IN}\`. Rename the file, or write \`tls-san+\` there.`,
  unstatedIpv6: (host: HostId, address: string): string =>
    `The change removes \`${address}\` from \`${host}\`. The node may be using it, because \`node-ip\` has no IPv6 address. Set both addresses in \`node-ip\` first.`,
  changed: (names: readonly string[]): string =>
    `Changes to these node settings are not modelled: ${fewQuoted(names)}.`,
} as const;

function shown(value: string): string {
  return value === "" ? "none" : `\`${value}\``;
}
