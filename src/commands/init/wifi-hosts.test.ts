import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { WIFI_PROFILE, WIRED_PROFILE, withNicAsId } from "../../../test/builders/netplan-profiles.js";
import { runHere } from "../../../test/cli/in-process.js";
import { folderOf } from "../../../test/rule-files/fleets.js";

function leased(kind: string, name: string, more = ""): string {
  return `network: {${kind}: {${name}: {renderer: NetworkManager, match: {}, dhcp4: true${more}}}}\n`;
}

const LEASED_WIFI = leased("wifis", "wlan0", ", access-points: {home: {}}");

it.each([
  ["a static profile for Wi-Fi", [WIFI_PROFILE], ["wlan0"]],
  ["one that names no NIC", [withNicAsId(WIFI_PROFILE, "wlp2s0")], ["wlp2s0"]],
  ["one beside a wired profile for any NIC", [WIFI_PROFILE, leased("ethernets", "eth0")], ["eth0", "wlan0"]],
  ["only a lease over Wi-Fi", [LEASED_WIFI], ["wlan0"]],
  ["a cable and a leftover profile for Wi-Fi", [WIRED_PROFILE, LEASED_WIFI], ["eth0"]],
])("`init` finds the NICs of a host with %s", async (_, texts, links) => {
  const folder = folderOf(Object.fromEntries(texts.map((text, at) => [`pi/etc/netplan/9${at}.yaml`, text])));
  await runHere(folder, ["init", "--files"]);
  const fleet = readFileSync(join(folder, "pointsman.yaml"), "utf8");
  expect(fleet.match(/(?<=host: pi, link: )\w+/g)?.toSorted()).toEqual(links);
});
