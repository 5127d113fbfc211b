import { addressesOfLink, groupBy, type HostId } from "#model/index.js";
import { FAMILIES, hostPrefix, IPV6 } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host forwards packets back out of their incoming interface with `send_redirects` enabled. It therefore sends
 * ICMP redirects, which tell the senders to use another next hop. Senders cache a redirect for 300 seconds, even if
 * their routes change.
 *
 * **Fix:** Give the senders a direct route, or turn off `send_redirects` for `all` and the interface. Then run
 * `ip route flush cache` on the senders.
 *
 * A router that is listed as a [device](fleet.md#device) and whose hosts all have /32 or /128 addresses is not
 * reported: it stands for a routed network, as in a cloud.
 */
export const redirectsExpected = defineRule({
  name: "redirects-expected",
  families: FAMILIES,
  title: "A host will send ICMP redirects",
  explanation:
    "A host that forwards a packet back out of its incoming interface sends an ICMP redirect. The sender caches it for 300 seconds, even if its routes change, and bypasses the router's firewall.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const icmp = input.family === IPV6 ? "ICMPv6" : "ICMP";
  const redirects = input.flows().flatMap((flow) => flow.redirects ?? []);
  const senders = [...groupBy(redirects, ({ host }) => host)].filter(
    ([host]) => !isRoutedFabric(input, host),
  );
  return senders.map(([sender, sent]) => ({
    severity: "warning",
    message: `\`${sender}\` will send ${icmp} redirects: it forwards packets back out of the incoming interface.`,
    host: sender,
    cause: sender,
    source: null,
    evidence: fewLines([...new Set(sent.map(({ text }) => text))]),
    shared: {
      fault: `These hosts will send ${icmp} redirects: they forward packets back out of the incoming interface.`,
      cells: [],
      fix: fixOn(input, "each host"),
    },
    wayOut: fixOn(input, `\`${sender}\``),
  }));
}

/** A device whose hosts all have single addresses stands for a provider's routed network, where no direct route would work. */
function isRoutedFabric({ snapshot, fleet }: CheckInput, id: HostId): boolean {
  const devices = new Set(fleet?.hosts.flatMap((host) => (host.device ? host.id : [])));
  if (!devices.has(id)) return false;
  const addresses = topologyOf(snapshot)
    .domains.filter((members) => members.some(({ host }) => host.id === id))
    .flat()
    .flatMap(({ host, link }) => (devices.has(host.id) ? [] : addressesOfLink(host, link.name)))
    .filter(({ scope }) => scope === "global");
  return addresses.length > 0 && addresses.every(({ ip, length }) => length === hostPrefix(ip).length);
}

function fixOn({ family }: CheckInput, hosts: string): string {
  if (family === IPV6)
    return "Give the senders a direct route. If the detour is intended, set `net.ipv6.conf.IFACE.accept_redirects` to 0 on the senders.";
  return `Give the senders a direct route. If the detour is intended, set \`net.ipv4.conf.all.send_redirects\` and the per-interface value to 0 on ${hosts}.`;
}
