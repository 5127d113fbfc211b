import { optionWords, parseUci, type UciSection } from "#formats/uci/index.js";
import {
  fixedAddresses,
  type Host,
  hostId,
  isSameList,
  type Link,
  type LinkName,
  linkOf,
  linksBelow,
  viewOf,
} from "#model/index.js";
import { formatIp, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { FoundGap } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { PlannedSteps } from "./planned-steps.js";

/** Twice the longest restart in the recordings of OpenWrt 24.10, from the deletion of a bridge until the new one forwards. */
const RESTART_SECONDS = 2;

/**
 * OpenWrt's netifd reads its file when a change is applied or rolled back. It then restarts each interface whose addresses, gateway or
 * device differ from what it read last, whatever the kernel has (interface.c, interface_change_config). Routes change without a restart.
 */
export function findNetifdGaps(steps: PlannedSteps): readonly FoundGap[] {
  return listRouters(steps).flatMap(({ ends }) => declare(listChanged(ends), ends));
}

/** It compares the options as they are written, so it also restarts an interface that gets the same addresses in other words. */
export function findRespeltGaps(steps: PlannedSteps, { before, after }: NetworkEnds): readonly FoundGap[] {
  return listRouters(steps).flatMap(({ ends, path }) => {
    const [was = "", is = ""] = [before, after].map(({ tree }) => tree?.read(path) ?? "");
    const old = parseUci(was, path).sections;
    const respelt = parseUci(is, path).sections.filter(
      (section) =>
        section.type === "interface" &&
        old.some((each) => each.name === section.name && wordsOf(each) !== wordsOf(section)),
    );
    const ips = new Set(respelt.flatMap(listAddresses));
    const links = new Set(fixedAddresses(ends[1]).flatMap(({ ip, link }) => (ips.has(ip) ? link : [])));
    for (const link of listChanged(ends)) links.delete(link);
    return declare([...links], ends);
  });
}

/** The options of the protocol `static` (proto.c, proto_ip_attributes). */
const OF_STATIC = ["ipaddr", "ip6addr", "netmask", "broadcast", "ptpaddr", "gateway", "ip6gw", "ip6prefix"];

function wordsOf(section: UciSection): string {
  return JSON.stringify(OF_STATIC.map((name) => optionWords(section, name)));
}

function listAddresses(section: UciSection): readonly Ip[] {
  const words = ["ipaddr", "ip6addr"].flatMap((name) => optionWords(section, name));
  return words.flatMap((word) => parseIp(word.replace(/\/.*/, "")) ?? []);
}

function listRouters({
  before,
  changes,
  files,
}: PlannedSteps): readonly { readonly ends: Ends; readonly path: string }[] {
  const routers = files.filter(({ dialect, at }) => dialect === "uci" && at === "/etc/config/network");
  return routers.flatMap(({ host, path }) => {
    const stages = changes.find((change) => change.host === host)?.stages ?? [];
    const first = stages[0] ?? before.hosts.get(hostId(host));
    return first === undefined ? [] : { ends: [first, stages.at(-1) ?? first] as const, path };
  });
}

function listChanged([first, last]: Ends): readonly LinkName[] {
  if (differOnlyInRoutes(first, last)) return [];
  return last.links
    .map(({ name }) => name)
    .filter((link) => settingsOf(first, link) !== settingsOf(last, link));
}

function declare(links: readonly LinkName[], ends: Ends): readonly FoundGap[] {
  const uplinks = links.filter((link) => gatewaysOf(ends[1], link).length > 0);
  return [
    ...(links.length === 0 ? [] : [interruption(links, ends)]),
    ...(uplinks.length === 0 ? [] : [lostMasquerade(uplinks, ends)]),
  ];
}

/** Default routes do not count as routes: they are the `gateway` of an interface. */
function differOnlyInRoutes(first: Host, last: Host): boolean {
  const defaultsOf = ({ routes, ipv6 }: Host) =>
    [...routes, ...(ipv6?.routes ?? [])].filter(({ destination }) => destination.length === 0);
  return (
    first.links === last.links &&
    isSameList(fixedAddresses(first), fixedAddresses(last)) &&
    isSameList(defaultsOf(first), defaultsOf(last))
  );
}

/** A link's settings from the `interface` and `device` sections, as one string. */
function settingsOf(host: Host, link: LinkName): string {
  const addresses = fixedAddresses(host).filter((address) => address.link === link);
  const own = linkOf(host, link);
  // A NIC joins or leaves a bridge without a restart, but a restart of any other device takes down what is above it.
  const below = (own === null ? [] : linksBelow(host.links, own)).filter(
    ({ type, master }) => type.kind !== "ethernet" || !master || linkOf(host, master)?.type.kind !== "bridge",
  );
  return JSON.stringify([
    addresses.map(({ ip, length, peer }) => `${ip}/${length} ${peer}`).sort(),
    gatewaysOf(host, link),
    gatewaysOf(viewOf(host, IPV6), link),
    own && deviceOf(own),
    below.map(deviceOf).sort(),
  ]);
}

function deviceOf({ name, mtu, mac, type, attributes = {} }: Link): string {
  return JSON.stringify([name, mtu, mac, Object.entries({ ...type, ...attributes }).sort()]);
}

function gatewaysOf({ routes }: Host, link: LinkName): readonly string[] {
  return routes
    .filter((route) => route.link === link && route.destination.length === 0)
    .map(({ gateway, metric, table }) => `${gateway} ${metric} ${table}`)
    .sort();
}

type Ends = readonly [Host, Host];

function interruption(links: readonly LinkName[], ends: Ends): FoundGap {
  const message = `netifd on \`${ends[0].id}\` restarts ${fewQuoted(links)} when it loads the change, and again in a rollback. Traffic there stops for up to ${RESTART_SECONDS} s.`;
  return { kind: "interruption", ...placeOf(links, ends), seconds: RESTART_SECONDS, message };
}

/** The kernel forgets what it has masqueraded behind an address that is deleted (net/netfilter/nf_nat_masquerade.c, masq_inet_event). */
function lostMasquerade(links: readonly LinkName[], ends: Ends): FoundGap {
  const message = `Connections that \`${ends[0].id}\` masquerades on ${fewQuoted(links)} may be reset when netifd restarts the interface.`;
  return { kind: "open-connections", ...placeOf(links, ends), seconds: null, message };
}

function placeOf(
  links: readonly LinkName[],
  ends: Ends,
): Pick<FoundGap, "cause" | "hosts" | "addresses" | "phase"> {
  const held = ends.flatMap((host) => fixedAddresses(host).filter(({ link }) => links.includes(link)));
  const addresses = [...new Set(held.map(({ ip }) => formatIp(ip)))];
  return { cause: "netifd-reload", hosts: [ends[0].id], addresses, phase: null };
}
