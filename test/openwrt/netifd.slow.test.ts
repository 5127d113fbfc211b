import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readSnapshot } from "#formats/iproute2/index.js";
import { readUci } from "#formats/uci/index.js";
import { bootHost, type Host, hostId, LOCAL_TABLE, overlayTree } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { type Files, uci } from "../rule-files/fleets.js";
import { openRecordings } from "./recordings.js";

const ID = hostId("gw");
const { names: NAMES, readRecorded } = openRecordings();

describe("The UCI reader", () => {
  it.each(NAMES)("gives the state of %s", (name) => {
    // The recorded router had no Wi-Fi.
    const host = boot(
      { network: readRecorded(name, "network") ?? "", wireless: "" },
      /[\d.]+/.exec(name)?.[0],
    );
    const lines = (pattern: RegExp): string =>
      readRecorded(name, "kernel.txt")?.match(pattern)?.join("") ?? "";
    const links = readRecorded(name, "addr.json");
    // The recorded JSON has numbers for the types of routes and rules, so those come from the text.
    const real = snapshotOf({
      ...(links === null
        ? { "addr.txt": lines(/^\d+: .+\n/gm).replace(/^\d+: \S+/gm, "$&: <UP,LOWER_UP> mtu 1500\n") }
        : { "addr.json": links }),
      "route.txt": lines(/^(?!\d+:).+\n/gm),
      "rule.txt": lines(/^\d+:\t.+\n?/gm),
    });
    expect(factsOf(host)).toEqual(factsOf(real));
    if (links !== null) expect(linksOf(host)).toEqual(linksOf(real));
  });

  it("gives the state of the router's snapshot", () => {
    const files = [
      "addr.txt",
      "bridge.txt",
      "conntrack.txt",
      "fdb.json",
      "iptables-legacy.txt",
      "neigh.txt",
      "route.txt",
      "rule.txt",
      "sysctl.txt",
    ];
    const real = snapshotOf(
      Object.fromEntries(files.map((file) => [file, readRecorded("snapshot-of-router", file) ?? ""])),
    );
    const host = boot({ network: readFileSync(join(import.meta.dirname, "fleet/gw/network"), "utf8") });
    expect([factsOf(host), linksOf(host)]).toEqual([factsOf(real), linksOf(real)]);
  });
});

describe("A bridge without ports", () => {
  it.each([
    ["is assumed to get one from Wi-Fi", "", {}, true],
    ["gets one from `wireless`", "", { wireless: uci("wifi-iface network=guest") }, true],
    ["gets none from a disabled one", "", { wireless: uci("wifi-iface network=guest disabled=1") }, false],
    ["gets none from another network", "", { wireless: uci("wifi-iface network=lan") }, false],
    ["needs none with `bridge_empty`", " bridge_empty=1", { wireless: "" }, true],
  ])("%s", (_, option, files, exists) => {
    for (const device of ["br0", "br0.5"]) {
      const network = uci(
        `device name=br0 type=bridge${option}`,
        `interface guest device=${device} proto=static ipaddr=10.0.0.1/24`,
      );
      expect(boot({ network, ...files }).addresses.some(({ link }) => link === device)).toBe(exists);
    }
  });
});

it.each(["gateway=10.0.0.2/24", "broadcast=all", "ip6addr=fd00::x"])(
  "An interface with %s gets no address",
  (option) => {
    const network = uci(`interface lan device=eth0 proto=static ipaddr=10.0.0.1/24 ${option}`);
    expect(boot({ network }).addresses.map(({ link }) => link)).toEqual(["lo"]);
    expect(readUci({ read: () => network, list: () => [] }, "network").issues).toMatchObject([
      { code: "uci/bad-value", severity: "error" },
    ]);
  },
);

function boot(files: Files, openwrt = "24.10"): Host {
  const host = { id: ID, os: "openwrt", versions: { openwrt }, ports: [] } as const;
  const configuration = readUci({ read: (path) => files[path] ?? null, list: () => [], host }, "network");
  return bootHost({ id: ID, configuration, hardware: [], sysctls: new Map() }).host;
}

function snapshotOf(files: Files): Host {
  const all = new Map(Object.entries(files).map(([name, text]) => [`hosts/gw/${name}`, text]));
  const state = readSnapshot(
    overlayTree({ read: () => null, list: () => [] }, all.set("wiring.json", '{ "segments": {} }')),
  );
  const host = state.ok ? state.value.snapshot.hosts.get(ID) : undefined;
  if (host === undefined) throw new Error(JSON.stringify(state));
  return host;
}

/** `zz0` and the like are the far ends of the cables. */
function linksOf({ links }: Host): readonly string[] {
  return links
    .filter(({ name, isUp }) => isUp && !name.startsWith("zz"))
    .map(({ name, mtu, master }) => `${name} ${mtu} ${master}`)
    .sort();
}

/** A priority from 90000 on includes a link's index. */
function factsOf({ addresses, routes, rules }: Host): readonly string[] {
  return [
    ...addresses.map(({ link, ip, length, peer }) => `${formatIp(ip)}/${length} ${peer} ${link}`),
    ...routes
      .filter(({ table }) => table !== LOCAL_TABLE)
      .map(({ destination, type, gateway, link, metric, table, preferredSource, isOnlink, protocol }) =>
        [
          formatPrefix(destination),
          type,
          gateway,
          link,
          metric,
          table,
          preferredSource,
          isOnlink,
          protocol,
        ].join(" "),
      ),
    ...rules.map(({ priority, isInverted, from, to, incoming, outgoing, mark, action }) =>
      JSON.stringify([Math.min(priority, 90_000), isInverted, from, to, incoming, outgoing, mark, action]),
    ),
  ].sort();
}
