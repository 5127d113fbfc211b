import { type Host, hidesOnlyRoutes, opaqueSetting, statedIpv6 } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { clustersOf, type MemberView, nameProgramOn } from "../facts/cluster-view.js";
import { tunnelsOf } from "../facts/node-candidates.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * Other rules cover the IPv4 addresses of `node-ip` and `server`.
 *
 * @check A flag of k3s or RKE2 uses an address that the host lacks. It is an error for `bind-address` or an IPv6
 * `node-ip`. It is a warning for IPv6 in `node-external-ip`, `advertise-address` or `server`, because such an address
 * may belong to a load balancer. IPv6 is only checked on hosts with static addresses and no DHCPv6 or SLAAC.
 *
 * **Fix:** Add the new address, change the flag, restart k3s, then remove the old address.
 */
export const statedAddressMissing = defineRule({
  name: "stated-address-missing",
  title: "A node's flag uses a missing address",
  explanation:
    "A node cannot start if it cannot bind to `bind-address`, and is unreachable at a `node-ip` that it does not have. IPv6 addresses are compared with the static ones in the config files.",
  check: (input) => {
    const all = new Set([
      ...[...input.configurations.values()].flatMap(statedIpv6).map(({ ip }) => formatIp(ip)),
      ...[...input.snapshot.hosts.values()].flatMap((host) => tunnelAddresses(input, host)),
    ]);
    return clustersOf(input).flatMap(({ members }) =>
      members.flatMap((each) => checkMember(input, each, all)),
    );
  },
});

/** k3s cannot work without these. The others may name an address that a router or a load balancer has. */
const NEEDED: readonly string[] = ["node-ip", "bind-address"];
const FLAGS: readonly string[] = [...NEEDED, "node-external-ip", "advertise-address", "server"];

function checkMember(
  input: CheckInput,
  { host, k3s }: MemberView,
  all: ReadonlySet<string>,
): readonly Found[] {
  const configuration = input.configurations.get(host.id);
  if (k3s === null || configuration === undefined) return [];
  const ipv6 = statedIpv6(configuration).map(({ ip }) => formatIp(ip));
  const own = [...host.addresses.map(({ ip }) => formatIp(ip)), ...ipv6, ...tunnelAddresses(input, host)];
  // Without a static address, or with a lease, the files do not say which IPv6 addresses a host has.
  const isIpv6Known =
    ipv6.length > 0 && !configuration.dynamicLinks.some(({ protocol }) => LEASED.test(protocol));
  const isMissing = (flag: string, address: string): boolean => {
    if (own.includes(address) || /^(?:0\.0\.0\.0|::1?|127\..*|fe80:.*)$/.test(address)) return false;
    if (!address.includes(":")) return flag === "bind-address" && host.unmodelled.every(hidesOnlyRoutes);
    return isIpv6Known && !(flag === "server" && all.has(address));
  };
  const server = { key: "server", value: k3s.server ?? "", source: k3s.serverSource ?? k3s.source };
  return [...(k3s.dualStack ?? []), ...(k3s.otherSettings ?? []), server]
    .filter(({ key }) => FLAGS.includes(key))
    .flatMap(({ key, value, source }) =>
      opaqueSetting(key, value, source)
        .addresses.filter((address) => isMissing(key, address))
        .map((address) => ({
          severity: NEEDED.includes(key) ? "error" : "warning",
          message: `\`--${key}\` on \`${host.id}\` uses \`${address}\`, but ${key === "server" ? "no known host has" : "the host does not have"} that address.`,
          host: host.id,
          source,
          evidence: fewLines(own.map((each) => `\`${host.id}\` has \`${each}\``)),
          wayOut: `Keep \`${address}\` assigned until ${nameProgramOn(host)} has restarted with a new address in \`--${key}\`.`,
        })),
    );
}

function tunnelAddresses(input: CheckInput, host: Host): readonly string[] {
  return tunnelsOf(input, host).flatMap(({ addresses }) => addresses.map(({ address }) => formatIp(address)));
}

const LEASED = /^(?:dhcpv6|slaac|ra)$/;
