import { type Ip, parseIp } from "#model/ip/index.js";

/** The `server` of k3s or RKE2: where a member joins its cluster. */
export interface ServerUrl {
  readonly text: string;
  /** The host part; an IPv6 address keeps its brackets. */
  readonly name: string;
  /** null unless the host part is an address. */
  readonly ip: Ip | null;
  readonly port: number | null;
}

/** Reads `https://10.0.0.1:6443`, with or without scheme and port; null if there is no URL. */
export function parseServerUrl(url: string | null | undefined): ServerUrl | null {
  const text = url ?? "";
  const [, name, port] = /^(?:[a-z]+:\/\/)?(\[[^\]]*\]|[^:/]+)(?::(\d+))?/i.exec(text) ?? [];
  if (name === undefined) return null;
  return {
    text,
    name,
    ip: parseIp(name.replace(/^\[(.*:.*)\]$/, "$1")),
    port: port === undefined ? null : Number(port),
  };
}
