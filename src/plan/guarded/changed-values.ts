import { formatDnsServer } from "#model/dns/index.js";
import {
  type DnsConfiguration,
  type FleetHost,
  type HostId,
  isOfIpv4,
  isSameValue,
  linkOf,
  type RequestedFile,
} from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { readBothEnds } from "./dns-servers.js";
import type { GuardedChange } from "./pending-files.js";

type Value = NonNullable<GuardedStep["values"]>[number];
type Ends = Pick<GuardedChange, "before" | "proved" | "after">;

/** The settings that a host's guarded step changes, apart from addresses and gateways. `files`: as for `findNewDnsServers`. */
export function findChangedValues(
  host: FleetHost,
  ends: Ends,
  files: readonly RequestedFile[],
): Pick<GuardedStep, "values"> {
  return withValues([
    ...compareLeases(host.id, ends),
    ...compareMtus(host.id, ends),
    ...compareDns(host, ends, files),
    ...compareSysctls(host.id, ends),
  ]);
}

/** The same for a step that changes only how names are resolved. */
export function findChangedDns(
  host: FleetHost,
  ends: Ends,
  files: readonly RequestedFile[],
): Pick<GuardedStep, "values"> {
  return withValues(compareDns(host, ends, files));
}

function withValues(all: readonly Value[]): Pick<GuardedStep, "values"> {
  const values = all.filter(({ before, after }) => before !== after);
  return values.length === 0 ? {} : { values };
}

function listLeased(id: HostId, { configurations }: Network): readonly string[] {
  const links = configurations.get(id)?.dynamicLinks ?? [];
  return links.flatMap((each) => (isOfIpv4(each) && each.protocol === "dhcp" ? each.link : []));
}

function compareLeases(id: HostId, { proved, after }: Ends): readonly Value[] {
  const [old, next] = [listLeased(id, proved), listLeased(id, after)];
  return [...new Set([...old, ...next])].map((link) => ({
    kind: "dhcp",
    of: link,
    before: old.includes(link) ? "on" : "off",
    after: next.includes(link) ? "on" : "off",
  }));
}

function compareMtus(id: HostId, { proved, after }: Ends): readonly Value[] {
  const host = proved.snapshot.hosts.get(id);
  return (after.snapshot.hosts.get(id)?.links ?? []).flatMap((link): readonly Value[] => {
    const old = host && !isClusterLink(link) ? linkOf(host, link.name) : null;
    return old === null ? [] : [{ kind: "mtu", of: link.name, before: `${old.mtu}`, after: `${link.mtu}` }];
  });
}

function compareDns(host: FleetHost, ends: Ends, files: readonly RequestedFile[]): readonly Value[] {
  const { old, next } = readBothEnds(host, ends, files);
  const [was, is] = [describeDns(host.id, old, ends.before), describeDns(host.id, next, ends.after)];
  return (["dns-servers", "dns-upstream", "dns-search"] as const).map((kind) => ({
    kind,
    before: [...new Set(was[kind])].join(", ") || null,
    after: [...new Set(is[kind])].join(", ") || null,
  }));
}

function describeDns(id: HostId, all: readonly DnsConfiguration[], network: Network) {
  const clients = all.filter(({ role }) => role === "client");
  const isLeased = listLeased(id, network).length > 0 && clients.every(({ usesLease }) => usesLease);
  const listServers = ({ servers, unread }: DnsConfiguration): readonly string[] => [
    ...servers.map(formatDnsServer),
    ...(unread.length > 0 ? ["unknown"] : []),
  ];
  return {
    "dns-servers": [...clients.flatMap(listServers), ...(isLeased ? ["from DHCP"] : [])],
    "dns-upstream": all.filter(({ role }) => role === "upstream").flatMap(listServers),
    "dns-search": clients.flatMap(({ search }) => search),
  };
}

/** A key that the proved phases set is shown with them. */
function compareSysctls(id: HostId, { before, proved, after }: Ends): readonly Value[] {
  const stated = ({ configurations }: Network): ReadonlyMap<string, string> =>
    new Map(configurations.get(id)?.statedSysctls?.map(({ key, value }) => [key, value ?? "unknown"]));
  const [old, reached, next] = [stated(before), stated(proved), stated(after)];
  const { steps = [], statedSysctls = [] } = proved.configurations.get(id) ?? {};
  const modelled = new Set(
    statedSysctls.flatMap(({ key, source }) =>
      steps.some((step) => isSameValue(step.source, source)) ? key : [],
    ),
  );
  return [...new Set([...old.keys(), ...next.keys()])]
    .filter((key) => !modelled.has(key) || reached.get(key) !== next.get(key))
    .map((key) => ({ kind: "sysctl", of: key, before: old.get(key) ?? null, after: next.get(key) ?? null }));
}
