import { type Host, type K3sConfiguration, nodeIpsOf } from "#model/index.js";
import {
  formatIp,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  isMulticastIp,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";

/**
 * Returns why k3s would not start on a host in this state, or null. With `--flannel-iface` and without `--node-ip`, the link must have
 * exactly one global unicast address; k3s, pkg/cli/server (server.go) and pkg/util (net.go, GetIPFromInterface).
 */
export function whyK3sDoesNotStart(host: Host, k3s: K3sConfiguration): string | null {
  const { flannelLink } = k3s;
  if (flannelLink === null || nodeIpsOf(k3s).length > 0) return null;
  const addresses = host.addresses.filter(({ link, ip }) => link === flannelLink && isGlobalUnicast(ip));
  if (addresses.length < 2) return null;
  const found = quoted(addresses.map(({ ip }) => formatIp(ip)));
  return `\`--flannel-iface\` is \`${flannelLink}\`, which has ${addresses.length} addresses (${found}), and \`--node-ip\` is not set`;
}

/** Like Go's net.IP.IsGlobalUnicast: private addresses count; loopback, link-local and multicast ones do not. */
function isGlobalUnicast(ip: Ip): boolean {
  return ip !== UNSPECIFIED && !isLoopbackIp(ip) && !isLinkLocalIp(ip) && !isMulticastIp(ip);
}
