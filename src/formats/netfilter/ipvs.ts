import type { VirtualServer } from "#model/index.js";
import { type Family, familyOf, type Ip, ipv4, parseIPv6 } from "#model/ip/index.js";

const SERVICE = /^(TCP|UDP)\s+([\dA-F]{8}|\[[\da-f:]{39}\]):([\dA-F]{4})\s/;
const SERVER = /^\s+-> ([\dA-F]{8}|\[[\da-f:]{39}\]):([\dA-F]{4})\s+(\w+)\s+(\d+)/;

/** Reads /proc/net/ip_vs; net/netfilter/ipvs/ip_vs_ctl.c, ip_vs_info_seq_show. A server of weight 0 gets no new connection. null: it is not that file. */
export function parseIpvs(file: string, text: string, family: Family): readonly VirtualServer[] | null {
  const services: VirtualServer[] = [];
  let servers: VirtualServer["servers"][number][] = [];
  const hex = (digits = ""): number => Number.parseInt(digits, 16);
  const ip = (word = ""): Ip => parseIPv6(word.slice(1, -1)) ?? ipv4(hex(word));
  if (text.trim() !== "" && (!text.includes("IP Virtual Server") || /^(?:TCP|UDP)\s+\d+\./m.test(text)))
    return null;
  for (const [index, line] of text.split("\n").entries()) {
    const [service, server] = [SERVICE.exec(line), SERVER.exec(line)];
    if (/^\S/.test(line)) servers = [];
    if (service !== null) {
      const port = { protocol: service[1] === "TCP" ? "tcp" : "udp", number: hex(service[3]) } as const;
      services.push({
        address: ip(service[2]),
        port,
        servers,
        source: { file, line: index + 1, column: 1 },
      });
    }
    if (server !== null && server[4] !== "0")
      servers.push({
        address: ip(server[1]),
        port: hex(server[2]),
        isTranslated: server[3] === "Masq",
      });
  }
  return services.filter(({ address }) => familyOf(address) === family);
}
