import { parseLength } from "#formats/reading/index.js";
import { type HostFacts, isAtLeast, type LinkName } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { isTrue, optionValue, optionWords, type UciSection } from "./document.js";

/** The static address of an interface of the `network` file. */
export interface ServerAddress {
  readonly link: LinkName;
  readonly ip: Ip;
  readonly length: number;
}

/** A `dhcp` section that is served. */
export interface Pool {
  readonly section: UciSection;
  readonly server: ServerAddress;
  /** The length of the netmask that clients get. */
  readonly length: number;
}

/** The pool of a section whose interface has this address. */
export function buildPool(section: UciSection, server: ServerAddress): Pool {
  return {
    section,
    server,
    length: parseLength(optionValue(section, "netmask")?.text ?? "") ?? server.length,
  };
}

/** Whether a server answers requests of IPv4 for a `dhcp` section; `servers` are the sections `dnsmasq` and `odhcpd`. */
export function isServed(
  section: UciSection,
  servers: readonly UciSection[],
  host: HostFacts | undefined,
): boolean {
  // OpenWrt's commit 6f30f08d0e of 2026 changed the default, after 25.12 had branched off.
  const mode = optionValue(section, "dhcpv4")?.text ?? (isAtLeast(host, "openwrt", "26") ? "disabled" : null);
  if (isTrue(section, "ignore") || mode === "disabled") return false;
  if (isOfOdhcpd(servers)) return mode === "server";
  const instances = servers.filter(({ type }) => type === "dnsmasq");
  return instances.length === 0 || instances.some((instance) => serves(instance, section));
}

/** Whether odhcpd serves IPv4 in the place of dnsmasq. */
export function isOfOdhcpd(sections: readonly UciSection[]): boolean {
  return sections.some((section) => section.type === "odhcpd" && isTrue(section, "maindhcp"));
}

function serves(instance: UciSection, section: UciSection): boolean {
  const wanted = optionValue(section, "instance")?.text ?? instance.name;
  const name = optionValue(section, "interface")?.text ?? "";
  return (
    wanted === instance.name &&
    !isTrue(instance, "disabled") &&
    !optionWords(instance, "notinterface").includes(name)
  );
}
