import type { Finding } from "#checks/index.js";
import {
  daemonsOf,
  type Host,
  type HostId,
  hostId,
  isNetworkTool,
  type LinkName,
  ownerOfRule,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import {
  type Caveat,
  type GuardedStep,
  guardedStepsOf,
  listLoadingHosts,
  type PlanFile,
} from "#plan/file/index.js";
import { findOpenedFiles, type Network, type OpenedChange } from "#simulate/boot/index.js";
import {
  adviseOnUnloaded,
  findUnstated,
  nameOfUnloaded,
  type UnloadedSetting,
  type UnstatedSetting,
} from "#simulate/live/index.js";

/** What the reloads of a plan would do beyond the plan. */
export interface ReviewedReloads {
  /** One for each setting that the run would load. */
  readonly findings: readonly Finding[];
  readonly caveats: readonly Caveat[];
}

const NETIFD_FILE = "/etc/config/network";

/** Compares what a plan's reloads would load with the hosts' live state. Finds nothing for a plan that starts from files. */
export function reviewReloads(plan: PlanFile, { before, after, unloaded }: OpenedChange): ReviewedReloads {
  const remaining = new Set(unloaded.after.map(keyOf));
  const atRisk = unloaded.before.filter(buildReloadTest(plan, before));
  const kept = atRisk.filter((each) => remaining.has(keyOf(each)));
  return {
    findings: kept.map((each) => describeUnloaded(each, before)),
    caveats: [
      ...atRisk.filter((each) => !remaining.has(keyOf(each))).map(describeRollback),
      ...findRemovals(plan, before),
      ...findLeftOvers(plan, after),
    ],
  };
}

/** A proved step has the daemon keep what is in no file. A guarded step cannot, because its files may remove settings. */
function findRemovals(plan: PlanFile, before: Network): readonly Caveat[] {
  const reloading = guardedStepsOf(plan).filter(isReloading);
  return describeUnstated(
    new Set(reloading.map(({ host }) => hostId(host))),
    before,
    (host, settings) =>
      `The guarded step reloads the network of \`${host}\`, which may remove what is in no config file: ${settings}. To keep that, add it to the files in the same change.`,
  );
}

/** `plan --load` adds what the files have, and removes only what is in its way. */
function findLeftOvers(plan: PlanFile, after: Network): readonly Caveat[] {
  return describeUnstated(
    new Set(listLoadingHosts(plan)),
    after,
    (host, settings) => `\`${host}\` keeps what is in no config file, until its next boot: ${settings}.`,
  );
}

function describeUnstated(
  hosts: ReadonlySet<HostId>,
  { snapshot, booted }: Network,
  describe: (host: HostId, settings: string) => string,
): readonly Caveat[] {
  return [...hosts].flatMap((id) => {
    const live = snapshot.hosts.get(id);
    const files = booted?.hosts.get(id);
    const unstated = live === undefined || files === undefined ? [] : findUnstated(live, files);
    const texts = [...new Set(unstated.filter(isLostInReload).map(({ text }) => text))];
    return texts.length === 0 ? [] : [{ kind: "request", message: describe(id, fewQuoted(texts)) }];
  });
}

/**
 * Whether a host may lose a setting when its files are loaded. Single addresses are virtual ones, which their holder restores, and the
 * host itself restores routes that were added by hand. Tailscale restores its rules; wgengine/router, onIPRuleDeleted.
 */
export function isLostInReload(unstated: UnstatedSetting): boolean {
  const { live, booted } = unstated;
  const isConfigured = (name: LinkName | null): boolean =>
    booted.addresses.some(({ link, source }) => link === name && source !== null);
  switch (unstated.kind) {
    case "address":
      return (
        isConfigured(unstated.address.link) && unstated.address.length < familyOf(unstated.address.ip).bits
      );
    case "route":
      return (
        !live.hasGuessedProtocols && unstated.route.protocol === "static" && isConfigured(unstated.route.link)
      );
    case "rule":
      return ownerOfRule(unstated.rule, live) !== "VPN";
    case "mtu":
      return false;
  }
}

/** The hosts whose network daemon reads its files during the plan. */
export function listReloadedHosts(plan: PlanFile): ReadonlySet<string> {
  const changed = new Set(plan.phases.flatMap(({ steps }) => steps.map(({ host }) => host)));
  const proved = plan.files.filter(
    ({ host, dialect, at }) => changed.has(host) && (daemonsOf(dialect).length > 0 || at === NETIFD_FILE),
  );
  return new Set([...proved, ...guardedStepsOf(plan).filter(isReloading)].map(({ host }) => host));
}

function isReloading({ activations, files }: GuardedStep): boolean {
  // `uci` also activates the files of dnsmasq, which leaves the network alone.
  return (
    activations.some(({ tool }) => isNetworkTool(tool) && tool !== "uci") ||
    files.some(({ at }) => at === NETIFD_FILE)
  );
}

/** NixOS restarts networkd, if that is what it runs. */
function buildReloadTest(plan: PlanFile, before: Network): (setting: UnloadedSetting) => boolean {
  const reloaded = listReloadedHosts(plan);
  const written = new Set(plan.files.map(({ path }) => path));
  const rebuilt = new Set(plan.files.filter(({ dialect }) => dialect === "nixos").map(({ host }) => host));
  const runsNetworkd = (host: HostId): boolean =>
    before.configurations.get(host)?.steps.some(({ habitOf }) => habitOf === "systemd-networkd") === true;
  return ({ host, source }) => {
    if (!reloaded.has(host)) return rebuilt.has(host) && runsNetworkd(host);
    return source === null || written.has(source.file) || !isActiveProfile(before, host, source.file);
  };
}

/** A reload leaves an active profile of NetworkManager alone, but starts one whose interface is missing or unused. */
function isActiveProfile(
  { fleet, tree, snapshot, configurations }: Network,
  id: HostId,
  file: string,
): boolean {
  const live = snapshot.hosts.get(id);
  const entries = fleet?.hosts.find((host) => host.id === id)?.configuration ?? [];
  // A profile may have any name, so only its entry shows what it is.
  const entry = entries.find((each) => tree !== null && findOpenedFiles(tree, each).paths.has(file));
  if (live === undefined || entry === undefined || daemonsOf(entry.dialect)[0] !== "NetworkManager")
    return false;
  return (configurations.get(id)?.steps ?? []).every(
    ({ operation, source }) =>
      source?.file !== file || operation.kind !== "link-up" || isInUse(live, operation.link),
  );
}

function isInUse(host: Host, name: LinkName): boolean {
  const addresses = [...host.addresses, ...(host.ipv6?.addresses ?? [])];
  return (
    addresses.some(({ link, scope }) => link === name && scope === "global") ||
    host.links.some((link) => link.master === name || (link.name === name && link.master !== null))
  );
}

function keyOf({ host, setting }: UnloadedSetting): string {
  return `${host} ${setting}`;
}

function describeUnloaded(unloaded: UnloadedSetting, { placeOf }: Network): Finding {
  const { host, setting, source } = unloaded;
  return {
    rule: "configuration-not-in-force",
    objection: nameOfUnloaded(unloaded),
    severity: "error",
    message: `The config files of \`${host}\` set ${setting}, but that is not active.`,
    host,
    source: source && placeOf(source),
    evidence: [],
    wayOut: `If the snapshot is older than the line, plan again with \`--refresh\`, or run \`pointsman collect\` first. ${adviseOnUnloaded(unloaded)}`,
  };
}

function describeRollback({ host, setting }: UnloadedSetting): Caveat {
  const message = `The current config files of \`${host}\` set ${setting}, but that is not active. A rollback reloads those files, so it is active for a moment, until the host has undone it.`;
  return { kind: "way-back", message };
}
