import { moveAddress } from "#formats/pins/index.js";
import {
  type Activation,
  type Cluster,
  configuredAddresses,
  DISTRIBUTIONS,
  err,
  type HostId,
  ok,
} from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import {
  type AddressPairs,
  copyKubeVip,
  copyVrrpInstance,
  removeVrrpInstance,
  retireKubeVip,
} from "#plan/activation/index.js";
import type { Caveat, GuardedGap } from "#plan/file/index.js";
import { findVipHolding, type NetworkEnds, type VipHolding } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { commandStep, type FoundWork, joinWork } from "./work.js";

/** A cluster whose virtual IP a change file replaces. */
interface MovedVip extends VipHolding {
  readonly cluster: Cluster;
  readonly from: string;
  readonly to: string;
}

/** The virtual IPs that Pointsman itself has to move. A renumbering has no manual step for one. */
export function findMovedVips(ends: OpenedChange): readonly MovedVip[] {
  return findReplaced(ends).filter(({ isAutomatic }) => isAutomatic || ends.renumbered.length > 0);
}

/** Names the old virtual IPs that the operator has to take down. */
export function findRemainingVips(ends: OpenedChange): readonly Caveat[] {
  return findReplaced(ends)
    .filter(({ isAutomatic }) => !isAutomatic && ends.renumbered.length === 0)
    .map(({ from }) => ({
      kind: "request",
      message: `The old virtual IP \`${from}\` stays up. Move kubeconfigs and DNS records to the new one, and then remove it.`,
    }));
}

/** The proved phases move the members to the new virtual IP. Then the servers give up the old one. */
export function buildVipWork(ends: OpenedChange, isLive: boolean): FoundWork {
  return joinWork(
    findMovedVips(ends).map((moved) => {
      if (moved.isAutomatic && isLive) return buildSteps(moved, ends);
      const message = moved.isAutomatic
        ? `The virtual IP \`${moved.from}\` moves only in a proved plan that stops no node.`
        : `The kube-vip that holds \`${moved.from}\` cannot be copied: it needs ARP, and a DaemonSet or a static pod of kubeadm.`;
      return err({ message, hint: ends.renumbered.length === 0 ? "" : MOVE_FIRST });
    }),
  );
}

const MOVE_FIRST = "Move it out of the subnet first, with `vip` and `vipHolder: other` in a change file.";

function findReplaced({ before, after }: NetworkEnds): readonly MovedVip[] {
  return (after.fleet?.clusters ?? []).flatMap((cluster) => {
    const { oldVip, vip } = cluster;
    return oldVip === undefined || vip === null
      ? []
      : { cluster, from: formatIp(oldVip), to: formatIp(vip), ...findVipHolding(cluster, before) };
  });
}

function buildSteps(moved: MovedVip, { before, renumbered }: OpenedChange): FoundWork {
  const { cluster, from, to, daemonSet } = moved;
  const hosts = cluster.servers.map(({ host }) => host);
  const pairsOf = (host: HostId): AddressPairs =>
    configuredAddresses(before.snapshot.hosts.get(host) ?? { addresses: [] }).flatMap(({ ip, length }) => {
      const next = moveAddress(ip, renumbered);
      return next === ip || ip === cluster.oldVip || length === familyOf(ip).bits
        ? []
        : [[formatIp(ip), formatIp(next)] as const];
    });
  const [start, stop] = chooseActivations(moved, hosts.flatMap(pairsOf));
  const steps = (daemonSet === null ? hosts : hosts.slice(0, 1)).map((host) => {
    const beside = pairsOf(host).find(([old]) => old.includes(":") === from.includes(":"))?.[1];
    return {
      ...commandStep(host, "old-vip", stop),
      movedVip: { from, to, start, ...(beside && { beside }) },
      ...(daemonSet && { replaces: [{ resource: "daemonset.apps", ...daemonSet }] }),
    };
  });
  const gap: GuardedGap = {
    ...{ kind: "interruption", cause: "vip-moves", pass: "old-vip" },
    ...{ hosts, addresses: [from], seconds: null },
    message: `The virtual IP ${from} stops answering, after the nodes have moved to ${to}. Update kubeconfigs, DNS records and your copies of ${moved.program}'s config.`,
  };
  const caveats = explain(moved, renumbered.length > 0);
  return ok({ steps, gaps: [gap], caveats: caveats.map((message) => ({ kind: "request", message })) });
}

function chooseActivations(moved: MovedVip, servers: AddressPairs): readonly [Activation, Activation] {
  const pairs: AddressPairs = [[moved.from, moved.to], ...servers];
  if (moved.program === "keepalived") return [copyVrrpInstance(pairs), removeVrrpInstance(pairs)];
  const { kubectl, ownKubectl } = DISTRIBUTIONS[moved.cluster.distribution];
  const move = { ...moved, kubectl: ownKubectl ?? kubectl };
  return [copyKubeVip(move), retireKubeVip(move)];
}

function explain({ program, to }: MovedVip, isRenumbered: boolean): readonly string[] {
  const along = `The virtual IP moves too. ${program} must hold it, and ${to} must be unused. \`pointsman apply\` certifies it, brings it up and points the nodes at it. The old one fails over when its holder moves, and a rollback interrupts both for one election. Update the backends of a proxy behind it yourself.`;
  const copy = `A copy of kube-vip (0.6.1 or later) holds ${to}, without the metrics port. The original is removed, or restarts with only its Services, whose addresses then fail over. From then on it reaches the API through ${to}, so they fail whenever that does. If Helm, Flux or another tool deploys it, do the same in its source. Do not give it ${to} while the copy runs.`;
  return [...(isRenumbered ? [along] : []), ...(program === "kube-vip" ? [copy] : [])];
}
