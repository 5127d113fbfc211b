import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { type Host, hostId, linkName, writeOutSnapshot } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { type PlanFile, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive, edit } from "#workspace/index.js";
import { completeSnapshot } from "../../test/builders/complete-snapshot.js";
import { buildHost, ip } from "../../test/builders/fleet-builder.js";
import { need } from "../../test/builders/saved-fleet.js";
import { writeFiles } from "../../test/cli/snapshot-files.js";
import { planOpened } from "../commands/plan/plan.js";
import { loadSnapshot } from "./load-snapshot.js";
import { openNetwork } from "./open-network.js";

const FLEET = `version: 1
name: home
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ netplan: n1.yaml }] }
  n2: { role: node, os: ubuntu, configuration: [{ netplan: n2.yaml }] }
  gw: { role: router, os: debian, configuration: [{ ifupdown: gw }], sysctls: { net.ipv4.ip_forward: 1 } }
  new: { role: router, os: debian, configuration: [{ ifupdown: new }], sysctls: { net.ipv4.ip_forward: 1 } }
segments: { lan: { ports: [{ host: n1, link: e0 }, { host: n2, link: e0 }, { host: gw, link: e0 }, { host: new, link: e0 }] } }
clusters: { c: { servers: [n1], agents: [n2] } }
`;
const netplan = (rest: string): string => `network: {version: 2, ethernets: {e0: {${rest}}}}\n`;
const interfaces = (address: string): string => `auto e0\niface e0 inet static\n  address ${address}/24\n`;
const STATIC = {
  "pointsman.yaml": FLEET,
  "n1.yaml": netplan("addresses: [10.0.0.11/24], routes: [{to: default, via: 10.0.0.1}]"),
  "n2.yaml": netplan("addresses: [10.0.0.12/24], routes: [{to: default, via: 10.0.0.1}]"),
  gw: interfaces("10.0.0.1"),
  new: interfaces("10.0.0.2"),
};

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-change-live-"));
  writeFiles(folder, STATIC);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** The live state: the result of booting the files, with MAC addresses that are in no file, and whatever `others` adds. */
function collect(others: (host: Host) => Host): string {
  const opened = openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null });
  if (!opened.ok) throw new Error(opened.error.message);
  const { hosts, segments } = writeOutSnapshot(opened.value.snapshot);
  const real = <T extends { readonly mac: Host["links"][number]["mac"] }>(fact: T): T => {
    const octets = fact.mac?.split(":").map((octet) => Number.parseInt(octet, 16));
    return octets === undefined ? fact : { ...fact, mac: mac([0x0a, ...octets.slice(1)]) };
  };
  const live = [...hosts.values()].map((host) =>
    others({
      ...host,
      links: host.links.map(real),
      neighbours: host.neighbours.map(real),
      fdb: host.fdb.map(real),
    }),
  );
  const directory = join(folder, "state");
  const files = renderSnapshot({ hosts: new Map(live.map((host) => [host.id, host])), segments });
  writeFiles(directory, Object.fromEntries(files));
  return directory;
}

function planFile(directory: string, change: string, strategy?: "full-stop"): PlanFile {
  const planned = planLive(directory, change, strategy);
  if (typeof planned === "string" || planned.file === null)
    throw new Error(JSON.stringify(planned).slice(0, 500));
  return planned.file;
}

/** The commands of each host, or why there are none. */
function commandsLive(directory: string, change: string) {
  const planned = planLive(directory, change);
  if (typeof planned === "string" || planned.file === null) return planned;
  const steps = planned.file.phases.flatMap((phase) => phase.steps);
  return Object.fromEntries(
    steps.map(({ host, operations }) => [host, operations.map(({ command }) => command)]),
  );
}

