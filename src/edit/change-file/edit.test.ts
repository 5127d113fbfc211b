import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openNetwork } from "#commands/index.js";
import type { EditedFleet } from "#edit/change-file/index.js";
import { type Snapshot, writeOutSnapshot } from "#model/index.js";
import { edit } from "#workspace/index.js";

const INCIDENT = "examples/inc-0004";
const KEPT_GATEWAYS = ["a", "b"].map(
  (host) =>
    `${host}: still uses the gateway \`10.0.0.1\` in its old subnet. Add a \`gateway:\` in the new one.`,
);
const SKIPPED = "Skipped, because the fleet file lists no config files: `r`.";
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-change-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

function run(entries: string, tree: string | null = null): ReturnType<typeof edit> {
  write({ "change.yaml": `version: 1\nchanges:\n${entries}\n` });
  const file = join(folder, "pointsman.yaml");
  return edit({ from: { kind: "fleet", file, tree, nix: "never" }, change: join(folder, "change.yaml") });
}

function edited(entries: string, tree: string | null = null): EditedFleet {
  const result = run(entries, tree);
  if (!result.ok) throw new Error([result.error.message, ...result.error.more].join("\n"));
  return result.value;
}

function mistake(entries: string): string {
  const result = run(entries);
  if (result.ok) throw new Error("the change was understood");
  const { message, hint, where } = result.error;
  return `${where?.replace(`${folder}/`, "")} ${message} ${hint}`;
}

/** Lines that the edits add, by file. */
function added({ files }: EditedFleet): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(
    files.map(({ path, before, after }) => {
      const old = before.split("\n");
      return [
        path,
        after
          .split("\n")
          .filter((line) => !old.includes(line))
          .map((line) => line.trim()),
      ];
    }),
  );
}

/** Debian hosts `a` and `b` with two interfaces each, a NixOS host `n`, and `r`, about which nothing is known. */
function writeFleet(): void {
  const interfaces = (host: number): string => `auto eth0
iface eth0 inet static
\taddress 10.0.0.${host}/24
\tgateway 10.0.0.1
auto eth1
iface eth1 inet static
\taddress 10.1.0.${host}/24
`;
  write({
    "pointsman.yaml": `version: 1
name: test
hosts:
  a: { role: node, configuration: [{ ifupdown: a }] }
  b: { role: node, configuration: [{ ifupdown: b }] }
  n: { role: hypervisor, configuration: [{ nixos: n.nix }, { nixos: k3s.nix }] }
  r: { role: router }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: n, link: eth0 }, { host: r, link: eth0 }] }
  storage: { ports: [{ host: a, link: eth1 }, { host: b, link: eth1 }] }
clusters:
  home: { servers: [n], agents: [a] }
`,
    a: interfaces(2),
    b: interfaces(3),
    "n.nix": `{
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.4"; prefixLength = 24; } ];
  networking.defaultGateway = { address = "10.0.0.2"; interface = "eth0"; };
}
`,
    "k3s.nix": `{ services.k3s = { enable = true; serverAddr = "https://10.0.0.2:6443"; extraFlags = [ "--node-ip=10.0.0.4" ]; }; }
`,
  });
}

describe("edit, on the incident's fleet", () => {
  /** A snapshot without source locations, which differ in file and line. */
  function plain(snapshot: Snapshot): unknown {
    return JSON.parse(
      JSON.stringify([...writeOutSnapshot(snapshot).hosts.values()], (key, value: unknown) =>
        key === "source" ? null : value instanceof Map ? [...value] : value,
      ),
    );
  }

  it.each(["wide", "fixed"])("turns `before` into the config directory `%s`", (target) => {
    cpSync(INCIDENT, folder, { recursive: true });
    const fleet = { kind: "fleet", file: join(folder, "pointsman.yaml"), nix: "never" } as const;
    const change = join(folder, "changes", `${target}.yaml`);
    const result = edit({ from: { ...fleet, tree: join(folder, "before") }, change });
    const desired = openNetwork({ ...fleet, tree: join(folder, target) });
    if (!result.ok || !desired.ok) throw new Error("one of them was not read");
    expect(result.value.refusals).toEqual([]);
    expect(result.value.files.map(({ path }) => path)).toEqual(
      [1, 2, 3, 4].map((number) => `machines/nl-k8s-0${number}/networking.nix`),
    );
    const after = result.value.after;
    expect(after === null ? null : plain(after.snapshot)).toEqual(plain(desired.value.snapshot));
  });
});

