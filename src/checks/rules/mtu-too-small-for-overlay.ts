import type { Host, Link } from "#model/index.js";
import { VXLAN_BYTES } from "#simulate/dataplane/index.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** VXLAN links whose packets, once wrapped, do not fit the link below. */
export const mtuTooSmallForOverlay = defineRule({
  name: "mtu-too-small-for-overlay",
  title: "The MTU below a VXLAN link is too small",
  explanation:
    "A VXLAN packet is 50 bytes longer outside than inside. Where the link below does not have that room, full-size pod packets are fragmented, and dropped where the peer's link or a switch takes less than the sender's: small requests work, large answers between nodes hang.",
  check: (input) => [...input.snapshot.hosts.values()].flatMap((host) => checkHost(input, host)),
});

function checkHost(input: CheckInput, host: Host): readonly Found[] {
  return host.links.flatMap((link) => {
    const lower = lowerOf(host, link);
    if (lower === null) return [];
    const segment = input.fleet?.segments.find((one) =>
      one.ports.some((port) => port.host === host.id && port.link === lower.name),
    );
    const room = Math.min(lower.mtu, segment?.mtu ?? lower.mtu);
    return link.mtu + VXLAN_BYTES <= room ? [] : [describe(input, host, { link, lower, room })];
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
  const isOfSegment = room < lower.mtu;
  const narrow = `${isOfSegment ? "the segment of " : ""}\`${lower.name}\``;
  const other = isOfSegment
    ? `raise the switches to ${link.mtu + VXLAN_BYTES} and correct \`mtu\` in the fleet file`
    : `raise \`${lower.name}\` to ${link.mtu + VXLAN_BYTES}`;
  const fit = isOfSegment ? `${room} on \`${lower.name}\` and ` : "";
  return {
    severity: "error",
    message: `\`${link.name}\` of \`${host.id}\` has MTU ${link.mtu}: with ${VXLAN_BYTES} bytes of VXLAN that is ${link.mtu + VXLAN_BYTES}, but ${narrow} carries ${room}.`,
    host: host.id,
    source: sourceOfMtu(input, host.id, lower) ?? link.source,
    evidence: [
      `\`${link.name}\`: MTU ${link.mtu}`,
      `\`${lower.name}\`: MTU ${lower.mtu}, its segment carries ${room}`,
    ],
    wayOut: `Set MTU ${fit}${room - VXLAN_BYTES} or less on \`${link.name}\` (flannel takes it from the link below when it starts), or ${other}.`,
  };
}
