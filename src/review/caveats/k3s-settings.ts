import { type Network, nodeAddressOf } from "#derive/index.js";
import { formatIPv4, formatPrefix, type IPv4, parseIPv4 } from "#ip/index.js";
import { type Fleet, type Host, type HostId, type K3sConfiguration, roleOf } from "#model/index.js";
import type { Caveat } from "#plan-file/index.js";
import { caveat } from "./messages.js";

/** One flag of k3s that the two sides have differently, on all hosts that change it alike. */
interface Difference {
  readonly flag: string;
  /** What becomes of the flag, ready for a sentence. */
  readonly change: string;
  readonly unit: string;
  readonly what: Effect;
  readonly hosts: HostId[];
}

interface Effect {
  readonly isKnown: boolean;
  readonly text: string;
}

/** Flags of k3s that differ between the sides: the kernel is told nothing of them, and k3s reads them only when it starts. */
export function findSettingCaveats(
  before: Network,
  after: Network,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  const found = new Map<string, Difference>();
  for (const [host, { k3s }] of after.configurations) {
    const old = flagsOf(before.configurations.get(host)?.k3s ?? null);
    const young = flagsOf(k3s);
    const isCovered = (flag: string): boolean =>
      (flag === "node-ip" && nodeAddressOf(before, host) !== nodeAddressOf(after, host)) ||
      isCarriedOut(flag, young.get(flag), after.snapshot.hosts.get(host)) ||
      (restarted.has(host) && followsAddresses({ host, flag, value: young.get(flag) }, after));
    for (const flag of new Set([...old.keys(), ...young.keys()])) {
      const change = describeChange(flag, old.get(flag), young.get(flag));
      if (change === null || (isCovered(flag) && !hasOtherPort(flag, old, young))) continue;
      const unit = after.snapshot.hosts.get(host)?.owners?.service ?? unitOf(after.fleet, host, k3s);
      const known = found.get(`${change} ${unit}`);
      if (known !== undefined) known.hosts.push(host);
      else
        found.set(`${change} ${unit}`, {
          flag,
          change,
          unit,
          what: effectOf(flag, young.get(flag), after),
          hosts: [host],
        });
    }
  }
  return [...found.values()].map(({ hosts, change, unit, what }) => {
    const restart = `\`systemctl restart ${unit}\``;
    return what.isKnown
      ? caveat.harmless(hosts, change, restart, what.text)
      : caveat.setting(hosts, change, restart, what.text);
  });
}

/** Whether `--server` gets a port that is neither its old one nor that of k3s: nobody has said that something listens there. */
function hasOtherPort(flag: string, ...sides: readonly ReadonlyMap<string, string>[]): boolean {
  const [old, young] = sides.map((flags) => /:(\d+)\/?$/.exec(flags.get(flag) ?? "")?.[1]);
  return flag === "server" && young !== undefined && young !== old && !["6443", "9345"].includes(young);
}

/** The plan has the restarts for it. Where the name in a URL leads nobody has looked. */
function isCarriedOut(flag: string, value: string | undefined, host: Host | undefined): boolean {
  const kind = host?.owners?.settings?.kind;
  if (kind === "backend") return flag === "flannel-backend";
  return (
    kind === "endpoint" && (flag === "tls-san" || (flag === "server" && addressIn(value ?? "") !== null))
  );
}

/** Whether a flag says no more than where the host itself, or a server of its cluster, is in the target. */
function followsAddresses(
  { host, flag, value }: { readonly host: HostId; readonly flag: string; readonly value: string | undefined },
  after: Network,
): boolean {
  if (flag === "tls-san" || flag === "node-ip") return true;
  const address = addressIn(value ?? "");
  if (address === null) return false;
  if (flag === "advertise-address") return address === nodeAddressOf(after, host);
  const cluster = after.fleet?.clusters.find((each) => roleOf(each, host) !== null);
  return (
    flag === "server" &&
    cluster?.servers.some((server) => nodeAddressOf(after, server.host) === address) === true
  );
}

