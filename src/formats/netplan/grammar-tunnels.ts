import { SECRET_MARK } from "#formats/secrets/index.js";
import { parseNumber } from "./fields.js";
import { addressWithLength } from "./grammar-addressing.js";
import {
  anyCase,
  BOOLEAN,
  familyOf,
  IP,
  keysOf,
  listOf,
  mapOf,
  type NetplanKeys,
  NUMBER,
  refuseNode,
  type Shape,
  scalar,
  secret,
  since,
  TEXT,
  upTo,
  withLater,
  word,
} from "./shapes.js";

/** 32 bytes in base64. A masked key counts, because its real text is checked in a reading of its own. */
export function isWireguardKey(text: string): boolean {
  return text === SECRET_MARK || /^[A-Za-z0-9+/]{43}=$/.test(text);
}

const KEY_MAP = mapOf({
  ...keysOf("input output private", TEXT),
  "private-key-flags": since("0.107", listOf(anyCase("agent-owned not-saved not-required"))),
});
const KEY = secret((node, at) => (node.kind === "map" ? KEY_MAP : TEXT)(node, at));

function isEndpoint(text: string): boolean {
  const colon = text.lastIndexOf(":");
  const host = text.slice(0, Math.max(colon, 0)).replace(/^\[(.*)\]$/, "$1");
  const isHost = familyOf(host) !== null || /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/i.test(host);
  return text === "" || (isHost && (parseNumber(text.slice(colon + 1)) ?? 0) <= 65535);
}

const PEER = mapOf({
  keys: secret(
    mapOf({
      public: scalar("a WireGuard key", isWireguardKey),
      shared: scalar("a WireGuard key or a path", (text) => isWireguardKey(text) || text.startsWith("/")),
    }),
  ),
  keepalive: upTo(65535),
  endpoint: scalar("`HOST:PORT`", isEndpoint),
  "allowed-ips": listOf(addressWithLength(0)),
});

const PORT_RANGE: Shape = (node, at) => {
  listOf(NUMBER)(node, at);
  if (node.kind === "list" && node.items.length !== 2) refuseNode(node, at, "a list of two ports");
};

/** The VXLAN keys, which netplan resets each time the tunnel appears again. */
export const VXLAN_KEYS: NetplanKeys = {
  link: TEXT,
  ...keysOf("id ageing aging limit type-of-service flow-label", NUMBER),
  ...keysOf("do-not-fragment short-circuit arp-proxy mac-learning", BOOLEAN),
  notifications: listOf(anyCase("l2-miss l3-miss")),
  checksums: listOf(anyCase("udp zero-udp6-tx zero-udp6-rx remote-tx remote-rx")),
  extensions: listOf(anyCase("group-policy generic-protocol")),
  "port-range": PORT_RANGE,
};

/** What only `tunnels` have. */
export const TUNNEL_KEYS: NetplanKeys = {
  mode: withLater(
    "0.105",
    "vxlan",
    word("ipip gre sit isatap vti ip6ip6 ipip6 ip6gre vti6 gretap ip6gretap wireguard vxlan"),
  ),
  ...keysOf("local remote", IP),
  ttl: since("0.103", NUMBER),
  ...keysOf("key keys", KEY),
  ...keysOf("mark port", since("0.100", NUMBER)),
  peers: since("0.100", listOf(PEER)),
  ...VXLAN_KEYS,
};
