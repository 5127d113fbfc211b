import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { edit } from "#commands/index.js";
import { need, saveFiles } from "../../../test/builders/saved-fleet.js";

/** The config format, its file, the text before the route, and the route. */
const FILES = [
  [
    "ifupdown",
    "interfaces",
    "auto e0\niface e0 inet static\n  address 10.0.0.1/24\n",
    "  up ip route add blackhole 10.9.0.0/16\n",
  ],
  [
    "netplan",
    "a.yaml",
    "network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [10.0.0.1/24]\n      routes:\n        - { to: 10.8.0.0/16, via: 10.0.0.2 }\n",
    "        - { to: 10.9.0.0/16, type: blackhole }\n",
  ],
  [
    "networkd",
    "a.network",
    "[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\n",
    "[Route]\nDestination=10.9.0.0/16\nType=blackhole\n",
  ],
  [
    "uci",
    "network",
    "config interface 'lan'\n\toption device 'e0'\n\toption proto 'static'\n\toption ipaddr '10.0.0.1/24'\n",
    "config route\n\toption interface 'lan'\n\toption target '10.9.0.0/16'\n\toption type 'blackhole'\n",
  ],
] as const;

describe.each(FILES)("A blackhole route of %s", (configFormat, path, rest, route) => {
  function without(removed: string): readonly string[] {
    const folder = saveFiles({
      "pointsman.yaml": `version: 1\nname: home\nhosts: { a: { configuration: [{ ${configFormat}: ${path} }] } }\n`,
      [path]: rest + route,
      "change.yaml": `version: 1\nchanges: [{ hosts: a, routes: { remove: [${removed}] } }]\n`,
    });
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null } as const;
    const { files, refusals } = need(edit({ from, change: join(folder, "change.yaml") }));
    return [...files.map((file) => file.after), ...refusals.map(({ message }) => message)];
  }

  it("is removed with or without its type", () => {
    expect([...without("blackhole 10.9.0.0/16"), ...without("10.9.0.0/16")]).toEqual([rest, rest]);
  });

  it("is kept, like any other route, if a route of another type is named", () => {
    expect(without("unreachable 10.9.0.0/16, blackhole 10.8.0.0/16")).toEqual([]);
  });
});
