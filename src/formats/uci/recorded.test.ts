import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { readSnapshot } from "#formats/iproute2/index.js";
import { bootHost, type Host, hostId, LOCAL_TABLE, overlayTree } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { readUci } from "./index.js";

/** `network` files, each with the kernel's state under the real netifd; next to the checkout if present. */
const FOLDER = fileURLToPath(
  new URL("../../../../shared/field/openwrt-recorded/netifd-24.10", import.meta.url),
);
const ID = hostId("gw");

/** netifd leaves their interface without addresses; the reader rejects the file. */
const INVALID = ["bad-gateway", "bad-second-address"];
/** The reader creates a bridge without ports, because the unread `wireless` file usually adds some. */
const DIFFERENT = ["empty-bridge"];

describe.skipIf(!existsSync(FOLDER))("The recordings of netifd", () => {
  const names = existsSync(FOLDER) ? readdirSync(FOLDER) : [];

  it.each(names.filter((name) => ![...INVALID, ...DIFFERENT].includes(name)))(
    "have the state that `%s` is read as",
    (name) => {
      const { host } = bootHost({ id: ID, configuration: read(name), hardware: [], sysctls: new Map() });
      expect(factsOf(host)).toEqual(factsOf(recorded(name)));
    },
  );

  it.each(INVALID)("include `%s`, which is an error", (name) => {
    expect(read(name).issues).toContainEqual(
      expect.objectContaining({ code: "uci/bad-value", severity: "error" }),
    );
  });
});

function textOf(name: string, path: string): string | null {
  const file = join(FOLDER, name, path);
  return existsSync(file) ? readFileSync(file, "utf8") : null;
}

function read(name: string): ReturnType<typeof readUci> {
  const host = { id: ID, os: "openwrt", versions: { openwrt: "24.10.4" }, ports: [] } as const;
  return readUci({ read: (path) => textOf(name, path), list: () => [], host }, "network");
}

/** The recorded JSON has numbers for the types of routes and rules, so those come from the text. */
function recorded(name: string): Host {
  const lines = (pattern: RegExp): string => textOf(name, "kernel.txt")?.match(pattern)?.join("") ?? "";
  const files = new Map([
    ["hosts/gw/addr.json", textOf(name, "addr.json")],
    ["hosts/gw/route.txt", lines(/^(?!\d+:).+\n/gm)],
    ["hosts/gw/rule.txt", lines(/^\d+:\t.+\n/gm)],
    ["wiring.json", '{ "segments": {} }'],
  ]);
  const state = readSnapshot(overlayTree({ read: () => null, list: () => [] }, files));
  const host = state.ok ? state.value.snapshot.hosts.get(ID) : undefined;
  if (host === undefined) throw new Error(`no state in ${name}: ${JSON.stringify(state)}`);
  return host;
}

/** `zz0` and the like are the far ends of the cables. A priority from 90000 on includes a link's index. */
function factsOf({ links, addresses, routes, rules }: Host): readonly string[] {
  return [
    ...links
      .filter(({ name, isUp }) => isUp && !name.startsWith("zz"))
      .map(({ name, mtu, master }) => `${name} ${mtu} ${master}`),
    ...addresses.map(({ link, ip, length }) => `${formatIp(ip)}/${length} ${link}`),
    ...routes
      .filter(({ table }) => table !== LOCAL_TABLE)
      .map(({ destination, type, gateway, link, metric, table, preferredSource }) =>
        [formatPrefix(destination), type, gateway, link, metric, table, preferredSource].join(" "),
      ),
    ...rules.map(({ priority, action }) => `rule ${Math.min(priority, 90_000)} ${action.kind}`),
  ].sort();
}
