import { issueIn, parseAddressText } from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import { BOND_MODES, type Issue } from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import type { Keyfile } from "./keyfile.js";
import { say } from "./messages.js";
import type { ProfileDevice, VlanRange } from "./profile.js";
import { booleanOf, listOf, numberOf, parsedOf, type Setting, settingOf, textOf } from "./settings.js";

/** Reads the setting that has the name of the profile's type. */
export function parseDevice(file: Keyfile, own: Setting, gaps: Issue[]): ProfileDevice {
  switch (own.name) {
    case "ethernet":
    case "wifi":
    case "loopback":
    case "dummy":
    case "vpn":
      return { kind: own.name };
    case "pppoe":
      return { kind: "dialled", protocol: "pppoe", parent: textOf(own, "parent")?.value ?? null };
    case "gsm":
    case "cdma":
      return { kind: "dialled", protocol: "modem", parent: null };
    case "bond":
      return { kind: "bond", mode: parseBondMode(own) };
    case "vlan":
      return { kind: "vlan", id: parseVlanId(own, gaps), parent: textOf(own, "parent") };
    case "wireguard":
      return parseWireguard(file, own, gaps);
    case "bridge":
      return {
        kind: "bridge",
        isVlanAware: booleanOf(own, "vlan-filtering", false),
        defaultVlan: numberOf(own, "vlan-default-pvid", 0, 4094)?.value ?? 1,
        vlans: parseVlans(own),
      };
    default:
      gaps.push(say.notModelled(own.source, `a profile of type \`${own.name}\``));
      return { kind: "other" };
  }
}

function parseBondMode(own: Setting): string {
  const parse = (text: string): string | null =>
    BOND_MODES.find((name, number) => name === text || String(number) === text) ?? null;
  return parsedOf(own, "mode", "a bond mode", parse)?.value ?? "balance-rr";
}

function parseVlanId(own: Setting, gaps: Issue[]): number {
  if (/^802\.1ad$/i.test(textOf(own, "protocol")?.value ?? ""))
    gaps.push(say.notModelled(own.source, "an 802.1ad VLAN"));
  const id = numberOf(own, "id", 0, 4095);
  if (id?.value === 4095)
    own.issues.push(say.refusedValue(id.source, "at most 4094", "id", String(id.value)));
  return id?.value ?? 0;
}

/** Each network of a peer becomes a route; for a default route NetworkManager adds a table and rules. */
function parseWireguard(file: Keyfile, own: Setting, gaps: Issue[]): ProfileDevice {
  const hasRoutes = booleanOf(own, "peer-routes", true);
  const peers = file.groups.filter(({ name }) => hasRoutes && name.startsWith("wireguard-peer."));
  const networks = peers.flatMap((group) =>
    listOf(settingOf({ ...file, groups: [group] }, group.name, own.issues), "allowed-ips").flatMap((text) => {
      const value = parseAddressText(text);
      return value === null ? [] : [{ value, source: group.source }];
    }),
  );
  for (const { value, source } of networks.filter((each) => each.value.length === 0))
    gaps.push(issueIn(familyOf(value.address), say.notModelled(source, "a default route over WireGuard")));
  return { kind: "wireguard", networks };
}

/** Reads `vlans` of a bridge or port: `10 pvid untagged,20-30`. */
export function parseVlans(setting: Setting): readonly Placed<VlanRange>[] {
  const text = textOf(setting, "vlans");
  if (text === null) return [];
  const { source } = text;
  return text.value.split(",", 4095).flatMap((item) => {
    const [range = "", ...flags] = item.trim().split(/\s+/);
    const [vlan = 0, lastVlan = vlan] = /^\d{1,4}(?:-\d{1,4})?$/.test(range)
      ? range.split("-").map(Number)
      : [];
    const [isPvid, isUntagged] = [flags.includes("pvid"), flags.includes("untagged")];
    const isWhole = flags.length === Number(isPvid) + Number(isUntagged);
    if (vlan > 0 && vlan <= lastVlan && lastVlan < 4095 && isWhole)
      return [{ value: { vlan, lastVlan, isPvid, isUntagged }, source }];
    setting.issues.push(say.ignoredValue(source, "`ID[-ID] [pvid] [untagged]`", "vlans", item));
    return [];
  });
}