describe("edit, on next hops and default routes", () => {
  beforeEach(writeFleet);

  it("skips the host that has the gateway's address, and refuses it if it is the only one selected", () => {
    const { hosts, notes } = edited("  - { hosts: [a, b], gateway: 10.0.0.3 }");
    expect(hosts.map(({ host }) => host.id)).toEqual(["a"]);
    expect(notes).toContain("b: skipped, because `10.0.0.3` is its own address. Its routes are unchanged.");
    expect(mistake("  - { hosts: b, gateway: 10.0.0.3 }")).toContain(
      "`b` cannot use its own address `10.0.0.3` as a next hop.",
    );
    expect(mistake("  - { hosts: b, routes: { add: [10.9.0.0/16 via 10.1.0.3] } }")).toContain(
      "its own address `10.1.0.3`",
    );
  });

  it("refuses a gateway reached through a VRF port", () => {
    write({ a: "auto eth1\niface eth1\naddress 10.1.0.2/24\nvrf red\niface red\nvrf-table auto\n" });
    expect(mistake("  - { hosts: a, gateway: 10.1.0.3 }")).toContain(
      "`eth1` on `a` is in a VRF. Change files support only routes in the main table.",
    );
  });

  it("removes the default route if it is listed as a route to remove", () => {
    const result = edited("  - { hosts: a, routes: { remove: [default] } }");
    expect(result.notes).toEqual([]);
    expect(result.files.map(({ after }) => after.includes("gateway"))).toEqual([false]);
    expect(edited("  - { hosts: a, routes: { remove: [default via 10.0.0.9] } }").files).toEqual([]);
    write({
      a: "auto eth0\niface eth0 inet static\n\taddress 10.0.0.2/24\n\tgateway 10.0.0.1\nauto eth1\niface eth1 inet static\n\taddress 10.1.0.2/24\n\tgateway 10.1.0.1\n",
    });
    expect(mistake("  - { hosts: a, routes: { remove: [default] } }")).toContain(
      "The route to remove matches 2 routes on `a`: `default via 10.0.0.1 dev eth0`, `default via 10.1.0.1 dev eth1`.",
    );
  });
});

