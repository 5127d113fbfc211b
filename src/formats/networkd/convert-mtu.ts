import { IPV6_MTU, type Placed } from "#formats/systemd/index.js";
import type { Assignment } from "./select.js";

/** The MTU that a link is given: by its `.network` file, else by its `.link` file, else at its creation. */
export function givenMtu({ network, linkFile, netdev }: Assignment): Placed<number> | null {
  if (network === null || network.mtu === null) return linkFile?.mtu ?? netdev?.mtu ?? null;
  const isPort = network.master?.key === "Bridge" || network.master?.key === "Bond";
  const linkLocal = network.ipv6Switches.find(({ feature }) => feature === "link-local");
  const hasIpv6 = (linkLocal?.isOn ?? !isPort) || network.ipv6.length > 0;
  return hasIpv6 && network.mtu.value < IPV6_MTU ? { ...network.mtu, value: IPV6_MTU } : network.mtu;
}
