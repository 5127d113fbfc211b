import { listNixosStatements } from "#formats/nixos/index.js";
import { type PinKind, type ScannedPlace, scanText } from "#formats/pins/index.js";
import type { FileStatement } from "#formats/reading/index.js";
import { originalTree } from "#formats/secrets/index.js";
import {
  attempt,
  type ConfigurationTree,
  cached,
  type FleetHost,
  groupBy,
  listRemoteServers,
  ok,
  type Source,
  tryRead,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Network, recordingTree } from "#simulate/boot/index.js";

/** The proof and the caveats for firewall rules cover these. */
const MODELLED =
  /^(?:networking\.(?:interfaces|defaultGateway6?|localCommands|firewall|nftables)|systemd\.network\.networks\..+\.(?:address|addresses|gateway|routes|routingPolicyRules|Address|Gateway))\b/;

/** The first match counts. Any other option is of the kind `other`. */
const KIND_OF_OPTION: readonly (readonly [RegExp, PinKind])[] = [
  [/^networking\.(?:hosts|extraHosts)\b/, "hosts"],
  [/^services\.(?:kea\b|dnsmasq\.settings\.dhcp-)|\.dhcpServer/, "dhcp"],
  [/^services\.nfs\.server\.exports\b/, "nfs-export"],
  [/^services\.postgresql\.authentication\b|\.(?:access-control|cacheNetworks|ignoreIP)\b/, "access"],
  [/^services\.(?:dnsmasq|unbound|bind|nsd|knot|coredns|blocky|adguardhome)\b/, "dns"],
  [/^(?:services\.resolved|networking\.resolvconf)\b/, "resolver"],
  [/^(?:fileSystems|systemd\.mounts|services\.autofs)\b/, "storage"],
  [/^services\.(?:frr|bird2?)\b/, "bgp-peer"],
  [/^services\.keepalived\b/, "keepalived"],
  [/^services\.ceph\b/, "ceph"],
  [/^services\.corosync\b/, "corosync"],
  [/^(?:networking\.timeServers|services\.(?:chrony|ntp|timesyncd)\.servers)\b/, "time"],
  [/\.knownHosts\b/, "known-hosts"],
  [/\.listenAddress(?:es)?\b/, "socket"],
];

