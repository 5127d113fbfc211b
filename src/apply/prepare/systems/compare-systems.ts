import type { SystemParts } from "./read-system.js";

/** Another k3s, kernel or systemd. */
export interface CoreDifference {
  readonly part: string;
  /** As the store names them, such as `k3s-1.31.4+k3s1`. They are equal for another build of one version. Null: there is none. */
  readonly from: string | null;
  readonly to: string | null;
}

/** How a new system differs from the running one, apart from what a network change is expected to touch. */
export interface SystemDifferences {
  readonly core: readonly CoreDifference[];
  /** Each with the versions that go and come. */
  readonly packages: readonly { readonly name: string; readonly from: string; readonly to: string }[];
  readonly units: readonly string[];
  readonly files: readonly string[];
}

/** What NixOS generates from the settings that a proved plan can change. */
const OF_NETWORK =
  /(?:^|\/)(?:network-|.*-netdev\.service|systemd-(?:networkd|sysctl|udevd)|dhcpcd|k3s\.service|rke2-)|^(?:systemd\/network|sysctl\.d|rancher|iproute2|udev)\b/;

/** What it generates from those that only a guarded step activates. */
const OF_GUARDED =
  /(?:^|\/)(?:firewall|nftables|resolv|systemd-resolved|systemd\/resolved|nscd|hosts$|wireguard-|wg-quick-|keepalived|dnsmasq)/;

/** Files that change with the revision of the flake, or only follow the packages. */
const OF_ANY_BUILD = /^(?:os-release|lsb-release|issue|nix\/registry\.json|dbus-1|(?:dbus|polkit)\.service)/;

/** Compares two systems. Packages count by their versions, so that a rebuilt library is not listed a hundred times. */
export function compareSystems(
  running: SystemParts,
  next: SystemParts,
  isGuarded: boolean,
): SystemDifferences {
  const expected = [OF_NETWORK, OF_ANY_BUILD, ...(isGuarded ? [OF_GUARDED] : [])];
  const isOther = (name: string): boolean => !expected.some((pattern) => pattern.test(name));
  const [old, young] = [versionsOf(running), versionsOf(next)];
  return {
    core: listChanged(running.core, next.core).map((part) => ({
      part,
      from: nameOf(part, running.core.get(part)),
      to: nameOf(part, next.core.get(part)),
    })),
    packages: listChanged(old, young).map((name) => ({
      name,
      from: old.get(name) ?? "",
      to: young.get(name) ?? "",
    })),
    units: [...new Set(listChanged(running.units, next.units).filter(isOther).map(unitOf))],
    files: listChanged(running.files, next.files).filter(isOther),
  };
}

function listChanged(
  old: ReadonlyMap<string, string>,
  young: ReadonlyMap<string, string>,
): readonly string[] {
  return [...new Set([...old.keys(), ...young.keys()])]
    .filter((key) => old.get(key) !== young.get(key))
    .sort();
}

/** A name that needs no quotes in a shell. */
function nameOf(part: string, value: string | undefined): string | null {
  if (value === undefined) return null;
  const name = /^\/nix\/store\/[0-9a-z]{32}-([^/]+)/.exec(value)?.[1] ?? `${part}-${value}`;
  return name.replaceAll(/[^A-Za-z0-9+._]+/g, "-");
}

/** Nix takes what follows the first dash before a digit for the version (libstore, names.cc). Generated files have none. */
function versionsOf({ packages }: SystemParts): ReadonlyMap<string, string> {
  const versions = new Map<string, Set<string>>();
  for (const full of packages.keys()) {
    const [, name, version] = /^(.+?)-(\d+\.[^-]*)/.exec(full) ?? [];
    if (
      name === undefined ||
      version === undefined ||
      /^(?:nixos-|unit-)|\.(?:network|netdev|link)$/.test(full)
    )
      continue;
    versions.set(name, (versions.get(name) ?? new Set()).add(version));
  }
  return new Map([...versions].map(([name, all]) => [name, [...all].sort().join(", ")]));
}

/** A drop-in belongs to the unit that its directory names, and a link in `.wants` to the unit that it names itself. */
function unitOf(path: string): string {
  return path.replace(/\.d\/.*/, "").replace(/.*\//, "");
}
