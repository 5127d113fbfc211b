import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readSnapshot, renderSnapshot } from "#formats/iproute2/index.js";
import { need, saveFiles } from "../../test/builders/saved-fleet.js";
import { loadFleet } from "./load-fleet.js";
import { loadSnapshot } from "./load-snapshot.js";
import { edit } from "./open-change.js";
import { openNetwork } from "./open-network.js";
import { withStatePorts } from "./state-ports.js";

const link = (head: string, mac: string, rest = ""): string =>
  `1: ${head.replace(/( |$)/, ": <UP,LOWER_UP> mtu 1500 ")}\n    link/ether 52:54:00:00:00:${mac}\n${rest}`;
const BOND = "    bond mode active-backup\n";
const FILES = {
  "pointsman.yaml": `version: 1
name: home
hosts: { a: { configuration: [{ ifupdown: a }], macs: { e1: "52:54:00:00:00:99" }, drivers: { e0: igb } } }
`,
  a: "auto e0\niface e0 inet static\n  address 10.0.0.1/24\n",
  "change.yaml": "version: 1\nchanges: [{ hosts: a, prefix: 16 }]\n",
  "state/wiring.json": '{"segments": {"main": [["a", "e0"]]}}',
  "state/hosts/a/addr.txt": [
    link("e0", "aa brd ff:ff:ff:ff:ff:ff permaddr 52:54:00:00:00:10"),
    link("e1 master bond0", "11"),
    link("e2 master bond0", "11", "    bond_slave state BACKUP perm_hwaddr 52:54:00:00:00:12 queue_id 0\n"),
    link("e3 master bond0", "11"),
    link("bond0", "11", BOND),
    link("e4", "14"),
    link("veth1", "15", "    veth\n"),
    link("tap100i0", "16", "    tun type tap\n"),
  ].join(""),
};
const PORTS = [
  { name: "e1", mac: "52:54:00:00:00:99", driver: null },
  { name: "e0", mac: "52:54:00:00:00:10", driver: "igb" },
  { name: "e2", mac: "52:54:00:00:00:12", driver: null },
  { name: "e3", mac: null, driver: null },
  { name: "e4", mac: "52:54:00:00:00:14", driver: null },
];

function open() {
  const folder = saveFiles(FILES);
  const fleet = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null } as const;
  const directory = join(folder, "state");
  return {
    fleet,
    directory,
    change: join(folder, "change.yaml"),
    live: need(loadSnapshot(directory)).snapshot,
  };
}

const portsOf = ({ fleet }: Pick<ReturnType<typeof withStatePorts>, "fleet"> | { readonly fleet: null }) =>
  fleet?.hosts[0]?.configuration[0]?.host?.ports;

describe("The ports used for reading files", () => {
  it("are those of the fleet, then the NICs in the state with their own addresses", () => {
    const { fleet, directory } = open();
    expect(portsOf(need(openNetwork({ kind: "live", directory, fleet })))).toEqual(PORTS);
  });

  it("are the same for an edit", () => {
    const { fleet, change, live } = open();
    expect(portsOf(need(edit({ from: fleet, change, live })).before)).toEqual(PORTS);
  });

  it("are the same from the state that a plan file keeps", () => {
    const { fleet, live } = open();
    const files = new Map(renderSnapshot(live));
    const kept = readSnapshot({ read: (path) => files.get(path) ?? null, list: () => [...files.keys()] });
    const state = kept.ok ? kept.value.snapshot : undefined;
    expect(portsOf(withStatePorts(need(loadFleet(fleet.file)), state))).toEqual(PORTS);
  });
});
