import { familyOf, type Prefix, parseIpCidr, prefix } from "#model/ip/index.js";

/** Reads a network, or one of each family with a comma between them, as Kubernetes writes them. Empty for any other text. */
export function parseClusterNetworks(text = ""): readonly Prefix[] {
  const parts = text.split(",");
  const networks = parts
    .flatMap((part) => parseIpCidr(part.trim()) ?? [])
    .filter(({ address, length }) => prefix(address, length).address === address);
  return new Set(networks.map(({ address }) => familyOf(address))).size === parts.length ? networks : [];
}
