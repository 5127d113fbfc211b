import { newDraft } from "#formats/reading/index.js";
import type { Ipv6Daemon } from "#model/index.js";
import { isTrue, optionValue, type UciDocument, type UciSection } from "./document.js";
import { bootInterfaces, interfaceLink } from "./interface-links.js";

/**
 * The links on which odhcpd sends router advertisements, whatever `ignore` says. `hybrid` relays those of a `master`, and is a server
 * without one; odhcpd's config.c, odhcpd_reload.
 */
export function findAdvertisers(dhcp: UciDocument, network: UciDocument): readonly Ipv6Daemon[] {
  const sections = dhcp.sections.filter(({ type }) => type === "dhcp");
  const isMaster = (section: UciSection): boolean =>
    isTrue(section, "master") && /^(?:relay|hybrid)$/.test(optionValue(section, "ra")?.text ?? "");
  const modes = ["server", "hybrid", ...(sections.some(isMaster) ? ["relay"] : [])];
  const interfaces = new Map(bootInterfaces(network, newDraft([])).map((section) => [section.name, section]));
  return sections.flatMap((section) => {
    const mode = optionValue(section, "ra");
    const served = interfaces.get(optionValue(section, "interface")?.text ?? section.name);
    const link = served && interfaceLink(network, served);
    if (!link || mode === null || !modes.includes(mode.text) || isMaster(section)) return [];
    const hasNoDefault = optionValue(section, "ra_lifetime")?.text === "0";
    return {
      link,
      role: "advertises",
      protocol: "ra",
      ...(hasNoDefault && { hasNoDefault }),
      source: mode.source,
    };
  });
}