/** These keep their own key, because a certificate needs the old address during the change. */
const CERTIFICATE_NAME = /\b(tls-san|extraSANs)[ =:]+[\w"'.:,-]+$/;

/** So do reservations, because no client asks for an address that its host has given up. */
const RESERVATION = /^services\.(?:dnsmasq|kea)\..*\.(dhcp-host|ip-address)\b/;

const SYNTAX = { comment: "(^|[ ;])#", keys: "", through: "" };

/**
 * Finds the addresses in the options of the NixOS hosts. It takes the merged values, so it sees computed addresses and no unused module.
 * An unreadable module has already been reported by its reader.
 */
export function scanModules({ fleet, configurations, tree: masked }: Network): readonly ScannedPlace[] {
  if (fleet === null || masked === null) return [];
  // Only addresses are kept, and one may be next to a secret.
  const tree = originalTree(masked);
  const locate = buildLocator(tree);
  // The hosts' own DNS servers are listed from the model.
  const servers = [...configurations.values()].flatMap(({ dns }) => listRemoteServers(dns));
  const listed = new Set(servers.map(({ ip, source }) => `${source.file}:${source.line} ${formatIp(ip)}`));
  const found = fleet.hosts
    .flatMap(({ configuration }) => configuration.filter(({ dialect }) => dialect === "nixos"))
    .flatMap(({ host, path }) => {
      const recording = recordingTree(tree);
      const read = attempt(() => ok(listNixosStatements({ ...recording, host }, path)));
      return withoutDisabled(read.ok ? read.value : [])
        .flatMap(scanOption)
        .filter(({ source, address }) => !listed.has(`${source.file}:${source.line} ${address}`))
        .map(({ source, address, ...option }) => {
          const { file, line } = locate(source, address, recording.opened);
          return { place: file, named: { ...option, line, addresses: [address] } };
        });
    });
  return [...groupBy(found, ({ place }) => place)].map(([place, all]) => ({
    place,
    lines: all.map(({ named }) => named),
  }));
}

/** The options that hand an interface to a program. The others define interfaces, or become firewall rules. */
const USES_LINKS =
  /^(?:services\.(?!udev)|systemd\.(?:services|sockets)|virtualisation|containers|networking\.(?:nat|wireguard|wg-quick))\b/;

/** Finds these interfaces in the options of one NixOS host. */
export function scanModulesForLinks(
  { configuration }: FleetHost,
  tree: ConfigurationTree,
  names: readonly string[],
): readonly ScannedPlace[] {
  return configuration
    .filter(({ dialect }) => dialect === "nixos")
    .flatMap(({ host, path }) =>
      withoutDisabled(tryRead(() => listNixosStatements({ ...tree, host }, path)) ?? []),
    )
    .filter(({ key, effect }) => effect !== "none" && USES_LINKS.test(key))
    .flatMap(({ key: option, value, source: { file, line } }) => {
      const links = scanText(`${option} ${value}`, SYNTAX, names).flatMap((naming) => naming.links);
      const key = option.split(".", 2).join(".");
      const named = { kind: kindOfOption(option), key, line, addresses: [], links };
      return links.length === 0 ? [] : { place: file, lines: [named] };
    });
}

function kindOfOption(option: string): PinKind {
  return KIND_OF_OPTION.find(([pattern]) => pattern.test(option))?.[1] ?? "other";
}

/** Leaves out the options beside and below an `enable` that is false. */
function withoutDisabled(statements: readonly FileStatement[]): readonly FileStatement[] {
  const off = new Set(
    statements.flatMap(({ key, value, scope }) => (value === "false" && scope === "" ? key : [])),
  );
  return statements.filter(
    ({ key }) => ![...key.matchAll(/\./g)].some(({ index }) => off.has(`${key.slice(0, index)}.enable`)),
  );
}

interface OptionAddress {
  readonly kind: PinKind;
  readonly key: string;
  readonly address: string;
  readonly source: Source;
}

function scanOption(statement: FileStatement): readonly OptionAddress[] {
  const { key: option, value, source, effect } = statement;
  if (effect === "none" || MODELLED.test(option)) return [];
  const kind = kindOfOption(option);
  // Deeper names are the user's, and may be secret. They may also be addresses, as in `networking.hosts`.
  const key =
    CERTIFICATE_NAME.exec(`${option} ${value}`)?.[1] ??
    RESERVATION.exec(option)?.[1] ??
    /^[\w-]*(?:\.[\w-]+)?/.exec(option)?.[0] ??
    "";
  return scanText(`${option}\n${value}`, SYNTAX)
    .flatMap(({ addresses }) => addresses)
    .map((address) => ({ kind, key, address, source }));
}

/**
 * The source of a text is where its first definition begins, but the address may be further down, or in another module. An address that
 * is computed keeps the source.
 */
function buildLocator(
  tree: ConfigurationTree,
): (source: Source, address: string, modules: Iterable<string>) => Source {
  const known = new Map<string, ReadonlyMap<string, readonly Source[]>>();
  const index = (file: string) =>
    groupBy(
      scanText(tree.read(file) ?? "", SYNTAX).flatMap(({ line, addresses }) =>
        addresses.map((address) => ({ file, line, column: 1, address })),
      ),
      ({ address }) => address,
    );
  return (source, address, modules) => {
    const uses = (file: string) => cached(known, file, () => index(file)).get(address) ?? [];
    return (
      uses(source.file).find(({ line }) => line >= source.line) ??
      [...modules].flatMap((file) => uses(file)[0] ?? [])[0] ??
      source
    );
  };
}
