import { CONFIG_FORMATS } from "#formats/index.js";
import { matchesGlob } from "#formats/reading/index.js";
import { readUnsupported } from "#formats/unsupported/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  hostId,
  type KnownPort,
  linkName,
  mergeConfigurations,
} from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import type { HostCandidate } from "./candidate.js";
import { findLegs, findUsedNics, isLinkName, type StatedLeg } from "./legs.js";

/** A candidate with what its files say. */
export interface ReadCandidate extends HostCandidate {
  readonly configuration: HostConfiguration;
  readonly legs: readonly StatedLeg[];
  /** NICs that the files use without naming them. */
  readonly unnamed: readonly KnownPort[];
}

const USUAL_NAMES = ["eth0", "eth1", "eth2", "eth3", "enp1s0", "enp2s0", "ens3", "eno1", "wlan0"];

/** Reads a candidate's files. A NIC that they find by MAC address, driver or pattern gets a name that fits. */
export function readCandidate(tree: ConfigurationTree, candidate: HostCandidate): ReadCandidate {
  const { name, os, entries } = candidate;
  const etc = /^(?:.*?\/)??etc(?=\/)/.exec(candidate.path)?.[0];
  const unsupported = etc === undefined || os === "nixos" ? [] : readUnsupported(tree, etc);
  const read = (ports: readonly KnownPort[]): HostConfiguration => {
    const host = { id: hostId(name), os, versions: {}, ports, entries };
    return mergeConfigurations([
      ...entries.map(({ dialect, path }) => CONFIG_FORMATS[dialect].read({ ...tree, host }, path)),
      { ...emptyConfiguration(), issues: unsupported },
    ]);
  };
  const bare = read([]);
  const radios = findRadios(bare);
  const first = radios.length === 0 ? bare : read(radios);
  const legs = findLegs(first, os === "openwrt");
  const labels = new Map(
    first.issues.flatMap(({ code, about: [label, id] = [] }) =>
      code.endsWith("/unknown-link-name") && label !== undefined ? [[label, id] as const] : [],
    ),
  );
  const named = [...new Set([...legs.flatMap(({ nics }) => nics), ...findUsedNics(first).flat()])].filter(
    (nic) => !labels.has(nic),
  );
  // A pattern that only turns DHCP on is a default for NICs that the host may not have.
  const needed = legs.filter(
    ({ addresses, link }) => addresses.length > 0 || !labels.has(link) || parseMac(link) !== null,
  );
  const used = new Set<string>((needed.length > 0 ? needed : legs.slice(0, 1)).flatMap(({ nics }) => nics));
  const unnamed: KnownPort[] = [];
  for (const [label, id] of labels)
    if (used.has(label) || parseMac(label) !== null || (label === "*" && legs.length <= radios.length))
      unnamed.push(portFor(label, id, [...named, ...unnamed.map((port) => port.name)]));
  const unread = unsupported.flatMap(({ about = [] }) => about.filter(isLinkName).map(linkName));
  // NixOS runs DHCP on whatever NIC it has, and so does dhcpcd.
  if ((os === "nixos" || unsupported.length > 0) && unnamed.length + named.length + unread.length === 0)
    unnamed.push(portFor("*", undefined, []));

  const configuration =
    unnamed.length + labels.size === 0
      ? first
      : read([...named.map((nic) => ({ name: nic, mac: null, driver: null })), ...unnamed]);
  const found = findLegs(configuration, os === "openwrt").filter(({ ports }) => ports.every(isLinkName));
  // Without a port, a host whose addresses were not read would count as unplugged.
  const idle = [...unnamed.map((port) => port.name), ...unread, ...(os === "nixos" ? named : [])]
    .slice(0, 1)
    .map((link) => ({ link, tag: null, ports: [link], nics: [link], addresses: [], routes: [] }));
  const isWired = found.some(({ nics }) => nics.length > 0);
  return { ...candidate, configuration, legs: isWired ? found : [...found, ...idle], unnamed };
}

/**
 * The Wi-Fi NICs that NetworkManager's profiles need. Such a profile is ignored without its NIC, and often is left over from the
 * installation. So it counts if it has a static address, or if the host has nothing else.
 */
function findRadios({ issues, steps, dynamicLinks }: HostConfiguration): readonly KnownPort[] {
  const hasOthers =
    steps.length + dynamicLinks.length > 0 || issues.some(({ code }) => code.endsWith("/unknown-link-name"));
  const names = issues.flatMap(({ code, about: [name = "", method] = [] }) =>
    code === "networkmanager/no-device" && isLinkName(name) && (method === "manual" || !hasOthers)
      ? name
      : [],
  );
  return [...new Set(names)].map((name) => ({ name: linkName(name), mac: null, driver: null }));
}

/** `label` is how the reader describes the match, and `id` what the file calls the definition. */
function portFor(label: string, id: string | undefined, taken: readonly string[]): KnownPort {
  const mac = parseMac(label);
  const isGlob = /^[^=!]*[*?[]/.test(label);
  const isDriver = label.startsWith("Driver=") || (id !== undefined && mac === null && !isGlob);
  const sample = label.replaceAll(/\[(\w)[^\]]*\]/g, "$1").replaceAll(/[*?]/g, "0");
  const spare = `nic${taken.length}`;
  const name = [id ?? "", ...(label === "Type=wlan" ? ["wlan0"] : USUAL_NAMES), sample].find(
    (one) => isLinkName(one) && !taken.includes(one) && (!isGlob || matchesGlob(label, one)),
  );
  return { name: linkName(name ?? spare), mac, driver: isDriver ? sample.replace("Driver=", "") : null };
}
