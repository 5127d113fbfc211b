import { issueIn, wordSet } from "#formats/reading/index.js";
import { operation } from "#model/index.js";
import { type Cidr, IPV6, parseCidr, parseIPv4, parseMac, parseNetmask, prefix } from "#model/ip/index.js";
import { enabledIn, type Item, textOf } from "./document.js";
import { say } from "./messages.js";
import {
  addSteps,
  interfaceOf,
  type RouterInterface,
  type RouterOsDevice,
  readValue,
  reportOthers,
} from "./router.js";

const ADDRESS_KEYS = wordSet("address interface network netmask broadcast");

/** `/ip address`, `/ip arp`, and a report of IPv6. */
export function convertAddresses(router: RouterOsDevice): void {
  const { document, draft } = router;
  for (const item of enabledIn(document, "ip address")) convertAddress(router, item);
  for (const item of enabledIn(document, "ip arp")) convertNeighbour(router, item);
  for (const menu of ["ipv6 address", "ipv6 route"])
    for (const item of enabledIn(document, menu)) {
      const text = ["address", "dst-address", "gateway", "interface"]
        .flatMap((key) => textOf(item, key) || [])
        .join(" ");
      draft.issues.push(issueIn(IPV6, say.unmodelledSetting(item.source, text, menu)));
    }
}

/** `10.0.0.1/24`, `10.0.0.1/255.255.255.0`, or an address alone. */
export function parseAddress(text: string): Cidr | null {
  const [address = "", mask = "32", ...more] = text.split("/");
  return more.length > 0 ? null : parseCidr(`${address}/${mask.includes(".") ? parseNetmask(mask) : mask}`);
}

/** An address of a port works on its bridge or bond, which RouterOS shows as `actual-interface`. */
function actualOf({ masters }: RouterOsDevice, port: RouterInterface): RouterInterface {
  const master = masters.get(port) ?? port;
  return masters.get(master) ?? master;
}

function convertAddress(router: RouterOsDevice, item: Item): void {
  reportOthers(router, item, ADDRESS_KEYS);
  // An export prints `network` after `interface`, so such a line is complete, not truncated.
  if (!item.values.has("interface") && item.values.has("network")) {
    router.draft.issues.push(say.unplacedAddress(item.source, textOf(item, "address")));
    return;
  }
  const mask = item.values.has("netmask") ? `/${textOf(item, "netmask")}` : "";
  const parse = (text: string): Cidr | null => parseAddress(text.includes("/") ? text : `${text}${mask}`);
  const given = readValue(router, item, ["address"], ["an address such as `10.0.0.1/24`", parse]);
  const on = interfaceOf(router, item);
  if (given === null || on === null) return;
  const { address: ip, length } = given;
  const network = parseIPv4(textOf(item, "network")) ?? ip;
  const isOwn = prefix(network, length).address === prefix(ip, length).address;
  if (!isOwn && length < 32)
    router.draft.issues.push(say.unmodelledSetting(item.source, "network", item.menu));
  const { source } = item;
  const address = operation.address({
    link: actualOf(router, on).link,
    ip,
    length,
    peer: isOwn ? null : network,
    source,
  });
  router.addresses.push(address);
  addSteps(router, source, { kind: "address-add", address });
}

function convertNeighbour(router: RouterOsDevice, item: Item): void {
  const ip = readValue(router, item, ["address"], ["an address", parseIPv4]);
  const mac = readValue(router, item, ["mac-address", "00:00:00:00:00:00"], ["a MAC address", parseMac]);
  const on = interfaceOf(router, item);
  if (ip === null || mac === null || on === null || router.masters.has(on)) return;
  const isProxy = textOf(item, "published") === "yes";
  if (!isProxy && mac === "00:00:00:00:00:00") return;
  const neighbour = { link: on.link, ip, mac: isProxy ? null : mac, state: "permanent", isProxy };
  addSteps(router, item.source, { kind: "neighbour-replace", neighbour });
}
