import { type DynamicLink, emptyConfiguration, type HostConfiguration } from "#model/index.js";
import { addressesOf, ipSteps, type Ranked } from "./convert-ip.js";
import { linkSteps, stepOf } from "./convert-links.js";
import { sharedRange, sharedRules } from "./convert-shared.js";
import { findDoubtfulRoutes, stepsWithGateways } from "./gateways.js";
import { say } from "./messages.js";
import { findChances, findRaces, metricOfLease, type Routed, rankLinks } from "./metrics.js";
import type { Activation } from "./select.js";

/** Turns the profiles that a boot activates into what it does. */
export function convertProfiles(activations: readonly Activation[]): HostConfiguration {
  const sharing = activations.filter(({ profile }) => profile.ipv4.method.value === "shared");
  const unnumbered = sharing.filter(({ profile }) => profile.ipv4.addresses.length === 0);
  const links = rankLinks(activations).map((ranked) => {
    const addresses = addressesOf(
      ranked,
      unnumbered.findIndex(({ link }) => link === ranked.link),
    );
    const link = { ranked, ...ipSteps(ranked, addresses) };
    return { ...link, addresses, steps: stepsWithGateways(link) };
  });
  const shared = links.flatMap(({ ranked: { link }, addresses: [address] }) =>
    address !== undefined && sharing.some((one) => one.link === link) ? [{ link, address }] : [],
  );
  const rules = shared.flatMap(({ link, address }) => sharedRules(link, address));
  return {
    ...emptyConfiguration(),
    steps: [
      ...linkSteps(activations),
      ...sharing
        .slice(0, 1)
        .map(({ profile }) => stepOf({ kind: "sysctl", key: "ip_forward", value: 1 }, profile.source)),
      ...links.flatMap(({ steps }) => steps),
    ],
    dynamicLinks: links.flatMap(({ ranked }) => dynamicLinkOf(ranked, links)),
    ipv6: activations.flatMap(({ link, profile }) => profile.ipv6.map((fact) => ({ ...fact, link }))),
    dhcpRanges: shared.flatMap(({ link, address }) => sharedRange(link, address)),
    ...(rules.length === 0 ? {} : { rules }),
    issues: [
      ...activations.flatMap(({ profile }) => profile.gaps),
      ...activations
        .filter(({ profile, lower }) => profile.device.kind === "vlan" && lower === null)
        .map(({ profile }) => say.notModelled(profile.source, "a VLAN whose parent is not known")),
      ...findRaces(links),
      ...findDoubtfulRoutes(links),
      ...findChances(activations),
    ],
  };
}

function dynamicLinkOf(ranked: Ranked, links: readonly Routed[]): readonly DynamicLink[] {
  const { link, profile } = ranked;
  const { method, table, takesLeasedDefault } = profile.ipv4;
  const { source } = method;
  if (method.value === "link-local") return [{ link, protocol: "ipv4ll", hasNoDefault: true, source }];
  if (method.value !== "auto" || profile.device.kind === "loopback") return [];
  const protocol = profile.device.kind === "dialled" ? profile.device.protocol : "dhcp";
  const routes = {
    ...(takesLeasedDefault ? {} : { hasNoDefault: true as const }),
    ...(table ? { table } : {}),
  };
  return [{ link, protocol, metric: metricOfLease(ranked, links), ...routes, source }];
}
