import type { Host, HostId } from "#model/index.js";
import { type IPv4, parseIPv4 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The `server` of a member. */
export interface JoinUrl {
  readonly text: string;
  readonly name: string;
  /** null where it has a name. */
  readonly ip: IPv4 | null;
  readonly port: number | null;
}

/** Where a host joins its cluster; null where its files do not say. */
export function joinUrlOf({ configurations }: Network, host: HostId): JoinUrl | null {
  const text = configurations.get(host)?.k3s?.server ?? "";
  const [, name, port] = /^(?:https?:\/\/)?([^:/]+)(?::(\d+))?/.exec(text) ?? [];
  if (name === undefined) return null;
  return { text, name, ip: parseIPv4(name), port: port === undefined ? null : Number(port) };
}

/** Whether the URL has an address of the host, or its name with or without a domain. */
export function leadsTo({ name, ip }: JoinUrl, { id, addresses }: Host): boolean {
  return ip === null ? `${name}.`.startsWith(`${id}.`) : addresses.some((own) => own.ip === ip);
}
