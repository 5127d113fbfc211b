import { CONFIG_FORMATS } from "#formats/index.js";
import { type ScannedPlace, scanText } from "#formats/pins/index.js";
import { attempt, type BootStep, findMarkedOwners, groupBy, ok } from "#model/index.js";
import { filesOfEntry, type Network } from "#simulate/boot/index.js";

/** The keys for a tunnel's ends in ifupdown, netplan, networkd, NetworkManager and UCI. */
const END_OF_TUNNEL = /remote|local|endpoint|peeraddr|svcnodeip/i;

const SYNTAX = { comment: "(^|[ ;])#", keys: "", through: "" };

/**
 * Finds the ends of the tunnels in the hosts' network files. The proof does not follow these tunnels. `scanModules` covers NixOS. Those
 * that Proxmox SDN generates are given at their source.
 */
export function scanTunnels({ fleet, tree, configurations }: Network): readonly ScannedPlace[] {
  if (fleet === null || tree === null) return [];
  const found = fleet.hosts
    .filter(({ id }) => configurations.get(id)?.steps.some(makesTunnel))
    .flatMap(({ configuration }) => configuration)
    .flatMap((entry) => {
      const { dialect } = entry;
      if (dialect === "nixos" || dialect === "k3s") return [];
      const parse = (file: string) => CONFIG_FORMATS[dialect].statements(tree.read(file) ?? "", file);
      const read = attempt(() => ok(filesOfEntry(tree, entry).flatMap(parse)));
      return read.ok ? read.value.filter(({ key }) => END_OF_TUNNEL.test(key)) : [];
    });
  return [...groupBy(found, ({ source }) => source.file)].flatMap(([file, statements]) => {
    const isOfSdn = findMarkedOwners(file, tree.read(file) ?? "").includes("proxmox-sdn");
    return statements.map(({ key, value, source: { line } }) => ({
      place: isOfSdn ? `/etc/pve/sdn/${key.includes("local") ? "controllers" : "zones"}.cfg` : file,
      lines: scanText(value, SYNTAX).map(({ addresses }) => ({
        kind: "other" as const,
        ...(isOfSdn ? { key: "peers" } : { key, line }),
        addresses: [...addresses],
      })),
    }));
  });
}

function makesTunnel({ operation }: BootStep): boolean {
  return operation.kind === "link-add" && ["other", "vxlan"].includes(operation.link.type.kind);
}
