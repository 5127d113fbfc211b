import { parseDnsmasqStatements, readDnsmasq } from "#formats/dnsmasq/index.js";
import { type ConfigurationEditor, type LinkWriter, refuseEdits } from "#formats/editing/index.js";
import {
  editIfupdown,
  parseInterfacesStatements,
  readIfupdown,
  writeInterfacesLinks,
} from "#formats/ifupdown/index.js";
import { editK3s, readK3s } from "#formats/k3s/index.js";
import { readSavedRules } from "#formats/netfilter/index.js";
import {
  editNetplan,
  parseNetplanStatements,
  readNetplan,
  writeNetplanLinks,
} from "#formats/netplan/index.js";
import {
  editNetworkd,
  parseNetworkdStatements,
  readNetworkd,
  writeNetworkdLinks,
} from "#formats/networkd/index.js";
import {
  editNetworkManager,
  parseKeyfileStatements,
  readNetworkManager,
  writeKeyfileLinks,
} from "#formats/networkmanager/index.js";
import { editNixos, readNixos, writeNixosLinks } from "#formats/nixos/index.js";
import { parseFirewallStatements, readProxmox } from "#formats/proxmox/index.js";
import { parseLineStatements, type StatementParser } from "#formats/reading/index.js";
import { editRouteros, parseExportStatements, readRouteros } from "#formats/routeros/index.js";
import { parseRoutingStatements, readRouting } from "#formats/routing/index.js";
import { editSysctls, parseSysctlStatements, readSysctlFiles } from "#formats/sysctl/index.js";
import { editUci, parseUciStatements, readUci, writeUciLinks } from "#formats/uci/index.js";
import type { ConfigFormat, ConfigurationTree, HostConfiguration } from "#model/index.js";

/** Reads one config file or directory of a host and returns its effect on a cold boot; never throws. */
export type ConfigurationReader = (tree: ConfigurationTree, path: string) => HostConfiguration;

/** The reader for each config format that the fleet file can name. */
export const CONFIG_FORMATS: Readonly<Record<ConfigFormat, ConfigurationReader>> = {
  nixos: readNixos,
  ifupdown: readIfupdown,
  uci: readUci,
  netplan: readNetplan,
  networkd: readNetworkd,
  networkmanager: readNetworkManager,
  k3s: readK3s,
  proxmox: readProxmox,
  routeros: readRouteros,
  dnsmasq: readDnsmasq,
  routing: readRouting,
  netfilter: readSavedRules,
  sysctl: readSysctlFiles,
};

/** The editor for each config format that the fleet file can name. */
export const EDITORS: Readonly<Record<ConfigFormat, ConfigurationEditor>> = {
  nixos: editNixos,
  ifupdown: editIfupdown,
  uci: editUci,
  netplan: editNetplan,
  networkd: editNetworkd,
  networkmanager: editNetworkManager,
  k3s: editK3s,
  proxmox: refuseEdits,
  routeros: editRouteros,
  dnsmasq: refuseEdits,
  routing: refuseEdits,
  netfilter: refuseEdits,
  sysctl: editSysctls,
};

/** How the files of each config format are split for comparison. NixOS is compared by its merged options, and k3s by its flags. */
export const STATEMENT_PARSERS: Readonly<Record<Exclude<ConfigFormat, "nixos" | "k3s">, StatementParser>> = {
  ifupdown: parseInterfacesStatements,
  uci: parseUciStatements,
  netplan: parseNetplanStatements,
  networkd: parseNetworkdStatements,
  networkmanager: parseKeyfileStatements,
  proxmox: parseFirewallStatements,
  routeros: parseExportStatements,
  dnsmasq: parseDnsmasqStatements,
  routing: parseRoutingStatements,
  netfilter: parseLineStatements,
  sysctl: parseSysctlStatements,
};

/** The config formats whose VLANs, bonds and bridges can be edited. */
export const LINK_WRITERS: Readonly<Partial<Record<ConfigFormat, LinkWriter>>> = {
  ifupdown: writeInterfacesLinks,
  netplan: writeNetplanLinks,
  nixos: writeNixosLinks,
  uci: writeUciLinks,
  networkmanager: writeKeyfileLinks,
  networkd: writeNetworkdLinks,
};
