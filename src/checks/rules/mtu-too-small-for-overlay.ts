import { type Host, isFlannelLink, type Link, vxlanBytesOf } from "#model/index.js";
import { isFlannelVxlan } from "../facts/cluster-view.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { buildMtuDoubt, type MtuDoubt } from "../facts/unknown-mtus.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A VXLAN interface's MTU plus 50 bytes (70 over IPv6) exceeds the MTU of the network under it. For example,
 * `flannel.1` with an MTU of 1450 does not fit a NIC that was lowered to 1400. Small requests work, but large responses
 * may hang.
 *
 * **Fix:** Raise the MTU along the entire path, or lower that of the VXLAN interface and [the pods](limits.md#mtu).
 * Restarting flannel does not resize an existing tunnel.
 */
export const mtuTooSmallForOverlay = defineRule({
  name: "mtu-too-small-for-overlay",
  harm: "breaks",
  title: "The underlay MTU is too small for VXLAN",
  explanation:
    "VXLAN adds 50 bytes to each packet, or 70 over IPv6. If the underlay has no room for them, full-size pod packets are fragmented, or dropped by a peer or switch with a smaller MTU. Small requests work, but large responses hang.",
  check: (input) => {
    const doubtOf = buildMtuDoubt(input);
    return [...input.snapshot.hosts.values()].flatMap((host) => checkHost(input, host, doubtOf));
  },
});

function checkHost(input: CheckInput, host: Host, doubtOf: MtuDoubt): readonly Found[] {
  return host.links.flatMap((link) => {
    const lower = lowerOf(host, link);
    if (lower === null) return [];
    // flannel sizes its interface by the MTU that the lease really sets.
    if (isFlannelVxlan(link, host) && doubtOf(host.id, lower) === "lease") return [];
    const segment = input.fleet?.segments.find((one) =>
      one.ports.some((port) => port.host === host.id && port.link === lower.name),
    );
    const room = Math.min(lower.mtu, segment?.mtu ?? lower.mtu);
    return link.mtu + vxlanBytesOf(link.type) <= room ? [] : [describe(input, host, { link, lower, room })];
  });
}

/** The link that the outer packets leave by: the one named, else the one that has the tunnel's local address. */
function lowerOf(host: Host, { type }: Link): Link | null {
  if (type.kind !== "vxlan") return null;
  const holder = host.addresses.find((address) => address.ip === type.local)?.link;
  const lower = type.lower ?? holder;
  return host.links.find((link) => link.name === lower) ?? null;
}

interface Tunnel {
  readonly link: Link;
  readonly lower: Link;
  readonly room: number;
}

function describe(input: CheckInput, host: Host, { link, lower, room }: Tunnel): Found {
  const overhead = vxlanBytesOf(link.type);
  const isOfSegment = room < lower.mtu;
  const narrow = `${isOfSegment ? "the segment of " : ""}\`${lower.name}\``;
  const other = isOfSegment
    ? `raise the MTU of the switches to ${link.mtu + overhead} and update \`mtu\` in the fleet file`
    : `raise the MTU of \`${lower.name}\` to ${link.mtu + overhead}`;
  const fit = isOfSegment ? `${room} on \`${lower.name}\` and ` : "";
  const restart = isFlannelLink(link.name) ? " Restarting flannel does not resize an existing tunnel." : "";
  return {
    severity: "error",
    message: `\`${link.name}\` on \`${host.id}\` has MTU ${link.mtu} and needs ${link.mtu + overhead} with the ${overhead}-byte VXLAN overhead, but ${narrow} only supports ${room}.`,
    host: host.id,
    source: sourceOfMtu(input, host.id, lower) ?? link.source,
    evidence: [
      `\`${link.name}\`: MTU ${link.mtu}`,
      `\`${lower.name}\`: MTU ${lower.mtu}, usable on its segment: ${room}`,
    ],
    wayOut: `Set MTU ${fit}${room - overhead} or less on \`${link.name}\`, or ${other}.${restart}`,
  };
}