describe("edit, selecting hosts and settings", () => {
  beforeEach(writeFleet);

  it("selects by role, cluster, segment and name, each host once", () => {
    const names = (entries: string): readonly string[] => edited(entries).hosts.map(({ host }) => host.id);
    const request = "within: 10.0.0.0/24, prefix: 16";
    expect(names(`  - { hosts: role=node, ${request} }`)).toEqual(["a", "b"]);
    expect(names(`  - { hosts: cluster=home, ${request} }`)).toEqual(["a", "n"]);
    expect(names(`  - { hosts: [segment=lan, b], ${request} }`)).toEqual(["a", "b", "n"]);
    expect(names(`  - { hosts: segment=storage, segment: storage, mtu: 9000 }`)).toEqual(["a", "b"]);
  });

  it("changes the one address of a link, a segment or a network", () => {
    const line = "address 10.1.0.2/16";
    for (const which of ["link: eth1", "segment: storage", "within: 10.1.0.0/16"])
      expect(added(edited(`  - { hosts: a, ${which}, prefix: 16 }`))).toEqual({ a: [line] });
  });

  it("skips hosts without the network or segment that an entry names", () => {
    expect(added(edited("  - { hosts: all, within: 10.1.0.0/24, prefix: 16 }"))).toEqual({
      a: ["address 10.1.0.2/16"],
      b: ["address 10.1.0.3/16"],
    });
  });

  it.each([
    "within: 10.1.0.0/24, gateway: 10.1.0.1",
    "within: 10.1.0.0/24, gateway: none",
    "within: 10.1.0.0/24, routes: { add: [10.9.0.0/16 via 10.1.0.1] }",
    "within: 10.1.0.0/24, routes: { remove: [default] }",
    "segment: storage, gateway: 10.1.0.1",
    "segment: storage, routes: { add: [10.9.0.0/16 via 10.1.0.1] }",
    "segment: storage, addresses: { add: [10.1.0.9/24] }",
  ])("skips such a host also for `%s`", (request) => {
    expect(edited(`  - { hosts: [a, n], ${request} }`).files.map(({ path }) => path)).toEqual(["a"]);
  });

  it("sets a gateway on each host in the network, and reports a network that no host is in", () => {
    const { hosts } = edited("  - { hosts: [a, n], within: 10.0.0.0/24, gateway: 10.0.0.9 }");
    expect(hosts.map(({ host }) => host.id)).toEqual(["a", "n"]);
    expect(mistake("  - { hosts: [a, n], within: 10.7.0.0/24, gateway: 10.0.0.9 }")).toContain(
      "None of the selected hosts has an interface in that network or segment.",
    );
  });

  it("derives the link of a gateway and of routes from the subnets, after the addresses have changed", () => {
    expect(
      added(
        edited(
          "  - { hosts: a, link: eth1, prefix: 16 }\n  - { hosts: a, routes: { add: [10.9.0.0/16 via 10.1.7.1] } }",
        ),
      ),
    ).toEqual({
      a: [
        "address 10.1.0.2/16",
        "up ip route add 10.9.0.0/16 via 10.1.7.1 dev eth1",
        "down ip route del 10.9.0.0/16 via 10.1.7.1 dev eth1",
      ],
    });
  });

  it("renumbers a network: gateways, the node's address and the URL of the server follow", () => {
    const result = edited("  - { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.7.0.0/24 } }");
    expect(added(result)).toEqual({
      a: ["address 10.7.0.2/24"],
      b: ["address 10.7.0.3/24"],
      "n.nix": [
        'networking.interfaces.eth0.ipv4.addresses = [ { address = "10.7.0.4"; prefixLength = 24; } ];',
        'networking.defaultGateway = { address = "10.7.0.2"; interface = "eth0"; };',
      ],
      "k3s.nix": [
        '{ services.k3s = { enable = true; serverAddr = "https://10.7.0.2:6443"; extraFlags = [ "--node-ip=10.7.0.4" ]; }; }',
      ],
    });
    expect(result.notes).toEqual([SKIPPED, ...KEPT_GATEWAYS]);
  });

  it("renumbers other k3s flags that contain a moved address", () => {
    const flags = (net: string): string =>
      `{ services.k3s = { enable = true; extraFlags = [ "--advertise-address=${net}.4" "--bind-address=0.0.0.0" "--node-external-ip=${net}.4" "--tls-san=k.lan,${net}.2" ]; }; }`;
    write({ "k3s.nix": `${flags("10.0.0")}\n` });
    const result = edited("  - { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.7.0.0/24 } }");
    expect(added(result)).toMatchObject({ "k3s.nix": [flags("10.7.0")] });
    expect(result.notes).toEqual([SKIPPED, ...KEPT_GATEWAYS]);
  });

  it("renumbers one node, and reports which hosts used it as gateway and server", () => {
    const result = edited("  - { renumber: { a: 10.0.0.9 }, link: eth0 }");
    expect(added(result)).toEqual({ a: ["address 10.0.0.9/24"] });
    expect(result.notes).toEqual([
      "n: the node joins via `https://10.0.0.2:6443`, but this change removes `10.0.0.2`. Update the URL yourself.",
      "n: uses the next hop `10.0.0.2`, which this change removes. Add a `gateway:` or `routes:` for it.",
    ]);
  });

  it("changes the backend of a cluster's servers, and of agents that set one", () => {
    expect(added(edited("  - { cluster: home, flannelBackend: host-gw }"))).toEqual({
      "k3s.nix": [
        '{ services.k3s = { enable = true; serverAddr = "https://10.0.0.2:6443"; extraFlags = [ "--node-ip=10.0.0.4" "--flannel-backend=host-gw" ]; }; }',
      ],
    });
  });

  it("does nothing if the files already match", () => {
    const result = edited(
      "  - { hosts: role=node, within: 10.0.0.0/24, prefix: 24, gateway: 10.0.0.1 }\n  - { hosts: n, addresses: { remove: [10.9.9.9] } }",
    );
    expect(result).toMatchObject({ hosts: [], files: [], refusals: [] });
    expect(result.notes).toEqual(["n: nothing to remove, it has no address `10.9.9.9`."]);
    expect(result.after?.snapshot).toEqual(result.before.snapshot);
  });

  it.each([
    [
      "- { hosts: c, prefix: 16 }",
      "change.yaml:3:12 Unknown host `c`. The fleet has `a`, `b`, `n`, `r`. Did you mean `a` or `b` or `n`?",
    ],
    [
      "- { hosts: cluster=hom, prefix: 16 }",
      "change.yaml:3:12 Unknown cluster `hom`. The fleet has `home`. Did you mean `home`?",
    ],
    [
      "- { hosts: segment=lam, prefix: 16 }",
      "change.yaml:3:12 Unknown segment `lam`. The fleet has `lan`, `storage`. Did you mean `lan`?",
    ],
    [
      "- { hosts: role=other, prefix: 16 }",
      "change.yaml:3:12 `role=other` matches no host. Use one of: `role=node`, `role=hypervisor`, `role=router`.",
    ],
    [
      "- { hosts: r, prefix: 16 }",
      "change.yaml:3:3 Cannot edit `r`: the fleet file lists no config files for it. List them under the host's `configuration`, or leave the host out of the change.",
    ],
    [
      "- { hosts: [b, r], prefix: 16 }",
      "change.yaml:3:3 Cannot edit `r`: the fleet file lists no config files for it. List them under the host's `configuration`, or leave the host out of the change.",
    ],
    [
      "- { hosts: a, prefix: 16 }",
      "change.yaml:3:15 The change matches 2 addresses on `a`: `10.0.0.2/24 on eth0`, `10.1.0.2/24 on eth1`. Select one with `within:` (a network), `link:` or `segment:`.",
    ],
    [
      "- { hosts: a, link: eth7, prefix: 16 }",
      "change.yaml:3:21 `a` has no interface `eth7`. It has `eth0`, `eth1`. Did you mean `eth0` or `eth1`? If it is an unused NIC, add it to its segment in the fleet file.",
    ],
    [
      "- { hosts: n, segment: storage, mtu: 9000 }",
      "change.yaml:3:24 None of the selected hosts is on segment `storage`. Select hosts on that segment, or use a different segment.",
    ],
    [
      "- { hosts: all, within: 10.5.0.0/16, prefix: 16 }",
      "change.yaml:3:38 The selected hosts have no static address in `10.5.0.0/16`, only `10.0.0.2/24 on eth0`, `10.1.0.2/24 on eth1`, `10.0.0.3/24 on eth0`, `10.1.0.3/24 on eth1`, `10.0.0.4/24 on eth0`. Check the network, interface or segment. Addresses assigned at run time cannot be changed in config files.",
    ],
    [
      "- { hosts: role=node, addresses: { add: [10.0.0.9/24] } }",
      "change.yaml:3:42 Cannot assign `10.0.0.9/24` to 2 hosts: `a`, `b`. Write a separate entry for each host.",
    ],
    [
      "- { cluster: hme, flannelBackend: none }",
      "change.yaml:3:14 Unknown cluster `hme`. The fleet has `home`. Did you mean `home`?",
    ],
    [
      "- { hosts: n, mtu: 9000 }\n- { hosts: all, segment: lan, mtu: 1400 }",
      "change.yaml:4:31 This entry conflicts with change.yaml:3:15: both set the MTU of `eth0` on `n`. Remove one of the two, or select other hosts.",
    ],
  ])("reports what was expected for `%s`", (entry, expected) => {
    expect(mistake(entry).replaceAll(`${folder}/`, "")).toBe(expected);
  });

  it("says what is wrong with the files that the command names", () => {
    const file = join(folder, "pointsman.yaml");
    const result = edit({ from: { kind: "fleet", file, tree: null }, change: join(folder, "nothing.yaml") });
    expect(result).toMatchObject({
      ok: false,
      error: { kind: "usage", message: "The change file does not exist." },
    });
  });
});

