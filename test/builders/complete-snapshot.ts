import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TRAFFIC_FILE } from "#formats/iproute2/index.js";
import { PINS_FILE, renderScan } from "#formats/pins/index.js";

const EMPTY = { [PINS_FILE]: renderScan({ found: [], unread: [] }), [TRAFFIC_FILE]: '{"connections": []}' };

/** Gives the other hosts of a snapshot an empty scan or list of connections, if one host has such a file. They would count as not read. */
export function completeSnapshot(directory: string): void {
  const hosts = readdirSync(join(directory, "hosts"));
  for (const [name, text] of Object.entries(EMPTY)) {
    const lacking = hosts
      .map((host) => join(directory, "hosts", host, name))
      .filter((path) => !existsSync(path));
    if (lacking.length < hosts.length) for (const path of lacking) writeFileSync(path, text);
  }
}
