import { join } from "node:path";
import { readRouteros } from "#formats/routeros/index.js";
import { type OpenFleetFile, readKnownFleet, type Stranger } from "#hosts/discover/index.js";
import { parseIpCidr } from "#model/ip/index.js";
import { readNamedFile } from "#workspace/index.js";
import { findFileFindings } from "./findings.js";

/**
 * Recognises the neighbours that the operator has described: those that a directory's fleet file lists as `routeros`, by a MAC address
 * in `macs` or an address in the export, and devices that `init` has not written, by an address.
 */
export function buildIsExported(
  folder: string,
  { hosts }: OpenFleetFile["known"],
): (stranger: Pick<Stranger, "mac" | "addresses">) => boolean {
  const read = (path: string): string | null => {
    const text = readNamedFile(join(folder, path), "config directory");
    return text.ok ? text.value : null;
  };
  const steps = hosts.flatMap(({ exported }) =>
    exported === undefined ? [] : readRouteros({ read, list: () => [] }, exported).steps,
  );
  const ips = new Set(
    steps.flatMap(({ operation }) => (operation.kind === "address-add" ? operation.address.ip : [])),
  );
  const guessed = readKnownFleet(findFileFindings(folder)?.fleet.tree).hosts.map(({ name }) => name);
  const stated = hosts.filter(({ name, macs }) => macs.length === 0 && !guessed.includes(name));
  for (const text of stated.flatMap(({ addresses }) => addresses)) {
    const ip = parseIpCidr(text)?.address;
    if (ip !== undefined) ips.add(ip);
  }
  const macs = new Set(hosts.flatMap((host) => (host.exported === undefined ? [] : host.macs)));
  return ({ mac, addresses }) => (mac !== null && macs.has(mac)) || addresses.some(({ ip }) => ips.has(ip));
}
