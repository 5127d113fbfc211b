import { configurationIn, type Host, installedRoute, type Link, type LinkName } from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * See net/ipv6/addrconf.c, addrconf_notify. This takes whole hosts, since no IPv6 may be left.
 *
 * @check An interface that has or should have IPv6 has an MTU below 1280. The kernel then removes its IPv6 addresses
 * and routes, and rejects new ones.
 *
 * **Fix:** Set at least 1280, and add static addresses again.
 */
export const mtuTooSmallForIpv6 = defineRule({
  name: "mtu-too-small-for-ipv6",
  harm: "breaks",
  title: "An MTU is too small for IPv6",
  explanation:
    "IPv6 needs an MTU of at least 1280. Below that, the kernel removes all IPv6 addresses and routes of the interface, and rejects new ones. Raising the MTU does not bring static addresses back.",
  check: (input) =>
    [...input.snapshot.hosts.values()].flatMap((host) =>
      host.links
        .filter(({ mtu }) => mtu < IPV6.minMtu)
        .flatMap((link) => {
          const uses = findUses(input, host, link.name);
          return uses.length === 0 ? [] : describe(input, host, link, uses);
        }),
    ),
});

/** A static address that a change takes out of the files is meant to go. */
function findUses({ configurations, today }: CheckInput, host: Host, link: LinkName): readonly string[] {
  const files = configurations.get(host.id);
  const { steps = [], dynamicLinks = [] } = files ? configurationIn(files, IPV6) : {};
  const addresses = [
    ...steps.flatMap(({ operation }) => (operation.kind === "address-add" ? operation.address : [])),
    ...(host.ipv6?.addresses ?? []).filter(({ scope }) => scope === "global"),
    ...(today?.hosts.get(host.id)?.ipv6?.addresses ?? []).filter(({ origin }) => origin === "dynamic"),
  ];
  return [
    ...new Set(
      addresses.flatMap((own) => (own.link === link ? `it should have \`${formatIp(own.ip)}\`` : [])),
    ),
    ...(steps.some(({ operation }) => installedRoute(operation)?.link === link)
      ? ["the config files give it IPv6 routes"]
      : []),
    ...(dynamicLinks.some((lease) => lease.link === link && lease.protocol === "dhcpv6")
      ? ["it uses DHCPv6"]
      : []),
  ];
}

function describe(input: CheckInput, { id }: Host, link: Link, uses: readonly string[]): Found {
  return {
    severity: "error",
    subject: link.name,
    message: `\`${link.name}\` on \`${id}\` has MTU ${link.mtu}, but IPv6 needs at least ${IPV6.minMtu}.`,
    host: id,
    source: sourceOfMtu(input, id, link),
    evidence: uses,
    shared: { fault: `IPv6 needs an MTU of at least ${IPV6.minMtu}.`, cells: [link.name, `MTU ${link.mtu}`] },
    wayOut: `Set an MTU of at least ${IPV6.minMtu}, and apply the interface's IPv6 settings again. If it needs no IPv6, remove those settings.`,
  };
}
