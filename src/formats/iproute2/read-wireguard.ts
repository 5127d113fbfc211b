import { type Host, linkName, type WireguardLink, type WireguardPeer } from "#model/index.js";
import { formatIp, formatPrefix, parseIPv4, parsePrefix } from "#model/ip/index.js";
import { say } from "./messages.js";
import { type FolderReading, readText } from "./reading.js";

/** Reads `wireguard.txt`: `wg show all dump` of wg(8), in which `collect` has `(hidden)` for the secret keys. Those are never kept or shown. */
export function readWireguard(reading: FolderReading, folder: string): Pick<Host, "wireguard"> {
  const file = `${folder}/wireguard.txt`;
  const text = readText(reading, file);
  if (text === null || text === "missing") return {};
  const links: (WireguardLink & { readonly peers: WireguardPeer[] })[] = [];
  for (const [index, line] of text.split("\n").entries()) {
    const [name = "", ...words] = line.trim().split(/\s+/);
    const last = links.at(-1);
    if (words.length === 4 && /^\d+$/.test(words[2] ?? "")) {
      links.push({
        name: linkName(name),
        key: words[1] ?? "",
        port: Number(words[2]),
        mark: Number(words[3]) || 0,
        peers: [],
      });
    } else if (words.length === 8 && last?.name === name) last.peers.push(parsePeer(words));
    else if (name !== "") {
      reading.notes.push(say.notWireguard({ file, line: index + 1, column: 1 }));
      return {};
    }
  }
  return links.length === 0 ? {} : { wireguard: links };
}

/** The text that parses back to these links. */
export function renderWireguard(links: readonly WireguardLink[]): string {
  const lines = links.flatMap(({ name, key, port, mark, peers }) => [
    [name, "(hidden)", key, port, mark === 0 ? "off" : mark],
    ...peers.map((peer) => [
      name,
      peer.key,
      peer.hasPresharedKey ? "(hidden)" : "(none)",
      renderEndpoint(peer),
      peer.allowed.map(formatPrefix).join() || "(none)",
      0,
      0,
      0,
      peer.isKeptAlive ? 25 : "off",
    ]),
  ]);
  return lines.map((words) => `${words.join("\t")}\n`).join("");
}

function parsePeer([key = "", shared, place = "", allowed = "", ...rest]: readonly string[]): WireguardPeer {
  const [text = "", port] = place.split(":");
  const address = parseIPv4(text);
  const other = place === "(none)" ? null : "ipv6";
  return {
    key,
    hasPresharedKey: shared !== "(none)",
    endpoint: address === null ? other : { address, port: Number(port) },
    isKeptAlive: Number(rest.at(-1)) > 0,
    allowed: allowed.split(",").flatMap((network) => parsePrefix(network) ?? []),
  };
}

function renderEndpoint({ endpoint }: WireguardPeer): string {
  if (endpoint === null) return "(none)";
  return endpoint === "ipv6" ? "[::]:0" : `${formatIp(endpoint.address)}:${endpoint.port}`;
}
