import { type ConfigurationDraft, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree } from "#model/index.js";
import { type UciDevices, withAllBelow } from "./device.js";
import { isTrue, optionWords, siblingOf, type UciDocument, type UciSection } from "./document.js";
import { deviceOf, interfaceLink, resolveAlias, WIFI_PREFIX } from "./interface-links.js";
import { say } from "./messages.js";
import { parseUci } from "./parse.js";

/**
 * netifd creates a bridge when its first port appears (bridge.c, bridge_member_cb). For a bridge that has none in this file and is not
 * wired, the adjacent `wireless` file decides. Without that file, Wi-Fi is assumed to add one, as it usually does.
 */
export function withoutEmptyBridges(
  devices: UciDevices,
  document: UciDocument,
  tree: ConfigurationTree,
  draft: ConfigurationDraft,
): UciDevices {
  const empty = [...devices.values()].filter(
    ({ name, needsPort, ports }) =>
      needsPort && ports.length === 0 && !tree.host?.ports.some((port) => port.name === name),
  );
  const path = siblingOf(document.file, "wireless");
  const networks = empty.length === 0 ? null : readWifiNetworks(document, tree);
  if (networks === null) return devices;
  const joined = networks
    .map((name) => resolveAlias(document, `@${name}`) ?? "")
    .map((link) => ({ text: link, source: startOf(path) }));
  const used = withAllBelow(devices, joined);
  const absent = empty.filter(({ name }) => !used.has(name));
  draft.issues.push(...absent.map(({ source, name }) => say.emptyBridge(source, name, path)));
  return new Map([
    ...devices,
    ...absent.map((device) => [device.name, { ...device, isPresent: false }] as const),
  ]);
}

/** Likewise, an interface without a device stays down unless Wi-Fi gives it one. */
export function withoutUnusedWifi(
  sections: readonly UciSection[],
  document: UciDocument,
  tree: ConfigurationTree,
  draft: ConfigurationDraft,
): readonly UciSection[] {
  const waiting = sections.filter((section) => {
    const link = deviceOf(section) === null ? interfaceLink(document, section) : null;
    return link?.startsWith(WIFI_PREFIX) && !tree.host?.ports.some(({ name }) => name === link);
  });
  const networks = waiting.length === 0 ? null : readWifiNetworks(document, tree);
  const unused = waiting.filter(({ name }) => networks?.includes(name ?? "") === false);
  const path = siblingOf(document.file, "wireless");
  draft.issues.push(...unused.map(({ source, name }) => say.unusedWifi(source, name ?? "", path)));
  return sections.filter((section) => !unused.includes(section));
}

/** The interfaces that the adjacent `wireless` file joins; null without that file. */
function readWifiNetworks({ file }: UciDocument, tree: ConfigurationTree): readonly string[] | null {
  const path = siblingOf(file, "wireless");
  const text = tree.read(path);
  if (text === null) return null;
  return parseUci(text, path)
    .sections.filter((section) => !isTrue(section, "disabled"))
    .flatMap((section) => optionWords(section, "network"));
}
