import { originalTree } from "#formats/secrets/index.js";
import { type ConfigurationTree, etcOf, type FleetHost, isPlainPath, placeOnHost } from "#model/index.js";
import { findOpenedFiles } from "#simulate/boot/index.js";
import { refuseFile } from "./refusals.js";

/** A config file of dnsmasq: its path in the config directory, and on its host. */
export interface DnsmasqFile {
  readonly path: string;
  readonly at: string;
  readonly text: string;
}

/** The files of a host's `dnsmasq` entries that a guarded step can write. OpenWrt and NixOS generate theirs. */
export function listDnsmasqFiles(host: FleetHost, tree: ConfigurationTree): readonly DnsmasqFile[] {
  const entries = host.configuration.filter(({ dialect }) => dialect === "dnsmasq");
  if (entries.length === 0 || etcOf(host) === null || host.os === "openwrt") return [];
  const { read } = originalTree(tree);
  return entries.flatMap((entry) =>
    [...findOpenedFiles(tree, entry).paths].flatMap((path) => {
      const at = placeOnHost(host, entry, { path, isFolder: read(entry.path) === null }) ?? usualPlace(path);
      const text = read(path);
      if (at === null || text === null || !isPlainPath(at)) return [];
      return refuseFile(host, { at, path, text, hasCommand: true }) === null ? { path, at, text } : [];
    }),
  );
}

function usualPlace(path: string): string | null {
  const [, inEtc] = /(?:^|\/)(dnsmasq\.conf|dnsmasq\.d\/[^/]+)$/.exec(path) ?? [];
  return inEtc === undefined ? null : `/etc/${inEtc}`;
}
