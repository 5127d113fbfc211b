import { DEFAULT_MTU, type HostId, type Link } from "#model/index.js";
import type { CheckInput } from "../findings/rule.js";
import { isLive } from "./flannels.js";

/** Why the MTU of a link is only the simulator's default; null if it is known. */
export type MtuDoubt = (host: HostId, link: Link) => "device" | "lease" | null;

/** The fleet file cannot state a device's MTU, and config files do not show the one that a lease sets; RFC 2132, 5.1. */
export function buildMtuDoubt(input: CheckInput): MtuDoubt {
  const devices = new Set(input.fleet?.hosts.flatMap(({ id, device }) => (device ? id : [])));
  return (host, { name, mtu }) => {
    if (devices.has(host)) return "device";
    if (isLive(input) || mtu !== DEFAULT_MTU) return null;
    const { dynamicLinks = [], steps = [] } = input.configurations.get(host) ?? {};
    const isLeased = dynamicLinks.some(
      ({ link, protocol, ignoresMtu }) => link === name && protocol === "dhcp" && !ignoresMtu,
    );
    return isLeased &&
      !steps.some(({ operation }) => operation.kind === "link-mtu" && operation.link === name)
      ? "lease"
      : null;
  };
}
