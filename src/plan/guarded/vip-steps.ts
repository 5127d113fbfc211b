import { moveAddress } from "#formats/pins/index.js";
import { type Cluster, err, type Fleet, type HostId, ok } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { type AddressPairs, copyVrrpInstance, removeVrrpInstance } from "#plan/activation/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { commandStep, type FoundWork, joinWork } from "./work.js";

/** A cluster whose virtual IP a change file replaces. */
interface MovedVip {
  readonly cluster: Cluster;
  readonly from: string;
  readonly to: string;
}

/** The virtual IPs that Pointsman itself has to move. With kube-vip and on NixOS the operator does. */
export function findMovedVips({ after }: NetworkEnds): readonly MovedVip[] {
  return (after.fleet?.clusters ?? []).flatMap((cluster) => {
    const { oldVip, vip, newHolder } = cluster;
    const isManual = newHolder === "kube-vip" || hasNixos(cluster, after.fleet);
    return oldVip === undefined || vip === null || isManual
      ? []
      : { cluster, from: formatIPv4(oldVip), to: formatIPv4(vip) };
  });
}

/** The proved phases move the members to the new virtual IP. Then each server gives up the old one. */
export function buildVipWork(ends: NetworkEnds, isLive: boolean): FoundWork {
  return joinWork(
    findMovedVips(ends).map((moved) => refuseMove(moved, ends, isLive) ?? buildSteps(moved, ends)),
  );
}

/** Whether a server runs NixOS, where only a module can change keepalived. */
export function hasNixos({ servers }: Cluster, fleet: Fleet | null): boolean {
  return servers.some(({ host }) => fleet?.hosts.find(({ id }) => id === host)?.os === "nixos");
}

function refuseMove({ from }: MovedVip, { before, after }: NetworkEnds, isLive: boolean): FoundWork | null {
  const isOfKubeVip = before.balancers?.objects.some(
    ({ content }) => (content["address"] ?? content["vip_address"]) === from,
  );
  const hint =
    after.renumbered === undefined
      ? ""
      : "Renumber the hosts by name, which leaves it in place, and keep its subnet on the router. Then move it with `vip`.";
  if (isOfKubeVip)
    return err({
      message: `kube-vip holds the virtual IP \`${from}\`.`,
      hint: hint || "Add `vipHolder: kube-vip`.",
    });
  if (isLive) return null;
  return err({ message: `The virtual IP \`${from}\` moves only in a proved plan that stops no node.`, hint });
}

function buildSteps({ cluster, from, to }: MovedVip, { before, after }: NetworkEnds): FoundWork {
  const hosts = cluster.servers.map(({ host }) => host);
  const pairsOf = (host: HostId): AddressPairs =>
    (before.snapshot.hosts.get(host)?.addresses ?? []).flatMap(({ ip, length }) => {
      const next = moveAddress(ip, after.renumbered ?? []);
      return next === ip || ip === cluster.oldVip || length === 32
        ? []
        : [[formatIPv4(ip), formatIPv4(next)] as const];
    });
  const pairs: AddressPairs = [[from, to], ...hosts.flatMap(pairsOf)];
  const steps = hosts.map((host) => {
    const address = pairsOf(host)[0]?.[1];
    const start = address !== undefined && { start: { address, activation: copyVrrpInstance(pairs) } };
    return { ...commandStep(host, "old-vip", removeVrrpInstance(pairs)), movedVip: { from, to, ...start } };
  });
  const message = `The virtual IP ${from} stops answering, after the nodes have moved to ${to}. Update kubeconfigs, DNS records and your copies of keepalived.conf.`;
  const along = `The virtual IP moves too. keepalived must hold it, and ${to} must be unused. \`pointsman apply\` adds it to the certificates and brings it up before the nodes move; a runbook lacks those steps. The old one fails over when its holder moves.`;
  return ok({
    steps,
    caveats: after.renumbered === undefined ? [] : [{ kind: "request", message: along }],
    gaps: [
      {
        kind: "interruption",
        cause: "vip-moves",
        pass: "old-vip",
        hosts,
        addresses: [from],
        seconds: null,
        message,
      },
    ],
  });
}
