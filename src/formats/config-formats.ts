import { DNSMASQ_FORMAT } from "#formats/dnsmasq/index.js";
import type { FormatCode } from "#formats/editing/index.js";
import { IFUPDOWN_FORMAT } from "#formats/ifupdown/index.js";
import { K3S_FORMAT } from "#formats/k3s/index.js";
import { NETFILTER_FORMAT } from "#formats/netfilter/index.js";
import { NETPLAN_FORMAT } from "#formats/netplan/index.js";
import { NETWORKD_FORMAT } from "#formats/networkd/index.js";
import { NETWORKMANAGER_FORMAT } from "#formats/networkmanager/index.js";
import { NIXOS_FORMAT } from "#formats/nixos/index.js";
import { PROXMOX_FORMAT } from "#formats/proxmox/index.js";
import { ROUTEROS_FORMAT } from "#formats/routeros/index.js";
import { ROUTING_FORMAT } from "#formats/routing/index.js";
import { SYSCTL_FORMAT } from "#formats/sysctl/index.js";
import { UCI_FORMAT } from "#formats/uci/index.js";
import type { ConfigFormat } from "#model/index.js";

/** NixOS and k3s are not compared line by line. Every other format must be, or a changed line could pass unseen. */
type ConfigFormats = {
  readonly [Name in ConfigFormat]: Name extends "nixos" | "k3s" ? Omit<FormatCode, "statements"> : FormatCode;
};

/** The code of each config format. */
export const CONFIG_FORMATS: ConfigFormats = {
  nixos: NIXOS_FORMAT,
  ifupdown: IFUPDOWN_FORMAT,
  uci: UCI_FORMAT,
  netplan: NETPLAN_FORMAT,
  networkd: NETWORKD_FORMAT,
  networkmanager: NETWORKMANAGER_FORMAT,
  k3s: K3S_FORMAT,
  proxmox: PROXMOX_FORMAT,
  routeros: ROUTEROS_FORMAT,
  dnsmasq: DNSMASQ_FORMAT,
  routing: ROUTING_FORMAT,
  netfilter: NETFILTER_FORMAT,
  sysctl: SYSCTL_FORMAT,
};
