import type { LabSpecification, ProxyMode } from "#hosts/lab/index.js";
import { DISTRIBUTIONS, type Fleet, type Host, ownedPart, type Snapshot, sysctlValue } from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { specifyNamespace } from "../lab/specify.js";

/** It sorts first, so that each of the host's own files wins. */
const FILE = "/etc/sysctl.d/00-live.conf";

/**
 * Adds to a replica what the real hosts have and no file states, because the pre-flight checks would miss it: the sysctls that daemons
 * have set, and the network of hosts that do not boot, such as the operator's laptop.
 */
export function withLiveSettings(lab: LabSpecification, before: Snapshot, after: Snapshot): LabSpecification {
  const hosts = lab.hosts.map((host) => {
    const [was, is] = [before.hosts.get(host.id), after.hosts.get(host.id)];
    if (was === undefined || is === undefined) return host;
    if (host.kind === "systemd")
      return {
        ...host,
        files: [
          ...host.files,
          { path: FILE, mode: 0o644, text: keptSysctls(was, is) + keptForwarding(was, is) },
        ],
      };
    const live = specifyNamespace(was);
    return live.ok && host.commands.length === 0 ? live.value : host;
  });
  return { ...lab, hosts };
}

/** Those that the plan leaves alone, unless they follow from the earlier lines or the kernel's defaults. */
function keptSysctls(was: Host, is: Host): string {
  const keys = [...was.sysctls.keys()];
  const sysctls = new Map<string, number>();
  for (const key of ["ip_forward", ...keys.filter((each) => each.startsWith("conf.default.")), ...keys]) {
    const value = sysctlValue(was, key);
    if (value === sysctlValue(is, key) && value !== sysctlValue({ ...was, sysctls }, key))
      sysctls.set(key, value);
  }
  return [...sysctls].map(([key, value]) => `net.ipv4.${key} = ${value}\n`).join("");
}

/** Of IPv6's sysctls, the pre-flight checks compare only this one. */
function keptForwarding(...ends: readonly Host[]): string {
  const key = "conf.all.forwarding";
  return ends.every(({ ipv6 }) => ipv6?.sysctls.get(key) === 1) ? `${IPV6.sysctlPrefix}${key} = 1\n` : "";
}

/** The mode in which kube-proxy leaves the nodes as the plan expects them: only that of iptables sets `route_localnet`. */
export function proxyModeOf({ clusters }: Fleet, before: Snapshot): ProxyMode {
  const isSet = clusters
    .flatMap(({ servers }) => servers)
    .every(({ host }) => before.hosts.get(host)?.sysctls.get("conf.all.route_localnet") === 1);
  return isSet ? "iptables" : "nftables";
}

/** The addresses that a CNI or the holder of a virtual IP has set on real nodes. A lab's own Kubernetes sets only that of `cni0`. */
export function findUncopiedAddresses(
  { clusters }: Fleet,
  lab: LabSpecification,
  before: Snapshot,
): readonly string[] {
  const running = new Set(lab.clusters?.flatMap(({ nodes }) => nodes.map(({ host }) => host)));
  const addresses = clusters
    .filter(({ distribution }) => DISTRIBUTIONS[distribution].runsInLab)
    .flatMap(({ servers, agents }) => [...servers, ...agents])
    .flatMap(({ host }) => before.hosts.get(host) ?? [])
    .flatMap((node) =>
      ownedPart(node).addresses.filter(({ link }) => link !== "cni0" || !running.has(node.id)),
    );
  return [...new Set(addresses.map(({ ip }) => formatIp(ip)))];
}