function addressIn(url: string): IPv4 | null {
  return parseIPv4(/^(?:https?:\/\/)?([\d.]+)(?=[:/]|$)/.exec(url)?.[1] ?? "");
}

/** Each flag with its value as text; a flag that is not set is missing. */
function flagsOf(k3s: K3sConfiguration | null): ReadonlyMap<string, string> {
  if (k3s === null) return new Map();
  const { nodeIp, flannelBackend, flannelLink, podCidr, serviceCidr, server, tlsSans, isClusterInit } = k3s;
  const values: readonly (readonly [string, string | null])[] = [
    ["node-ip", nodeIp === null ? null : formatIPv4(nodeIp)],
    ["flannel-backend", flannelBackend],
    ["flannel-iface", flannelLink],
    ["cluster-cidr", podCidr === null ? null : formatPrefix(podCidr)],
    ["service-cidr", serviceCidr === null ? null : formatPrefix(serviceCidr)],
    ["server", server],
    ["tls-san", tlsSans.length === 0 ? null : [...tlsSans].sort().join(",")],
    ["cluster-init", isClusterInit ? "true" : null],
  ];
  const flags = new Map(values.flatMap(([flag, value]) => (value === null ? [] : [[flag, value] as const])));
  for (const { key, value } of k3s.otherSettings ?? [])
    flags.set(key, flags.has(key) ? `${flags.get(key)},${value}` : value);
  return flags;
}

/** Their values may hold a password: `postgres://user:secret@host`. */
const SECRET_FLAGS: ReadonlySet<string> = new Set(["datastore-endpoint"]);

function describeChange(flag: string, old: string | undefined, young: string | undefined): string | null {
  if (old === young) return null;
  const name = `\`--${flag}\``;
  if (SECRET_FLAGS.has(flag)) return `${name} changes`;
  if (old === undefined) return `${name} becomes \`${young}\``;
  if (young === undefined) return `${name} goes (it is \`${old}\`)`;
  return `${name} changes from \`${old}\` to \`${young}\``;
}

/** NixOS has one unit for both roles (nixos/modules/services/cluster/k3s); elsewhere the installer names that of an agent `k3s-agent`. */
function unitOf(fleet: Fleet | null, host: HostId, k3s: K3sConfiguration | null): string {
  const isListed = fleet?.clusters.some(({ agents }) => agents.some((agent) => agent.host === host)) ?? false;
  const isNixos = fleet?.hosts.find(({ id }) => id === host)?.os === "nixos";
  return (isListed || k3s?.role === "agent") && !isNixos ? "k3s-agent" : "k3s";
}

/** The network that these give is part of the target, as flannel lays it when k3s starts. */
const MODELLED_FLAGS: ReadonlySet<string> = new Set(["flannel-backend", "flannel-iface", "cluster-cidr"]);

function effectOf(flag: string, value: string | undefined, after: Network): Effect {
  if (flag === "tls-san")
    return { isKnown: true, text: "its certificate has other names then, and no packet goes another way" };
  if (flag === "node-ip") return { isKnown: true, text: "the node keeps its address" };
  if (MODELLED_FLAGS.has(flag))
    return { isKnown: false, text: "judged for the network alone, not for the cluster" };
  const stranger = flag === "server" && value !== undefined ? unownedEndpoint(value, after) : null;
  return {
    isKnown: false,
    text: stranger === null ? "unknown" : `unknown; no host of the fleet has \`${stranger}\``,
  };
}

/** The address of a URL that no host has and no cluster has as its VIP. */
function unownedEndpoint(url: string, { snapshot, fleet }: Network): string | null {
  const address = addressIn(url);
  if (address === null || fleet?.clusters.some(({ vip }) => vip === address)) return null;
  const isOwned = [...snapshot.hosts.values()].some((host) =>
    host.addresses.some(({ ip }) => ip === address),
  );
  return isOwned ? null : formatIPv4(address);
}
