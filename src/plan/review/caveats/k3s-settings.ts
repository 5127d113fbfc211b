import {
  cached,
  type Fleet,
  type Host,
  type HostId,
  holdsIp,
  isSameList,
  type K3sConfiguration,
  k3sUnitOf,
  parseServerUrl,
  roleOf,
  settingKind,
  viewOf,
} from "#model/index.js";
import { familyOf, formatIp, type Ip, parseIp } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { type Network, nodeAddressesIn } from "#simulate/boot/index.js";
import { findChangedSettings, type SettingChange, STOPPED } from "./k3s-differences.js";
import { caveat } from "./messages.js";

interface Effect {
  readonly isKnown: boolean;
  readonly text: string;
}

/** k3s flags that differ between the two sides. They never reach the kernel, and k3s reads them only at startup. */
export function findSettingCaveats(
  before: Network,
  after: Network,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  const found = new Map<string, { change: SettingChange; unit: string; hosts: HostId[] }>();
  for (const change of findUncovered({ before, after }, restarted)) {
    const { host, text } = change;
    const k3s = after.configurations.get(host)?.k3s ?? null;
    const unit = after.snapshot.hosts.get(host)?.owners?.service ?? unitOf(after.fleet, host, k3s);
    cached(found, `${text} ${unit}`, () => ({ change, unit, hosts: [] })).hosts.push(host);
  }
  return [...found.values()].map(({ hosts, change, unit }) => {
    if (change.flag === STOPPED) return caveat.k3sStops(hosts);
    const [restart, what] = [`\`systemctl restart ${unit}\``, effectOf(change, after)];
    return what.isKnown
      ? caveat.harmless(hosts, change.text, restart, what.text)
      : caveat.setting(hosts, change.text, restart, what.text);
  });
}

/**
 * The names of the changed settings that the proof does not cover. Excludes a setting that only follows hosts to their new addresses,
 * if the plan restarts its node.
 */
export function findUnprovedSettings(ends: NetworkEnds, restarted: ReadonlySet<HostId>): readonly string[] {
  const unproved = findUncovered(ends, restarted).filter(
    ({ host, isModelled, followsHosts }) =>
      !isModelled && !(followsHosts && restarted.has(host)) && ends.before.configurations.get(host)?.k3s,
  );
  return [...new Set(unproved.map(({ name }) => name))];
}

/** The changed settings that no proved step puts into effect. */
export function findUncovered(
  { before, after }: NetworkEnds,
  restarted: ReadonlySet<HostId>,
): readonly SettingChange[] {
  const isCovered = ({ host, flag, to }: SettingChange): boolean =>
    (flag === "node-ip" && !isSameList(nodeAddressesIn(before, host), nodeAddressesIn(after, host))) ||
    isCarriedOut(flag, to, after.snapshot.hosts.get(host)) ||
    (restarted.has(host) && followsAddresses({ host, flag, value: to }, after));
  return findChangedSettings(before, after).filter(
    (change) => change.changesFamilies || !isCovered(change) || hasOtherPort(change),
  );
}

/** Whether `--server` gets a port other than its old one or that of k3s. Nothing is known to listen there. */
function hasOtherPort({ flag, from, to }: SettingChange): boolean {
  const [old, young] = [from, to].map((url) => parseServerUrl(url)?.port);
  return flag === "server" && typeof young === "number" && young !== old && ![6443, 9345].includes(young);
}

/** The plan includes the restarts for it. The host name in a URL is not resolved. */
function isCarriedOut(flag: string, value: string | undefined, host: Host | undefined): boolean {
  const setting = host?.owners?.settings;
  if (setting === undefined || !settingKind(setting).flags.includes(flag)) return false;
  return flag !== "server" || addressIn(value ?? "") !== null;
}

/** Whether a flag only gives the target address (or its interface) of the host itself, of a server in its cluster, or of a virtual IP that moves. */
function followsAddresses(
  { host, flag, value }: { readonly host: HostId; readonly flag: string; readonly value: string | undefined },
  after: Network,
): boolean {
  if (flag === "tls-san" || flag === "node-ip") return true;
  if (flag === "flannel-iface") {
    const node = after.snapshot.hosts.get(host);
    return nodeAddressesIn(after, host).some(
      (own) =>
        node && viewOf(node, familyOf(own)).addresses.some(({ link, ip }) => link === value && ip === own),
    );
  }
  const address = addressIn(value ?? "");
  if (address === null) return false;
  if (flag === "advertise-address") return nodeAddressesIn(after, host).includes(address);
  const cluster = after.fleet?.clusters.find((each) => roleOf(each, host) !== null);
  if (flag !== "server" || cluster === undefined) return false;
  const isMovedVip = cluster.oldVip !== undefined && cluster.vip === address;
  return (
    isMovedVip || cluster.servers.some((server) => nodeAddressesIn(after, server.host).includes(address))
  );
}

function addressIn(url: string): Ip | null {
  return parseIp(url) ?? parseServerUrl(url)?.ip ?? null;
}

function unitOf(fleet: Fleet | null, host: HostId, k3s: K3sConfiguration | null): string {
  const isListed = fleet?.clusters.some(({ agents }) => agents.some((agent) => agent.host === host)) ?? false;
  const role = isListed || k3s?.role === "agent" ? "agent" : "server";
  return k3sUnitOf(role, fleet?.hosts.find(({ id }) => id === host)?.os);
}

/** The network that results from these flags is part of the target, as flannel sets it up when k3s starts. */
const MODELLED_FLAGS: ReadonlySet<string> = new Set(["flannel-backend", "flannel-iface", "cluster-cidr"]);

function effectOf({ flag, to: value, changesFamilies }: SettingChange, after: Network): Effect {
  if (changesFamilies) return { isKnown: false, text: "unknown" };
  if (flag === "tls-san") return { isKnown: true, text: "Only the names in the certificate change" };
  if (flag === "node-ip") return { isKnown: true, text: "The node keeps its address" };
  if (MODELLED_FLAGS.has(flag))
    return { isKnown: false, text: "checked only for the network, not for the cluster" };
  const stranger = flag === "server" && value !== undefined ? unownedEndpoint(value, after) : null;
  return {
    isKnown: false,
    text: stranger === null ? "unknown" : `unknown: no host in the fleet has \`${stranger}\``,
  };
}

/** The address of a URL that no host has and no cluster has as its VIP. */
function unownedEndpoint(url: string, { snapshot, fleet }: Network): string | null {
  const address = addressIn(url);
  if (address === null || fleet?.clusters.some(({ vip }) => vip === address)) return null;
  const isOwned = [...snapshot.hosts.values()].some((host) => holdsIp(host, address));
  return isOwned ? null : formatIp(address);
}
