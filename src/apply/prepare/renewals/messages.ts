import { fewQuoted } from "#model/text/index.js";
import type { HeldName } from "./held-names.js";

const of = ({ name, file }: HeldName): string => `\`${name}\`, a server in ${file},`;

/** What a host would lose. Except for the first ones, each follows the names of its hosts and a colon. */
export const say = {
  unasked: (host: string, why: string, waiver: string): string =>
    `\`${host}\` cannot test its names, leases and router advertisements: ${why}. Fix that, or pass \`--accept ${waiver}\``,
  noTool: "it needs `perl` to send the questions",
  fault: (hosts: readonly string[], what: string): string => `on ${fewQuoted(hosts)}, ${what}`,
  advice: (waivers: readonly string[]): string =>
    `If that is intended, pass \`${waivers.map((name) => `--accept ${name}`).join(" ")}\``,
  notAsked: (why: string): string => `names, leases and router advertisements could not be tested: ${why}`,
  nameGone: (held: HeldName): string => `${of(held)} no longer resolves`,
  nameDead: (held: HeldName, now: readonly string[], old: readonly string[]): string =>
    `${of(held)} now resolves to ${fewQuoted(now)} instead of ${fewQuoted(old)}, and does not answer there`,
  notAsPlanned: (what: string, now: readonly string[], planned: readonly string[]): string =>
    `${what} is ${fewQuoted(now) || "missing"}, but the plan has ${fewQuoted(planned) || "none"}`,
  record: (name: string): string => `the address of \`${name}\``,
  option: (what: string, source: string): string => `the ${what} in ${source}`,
  lease: (link: string): string => `the next DHCP lease of \`${link}\``,
  advertisement: (link: string): string => `the router advertisements on \`${link}\``,
  noOffer: (link: string): string => `no DHCP server answers on \`${link}\` any more, so its lease would end`,
  noRenewal: (link: string, server: string): string =>
    `the DHCP server \`${server}\` no longer answers on \`${link}\`, so the lease cannot be renewed`,
  noAdvertisement: (link: string): string =>
    `router advertisements no longer arrive on \`${link}\`, so its IPv6 addresses and routes would expire`,
  otherAddress: (source: string, now: string, old: string): string =>
    `${source} has the address \`${now}\` instead of \`${old}\``,
  missing: (source: string, what: string): string => `${source} would lack ${what}`,
  route: (to: string): string => (to.endsWith("/0") ? "the default route" : `the route to \`${to}\``),
  prefix: (prefix: string): string => `the prefix \`${prefix}\``,
  dnsServer: "a DNS server",
  badGateway: (source: string, gateway: string, why: "silent" | "off-link" | "no-router"): string =>
    `${source} has the gateway \`${gateway}\`, which ${
      { silent: "does not answer ARP", "off-link": "is outside its subnet", "no-router": "does not forward" }[
        why
      ]
    }`,
  dnsSilent: (source: string, servers: readonly string[]): string =>
    `${source} would set the DNS servers to ${fewQuoted(servers)}, of which none answers`,
  nameWouldGo: (source: string, held: HeldName): string =>
    `${of(held)} would not resolve with the DNS servers and domains in ${source}`,
  prefixDead: (source: string, prefix: string, target: string): string =>
    `${source} have the new prefix \`${prefix}\`, from which \`${target}\` does not answer`,
  prefixUntested: (source: string, prefix: string): string =>
    `${source} have the new prefix \`${prefix}\`, which is not in the plan, and may not be routed`,
} as const;
