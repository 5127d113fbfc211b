import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const ADDRESS = /10\.(\d+)\.(\d+)\.(\d+)/g;
const CLUSTER_NETWORKS = "cluster-cidr: 10.128.0.0/12,fd42::/48\nservice-cidr: 10.43.0.0/16,fd43::/112\n";

/**
 * Makes the cluster in a directory dual stack. Each address and gateway gets an IPv6 counterpart, so a change moves both.
 *
 * @param {string} folder
 */
export function addIpv6(folder) {
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || entry.name.endsWith(".json")) continue;
    const path = join(entry.parentPath, entry.name);
    const text = readFileSync(path, "utf8")
      .replace("net.ipv4.ip_forward: 1", "$&, net.ipv6.conf.all.forwarding: 1")
      .replaceAll(/(?<=addresses: \[|node-ip: )[^\]\n]+/g, (list) => `${list},${inIpv6(list)}`)
      .replaceAll(/^ +(?:address|gateway|- to: default\n +via:) .*\n/gm, (lines) => lines + inIpv6(lines))
      .replace(/^flannel-backend/m, `${CLUSTER_NETWORKS}$&`);
    writeFileSync(path, text);
  }
}

/** @param {string} text */
function inIpv6(text) {
  return text.replaceAll(ADDRESS, "fd00:$1::$2:$3").replaceAll(/\/\d+/g, "/64");
}
