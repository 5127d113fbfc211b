import { type ConfigurationDraft, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree } from "#model/index.js";
import { type UciDevices, withAllBelow } from "./device.js";
import { isTrue, optionWords, siblingOf, type UciDocument } from "./document.js";
import { resolveAlias } from "./interface-links.js";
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
  const text = empty.length === 0 ? null : tree.read(path);
  if (text === null) return devices;
  const joined = parseUci(text, path)
    .sections.filter((section) => !isTrue(section, "disabled"))
    .flatMap((section) => optionWords(section, "network"))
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
