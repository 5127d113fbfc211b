import type { BootStep, HostConfiguration, LinkName } from "#model/index.js";
import type { DhcpEdit, Edit } from "./edit.js";

/** Describes an edit that the configuration lacks; null if it has it. */
export function matchDhcp({ dynamicLinks }: HostConfiguration, { link, to }: DhcpEdit): string | null {
  const isOn = dynamicLinks.some((each) => each.link === link && each.protocol === "dhcp");
  return isOn === to ? null : `DHCP ${to ? "on" : "off"} for ${link}`;
}

/** A configuration without the DHCP clients that the edits turn on or off, and the link-local fallback that a first address ends. */
export function withoutSwitched(configuration: HostConfiguration, edits: readonly Edit[]): HostConfiguration {
  const dynamicLinks = configuration.dynamicLinks.filter(({ link, protocol }) =>
    protocol === "ipv4ll"
      ? !edits.some((edit) => edit.subject === "address" && edit.link === link && edit.from === null)
      : protocol !== "dhcp" || !isSwitched(link, edits),
  );
  return { ...configuration, dynamicLinks };
}

/**
 * Steps without what follows from a change between DHCP and a static address. A client may bring its link up itself, until the
 * link has a route of its own. networkd takes each gateway as on-link while its link has no static address.
 */
export function withoutDhcpEffects(
  steps: readonly BootStep[],
  edits: readonly Edit[],
  ends: readonly HostConfiguration[],
): readonly BootStep[] {
  const leased = new Set<LinkName | null>(
    ends.flatMap(({ dynamicLinks }) => dynamicLinks.map(({ link }) => link)),
  );
  const own = edits.filter(
    ({ subject, link }) => (subject === "dhcp" || subject === "address") && leased.has(link),
  );
  const listening = ends.flatMap(({ ipv6Daemons = [] }) => ipv6Daemons.map(({ link }) => link));
  const clients = new Set([...leased, ...listening]);
  const raised = edits.filter(
    ({ subject, link }) => subject === "dhcp" || (subject === "route" && clients.has(link)),
  );
  if (own.length + raised.length === 0) return steps;
  return steps.flatMap((step) => {
    const { operation } = step;
    if (operation.kind === "link-up" && raised.some(({ link }) => link === operation.link)) return [];
    if (operation.kind !== "route-append" || !own.some(({ link }) => link === operation.route.link))
      return step;
    return { ...step, operation: { ...operation, route: { ...operation.route, isOnlink: false } } };
  });
}

function isSwitched(link: LinkName, edits: readonly Edit[]): boolean {
  return edits.some((edit) => edit.subject === "dhcp" && edit.link === link);
}
