import { type DnsConfiguration, dnsOnLinks, groupBy, statesDns } from "#model/index.js";
import type { Profile } from "./profile.js";
import type { ActiveProfile } from "./select.js";

/** The DNS settings of all profiles, each on the interfaces that a boot activates it on. */
export function convertDns(
  profiles: readonly Profile[],
  activations: readonly ActiveProfile[],
): readonly DnsConfiguration[] {
  const active = groupBy(activations, ({ profile }) => profile.source);
  return profiles.flatMap(({ ipv4, ipv6, needsDnsOverTls, source }) => {
    const links = (active.get(source) ?? []).map(({ link }) => link);
    return [ipv4.dns, ipv6.dns]
      .filter(statesDns)
      .flatMap((dns) => dnsOnLinks(needsDnsOverTls ? overTls(dns) : dns, links));
  });
}

function overTls(dns: DnsConfiguration): DnsConfiguration {
  return { ...dns, servers: dns.servers.map((server) => ({ ...server, transport: "tls" })) };
}
