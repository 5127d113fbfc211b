import { type Activation, NODE_PROGRAM_PATTERN, type OperatingSystem } from "#model/index.js";
import type { ActivatedFile } from "./activated-file.js";
import { firewalld, nftables, ufw } from "./firewalls.js";
import { ifupdown } from "./ifupdown.js";
import { HOSTS_FILE } from "./names.js";
import { NETWORKMANAGER_SETTINGS, netplan, networkd, profiles } from "./networks.js";
import { FW4, UCI_DHCP, UCI_NETWORK } from "./openwrt.js";
import { CHRONY, EXPORTFS, HAPROXY, UNBOUND } from "./servers.js";
import { keepalived, kubernetes, RESOLVER_FILES, resolved, wgQuick } from "./services.js";
import { busyboxSysctl, findBadLines, SYSCTL_FILES, systemdSysctl } from "./sysctl.js";
import { findIgnoredOptions } from "./virtual-links.js";

interface ChangedHost {
  readonly os: OperatingSystem;
  readonly files: readonly ActivatedFile[];
  /** Its unit of k3s, if that has none of the usual names. */
  readonly unit?: string | undefined;
}

interface FoundActivations {
  readonly activations: readonly Activation[];
  /** Why the activations would not put the files into effect, one sentence each. */
  readonly problems: readonly string[];
  /** The files that no known tool reads. */
  readonly unknownPaths: readonly string[];
}

/** The activations for the changed files of one host, in the order in which they must run. */
export function findActivations({ os, files, unit }: ChangedHost): FoundActivations {
  const tools = (TOOLS_OF[os] ?? SYSTEMD_TOOLS).map((tool) =>
    tool === KUBERNETES && unit !== undefined ? buildKubernetes(unit) : tool,
  );
  return {
    activations: tools.flatMap(([paths, build]) => {
      const own = files.filter(({ at }) => paths.test(at));
      return own.length === 0 ? [] : build(own);
    }),
    problems: tools.flatMap(([paths, , find]) => find?.(files.filter(({ at }) => paths.test(at))) ?? []),
    unknownPaths: files.map(({ at }) => at).filter((at) => !tools.some(([paths]) => paths.test(at))),
  };
}

/** Whether the file at a path can set the interfaces, addresses or routes of a host or its node. */
export function configuresNetwork(at: string): boolean {
  const tools = [...NETWORK_TOOLS, OPENWRT_NETWORK, KUBERNETES];
  // Any of these may be the unit that runs the node.
  const usual = at.replace(/\/k3s-[\w-]+/, "/k3s");
  return (
    tools.some(([paths]) => paths.test(at) || paths.test(usual)) &&
    !/\/rancher\/[^/]+\/registries\.ya?ml$/.test(at)
  );
}

type Tool = readonly [
  paths: RegExp,
  build: (files: readonly ActivatedFile[]) => Activation | readonly Activation[],
  findProblems?: (files: readonly ActivatedFile[]) => readonly string[],
];

function buildKubernetes(renamed?: string): Tool {
  const units = [`${NODE_PROGRAM_PATTERN}(-agent|-server)?`, ...(renamed ? [RegExp.escape(renamed)] : [])];
  const paths = new RegExp(
    String.raw`^/etc/(rancher/${NODE_PROGRAM_PATTERN}/(config|registries|config\.yaml\.d/[^/]+)\.ya?ml|(default|sysconfig|systemd/system)/(${units.join("|")})(\.service(\.env|\.d/[^/]+\.conf)?)?)$`,
  );
  return [paths, (files) => kubernetes(files, renamed)];
}

const KUBERNETES = buildKubernetes();

const OPENWRT_NETWORK: Tool = [/^\/etc\/config\/network$/, () => UCI_NETWORK];

const NETWORK_TOOLS: readonly Tool[] = [
  [/^\/etc\/netplan\/[^/]+\.yaml$/, netplan, findIgnoredOptions],
  [
    /^\/etc\/systemd\/(network\/[^/]+\.(network|netdev)|networkd\.conf)(\.d\/[^/]+\.conf)?$/,
    networkd,
    findIgnoredOptions,
  ],
  [/^\/etc\/NetworkManager\/(NetworkManager|conf\.d\/[^/]+)\.conf$/, () => NETWORKMANAGER_SETTINGS],
  [/^\/etc\/NetworkManager\/system-connections\/[^/]+$/, profiles],
  [/^\/etc\/network\/interfaces(\.d\/[^/]+)?$/, ifupdown],
];

/** Interfaces come first, because sysctls and rules name them. Services come last, because they need all the rest. */
const SYSTEMD_TOOLS: readonly Tool[] = [
  ...NETWORK_TOOLS,
  [/^\/etc\/systemd\/resolved\.conf(\.d\/[^/]+\.conf)?$/, resolved],
  [/^\/etc\/resolv\.conf$/, () => RESOLVER_FILES],
  [/^\/etc\/hosts$/, () => HOSTS_FILE],
  [/^\/etc\/wireguard\/\w[\w.-]{0,14}\.conf$/, (files) => files.map(wgQuick)],
  [SYSCTL_FILES, systemdSysctl, findBadLines],
  [/^\/etc\/((sysconfig\/)?nftables\.conf|nftables(\.d)?\/.+)$/, nftables],
  [
    /^\/etc\/(default\/ufw|ufw\/((ufw|sysctl)\.conf|(before|after|user)6?\.rules|(before|after)\.init))$/,
    ufw,
  ],
  [/^\/etc\/firewalld\/(firewalld\.conf|.+\.xml)$/, firewalld],
  [/^\/etc\/unbound\/((unbound\.conf|conf|local)\.d\/[^/]+|unbound)\.conf$/, () => UNBOUND],
  [
    /^\/etc\/(chrony\.conf|chrony\/(chrony\.conf|conf\.d\/[^/]+\.conf|sources\.d\/[^/]+\.sources))$/,
    () => CHRONY,
  ],
  [/^\/etc\/exports(\.d\/[^/]+\.exports)?$/, () => EXPORTFS],
  [/^\/etc\/haproxy\/haproxy\.cfg$/, () => HAPROXY],
  [/^\/etc\/keepalived\/.+$/, keepalived],
  KUBERNETES,
];

const TOOLS_OF: Partial<Record<OperatingSystem, readonly Tool[]>> = {
  // Its other files come from the store.
  nixos: [KUBERNETES],
  openwrt: [
    OPENWRT_NETWORK,
    [SYSCTL_FILES, busyboxSysctl, findBadLines],
    [/^\/etc\/(config\/firewall|nftables\.d\/[^/]+\.nft)$/, () => FW4],
    [/^\/etc\/(config\/dhcp|hosts)$/, () => UCI_DHCP],
  ],
};