function planLive(directory: string, change: string, strategy: "auto" | "full-stop" = "auto") {
  writeFiles(folder, { "change.yaml": `version: 1\nchanges:\n${change}` });
  const snapshot = loadSnapshot(directory);
  if (!snapshot.ok) throw new Error(snapshot.error.message);
  const edited = edit({
    from: { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null },
    change: join(folder, "change.yaml"),
    live: snapshot.value.snapshot,
  });
  if (!edited.ok) throw new Error(edited.error.message);
  const { before, after, details, refusals } = edited.value;
  if (after === null) throw new Error(refusals.map(({ message }) => message).join());
  const ends = changeLive(directory, { ...details, before, after });
  if (!ends.ok) return ends.error.message;
  const planned = planOpened(ends.value, {
    names: { from: ".", to: "change.yaml" },
    strategy,
    version: "0",
  });
  if (!planned.ok) throw new Error(planned.error.message);
  return planned.value;
}

const docker = buildHost("x", {
  links: { docker0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["172.17.0.1/16"] } },
});

/** Adds a container network that is not in the files. */
function withDocker(host: Host): Host {
  if (host.id !== "n1") return host;
  const isOfDocker = ({ link }: { readonly link: string | null }): boolean => link === "docker0";
  return {
    ...host,
    links: [...host.links, ...docker.links.filter(({ name }) => name === "docker0")],
    addresses: [...host.addresses, ...docker.addresses.filter(isOfDocker)],
    routes: [...host.routes, ...docker.routes.filter(isOfDocker)],
  };
}

