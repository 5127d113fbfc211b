import type { Ip } from "#model/ip/index.js";
import type { Evidence } from "./evidence.js";
import { kindOfLink } from "./links.js";
import { UNNAMED } from "./pieces.js";

/** The name of the host that has an address on a wire, if exactly one does. */
export function ownerOf({ networks }: Evidence, ip: Ip | null): string | undefined {
  const hosts = networks
    .filter(({ own, link }) => own !== null && own === ip && kindOfLink(link) === "wire")
    .map(({ line }) => line.piece.host);
  return new Set(hosts).size === 1 && hosts[0] !== UNNAMED ? hosts[0] : undefined;
}
