import {
  countingEntry,
  type DhcpEdit,
  type DnsWriter,
  entriesOf,
  type LinkDns,
  type Proposal,
  replaceEntries,
  setKeys,
} from "#formats/editing/index.js";
import { addKeys, groupOf } from "./edit-profile.js";
import { openProfiles, type Profiles } from "./read.js";

/** Writes `dns`, `dns-search` and `ignore-auto-dns`. Each server goes into the group of its family. */
export const writeKeyfileDns: DnsWriter = (tree, path, dns) => {
  const profiles = openProfiles(tree, path);
  const { link } = dns;
  const [inGroups, newGroups]: [Proposal[], Proposal[]] = [[], []];
  const ipv4 = groupOf(profiles, link, "ipv4");
  const main = ipv4 && countingEntry(ipv4, "method")?.value === "disabled" ? "ipv6" : "ipv4";
  for (const name of ["ipv4", "ipv6"] as const) {
    const group = groupOf(profiles, link, name);
    const method = group && countingEntry(group, "method");
    const keys = keysOf(dns, name, method?.value ?? "auto", name === main);
    if (keys.dns && method && !/^(?:auto|dhcp|manual)$/.test(method.value))
      return {
        found: `\`${name}.method=${method.value}\`, which allows no DNS servers`,
        source: method.source,
      };
    const entries = Object.entries(keys);
    const given = entries.flatMap(([key, value]) => (value ? [[key, value] as const] : []));
    if (group !== null)
      inGroups.push(
        ...entries.map(([key, value]) => replaceEntries(group, entriesOf(group, key), key, value)),
      );
    else if (given.length > 0)
      newGroups.push(addKeys(profiles, { link, name }, { method: "auto", ...Object.fromEntries(given) }));
  }
  return [...inGroups, ...newGroups].flat();
};

function keysOf(
  { servers, search, usesLease }: LinkDns,
  family: "ipv4" | "ipv6",
  method: string,
  isMain: boolean,
) {
  const list = (items: readonly string[] | undefined): string | undefined =>
    items?.map((item) => `${item};`).join("");
  const isLeased = usesLease !== null && /^(?:auto|dhcp)$/.test(method);
  return {
    dns: list(servers?.filter((server) => server.includes(":") === (family === "ipv6"))),
    "dns-search": list(search?.filter(() => isMain)),
    ...(isLeased && { "ignore-auto-dns": usesLease ? "" : "true" }),
  };
}

/** Switches `ipv4.method`. */
export function proposeDhcp(profiles: Profiles, { link, to }: DhcpEdit): readonly Proposal[] {
  const group = groupOf(profiles, link, "ipv4");
  return group === null ? [] : [setKeys(group, { method: to ? "auto" : "manual" })];
}
