import { type ConfigurationDraft, parseNetworkText } from "#formats/reading/index.js";
import { readAddresses, readIpv6Addresses } from "./addresses.js";
import { isFalse, isTrue, optionValues, type UciDocument } from "./document.js";
import { addAddresses, addRoute, type UciInterface } from "./interface.js";
import { protocolOf } from "./protocols.js";

/** Adds the addresses of a WireGuard link, and the routes to its peers that ask for them (wireguard.sh); other tunnels have neither. */
export function addWireguard(up: UciInterface, { sections }: UciDocument, draft: ConfigurationDraft): void {
  const { name } = protocolOf(up.section);
  if (name !== "wireguard" && name !== "amneziawg") return;
  addAddresses(
    up,
    [readAddresses, readIpv6Addresses].flatMap((read) => read(up.section, "addresses", draft)),
    draft,
  );
  const peers = sections.filter(
    (peer) =>
      peer.type === `${name}_${up.section.name}` &&
      isTrue(peer, "route_allowed_ips") &&
      !isTrue(peer, "disabled"),
  );
  for (const { text, source } of peers.flatMap((peer) => optionValues(peer, "allowed_ips"))) {
    for (const destination of text.split(/[\s,]/).flatMap((word) => parseNetworkText(word) ?? []))
      if (destination.length > 0 || !isFalse(up.section, "defaultroute"))
        addRoute(up, { destination, source }, draft);
  }
}
