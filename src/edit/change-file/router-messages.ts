import type { StatedRouter } from "#formats/change/index.js";
import { destinationText, formatSource, type HostId, type Issue } from "#model/index.js";
import { formatIPv4, type IPv4, type Prefix } from "#model/ip/index.js";
import { listed } from "./messages.js";

function issue(code: string, { source }: StatedRouter, message: string, hint: string): Issue {
  return { code: `change/${code}`, severity: "error", message, source, hint };
}

/** What is wrong with a router of a change file once it is compared with the fleet. */
export const mistake = {
  unusedRouter: (router: StatedRouter, hops: readonly IPv4[]): Issue =>
    issue(
      "unused-router",
      router,
      `Expected a next hop that hosts have after the change, found \`${formatIPv4(router.ip)}\`${hops.length === 0 ? "" : `; they send by ${listed(hops.map(formatIPv4))}`}.`,
      "Correct the address, or leave the router out: nobody sends to it.",
    ),
  ownFiles: (router: StatedRouter, host: HostId): Issue =>
    issue(
      "known-router",
      router,
      `Expected a router that nobody logs in to, found \`${formatIPv4(router.ip)}\`, which is an address of \`${host}\`.`,
      `Leave it out: what \`${host}\` forwards is read from the host itself.`,
    ),
  otherNextHop: (router: StatedRouter, network: Prefix, host: HostId): Issue =>
    issue(
      "other-next-hop",
      router,
      `Expected the next hop that \`routes\` of \`${host}\` in the fleet file have for \`${destinationText(network)}\`, found another one.`,
      "Leave it out here, or correct the fleet file.",
    ),
  noNetwork: (router: StatedRouter): Issue =>
    issue(
      "router-without-network",
      router,
      `Expected \`${formatIPv4(router.ip)}\` in a network of the hosts that send to it, found it outside their networks.`,
      `Write the prefix length that the router has, such as \`${formatIPv4(router.ip)}/8\`.`,
    ),
  noWiring: (router: StatedRouter): Issue =>
    issue(
      "router-without-segment",
      router,
      `Expected the hosts that send to \`${formatIPv4(router.ip)}\` on a segment of the fleet file, but no segment lists them.`,
      "Name their links under `segments` in the fleet file.",
    ),
} as const;

/** What is taken to be so of a router, as a sentence for the operator. */
export function sayStated({ ip, forwards, source }: StatedRouter): string {
  const networks = listed(forwards.map(({ destination }) => destinationText(destination)));
  return `\`${formatIPv4(ip)}\` forwards ${networks}, and answers come back: stated in \`${formatSource(source)}\`, and not looked at.`;
}
