import { dnsPortOf, formatDnsServer } from "#model/dns/index.js";
import { distinctBy, type Host, listRemoteServers } from "#model/index.js";
import { contains, FAMILIES, familyOf, isIPv6, isOnEveryLink } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { evaluateUndelivered } from "../facts/filtered-flows.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * What was measured says nothing about the target of a change.
 *
 * @check A host's DNS server did not answer when the snapshot was collected. It is an error if the host has no working
 * one. Without a snapshot, the check warns of a DNS server that the host cannot reach in the simulation.
 *
 * **Fix:** Start the server, or set another one with `dns:` in a change file.
 */
export const dnsServerDead = defineRule({
  name: "dns-server-dead",
  families: FAMILIES,
  harm: "breaks",
  title: "A DNS server does not answer",
  explanation:
    "A dead DNS server delays lookups by seconds, and they fail if it is the only one. Pods are affected too, because CoreDNS forwards to its node's servers. Pings and open connections keep working.",
  check: (input) =>
    input.today === undefined
      ? [...[...input.snapshot.hosts.values()].flatMap(findSilent), ...findUnreachable(input)]
      : [],
});

const FIX = "Start the server and allow DNS queries to it, or set another one with `dns:` in a change file.";

function findSilent({ id, dnsServers = [] }: Host): readonly Found[] {
  const working = dnsServers.filter(({ answers }) => answers);
  return dnsServers
    .filter(({ answers }) => !answers)
    .map(({ address }) => ({
      severity: working.length === 0 ? "error" : "warning",
      subject: address,
      message: `The DNS server \`${address}\` does not answer \`${id}\`${working.length === 0 ? ", which has no working one" : ""}.`,
      host: id,
      source: null,
      evidence: ["no reply to two queries when the state was collected"],
      wayOut: FIX,
      shared: { fault: "A DNS server does not answer.", cells: [address] },
    }));
}

/** A server outside the fleet may well exist, so for it only a missing IPv4 route counts: an unlisted router may advertise one for IPv6. */
function findUnreachable(input: CheckInput): readonly Found[] {
  const stated = [...input.configurations].flatMap(([id, { dns }]) =>
    distinctBy(listRemoteServers(dns), formatDnsServer).map((server) => ({ id, server })),
  );
  return stated.flatMap(({ id, server }): readonly Found[] => {
    const { ip, source } = server;
    const host = input.snapshot.hosts.get(id);
    if (
      host === undefined ||
      host.dnsServers !== undefined ||
      familyOf(ip) !== input.family ||
      isOnEveryLink(ip)
    )
      return [];
    const isRouted = host.routes.some(({ destination }) => contains(destination, ip));
    if ((isRouted || isIPv6(ip)) && topologyOf(input.snapshot).ownersOf(ip).length === 0) return [];
    const flow = evaluateUndelivered(input, id, { to: ip, port: dnsPortOf(server) });
    if (!flow?.verdicts.every((verdict) => verdict.startsWith("lost"))) return [];
    const subject = formatDnsServer(server);
    return [
      {
        severity: "warning",
        subject,
        message: `\`${id}\` cannot reach its DNS server \`${subject}\`.`,
        host: id,
        source,
        evidence: flow.hops.slice(-1).map((hop) => `\`${hop.host}\`: ${hop.why}`),
        wayOut: isRouted ? FIX : "Correct the address, or add a route to it.",
      },
    ];
  });
}
