import type { Address, Host } from "#model/index.js";
import { broadcastOf, formatIPv4 } from "#model/ip/index.js";
import { defineRule, type Found } from "../findings/rule.js";

/** An address that is the last one of its own prefix. */
export const addressIsBroadcast = defineRule({
  name: "address-is-broadcast",
  title: "An address is the broadcast address of its prefix",
  explanation:
    "Linux accepts the last address of a prefix on a link, but every neighbour with that prefix takes it for the broadcast address and refuses to connect to it. This happens when a prefix is made narrower.",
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
  const address = `${formatIPv4(ip)}/${length}`;
  return {
    severity: "warning",
    message: `\`${address}\` of \`${host.id}\` is the broadcast address of its prefix.`,
    host: host.id,
    source,
    evidence: [`\`${host.id}\`: \`${address}\` on \`${link}\``],
    wayOut: `Give \`${host.id}\` another address, or correct the prefix length.`,
  };
}
