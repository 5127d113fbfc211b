import type { ConfigurationDraft } from "#formats/reading/index.js";
import { type LinkName, linkName, memoized } from "#model/index.js";
import { addressFacts } from "./addresses.js";
import {
  isFalse,
  optionValue,
  optionValues,
  type UciDocument,
  type UciSection,
  type UciValue,
} from "./document.js";
import { say } from "./messages.js";
import { givenLinkName, isKnownProtocol, protocolOf } from "./protocols.js";

/** Link names are at most 15 bytes without white space or slash (net/core/dev.c, dev_valid_name). */
export function isLinkName(text: string): boolean {
  return /^[^\s/:]{1,15}$/.test(text) && text !== "." && text !== "..";
}

/** Prefixed to an interface name to name the link that /etc/config/wireless gives it. */
export const WIFI_PREFIX = "wifi-";

/**
 * The sections of interfaces that come up at boot, in netifd's order: by name (interface.c, avl_strcmp), and tunnels once the others
 * are up.
 */
export function bootInterfaces(document: UciDocument, draft: ConfigurationDraft): readonly UciSection[] {
  const sections = document.sections
    .filter((section) => section.type === "interface" && comesUp(section, draft))
    .sort((a, b) => ((a.name ?? "") < (b.name ?? "") ? -1 : 1));
  const isTunnel = (section: UciSection): boolean => protocolOf(section).kind === "tunnel";
  return [...sections.filter((section) => !isTunnel(section)), ...sections.filter(isTunnel)];
}

function comesUp(section: UciSection, draft: ConfigurationDraft): boolean {
  const why = whyDown(section);
  if (section.name === null) draft.issues.push(say.missingOption(section, "name", "error"));
  else if (why !== null) draft.issues.push(say.notAtBoot(section, why, addressFacts(section)));
  return section.name !== null && why === null;
}

/** Only `1` disables (config.c, config_parse_interface); an interface of a jail waits for it. */
function whyDown(section: UciSection): UciValue | null {
  const option = [
    optionValue(section, "disabled")?.text === "1" && "disabled",
    isFalse(section, "auto") && "auto",
    optionValue(section, "jail") !== null && "jail",
  ].find((each) => each !== false);
  const value = option === undefined ? null : optionValue(section, option);
  return value === null ? null : { ...value, text: `${option} ${value.text}` };
}

/** The bridge that `option type 'bridge'` of an interface makes, or null where there is none. */
export function interfaceBridgeName(section: UciSection): string | null {
  const hasFlag = optionValue(section, "type")?.text === "bridge";
  const device = optionValue(section, "device");
  if (!hasFlag || section.name === null) return null;
  const name = `br-${section.name}`.slice(0, 15);
  return device === null || device.text === name ? name : null;
}

/** The device of an interface as it is written. */
export function deviceOf(section: UciSection): UciValue | null {
  const bridge = interfaceBridgeName(section);
  if (bridge !== null) return { text: bridge, source: section.source };
  return optionValue(section, "device") ?? optionValues(section, "ifname")[0] ?? null;
}

/** The link that the protocol of an interface makes; null where it runs on its device. */
export function ownLinkName(section: UciSection): string | null {
  const protocol = protocolOf(section);
  const given = givenLinkName(section);
  if (given !== null && isLinkName(given)) return given;
  const hasDevice = isLinkName(deviceOf(section)?.text ?? "");
  const prefix = isKnownProtocol(protocol) || hasDevice ? protocol.prefix : "link-";
  return prefix === null ? null : `${prefix}${section.name}`.slice(0, 15);
}

/**
 * The link that has an interface's addresses and routes; null if the interface has no link, or is on another interface that does not
 * come up.
 */
export function interfaceLink(document: UciDocument, section: UciSection): LinkName | null {
  const name = linkOf(document, section, 0);
  return name !== null && isLinkName(name) ? linkName(name) : null;
}

/** The device below the link that PPPoE or an older batman-adv makes; null for other protocols. */
export function carrierLink(document: UciDocument, section: UciSection): string | null {
  const device = ["pppoe", "batadv"].includes(protocolOf(section).name) ? deviceOf(section) : null;
  return device === null ? null : resolveAlias(document, device.text);
}

/** The name of a device, in which `@other` stands for the link of that interface (alias.c); null where there is none. */
export function resolveAlias(document: UciDocument, text: string, depth = 0): string | null {
  if (!text.startsWith("@")) return text;
  const [name = "", ...vlans] = text.slice(1).split(".");
  const target = indexInterfaces(document).get(name);
  const link = target === undefined || depth > MAX_ALIASES ? null : linkOf(document, target, depth + 1);
  return link === null ? null : [link, ...vlans].join(".");
}

const MAX_ALIASES = 8;

const indexInterfaces = memoized(({ sections }: UciDocument): ReadonlyMap<string, UciSection> => {
  const up = sections.filter((section) => section.type === "interface" && whyDown(section) === null);
  return new Map(up.map((section) => [section.name ?? "", section]));
});

function linkOf(document: UciDocument, section: UciSection, depth: number): string | null {
  if (protocolOf(section).kind === "ipv6") return null;
  const device = deviceOf(section)?.text ?? `${WIFI_PREFIX}${section.name}`.slice(0, 15);
  return ownLinkName(section) ?? resolveAlias(document, device, depth);
}
