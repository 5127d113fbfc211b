import { type HostRole, holdsIp, isDefaultRoute, type OperatingSystem, ownerOfLink } from "#model/index.js";
import { inBothFamilies } from "./both-families.js";
import type { FoundHost } from "./found.js";
import type { HostSurvey } from "./survey/host-survey.js";

/** The platform as the fleet file names it. Proxmox VE is a Debian that has `/etc/pve`. */
export function platformOf({ os, isProxmox }: HostSurvey): OperatingSystem {
  if (isProxmox) return "proxmox";
  switch (os) {
    case "nixos":
    case "debian":
    case "openwrt":
    case "ubuntu":
      return os;
    case "raspbian":
      return "debian";
    default:
      return "other";
  }
}

/** What a host is for: a member of a cluster, a hypervisor, a router, or something else. */
export function roleOf(host: FoundHost, isMember: boolean, hosts: readonly FoundHost[]): HostRole {
  if (isMember) return "node";
  if (host.survey.isProxmox) return "hypervisor";
  return isRouter(host, hosts) ? "router" : "other";
}

/**
 * A router forwards for hosts that use it as their gateway, or between two links if it has an uplink. Hypervisors and nodes are
 * excluded, since they forward for their guests. So are the links of containers and VPNs.
 */
function isRouter({ survey, state }: FoundHost, hosts: readonly FoundHost[]): boolean {
  if (survey.os === "openwrt") return true;
  const owned = new Set(state.links.flatMap((link) => (ownerOfLink(link) === null ? [] : link.name)));
  const links = new Set(
    inBothFamilies(state)
      .addresses.filter(({ scope, link }) => scope === "global" && !owned.has(link))
      .map(({ link }) => link),
  );
  if (state.sysctls.get("ip_forward") !== 1 && state.ipv6?.sysctls.get("conf.all.forwarding") !== 1)
    return false;
  const ways = hosts.flatMap((host) => inBothFamilies(host.state).routes.filter(isDefaultRoute));
  const isGateway = ways.some(({ gateway }) => gateway !== null && holdsIp(state, gateway));
  return (
    isGateway ||
    (survey.enabled.size === 0 && links.size > 1 && inBothFamilies(state).routes.some(isDefaultRoute))
  );
}
