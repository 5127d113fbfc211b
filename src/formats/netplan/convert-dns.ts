import { parseServerUri } from "#model/dns/index.js";
import { buildDns, type DnsConfiguration, type DnsWord, readDnsServers } from "#model/index.js";
import { isIPv6 } from "#model/ip/index.js";
import type { NetplanDevice } from "./document.js";
import { booleanOf, type Fields, fieldsOf, textOf, textsOf } from "./fields.js";
import { passthroughOf } from "./profile-files.js";

/** The DNS settings of one definition. netplan has already refused any of its `nameservers` that is no plain address. */
export function convertDns(device: NetplanDevice): DnsConfiguration {
  const { fields, renderer, source } = device;
  const nameservers = fieldsOf(fields, "nameservers");
  const isManaged = renderer === "NetworkManager";
  // What is passed through to NetworkManager replaces the key that netplan would write.
  const passed: Fields = isManaged ? passthroughOf(device) : new Map();
  const written = textsOf(nameservers, "addresses").filter(
    ({ value }) => !passed.has(value.includes(":") ? "ipv6.dns" : "ipv4.dns"),
  );
  const { servers, unread } = readDnsServers([...written, ...passedList(passed, "dns")], parseServerUri);
  // netplan writes the search domains into the group of each family that is in use.
  const hasIpv6 = booleanOf(fields, "dhcp6") === true || device.addresses.some(({ ip }) => isIPv6(ip));
  const isSearchHidden = passed.has("ipv4.dns-search") && (passed.has("ipv6.dns-search") || !hasIpv6);
  const search = isSearchHidden ? [] : textsOf(nameservers, "search");
  const needsTls = textOf(passed, "connection.dns-over-tls")?.value === "2";
  // `use-dns` has no effect under NetworkManager; netplan(5).
  const usesLease = isManaged
    ? booleanOf(passed, "ipv4.ignore-auto-dns") !== true
    : booleanOf(fieldsOf(fields, "dhcp4-overrides"), "use-dns") !== false;
  return buildDns(source, {
    servers: needsTls ? servers.map((server) => ({ ...server, transport: "tls" })) : servers,
    unread,
    search: [...new Set([...search, ...passedList(passed, "dns-search")].map(({ value }) => value))],
    usesLease,
    ...(!usesLease && !isManaged && { keepsLeaseDomains: true }),
  });
}

function passedList(passed: Fields, key: string): readonly DnsWord[] {
  return ["ipv4", "ipv6"]
    .flatMap((group) => textOf(passed, `${group}.${key}`) ?? [])
    .flatMap(({ value, source }) => (value.match(/[^;]+/g) ?? []).map((item) => ({ value: item, source })));
}
