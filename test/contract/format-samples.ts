import type { ConfigFormat } from "#model/index.js";
import type { FormatSamples } from "./format-contract.js";
import { DNSMASQ } from "./formats/dnsmasq.js";
import { IFUPDOWN } from "./formats/ifupdown.js";
import { K3S } from "./formats/k3s.js";
import { NETFILTER } from "./formats/netfilter.js";
import { NETPLAN } from "./formats/netplan.js";
import { NETWORKD } from "./formats/networkd.js";
import { NETWORKMANAGER } from "./formats/networkmanager.js";
import { NIXOS } from "./formats/nixos.js";
import { PROXMOX } from "./formats/proxmox.js";
import { ROUTEROS } from "./formats/routeros.js";
import { ROUTING } from "./formats/routing.js";
import { SYSCTL } from "./formats/sysctl.js";
import { UCI } from "./formats/uci.js";

/** Texts in each config format. */
export const SAMPLES: Readonly<Record<ConfigFormat, FormatSamples>> = {
  nixos: NIXOS,
  ifupdown: IFUPDOWN,
  uci: UCI,
  netplan: NETPLAN,
  networkd: NETWORKD,
  networkmanager: NETWORKMANAGER,
  k3s: K3S,
  proxmox: PROXMOX,
  routeros: ROUTEROS,
  sysctl: SYSCTL,
  netfilter: NETFILTER,
  dnsmasq: DNSMASQ,
  routing: ROUTING,
};