describe("changeLive", () => {
  it("plans a new gateway from live state, and changes nothing else", () => {
    const found = commandsLive(collect(withDocker), "  - { hosts: role=node, gateway: 10.0.0.2 }\n");
    const command = "ip route replace default via 10.0.0.2 dev e0 proto static";
    expect(found).toEqual({ n1: [command], n2: [command] });
  });

  it("plans a new prefix length", () => {
    expect(commandsLive(collect(withDocker), "  - { hosts: all, prefix: 23 }\n")).toMatchObject({
      n1: ["ip addr add 10.0.0.11/23 brd + dev e0", "ip addr del 10.0.0.11/24 dev e0"],
      gw: ["ip addr add 10.0.0.1/23 brd + dev e0", "ip addr del 10.0.0.1/24 dev e0"],
    });
  });

  it("plans a route through a leased subnet that is in no file", () => {
    const directory = collect((host) =>
      host.id === hostId("n2")
        ? {
            ...host,
            routes: host.routes.map((route) =>
              route.gateway !== null && route.destination.length === 0
                ? { ...route, protocol: "dhcp", metric: 100 }
                : route,
            ),
          }
        : host,
    );
    writeFiles(folder, { "n2.yaml": netplan("dhcp4: true") });
    expect(
      commandsLive(directory, "  - { hosts: n2, routes: { add: [10.9.0.0/16 via 10.0.0.2] } }\n"),
    ).toEqual({
      // networkd treats every gateway of a link without a static address as on-link.
      n2: ["ip route add 10.9.0.0/16 via 10.0.0.2 dev e0 proto static onlink"],
    });
  });

  // `ip route append` next to the old route leaves the kernel using 10.0.0.1 (`ip route get`); `replace` changes it, whatever the old
  // route's protocol.
  it("treats a route in the files as theirs although a lease set it, and reports the assumption", () => {
    writeFiles(folder, {
      "n1.yaml": netplan("addresses: [10.0.0.11/24], routes: [{to: default, via: 10.0.0.1, metric: 100}]"),
    });
    const directory = collect((host) => ({
      ...host,
      routes: host.routes.map((route) =>
        host.id === "n1" && route.destination.length === 0
          ? { ...route, protocol: "dhcp", preferredSource: ip("10.0.0.11") }
          : route,
      ),
    }));
    const planned = planFile(directory, "  - { hosts: n1, gateway: 10.0.0.2 }\n");
    expect(planned.phases.flatMap(({ steps }) => steps)).toMatchObject([
      {
        host: "n1",
        operations: [{ command: "ip route replace default via 10.0.0.2 dev e0 proto static metric 100" }],
        revert: ["ip route replace default via 10.0.0.1 dev e0 proto static metric 100 src 10.0.0.11"],
      },
    ]);
    expect(planned.assumptions).toContainEqual(
      expect.stringMatching(/^No DHCP client or routing daemon on `n1` /),
    );
  });

  it("moves a node whose old address a router still remembers", () => {
    const remembered = mac([0x0a, 0, 0, 0, 0, 0x12]);
    const entry = {
      link: linkName("e0"),
      ip: ip("10.0.0.12"),
      mac: remembered,
      state: "reachable",
      isProxy: false,
    };
    const directory = collect((host) => {
      if (host.id === "gw") return { ...host, neighbours: [entry] };
      const links = host.links.map((link) => (link.name === "e0" ? { ...link, mac: remembered } : link));
      return host.id === "n2" ? { ...host, links } : host;
    });
    const file = planFile(
      directory,
      "  - { hosts: n2, renumber: { from: 10.0.0.12/32, to: 10.0.0.22/32 } }\n",
    );
    expect([file.result, file.strategy]).toEqual(["proved", "live"]);
  });

  it("raises the MTU of all links before flannel follows, and lowers the link's MTU for the restart during rollback", () => {
    const { phases, caveats } = planFile(collect(withDocker), "  - { hosts: role=node, mtu: 9000 }\n");
    const kinds = phases.map(({ steps }) =>
      steps.flatMap(({ operations }) => operations.map(({ operation }) => operation.kind)),
    );
    expect(kinds).toEqual([["link-mtu", "link-mtu"], ["owner-acts"], ["owner-acts"]]);
    expect(phases[1]?.steps[0]?.revert).toEqual([
      "ip link set dev e0 mtu 1500",
      expect.stringMatching(/^# k3s: .*restart/),
      "ip link set dev e0 mtu 9000",
    ]);
    expect(caveats?.find(({ kind }) => kind === "way-back")?.message).toMatch(/may briefly interrupt/);
  });

  it("lets flannel follow a lower MTU of the underlying link, during rollback too", () => {
    const mtu = 1400;
    const file = planFile(
      collect((host) => host),
      `  - { hosts: role=node, mtu: ${mtu} }\n`,
      "full-stop",
    );
    const [{ operations = [], revert = [] } = {}] = file.phases.flatMap(({ steps }) => steps);
    expect(operations.map(({ command }) => command)).toEqual([
      `ip link set dev e0 mtu ${mtu}`,
      expect.stringMatching(/^# k3s: .*restart/),
    ]);
    expect(revert).toEqual(["ip link set dev e0 mtu 1500", expect.stringMatching(/^# k3s: .*restart/)]);
    const read = parsePlanFile(renderPlanFile(file), "plan.json");
    if (!read.ok) throw new Error(read.error.message);
    expect(reprovePlan(read.value).kind).toBe("proved");
  });

  it("refuses to remove the default route whose link flannel uses to reach the other nodes", () => {
    const planned = planLive(collect(withDocker), "  - { hosts: n1, gateway: none }\n");
    if (typeof planned === "string") throw new Error(planned);
    expect(planned.outcome).toMatchObject({
      kind: "refused",
      findings: [{ message: expect.stringMatching(/^`n1` has no default route, so flannel/) }],
    });
  });

  it("reports how the hosts differ if the files were edited first", () => {
    const directory = collect(withDocker);
    writeFiles(folder, {
      "n1.yaml": netplan("addresses: [10.0.0.11/20], routes: [{to: default, via: 10.0.0.1}]"),
    });
    expect(planLive(directory, "  - { hosts: n1, prefix: 20 }\n")).toBe(
      "The config files already contain this change, but the hosts do not. `n1`: its config files set the address `10.0.0.11/20 dev e0`, but that is not active.",
    );
  });

  it("expects nothing of a host whose files were not read", () => {
    const vm = "  vm: { role: other, os: debian }\nsegments: { lan: { ports: [{ host: vm, link: e0 }, ";
    writeFiles(folder, { "pointsman.yaml": FLEET.replace("segments: { lan: { ports: [", vm) });
    const own = { links: { e0: { addresses: ["10.0.0.90/24"] } }, routes: ["default via 10.0.0.1"] };
    const directory = collect((host) => (host.id === "vm" ? buildHost("vm", own) : host));
    expect(planLive(directory, "  - { hosts: n1, gateway: 10.0.0.1 }\n")).toMatchObject({
      outcome: { kind: "nothing-to-do" },
    });
  });

  it("gives a cluster node a new address, and restarts k3s for it", () => {
    const directory = collect(withDocker);
    const file = planFile(directory, "  - renumber: { n2: 10.0.0.22 }\n");
    const commands = file.phases.flatMap(({ steps }) =>
      steps.flatMap(({ host, operations }) => operations.map(({ command }) => `${host}: ${command}`)),
    );
    expect(commands).toContain("n2: ip addr add 10.0.0.22/24 brd + dev e0");
    expect(commands).toContainEqual(
      expect.stringMatching(/^n2: # k3s-agent: .*restart.* flannel announces 10\.0\.0\.22$/),
    );
    expect(commands.filter((command) => command.startsWith("n1:") && !command.includes("flush"))).toEqual([]);
  });

  it.each([0, 1])(
    "makes a new address the primary one ahead of one that stays; promote_secondaries=%i",
    (value) => {
      const host = `{ os: ubuntu, configuration: [{ netplan: nas.yaml }], sysctls: { net.ipv4.conf.all.promote_secondaries: ${value} } }`;
      writeFiles(folder, {
        "pointsman.yaml": FLEET.replace("hosts:\n", `hosts:\n  nas: ${host}\n`).replace(
          "ports: [",
          "ports: [{ host: nas, link: e0 }, ",
        ),
        "nas.yaml": netplan(
          "addresses: [10.0.0.20/24, 10.0.0.70/24], routes: [{to: default, via: 10.0.0.1}]",
        ),
      });
      const file = planFile(
        collect((each) => each),
        "  - { hosts: nas, renumber: { from: 10.0.0.20, to: 10.0.0.30 } }\n",
      );
      const commands = file.phases.flatMap(({ steps }) => steps.flatMap(({ operations }) => operations));
      expect(
        commands.map(({ command }) => command).filter((command) => command.startsWith("ip addr")),
      ).toEqual([
        "ip addr add 10.0.0.30/24 brd + dev e0",
        "ip addr del 10.0.0.70/24 dev e0 && ip addr add 10.0.0.70/24 brd + dev e0",
        "ip addr del 10.0.0.20/24 dev e0",
      ]);
    },
  );

  it("finds the rollback of a node that moves to another network with two addresses", () => {
    const addresses = "addresses: [10.0.0.12/24, 10.0.0.62/24]";
    writeFiles(folder, { "n2.yaml": netplan(`${addresses}, routes: [{to: default, via: 10.0.0.1}]`) });
    const strict = (host: Host): Host => ({
      ...host,
      sysctls: new Map([...host.sysctls].filter(([key]) => !key.endsWith("promote_secondaries"))),
    });
    const change = "  - { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }\n";
    const steps = planFile(collect(strict), change).phases.flatMap((phase) => phase.steps);
    expect(steps.filter(({ revert }) => revert.length === 0)).toEqual([]);
    expect(steps.flatMap(({ revert }) => revert)).toContain(
      "ip addr del 10.1.0.62/24 dev e0 && ip addr add 10.1.0.62/24 brd + dev e0",
    );
  });

  it("rolls back to the same primary address where a node gets two addresses in the new network", () => {
    const change = `  - { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }
  - { hosts: [n2], addresses: { add: [10.1.0.62/24] } }\n`;
    const directory = collect((host) => host);
    const steps = planFile(directory, change).phases.flatMap((phase) => phase.steps);
    expect(steps.filter(({ revert }) => revert.length === 0)).toEqual([]);
    const moves = steps
      .filter(({ host }) => host === "n2")
      .flatMap(({ revert }) => revert.filter((command) => command.includes("&&")));
    expect(moves).toEqual([
      "ip addr del 10.1.0.12/24 dev e0 && ip addr add 10.1.0.12/24 brd + dev e0",
      "ip addr del 10.1.0.62/24 dev e0 && ip addr add 10.1.0.62/24 brd + dev e0",
    ]);
  });

  it("keeps a MAC address that a file sets, and takes the others from the hosts", () => {
    const open = () => {
      const opened = openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null });
      if (!opened.ok) throw new Error(opened.error.message);
      return opened.value;
    };
    const [directory, before] = [collect((each) => each), open()];
    writeFiles(folder, { new: `${interfaces("10.0.0.2")}  hwaddress 52:54:00:00:00:99\n` });
    const ends = changeLive(directory, changeBetween(before, open()));
    if (!ends.ok) throw new Error(ends.error.message);
    const macOf = (id: string) => ends.value.after.snapshot.hosts.get(hostId(id))?.links.at(-1)?.mac;
    expect(macOf("new")).toBe("52:54:00:00:00:99");
    expect(macOf("gw")).toMatch(/^0a:/);
  });

  it("gives a new VLAN the MAC address of its bridge, not that of the new bond below it", () => {
    writeFiles(folder, {
      "pointsman.yaml": FLEET.replace(
        "ifupdown: new }],",
        'ifupdown: new }], macs: { e0: "0a:00:00:00:00:e0" },',
      ),
      new: "auto br0\niface br0 inet static\n  address 10.0.0.2/24\n  bridge-ports e0\n",
    });
    const ofUdev = mac([0xca, 0, 0, 0, 0, 1]);
    const directory = collect((host) => ({
      ...host,
      links: host.links.map((link) => (link.name === "br0" ? { ...link, mac: ofUdev } : link)),
    }));
    const change = `  - { hosts: new, bond: { name: bond0, ports: [e0] } }
  - { hosts: new, link: br0, vlan: { id: 30 }, network: 10.30.0.0/24 }\n`;
    expect(JSON.stringify(commandsLive(directory, change))).toContain(`name br0.30 address ${ofUdev}`);
  });

  it("reports a host whose state differs from its files in the part that changes", () => {
    const directory = collect((host) => ({
      ...host,
      routes: host.routes.map((route) =>
        host.id === "n1" && route.destination.length === 0
          ? { ...route, gateway: host.addresses.at(-1)?.ip ?? null, isOnlink: true }
          : route,
      ),
    }));
    expect(commandsLive(directory, "  - { hosts: role=node, gateway: 10.0.0.2 }\n")).toMatch(
      /^The hosts have drifted .* `n1`: its config files set `default via 10\.0\.0\.1 dev e0`, but it has /,
    );
  });
});

describe("A NIC that is down and in no segment", () => {
  const withNic = (host: "n1" | "n2", settings: string): string =>
    STATIC[`${host}.yaml`].replace("{e0:", `{e1: {${settings}}, e0:`);
  const fleet = FLEET.replaceAll(/n(\d): \{/g, '$& macs: { e1: "02:00:00:00:01:0$1" },');
  const first = withNic("n1", "addresses: [10.8.0.11/24]");
  const cablesOf = (now: Readonly<Record<string, string>>, second: string) => {
    writeFiles(folder, { "pointsman.yaml": fleet, ...now });
    const open = () => need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml") }));
    const [directory, before] = [collect((host) => host), open()];
    writeFiles(folder, { "n1.yaml": first, "n2.yaml": withNic("n2", second) });
    const {
      after: { snapshot },
      caveats,
    } = need(changeLive(directory, changeBetween(before, open())));
    const segments = snapshot.segments.filter(({ id }) => id !== "lan");
    return [caveats.length, ...segments.map(({ id, ports }) => `${id}: ${ports.map(({ host }) => host)}`)];
  };

  it("is taken to reach the other hosts of its new network, with a caveat", () => {
    expect(cablesOf({}, "addresses: [10.8.0.12/24]")).toEqual([1, "net-10-8-0-0-24: n1,n2"]);
  });

  it("joins the segment that has its network", () => {
    const wired = fleet.replace("segments: {", "$& san: { ports: [{ host: n1, link: e1 }] },");
    expect(cablesOf({ "pointsman.yaml": wired, "n1.yaml": first }, "addresses: [10.8.0.12/24]")).toEqual([
      1,
      "san: n1,n2",
    ]);
  });

  it("is guessed at too if it is up but unused", () => {
    expect(cablesOf({ "n2.yaml": withNic("n2", "mtu: 1500") }, "addresses: [10.8.0.12/24]")).toEqual([
      1,
      "net-10-8-0-0-24: n1,n2",
    ]);
  });

  it("is taken to be cabled like the other port of its new bond", () => {
    const bonded = (ports: string): string =>
      `network: {version: 2, ethernets: {${ports.replaceAll(/e\d/g, "$&: {}")}}, bonds: {b0: {interfaces: [${ports}], addresses: [10.0.0.11/24]}}}`;
    writeFiles(folder, { "pointsman.yaml": fleet, "n1.yaml": bonded("e0") });
    const open = () => need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml") }));
    const [directory, before] = [collect((host) => host), open()];
    writeFiles(folder, { "n1.yaml": bonded("e0, e1") });
    const {
      after: { snapshot },
      caveats,
    } = need(changeLive(directory, changeBetween(before, open())));
    expect(snapshot.segments.find(({ id }) => id === "lan")?.ports).toContainEqual({
      host: "n1",
      link: "e1",
    });
    expect(caveats).toHaveLength(1);
  });

  it("is not guessed at if a route would send other traffic through it", () => {
    expect(cablesOf({}, "addresses: [10.8.0.12/24], routes: [{to: 10.9.0.0/16, via: 10.8.0.11}]")).toEqual([
      0,
    ]);
  });
});

describe("The traffic in a snapshot", () => {
  const used = {
    direction: "in",
    client: "10.0.0.5",
    server: "10.0.0.11",
    port: { protocol: "tcp", number: 80 },
  };
  const withTraffic = (text: string): string => {
    const directory = collect((host) => host);
    writeFiles(directory, { "hosts/n1/traffic.json": text });
    return directory;
  };

  it.each([
    [JSON.stringify({ connections: [used] }), 1],
    [JSON.stringify({ connections: [] }), 0],
  ])("reaches the start of a change, for the hosts that have the file: %s", (text, count) => {
    const files = need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null }));
    const { hosts } = need(changeLive(withTraffic(text), changeBetween(files, files))).before.snapshot;
    expect(hosts.get(hostId("n1"))?.traffic?.connections).toHaveLength(count);
    expect(hosts.get(hostId("n2"))).not.toHaveProperty("traffic");
  });

  it("leaves a plan as it is that does not touch it", () => {
    const change = "  - { hosts: role=node, gateway: 10.0.0.2 }\n";
    const digestWith = (connections: readonly object[]): string => {
      const directory = withTraffic(JSON.stringify({ connections }));
      completeSnapshot(directory);
      return planFile(directory, change).digest;
    };
    expect(digestWith([used])).toBe(digestWith([]));
  });

  it.each(["nas", "fd00::5"])("is refused with its place if a client of an IPv4 server is `%s`", (client) => {
    const loaded = loadSnapshot(withTraffic(JSON.stringify({ connections: [{ ...used, client }] })));
    expect(loaded.ok || loaded.error.message).toContain("connections.0");
  });
});
