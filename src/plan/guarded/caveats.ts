import {
  type Cluster,
  DISTRIBUTIONS,
  effectOfPath,
  grouped,
  type Host,
  hostId,
  isFileOfRename,
  isNetworkTool,
  linkOf,
  mayHaveRole,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import { removesSysctl } from "#plan/activation/index.js";
import type { Caveat, GuardedStep } from "#plan/file/index.js";
import type { AccountedLines } from "#plan/review/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { isResolverFile } from "./dns-servers.js";

/** Names the clusters that can never spare the server that a guarded step changes. */
export function findGuardedCaveats(
  steps: readonly GuardedStep[],
  clusters: readonly Cluster[],
  before: Snapshot,
): readonly Caveat[] {
  const changed = new Set(steps.map(({ host }) => host));
  return clusters.flatMap((cluster): readonly Caveat[] => {
    const members = findEtcdMembers(cluster, before);
    const needed = members.length > 0 ? members : cluster.servers.map(({ host }) => host);
    if (!needed.some((host) => changed.has(host)) || (needed.length > 1 && members.length !== 2)) return [];
    if (members.length !== 2 && !steps.some((step) => step.host === needed[0] && mayStopApi(step))) return [];
    const effect =
      members.length === 2
        ? "It needs both etcd members for quorum, so `pointsman apply` refuses this plan. Add a third server first."
        : `Its API is down while \`${needed[0]}\` restarts or is cut off.`;
    return [{ kind: "no-spare", message: `Cluster \`${cluster.name}\` has no server to spare. ${effect}` }];
  });
}

/** A reload that leaves the addresses alone stops no server. The operator's own commands may. */
function mayStopApi({ activations, addresses, renames }: GuardedStep): boolean {
  const restarts = activations.some(({ tool }) => tool === "k3s" || tool === "nixos" || tool === "command");
  return restarts || addresses !== undefined || renames !== undefined;
}

/** A pod's resolv.conf is copied from its node when the pod is created, and CoreDNS forwards to the servers in it. */
export function offerCoreDnsRestart(
  steps: readonly GuardedStep[],
  clusters: readonly Cluster[],
  { dns }: Pick<AccountedLines, "dns">,
): readonly Caveat[] {
  const changed = [
    ...dns.flatMap(({ hosts }) => hosts),
    ...steps.flatMap(({ host, files }) => (files.some(isResolverFile) ? hostId(host) : [])),
  ].filter((host) => !changesOnlySearch(steps.filter((step) => step.host === host)));
  const restarts = steps.filter(({ activations }) =>
    activations.some(({ variant }) => variant === "coredns-restart"),
  );
  return clusters
    .filter((cluster) => !restarts.some(({ host }) => roleOf(cluster, hostId(host)) !== null))
    .filter((cluster) => changed.some((host) => roleOf(cluster, host) !== null))
    .map(({ name, distribution }) => ({
      kind: "dns",
      message: `CoreDNS in \`${name}\` keeps the old DNS servers until you run \`kubectl -n kube-system rollout restart deployment/${DISTRIBUTIONS[distribution].dnsDeployment}\`.`,
    }));
}

function changesOnlySearch(steps: readonly GuardedStep[]): boolean {
  const kinds = new Set(steps.flatMap(({ values = [] }) => values.map(({ kind }) => kind)));
  return kinds.has("dns-search") && !kinds.has("dns-servers");
}

/** ifupdown only hands its DNS options to resolvconf. Without that program every gate passes, with the old servers. */
export function findIgnoredDns(
  steps: readonly GuardedStep[],
  { dns }: AccountedLines,
  before: Snapshot,
): readonly Caveat[] {
  const edited = new Set(dns.flatMap(({ dialect, hosts }) => (dialect === "ifupdown" ? hosts : [])));
  for (const { host, files } of steps) if (files.some(isResolverFile)) edited.delete(hostId(host));
  const hosts = [...new Set(steps.map(({ host }) => hostId(host)))].filter(
    (host) => edited.has(host) && before.hosts.get(host)?.resolver?.isGenerated !== true,
  );
  const message = `On ${fewQuoted(hosts)}, the \`dns-\` options have an effect only with resolvconf. Without it, change /etc/resolv.conf: \`dns\` in a change file does that, if planned from live state.`;
  return hosts.length === 0 ? [] : [{ kind: "dns", message }];
}

/** The kernel has no way to unset a sysctl, so no gate sees the effect of its removal. */
export function findRemovedSysctls(steps: readonly GuardedStep[]): readonly Caveat[] {
  const hosts = steps.flatMap(({ host, files }) => (removesSysctl(files) ? host : []));
  const message = `A sysctl that no file sets any more keeps its value on ${fewQuoted(hosts)} until the next boot, so its removal is not tested. To test it, set the default value instead.`;
  return hosts.length === 0 ? [] : [{ kind: "setting", message }];
}

/** Such a file has no effect while the timer runs, so every host passes its gate and gets it. */
export function findBootEffects(steps: readonly GuardedStep[]): readonly Caveat[] {
  const late = steps.flatMap(({ host, files, renames }) =>
    files.flatMap(({ at }) => {
      const effect = effectOfPath(at);
      return effect.kind === "boot" ? { host, at, reader: effect.reader, renames } : [];
    }),
  );
  return grouped(late, ({ reader, renames }) => `${reader} ${renames === undefined}`).map((same) => {
    const paths = fewQuoted([...new Set(same.map(({ at }) => at))]);
    const hosts = [...new Set(same.map(({ host }) => host))];
    const names = new Set(
      same.flatMap(({ renames = [] }) => renames.map(({ from, to }) => `\`${from}\` to \`${to}\``)),
    );
    const untested = same.every(({ at }) => isFileOfRename(at))
      ? "It keeps the NIC's present name, so `apply` needs no reboot."
      : "No gate sees that, so `apply` needs `--reboot first`, which tests it under a timer.";
    const rest =
      names.size > 0
        ? `It renames ${few([...names])}, and the other files follow. So the plan needs \`apply --reboot all\`.`
        : untested;
    return {
      kind: "setting",
      message: `On ${fewQuoted(hosts)}, ${same[0].reader} reads ${paths} at the next boot. ${rest}`,
      ...(names.size === 0 && { notCovered: `the effect of ${paths} at the next boot` }),
    };
  });
}

/** Names the guests' ports that a host will put back into their bridges after a reload. */
export function findKeptGuests(steps: readonly GuardedStep[], before: Snapshot): readonly Caveat[] {
  const ports = steps.flatMap(({ host, activations }) => {
    const state = before.hosts.get(hostId(host));
    const reloads = activations.some(({ tool }) => isNetworkTool(tool));
    return state !== undefined && reloads ? listGuestPorts(state).map((port) => `${host}:${port}`) : [];
  });
  const message = `The guests at ${fewQuoted(ports)} may lose a few packets: a reload can take their ports out of the bridge, until \`apply\` puts them back.`;
  return ports.length === 0 ? [] : [{ kind: "setting", message }];
}

function listGuestPorts(host: Host): readonly string[] {
  return host.links.flatMap(({ name, master }) => {
    const bridge = master === null ? null : linkOf(host, master);
    const isGuest =
      bridge?.type.kind === "bridge" && !isClusterLink(bridge) && mayHaveRole(name, "guest", "veth");
    return isGuest && !mayHaveRole(bridge.name, "container-bridge") ? name : [];
  });
}

/** Whether the steps update all hard-coded addresses that a caveat names. */
export function isSettledBySteps(caveat: Caveat, steps: readonly GuardedStep[]): boolean {
  return isSettledByDnsSteps(caveat, steps) || isSettledByClusterSteps(caveat, steps);
}

/** Whether a caveat only names old servers in the resolv.conf of hosts whose steps replace them. */
function isSettledByDnsSteps({ pins }: Caveat, steps: readonly GuardedStep[]): boolean {
  const updated = new Set(steps.flatMap(({ host, newDnsServers }) => (newDnsServers ? host : [])));
  return (
    pins?.places.every(
      ({ place, hosts }) =>
        place.endsWith("/resolv.conf") && hosts.length > 0 && hosts.every((host) => updated.has(host)),
    ) === true
  );
}

/** Drops the hard-coded addresses that steps on the cluster move. The note that follows them says when to update one, if any is left. */
export function withoutMovedPins(
  caveats: readonly Caveat[],
  steps: readonly GuardedStep[],
): readonly Caveat[] {
  const left = caveats.filter((caveat) => !isSettledByClusterSteps(caveat, steps));
  const needsBoth = ({ pins }: Caveat): boolean => pins?.when === "both-held";
  if (left.some(needsBoth) || !caveats.some(needsBoth)) return left;
  const note = caveats.find(({ kind, pins }) => kind === "pins" && pins === undefined);
  return left.filter((caveat) => caveat !== note);
}

/** Whether a caveat only names pools or a virtual IP that the steps move. A manifest on a host is not among those. */
function isSettledByClusterSteps({ pins }: Caveat, steps: readonly GuardedStep[]): boolean {
  if (pins?.kind === "metallb")
    return steps.some(({ pass }) => pass === "pools") && pins.places.every(({ hosts }) => hosts.length === 0);
  const moved = new Set(steps.flatMap(({ movedVip }) => movedVip?.from ?? []));
  const names =
    pins?.kind === "keepalived" || pins?.kind === "kube-vip"
      ? pins.places.flatMap((place) => place.names)
      : [];
  return (
    names.some(({ old }) => moved.has(old)) &&
    names.every((name) => moved.has(name.old) || (pins?.kind === "keepalived" && name.new !== undefined))
  );
}