describe("edit, on files that several hosts share", () => {
  const own = (ip: string): string => `{ imports = [ ./site.nix ];
  networking.interfaces.eth0.ipv4.addresses = [ { address = "${ip}"; prefixLength = (import ./values.nix).bits; } ];
}
`;
  beforeEach(() =>
    write({
      "pointsman.yaml": `version: 1
name: test
hosts:
  a: { role: node, configuration: [{ nixos: a.nix }] }
  b: { role: node, configuration: [{ nixos: b.nix }] }
  c: { role: router, configuration: [{ ifupdown: c }] }
`,
      "a.nix": own("10.0.0.2"),
      "b.nix": own("10.0.0.3"),
      "site.nix": '{ networking.defaultGateway = { address = "10.0.0.1"; interface = "eth0"; }; }\n',
      "values.nix": "{ bits = 24; }\n",
      c: "auto eth0\niface eth0 inet static\n\taddress 10.0.0.1/24\n",
    }),
  );

  it("edits a shared literal once if all hosts that include it need the same value", () => {
    const result = edited("  - { hosts: all, prefix: 16 }\n  - { hosts: role=node, gateway: 10.0.0.254 }");
    expect(result.refusals).toEqual([]);
    expect(added(result)).toEqual({
      c: ["address 10.0.0.1/16"],
      "site.nix": ['{ networking.defaultGateway = { address = "10.0.0.254"; interface = "eth0"; }; }'],
      "values.nix": ["{ bits = 16; }"],
    });
  });

  it("edits a file only once if two files of one host include it", () => {
    const file = "c.nix";
    write({
      "pointsman.yaml": `version: 1
name: test
hosts: { a: { configuration: [{ nixos: a.nix }, { nixos: ${file} }] } }
`,
      "a.nix": "{ imports = [ ./site.nix ]; }\n",
      [file]: '{ imports = [ ./site.nix ]; networking.hostName = "a"; }\n',
      "site.nix": `{
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.9.0.2"; prefixLength = 24; } ];
}
`,
    });
    const result = edited("  - { hosts: a, addresses: { add: [10.9.0.3/24] } }");
    expect(result.refusals).toEqual([]);
    expect(added(result)).toEqual({
      "site.nix": [
        'networking.interfaces.eth0.ipv4.addresses = [ { address = "10.9.0.2"; prefixLength = 24; } { address = "10.9.0.3"; prefixLength = 24; } ];',
      ],
    });
  });

  it("refuses a shared literal that also changes a host that was not named, and leaves its file out", () => {
    const result = edited("  - { hosts: [a, c], prefix: 16 }");
    expect(added(result)).toEqual({ c: ["address 10.0.0.1/16"] });
    expect(result.after).toBeNull();
    expect(result.refusals).toEqual([
      {
        host: "a",
        message:
          "The edit for `a` also changes `b`: no longer `10.0.0.3/24 dev eth0`; now `10.0.0.3/16 dev eth0`.",
        hint: "Make the same change on `b`, or give it a separate value in `values.nix`.",
        source: null,
      },
    ]);
  });

  it("refuses every host that edits a shared literal if it also changes a host that was not named", () => {
    write({
      "pointsman.yaml": `version: 1
name: test
hosts:
  a: { role: node, configuration: [{ nixos: a.nix }] }
  b: { role: node, configuration: [{ nixos: b.nix }] }
  d: { role: other, configuration: [{ nixos: d.nix }] }
`,
      "d.nix": own("10.0.0.5"),
    });
    const result = edited("  - { hosts: role=node, prefix: 16 }");
    expect(result.files).toEqual([]);
    expect(result.refusals.map(({ host, message }) => `${host}: ${message}`)).toEqual(
      ["a", "b"].map(
        (host) =>
          `${host}: The edit for \`a\`, \`b\` also changes \`d\`: no longer \`10.0.0.5/24 dev eth0\`; now \`10.0.0.5/16 dev eth0\`.`,
      ),
    );
  });

  it("refuses a shared literal for which two hosts need different values", () => {
    const result = edited("  - { hosts: a, prefix: 16 }\n  - { hosts: b, prefix: 20 }");
    expect(result.files).toEqual([]);
    expect(result.refusals.map(({ host, message }) => `${host}: ${message}`)).toEqual([
      "b: `b` shares `values.nix` with `a`, but needs a different edit.",
      "a: The edit for `a` also changes `b`: no longer `10.0.0.3/24 dev eth0`; now `10.0.0.3/16 dev eth0`.",
    ]);
  });

  it("refuses a computed value, with its location and what to write, and still edits the other hosts", () => {
    write({ "a.nix": own("10.0.0.2").replace(/\(import.*\.bits/, "8 * 3") });
    const result = edited("  - { hosts: [a, c], prefix: 16 }");
    expect(added(result)).toEqual({ c: ["address 10.0.0.1/16"] });
    expect(result.refusals).toEqual([
      {
        host: "a",
        message:
          'Cannot edit `10.0.0.2/16 on eth0` automatically: found `{ address = "10.0.0.2"; prefixLength = 8 * 3; }`, which is partly computed.',
        hint: 'Set `{ address = "10.0.0.2"; prefixLength = 16; }` on `eth0` manually, or make the value a literal and try again.',
        source: { file: join(folder, "a.nix"), line: 2, column: 49 },
      },
    ]);
  });

  it("refuses a file that is not UTF-8, since writing it back would not match the host's file", () => {
    const text = "# B\u00fcro\nauto eth0\niface eth0 inet static\n\taddress 10.0.0.1/24\n";
    writeFileSync(join(folder, "c"), text, "latin1");
    const result = edited("  - { hosts: c, prefix: 16 }");
    expect(result.files).toEqual([]);
    expect(result.refusals).toEqual([
      {
        host: "c",
        message: "Cannot edit `c`: it is not valid UTF-8.",
        hint: "Convert the file with `iconv -f latin1 -t utf8`, here and on the host, then try again.",
        source: { file: join(folder, "c"), line: 1, column: 1 },
      },
    ]);
  });

  it("returns all files that were read, with edits applied, as a separate file tree", () => {
    const { tree } = edited("  - { hosts: all, prefix: 16 }");
    expect([...tree.keys()]).toEqual(["a.nix", "b.nix", "c", "site.nix", "values.nix"]);
    expect(tree.get("values.nix")).toBe("{ bits = 16; }\n");
  });
});

describe("A renumbering that does not move the router", () => {
  const move = "  - hosts: nl-k8s-01\n    renumber: { from: 10.10.0.0/16, to: 10.20.0.0/16 }";
  const ofGateways = (entries: string): readonly string[] => {
    cpSync(INCIDENT, folder, { recursive: true });
    return edited(entries, join(folder, "before")).notes.filter((note) => note.includes("gateway"));
  };

  it("says that the old gateway stays, unless the change names another", () => {
    expect(ofGateways(move)).toEqual([
      "nl-k8s-01: still uses the gateway `10.10.0.1` in its old subnet. Add a `gateway:` in the new one.",
    ]);
    expect(ofGateways(`${move}\n    gateway: 10.20.0.1`)).toEqual([]);
  });
});
