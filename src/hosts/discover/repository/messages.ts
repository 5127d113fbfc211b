import { GUESSED_SEGMENTS } from "#formats/fleet/index.js";
import { list } from "#model/text/index.js";
import type { SkippedFile } from "./candidate.js";

/** The comments in a fleet file that comes from a repository. */
export const say = {
  byPath: "Guessed: the name, role and os, from its files.",
  plainModule:
    "Guessed: this module and its imports are the whole system. List any others that your deployment adds.",
  framework: (flake: string): string =>
    `Guessed from its directory, because only nix can list the systems of ${flake}. The host is unknown until you run \`nix flake archive\`, or list its own and all shared modules here instead.`,
  unnamed: (nics: readonly string[]): string =>
    `Guessed: the NIC name ${list(nics)}, which no file states. Correct it before you apply a plan.`,
  rules: (paths: readonly string[]): string =>
    `Guessed: it loads the firewall rules in ${list(paths)} at boot. Remove the entry of a leftover file.`,
  loadedRules: "Hosts load their `netfilter` files at boot, as `pointsman init` guessed from the file names.",
  unreadRules: (paths: readonly string[]): string =>
    `These firewall rules are not in use, unless a listed file loads them: ${list(paths, 8)}.`,
  role: "Guessed: it forwards, because other hosts use it as their gateway.",
  gateway: (networks: number): string =>
    `Guessed, with its routes: hosts use this gateway, but no file has its address.${networks > 1 ? " One router joins these subnets, without a firewall." : ""}`,
  openGateway: (routes: string): string =>
    `Flows to the other gateways' subnets are unknown. If one router has both, merge the devices. To count them as unreachable, set below \`device\`:\nroutes: ${routes}`,
  spare: "Guessed: no address shows where this leads, so no other host is here.",
  internet: "Guessed: the gateways of public addresses reach each other, without a firewall.",
  subnet: (subnets: readonly string[]): string => `Guessed from the addresses in ${list(subnets, 4)}.`,
  leased: (hosts: readonly string[]): string =>
    `Guessed without a static address, so they may be elsewhere: ${list(hosts, 8)}.`,
  wholeModules: "NixOS hosts without a flake or hive have only the listed modules and their imports.",
  cluster: "Guessed from the server that each node joins.",
  assumption: GUESSED_SEGMENTS,
  unsupported: (paths: readonly string[]): string =>
    `These files are in a format that is not read, and any host that only they describe is not on this network: ${list(paths, 8)}.`,
  remote: (names: readonly string[]): string =>
    `These DHCP clients are at another site, and not on this network: ${list(names, 8)}.`,
  unused: (names: readonly string[]): string =>
    `Skipped for errors or duplicate addresses, and not on this network: ${list(names, 8)}.`,
} as const;

/** Why files were skipped. */
export const REASONS: Readonly<Record<SkippedFile["reason"], string>> = {
  "same-address":
    "Its address or gateway is another host's (an alternative, another site, or a conflict to fix)",
  "other-site": "A DHCP client that seems to be at another site (if it is here, run `pointsman init HOST`)",
  alternative: "An alternative for a host",
  unreadable: "Has errors (fix them, and run `pointsman init` again)",
  unsupported: "Sets an address or a route in a format that is not read (its host is unknown, or missing)",
  "not-evaluated": "May have systems that only nix can list",
  template: "A template (render it first)",
  example: "An example, test or old copy (to use it, run `pointsman init` in its directory)",
  role: "A file of an Ansible role, not of one host (use `pointsman init --inventory FILE`)",
  image: "An installer or image",
  container: "A NixOS container on the LAN (to check its address, add it as a device)",
  firewall:
    "Firewall rules that verdicts ignore (list saved rules as `netfilter: PATH` in their host's `configuration`)",
  unused: "Not imported by any system that was read",
  "no-address": "Gives no interface an address",
  deleted: "Deleted from pointsman.yaml",
  "bad-name": "Not a valid host name",
  "too-many": "Over the limit of hosts (run `pointsman init` in a subdirectory)",
};
