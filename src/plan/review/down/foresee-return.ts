import type { Finding } from "#checks/index.js";
import { configuredAddresses, distinctBy, type Fleet, type Host, type HostId } from "#model/index.js";
import { findIps, formatIp, type Ip } from "#model/ip/index.js";
import { type DownHost, findChangedFiles } from "#plan/file/index.js";
import { type BrokenFlow, noteSettings, planIntent, surveyUnknown } from "#plan/planner/index.js";
import {
  alignIpv6,
  type DownHosts,
  deriveSeeded,
  deriveSnapshot,
  type Network,
  type NetworkEnds,
  type OpenedChange,
} from "#simulate/boot/index.js";
import { checkChange } from "../advice/checked-change.js";
import { listStatedAddresses, listWholeVoters } from "./review-down.js";

type ReturnFinding = DownHost["onReturn"]["findings"][number];

/**
 * Describes the hosts that a plan does not cover, and simulates their return: they start with their old files, and the others have the
 * new ones. `known`: the findings that the change brings without them. `missed`: their changed files that no reader reads.
 */
export function foreseeReturn(
  change: OpenedChange,
  known: readonly Finding[],
  missed: ReadonlyMap<HostId, readonly string[]>,
): readonly DownHost[] {
  const { down } = change;
  if (down === null) return [];
  const { before, after } = bootReturn(change, down);
  const ends = { before: before.snapshot, after: after.snapshot };
  const intent = planIntent({ ...down.whole, before, after });
  const { refusal } = surveyUnknown({ ...intent, ...ends, unlike: new Set(down.hosts) });
  const broken = refusal?.kind === "refused" ? refusal.broken : [];
  const findings = checkChange(before, after).newFindings.filter(
    ({ severity, rule, host }) =>
      severity !== "note" && !known.some((other) => other.rule === rule && other.host === host),
  );
  const files = findChangedFiles(down.whole);
  const voters = listWholeVoters(down).filter(({ hasEtcd }) => hasEtcd);
  return (after.fleet?.hosts ?? []).flatMap(({ id, ssh }) => {
    const host = after.snapshot.hosts.get(id);
    if (host === undefined || !down.hosts.includes(id)) return [];
    const etcdOf = voters.find(({ members }) => members.includes(id))?.cluster;
    const own = findings.filter(
      (each) => each.host === id || !down.hosts.some((other) => other === each.host),
    );
    const guardedFiles = missed.get(id);
    return {
      host: id,
      ssh,
      isLeftOut: down.leftOut.includes(id),
      addresses: listStatedAddresses((down.held ?? down.whole.before).snapshot.hosts.get(id)),
      ...(etcdOf !== undefined && { etcdOf }),
      files: files.filter((file) => file.host === id),
      ...(guardedFiles !== undefined && { guardedFiles: [...guardedFiles] }),
      onReturn: judgeReturn(host, broken, [...own, ...findLostServer(id, before, after)], missed.has(id)),
    };
  });
}

/** The running hosts lend both boots their leases, MAC addresses and pod networks. */
function bootReturn(
  { before: start, liveStart }: OpenedChange,
  { hosts, whole, held = whole.before }: DownHosts,
): NetworkEnds {
  const { before, after } = alignIpv6({ ...whole, before: held });
  const keep = <T>(id: HostId, old: T | undefined, young: T): T =>
    hosts.includes(id) ? (old ?? young) : young;
  const boot = (
    network: Network,
    fleet: Fleet | null,
    configurations: Network["configurations"],
  ): Network => {
    if (fleet === null) return network;
    const hasIpv6 = before.hasIpv6 ?? after.hasIpv6;
    const { snapshot } =
      liveStart === null
        ? deriveSnapshot(fleet, configurations, hasIpv6)
        : deriveSeeded(start.snapshot, { fleet, configurations }, before.configurations, hasIpv6);
    // What the readers report about the files is the same with or without these hosts.
    return { ...network, fleet, configurations, snapshot, issues: [] };
  };
  const oldEntries = new Map(before.fleet?.hosts.map((host) => [host.id, host]));
  const fleet = after.fleet && {
    ...after.fleet,
    hosts: after.fleet.hosts.map((host) => keep(host.id, oldEntries.get(host.id), host)),
  };
  const configurations = new Map(
    [...after.configurations].map(([id, young]) => [id, keep(id, before.configurations.get(id), young)]),
  );
  return noteSettings({
    before: boot(before, before.fleet, before.configurations),
    after: boot(after, fleet, configurations),
  });
}

/** The check names only the first node that joins through an address, and that may be one that runs. */
function findLostServer(id: HostId, before: Network, after: Network): readonly ReturnFinding[] {
  const isOwned = ({ snapshot }: Network, ip: Ip): boolean =>
    [...snapshot.hosts.values()].some((host) => configuredAddresses(host).some((own) => own.ip === ip));
  return findIps(after.configurations.get(id)?.k3s?.server ?? "")
    .filter(({ ip }) => isOwned(before, ip) && !isOwned(after, ip))
    .map(({ ip }) => ({
      severity: "warning",
      rule: "join-address-unowned",
      message: `\`${id}\` joins its cluster through \`${formatIp(ip)}\`, which the change removes.`,
    }));
}

function judgeReturn(
  host: Host,
  broken: readonly BrokenFlow[],
  findings: readonly ReturnFinding[],
  missesGuarded: boolean,
): DownHost["onReturn"] {
  const addresses = new Set(configuredAddresses(host).map(({ ip }) => formatIp(ip)));
  const lost = distinctBy(
    broken.filter(({ from, to }) => from === host.id || addresses.has(to)),
    ({ from, to }) => `${from} ${to}`,
  );
  const isBroken = lost.length > 0 || findings.some(({ severity }) => severity === "error");
  const ifWhole = host.unmodelled.length === 0 && !missesGuarded ? "works" : "unknown";
  return {
    result: isBroken ? "broken" : ifWhole,
    lost: lost.map(({ from, to }) => ({ from, to })),
    findings: findings.map(({ severity, rule, message }) => ({ severity, rule, message })),
  };
}
