import { type Family, formatIp, formatPrefix, IPV6, type Prefix } from "#model/ip/index.js";
import { list, quoted } from "#model/text/index.js";
import type { BootStep, DynamicLink } from "../configuration.js";
import { bareOperation } from "../family-view.js";
import type { Route } from "../host.js";
import type { Issue, Severity, Source } from "../issue.js";
import type { Refusal } from "./refusal.js";

/** The messages of a cold boot; each returns one issue. */
export const sayOfBoot = {
  refused: (
    host: string,
    step: BootStep,
    refusal: Refusal,
    way: { readonly hint: string; readonly severity: Severity },
  ): Issue => ({
    ...issue(way.severity, refusalCode(step), step.source, [
      `The kernel will reject ${describe(step)} at boot: \`${refusal.kernelMessage.trim()}\`.`,
      way.hint,
    ]),
    about: [refusal.kind, host],
  }),
  beforeLease: (host: string, step: BootStep): Issue => ({
    ...issue("error", refusalCode(step), step.source, [
      `The kernel will reject ${describe(step)} at boot, because the DHCP lease comes later.`,
      'Declare the gateway on-link: add `options.onlink = "";` to the route.',
    ]),
    about: ["before-lease", host],
  }),
  /** How to report a VLAN that cannot come up on such a port. */
  outsideWiring: (port: string): { readonly hint: string; readonly severity: Severity } => ({
    severity: "warning",
    hint: `Make sure that \`${port}\` comes up first. It is in no segment of the fleet file, so where it leads is unknown.`,
  }),
  skipped: (step: BootStep, refused: BootStep): Issue =>
    issue("warning", "boot/skipped-step", step.source, [
      `At boot, ${describe(step)} will be skipped: \`${step.unit}\` stops at line ${refused.source.line}, which the kernel rejects.`,
      "Fix the rejected line, or move this line before it.",
    ]),
  unknownLink: (link: string, source: Source): Issue =>
    issue("warning", "boot/unknown-link", source, [
      `Interface \`${link}\` is not a known NIC, and no config file creates it. Assuming that it is unplugged.`,
      "Add the interface to a segment in the fleet file, or correct its name here.",
    ]),
  dynamicAddress: (
    { link, protocol, source }: DynamicLink,
    hanging: readonly Route[],
    family: Family,
  ): Issue =>
    issue("unmodelled", "boot/dynamic-address", source, [
      `Interface \`${link}\` uses \`${protocol}\`, so its ${family === IPV6 ? "IPv6 " : ""}addresses and routes are not in the config files.${hanging.length === 0 ? "" : ` These routes depend on them: ${list(hanging.map(sayWay), 8)}.`}`,
      family === IPV6
        ? "Only IPv6 flows that depend on them are unknown. To check them, pass `--snapshot`."
        : `Only flows through this interface are unknown. To check them, pass \`--snapshot\`${protocol === "dhcp" ? ", or list the interface under `macs` and add the DHCP server's config files with a reservation" : ""}.`,
    ]),
  ipv6Mtu: (mtu: number, source: Source): Issue => ({
    ...issue("unmodelled", "ipv6/interface-mtu", source, [
      `The IPv6 MTU \`${mtu}\` is not modelled. It limits packet size, but does not affect routing.`,
      "No action is needed. Full-size packets are checked against interface MTUs only.",
    ]),
    concerns: "sizes",
  }),
  ownGatewayHint: "The gateway is this host's own address. Use the router's, or leave the gateway out.",
  /** What to do about a gateway that is no neighbour. */
  gatewayHint: (connected: readonly Prefix[], gateway: string): string => {
    const names = quoted(connected.map((network) => formatPrefix(network)));
    const inside =
      names === "" ? "give the interface an address first" : `use a gateway in a connected subnet (${names})`;
    return `Gateway \`${gateway}\` is not on-link: ${inside}, or add \`onlink\` if the gateway does answer ${gateway.includes(":") ? "" : "ARP "}on that interface.`;
  },
} as const;

/** Where a route leads and by which gateway, in backticks. */
export function sayWay({ destination, gateway }: Pick<Route, "destination" | "gateway">): string {
  return `\`${formatPrefix(destination)}${gateway === null ? "" : ` via ${formatIp(gateway)}`}\``;
}

function issue(
  severity: Severity,
  code: string,
  source: Source,
  [message, hint]: readonly [string, string],
): Issue {
  return { code, severity, message, source, hint };
}

function refusalCode({ operation }: BootStep): string {
  const [subject = "operation"] = bareOperation(operation).kind.split("-");
  return `boot/refused-${subject}`;
}

/** An operation in a few words, without the detail that its source line has anyway. */
function describe(step: BootStep): string {
  const operation = bareOperation(step.operation);
  switch (operation.kind) {
    case "address-add":
      return `address \`${formatPrefix({ address: operation.address.ip, length: operation.address.length })}\` on \`${operation.address.link}\``;
    case "route-add":
    case "route-append":
    case "route-replace":
      return `the route to \`${formatPrefix(operation.route.destination)}\``;
    default:
      return `operation \`${operation.kind}\``;
  }
}
