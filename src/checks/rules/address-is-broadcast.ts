import type { Address, Host } from "#model/index.js";
import { broadcastOf, formatIp } from "#model/ip/index.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host uses the last address of its subnet, such as `10.0.0.127/25`. Neighbours treat it as the broadcast
 * address and refuse to connect. /31 and /32 are exempt.
 *
 * **Fix:** Change the address, or correct the prefix length.
 */
export const addressIsBroadcast = defineRule({
  name: "address-is-broadcast",
  harm: "breaks",
  title: "A host uses its subnet's broadcast address",
  explanation:
    "Linux lets you assign the last address of a subnet, but neighbours treat it as the broadcast address and refuse to connect. This can happen when a subnet is made smaller.",
  check: ({ snapshot }) =>
    [...snapshot.hosts.values()].flatMap((host) =>
      host.addresses.filter(isBroadcast).map((address) => describe(host, address)),
    ),
});

/** A /31 has no broadcast address (RFC 3021), and the prefix of a point-to-point address is that of its peer. */
function isBroadcast({ ip, length, peer }: Address): boolean {
  return length < 31 && peer === null && ip === broadcastOf(ip, length);
}

function describe(host: Host, { ip, length, link, source }: Address): Found {
  const address = `${formatIp(ip)}/${length}`;
  return {
    severity: "warning",
    message: `\`${address}\` on \`${host.id}\` is the broadcast address of its subnet.`,
    host: host.id,
    source,
    evidence: [`\`${host.id}\`: \`${address}\` on \`${link}\``],
    wayOut: `Change the address on \`${host.id}\`, or correct its prefix length.`,
  };
}
