import type { Group } from "#model/index.js";
import { FAMILIES, familyOf, formatPrefix } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { findOddLengths } from "../facts/conflicts.js";
import { adviseLengths } from "../facts/prefix-advice.js";
import { addressesOf, isOfDelegation, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Hosts in one network use different prefix lengths, which causes asymmetric paths or lost replies. For example,
 * `10.0.1.5/16` takes `10.0.2.5/24` for a neighbour, but that host needs a gateway to reply. The check reports the
 * hosts that differ from the most common length (the longer wins a tie), and ignores /32.
 *
 * **Fix:** Use one length. Run `pointsman plan` first to see what would break.
 */
export const prefixLengthDiffers = defineRule({
  name: "prefix-length-differs",
  families: FAMILIES,
  title: "Prefix lengths differ on one segment",
  explanation:
    "If prefix lengths differ, one host sends directly while the other uses its gateway. Paths become asymmetric, and replies are lost if there is no return route.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return topologyOf(input.snapshot)
    .domains.flatMap((members) =>
      findOddLengths(addressesOf(members).filter((placed) => isNetwork(placed) && !isOfDelegation(placed))),
    )
    .flatMap(({ odd, usual }) => odd.map((placed) => describe(placed, usual)));
}

/** Single addresses (VIPs, DHCPv6), temporary and point-to-point ones say nothing of the segment's network. */
function isNetwork({ address }: PlacedAddress): boolean {
  return (
    address.length < familyOf(address.ip).bits && address.origin !== "temporary" && address.peer === null
  );
}

function describe(odd: PlacedAddress, usual: Group<PlacedAddress>): Found {
  const { host, link, address } = odd;
  const own = formatPrefix({ address: address.ip, length: address.length });
  const count = usual.length === 1 ? "one address" : `${usual.length} addresses`;
  return {
    severity: "warning",
    subject: own,
    message: `\`${host.id}\` has \`${own}\` on \`${link.name}\`, but ${count} in the same network ${usual.length === 1 ? "has" : "have"} /${usual[0].address.length}.`,
    host: host.id,
    source: address.source,
    evidence: fewLines([odd, ...usual].map(line)),
    shared: {
      fault: `These hosts use /${address.length}, but ${count} in the same network ${usual.length === 1 ? "has" : "have"} /${usual[0].address.length}.`,
      cells: [link.name, own],
    },
    wayOut:
      "Use one prefix length on the segment. Run `pointsman plan` first: some traffic may depend on the difference.",
    advice: adviseLengths(odd, usual),
  };
}

function line({ host, link, address }: PlacedAddress): string {
  return `\`${host.id}\`: \`${formatPrefix({ address: address.ip, length: address.length })}\` on \`${link.name}\``;
}
