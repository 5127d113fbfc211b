import { describe, expect, it } from "vitest";
import {
  type BootStep,
  bootHost,
  formatSource,
  type HostConfiguration,
  type HostFacts,
  hostId,
  linkName,
  type Operation,
} from "#model/index.js";
import { formatIp, formatPrefix, parseMac } from "#model/ip/index.js";
import { statedIpv6Commands } from "../../../test/builders/ipv6-builder.js";
import { readNetplan } from "./index.js";

function read(
  files: Readonly<Record<string, string>>,
  path = "etc/netplan",
  host?: HostFacts,
): HostConfiguration {
  return readNetplan(
    {
      read: (file) => files[file] ?? null,
      list: (folder) => Object.keys(files).filter((file) => file.startsWith(`${folder}/`)),
      ...(host === undefined ? {} : { host }),
    },
    path,
  );
}

function readOne(network: string): HostConfiguration {
  const indented = network
    .trim()
    .split("\n")
    .map((line) => `  ${line}`)
    .join("\n");
  return read({ "a.yaml": `network:\n${indented}\n` }, "a.yaml");
}

function text(operation: Operation): string {
  switch (operation.kind) {
    case "link-add":
      return `add ${operation.link.name} ${operation.link.type.kind} mtu ${operation.link.mtu}`;
    case "link-up":
    case "link-down":
      return `${operation.kind} ${operation.link}`;
    case "link-master":
      return `master ${operation.link} ${operation.master}`;
    case "link-mtu":
      return `mtu ${operation.link} ${operation.mtu}`;
    case "link-mac":
      return `mac ${operation.link} ${operation.mac}`;
    case "address-add":
      return `address ${formatPrefix({ address: operation.address.ip, length: operation.address.length })} ${operation.address.link}`;
    case "route-append": {
      const { type, destination, gateway, link, metric, table, isOnlink } = operation.route;
      const via = gateway === null ? "" : ` via ${formatIp(gateway)}`;
      return `${type} ${formatPrefix(destination)}${via} ${link ?? "-"} metric ${metric} table ${table}${isOnlink ? " onlink" : ""}`;
    }
    case "rule-add":
      return `rule ${operation.rule.priority} ${operation.rule.action.kind === "lookup" ? operation.rule.action.table : operation.rule.action.kind}`;
    default:
      return operation.kind;
  }
}

/** What the files ask for. */
const asked = ({ steps: all }: HostConfiguration): readonly BootStep[] =>
  all.filter(({ habitOf }) => habitOf === undefined);
const steps = (configuration: HostConfiguration): readonly string[] =>
  asked(configuration).map(({ operation }) => text(operation));
const issues = (configuration: HostConfiguration): readonly string[] =>
  configuration.issues.map(
    ({ severity, code, source, message }) =>
      `${severity} ${code} ${source === null ? "" : formatSource(source)} ${message}`,
  );
const codes = (configuration: HostConfiguration): readonly string[] =>
  configuration.issues.map(({ code }) => code);

describe("readNetplan: links", () => {
  it.each(["routes: [{to: default, via: 0.0.0.0, from: 0.0.0.0}]", "gateway4: 0.0.0.0"])(
    "treats 0.0.0.0 as no address in `%s`",
    (setting) => {
      const last = asked(readOne(`ethernets: {eth0: {addresses: [10.0.0.2/24], ${setting}}}`)).at(-1);
      expect(last?.operation).toMatchObject({
        route: { gateway: null, preferredSource: null, scope: "link" },
      });
    },
  );

  it("brings a link up, then sets its addresses, then its routes, each with its location", () => {
    const configuration = readOne(`
ethernets:
  eth0:
    addresses: [10.10.0.2/16]
    routes:
      - to: default
        via: 10.10.0.1
      - {to: 10.0.0.0/16, via: 10.0.0.1, on-link: true, metric: 5}`);
    expect(steps(configuration)).toEqual([
      "link-up eth0",
      "address 10.10.0.2/16 eth0",
      "unicast 0.0.0.0/0 via 10.10.0.1 eth0 metric 0 table 254",
      "unicast 10.0.0.0/16 via 10.0.0.1 eth0 metric 5 table 254 onlink",
    ]);
    expect(asked(configuration).map(({ source }) => `${source.line}:${source.column}`)).toEqual([
      "3:5",
      "4:19",
      "6:11",
      "8:11",
    ]);
    expect(configuration.issues).toEqual([]);
  });

  it("reads addresses with options, of both families", () => {
    const configuration = readOne(`
ethernets:
  eth0:
    addresses:
      - 10.0.0.1/24: {label: "eth0:a"}
      - "fd00::1/64"
      - 10.0.0.1/24`);
    expect(steps(configuration)).toEqual(["link-up eth0", "ipv6", "address 10.0.0.1/24 eth0"]);
    expect(statedIpv6Commands(configuration)).toEqual(["ip -6 addr add fd00::1/64 dev eth0 nodad"]);
  });

  it("names the link by set-name, by one matched name, or by its id", () => {
    const configuration = readOne(`
ethernets:
  a: {match: {macaddress: "54:e1:ad:a5:1d:0f"}, set-name: lan0}
  b: {match: {name: enp1s0}}
  c: {}`);
    expect(steps(configuration)).toEqual(["link-up lan0", "link-up enp1s0", "link-up c"]);
  });

  it("keeps the facts of a pattern under the pattern and says that the name is not known", () => {
    const configuration = readOne(`
ethernets:
  nics:
    match: {name: "en*"}
    addresses: [10.0.0.1/24]`);
    expect(steps(configuration)).toEqual(["link-up en*", "address 10.0.0.1/24 en*"]);
    expect(issues(configuration)).toEqual([
      "unmodelled netplan/unknown-link-name a.yaml:4:21 Cannot tell which interface `nics` refers to, because it matches by name pattern. Using the name `en*`.",
    ]);
  });

  it("sets the MTU and MAC address of hardware before everything else", () => {
    expect(
      steps(
        readOne(`
ethernets:
  eth0: {mtu: 9000, macaddress: "00:00:5e:00:53:01"}`),
      ),
    ).toEqual(["mac eth0 00:00:5e:00:53:01", "mtu eth0 9000", "link-up eth0"]);
  });

  it("creates bond, VLAN and bridge in stacking order", () => {
    const configuration = readOne(`
ethernets: {e1: {mtu: 9000}, e2: {}}
bridges: {br0: {interfaces: [v5], addresses: [10.0.5.1/24], parameters: {stp: false}}}
vlans: {v5: {id: 5, link: bond0}}
bonds: {bond0: {interfaces: [e1, e2], mtu: 9000, parameters: {mode: active-backup}}}`);
    expect(steps(configuration)).toEqual([
      "mtu e1 9000",
      "add bond0 bond mtu 9000",
      "add br0 bridge mtu 1500",
      "add v5 vlan mtu 9000",
      "master e1 bond0",
      "master e2 bond0",
      "master v5 br0",
      "link-up e1",
      "link-up e2",
      "link-up bond0",
      "link-up br0",
      "link-up v5",
      "address 10.0.5.1/24 br0",
    ]);
    expect(configuration.issues).toEqual([]);
  });

  it("leaves a link alone for activation-mode manual, and takes it down for off", () => {
    expect(
      steps(
        readOne(`
ethernets: {a: {activation-mode: manual}, b: {activation-mode: "off"}}`),
      ),
    ).toEqual(["link-down b"]);
  });

  it("puts routes and rules of a VRF and its ports into its table", () => {
    const configuration = readOne(`
ethernets: {e1: {routes: [{to: 10.9.0.0/16, via: 10.0.0.1}]}}
vrfs:
  blue: {table: 7, interfaces: [e1], routes: [{to: default, via: 10.0.0.2}], routing-policy: [{from: 10.0.0.0/8}]}`);
    expect(steps(configuration).filter((step) => /table|rule/.test(step))).toEqual([
      "unicast 10.9.0.0/16 via 10.0.0.1 e1 metric 0 table 7",
      "unicast 0.0.0.0/0 via 10.0.0.2 blue metric 0 table 7",
      "rule 32765 7",
    ]);
    expect(codes(configuration)).toEqual([]);
  });

  it("reads a VXLAN tunnel as a link and any other tunnel as one that is not modelled", () => {
    const configuration = readOne(`
ethernets: {eth0: {}}
tunnels:
  x1: {mode: vxlan, id: 7, link: eth0, local: 10.0.0.1, port: 4789, mac-learning: no}
  s1: {mode: sit, local: 10.0.0.1, remote: 10.0.0.2}`);
    const types = configuration.steps.flatMap(({ operation }) =>
      operation.kind === "link-add" ? [operation.link.type] : [],
    );
    expect(types).toEqual([
      { kind: "vxlan", id: 7, local: 0x0a000001, lower: "eth0", port: 4789, isLearning: false },
      { kind: "other", name: "sit" },
    ]);
    expect(issues(configuration)).toEqual([
      "unmodelled netplan/tunnel a.yaml:5:5 The interface `tunnels.s1` (`sit` from `10.0.0.1` to `10.0.0.2`) is not modelled.",
    ]);
  });
});

describe("readNetplan: routes, rules and DHCP", () => {
  it("names no link for a blackhole and takes 0.0.0.0/0 as default", () => {
    expect(
      steps(
        readOne(`
ethernets: {e: {routes: [{to: 10.9.0.0/16, type: blackhole}, {to: 0.0.0.0/0, via: 10.0.0.1, table: 9}]}}`),
      ),
    ).toEqual([
      "link-up e",
      "blackhole 10.9.0.0/16 - metric 0 table 254",
      "unicast 0.0.0.0/0 via 10.0.0.1 e metric 0 table 9",
    ]);
  });

  it("takes gateway4 and says that it is deprecated", () => {
    const configuration = readOne("ethernets: {e: {gateway4: 10.0.0.1}}");
    expect(steps(configuration)).toContain("unicast 0.0.0.0/0 via 10.0.0.1 e metric 0 table 254");
    expect(configuration.issues.map(({ message, hint }) => [message, hint])).toEqual([
      ["`gateway4` is deprecated.", "Use `routes: [{to: default, via: 10.0.0.1}]`."],
    ]);
  });

  it("gives DHCP, with the metric of its routes, and no address", () => {
    const configuration = readOne("ethernets: {e: {dhcp4: yes, dhcp6: true}}");
    expect(configuration.dynamicLinks.map(({ link, protocol, metric }) => [link, protocol, metric])).toEqual([
      ["e", "dhcp", 100],
      ["e", "dhcpv6", undefined],
    ]);
    expect(steps(configuration)).toEqual(["link-up e"]);
  });

  it("keeps a rule with a selector that is not modelled, its action unknown", () => {
    expect(
      steps(
        readOne(
          "ethernets: {e: {routing-policy: [{to: 10.0.0.0/8, table: 7, priority: 50, type-of-service: 8}]}}",
        ),
      ),
    ).toEqual(["link-up e", "rule 50 unmodelled"]);
  });

  it("returns no facts for files that netplan rejects, and says why", () => {
    const configuration = readOne("ethernets: {e: {routes: [{to: default, via: 10.0.0.999}]}}");
    expect(steps(configuration)).toEqual([]);
    expect(issues(configuration)).toEqual([
      "error netplan/wrong-value a.yaml:2:47 Expected an IP address for `via`, found `10.0.0.999`.",
    ]);
  });
});

describe("readNetplan: files", () => {
  it("merges the files of a directory in name order", () => {
    const configuration = read({
      "etc/netplan/20-b.yaml": "network: {ethernets: {e: {addresses: [10.0.0.2/24], mtu: 1400}}}",
      "etc/netplan/10-a.yaml": "network: {ethernets: {e: {addresses: [10.0.0.1/24], mtu: 9000}}}",
      "etc/netplan/README": "network: {ethernets: {x: {}}}",
    });
    expect(steps(configuration)).toEqual([
      "mtu e 1400",
      "link-up e",
      "address 10.0.0.1/24 e",
      "address 10.0.0.2/24 e",
    ]);
    expect(asked(configuration).map(({ source }) => source.file)).toEqual([
      "etc/netplan/20-b.yaml",
      "etc/netplan/10-a.yaml",
      "etc/netplan/10-a.yaml",
      "etc/netplan/20-b.yaml",
    ]);
  });

  it("reports a path with no files", () => {
    expect(issues(read({}))).toEqual([
      "error netplan/missing-file etc/netplan:1:1 No netplan file or directory of `*.yaml` files at `etc/netplan`.",
    ]);
  });

  it.each([
    ["a file that is no YAML", "network: [", "netplan/yaml-syntax"],
    ["a file without network", "ethernets: {}", "netplan/no-network"],
    ["an unknown key", "network: {ethernets: {e: {adresses: []}}}", "netplan/unknown-key"],
    ["a merge key", "network: {ethernets: {e: {<<: {dhcp4: yes}}}}", "netplan/merge-key"],
    ["Open vSwitch", "network: {bridges: {b: {openvswitch: {}}}}", "netplan/unmodelled-key"],
    ["a VLAN without id", "network: {vlans: {v: {link: e}}, ethernets: {e: {}}}", "netplan/missing-key"],
    [
      "a port that nothing defines",
      "network: {bridges: {b: {interfaces: [x]}}}",
      "netplan/undefined-interface",
    ],
    [
      "a lower link that nothing defines",
      "network: {vlans: {v: {id: 1, link: x}}}",
      "netplan/undefined-interface",
    ],
    [
      "a port of two bridges",
      "network: {ethernets: {e: {}}, bridges: {a: {interfaces: [e]}, b: {interfaces: [e]}}}",
      "netplan/two-masters",
    ],
    [
      "an address without length",
      "network: {ethernets: {e: {addresses: [10.0.0.1]}}}",
      "netplan/wrong-value",
    ],
    ["a list where a mapping belongs", "network: {ethernets: []}", "netplan/wrong-kind"],
    ["a key that comes twice", "network: {ethernets: {e: {mtu: 1400, mtu: 1500}}}", "netplan/duplicate-key"],
  ])("reports %s", (_, file, code) => {
    expect(codes(read({ "a.yaml": file }, "a.yaml"))).toEqual([code]);
  });
});

/** Reads the files, given as the contents of `network`, on a host whose ports are written `NAME MAC DRIVER`. */
function readOn(ports: readonly string[], ...networks: readonly string[]): HostConfiguration {
  const known = ports.map((port) => {
    const [name = "", mac = "", driver = null] = port.split(" ");
    return { name: linkName(name), mac: parseMac(mac), driver };
  });
  const files = networks.map((network, index) => [`n/${index}.yaml`, `network: {${network}}`]);
  return read(Object.fromEntries(files), "n", { id: hostId("h"), os: "ubuntu", versions: {}, ports: known });
}

const addresses = (configuration: HostConfiguration): readonly string[] =>
  steps(configuration).flatMap((step) => (step.startsWith("address ") ? step.slice(8) : []));

const [ONE, TWO] = ["02:00:00:00:00:01", "02:00:00:00:00:02"];
const LAN = "addresses: [10.0.0.1/24]";

describe("readNetplan: which link a definition is for", () => {
  it.each([
    ["a pattern", ["enp1s0", "wlan0"], 'match: {name: "en*"}', ["enp1s0"], []],
    ["a pattern that fits two", ["en1", "en2"], 'match: {name: "en*"}', ["en1", "en2"], []],
    ["a MAC address", ["a", `b ${ONE}`], `match: {macaddress: "${ONE}"}`, ["b"], []],
    ["one of some drivers", ["a - igb", "b - r8169"], 'match: {driver: [mlx5, "ig*"]}', ["a"], []],
    ["its new name", ["lan"], `match: {macaddress: "${ONE}"}, set-name: lan`, ["lan"], []],
    ["its old name", ["en1"], "match: {name: en1}, set-name: lan", ["en1"], ["renamed"]],
    [
      "its address, by its old name",
      [`a ${ONE}`],
      `match: {macaddress: "${ONE}"}, set-name: lan`,
      ["a"],
      ["renamed"],
    ],
    [
      "an address that the fleet lacks",
      ["a", "x"],
      `match: {macaddress: "${ONE}"}`,
      ["x"],
      ["unknown-link-name"],
    ],
    [
      "a new name that the fleet lacks",
      ["a"],
      `match: {macaddress: "${ONE}"}, set-name: lan`,
      ["a"],
      ["unknown-link-name"],
    ],
    [
      "the address of another card",
      [`a ${TWO}`],
      `match: {macaddress: "${ONE}"}, set-name: a`,
      [],
      ["no-such-link"],
    ],
    ["a pattern that fits nothing", ["eth0"], 'match: {name: "en*"}', [], ["no-such-link"]],
    [
      "a name that is too long",
      ["a"],
      "match: {name: a}, set-name: sixteen-letters-x",
      [],
      ["name-too-long"],
    ],
  ])("finds it by %s", (_, ports, match, ...[links, said]) => {
    const configuration = readOn(ports, `ethernets: {x: {${match}, ${LAN}}}`);
    expect(addresses(configuration)).toEqual(links.map((link) => `10.0.0.1/24 ${link}`));
    expect(codes(configuration)).toEqual(said.map((code) => `netplan/${code}`));
  });

  it("gives a link to the definition whose id comes first", () => {
    const configuration = readOn(
      ["en1", "en2"],
      `ethernets: {zz: {match: {name: "en*"}, dhcp4: true}, en1: {${LAN}}}`,
    );
    expect(addresses(configuration)).toEqual(["10.0.0.1/24 en1"]);
    expect(configuration.dynamicLinks.map(({ link }) => link)).toEqual(["en2"]);
  });

  it("makes every link of a pattern a port", () => {
    const configuration = readOn(
      ["en1", "en2"],
      'ethernets: {x: {match: {name: "en*"}}}, bonds: {b: {interfaces: [x]}}',
    );
    expect(steps(configuration).filter((step) => step.startsWith("master"))).toEqual([
      "master en1 b",
      "master en2 b",
    ]);
  });

  it("treats a link that the files create as unknown if a pattern also matches it", () => {
    const network = 'ethernets: {all: {match: {name: "en*"}}}, vlans: {en1.5: {id: 5, link: all}}';
    expect(codes(readOn(["en1"], network))).toEqual(["netplan/pattern-takes-link"]);
  });

  it("makes no link whose name is too long", () => {
    const configuration = readOn(
      [],
      `ethernets: {e: {}}, vlans: {enp130s0f0np0.103: {id: 103, link: e, ${LAN}}}`,
    );
    expect(steps(configuration)).toEqual(["link-up e"]);
    expect(codes(configuration)).toEqual(["netplan/name-too-long"]);
  });
});

describe("readNetplan: netplan's interpretation", () => {
  it("adds addresses with options after the others", () => {
    const network = 'ethernets: {e: {addresses: [10.0.0.5/24: {label: "e:a", lifetime: 0}, 10.0.0.6/24]}}';
    expect(addresses(readOn([], network))).toEqual(["10.0.0.6/24 e", "10.0.0.5/24 e"]);
  });

  it("merges sections, definitions and lists with a repeated key", () => {
    const configuration = readOn(
      [],
      `ethernets: {e: {${LAN}, addresses: [10.0.0.2/24]}}, ethernets: {f: {${LAN}}, f: {}}`,
    );
    expect(addresses(configuration)).toEqual(["10.0.0.1/24 e", "10.0.0.2/24 e", "10.0.0.1/24 f"]);
    expect(configuration.issues).toEqual([]);
  });

  it("replaces the list of `link-local`, and keeps the first of two like routes", () => {
    const configuration = readOn(
      [],
      "ethernets: {e: {link-local: [ipv4], routes: [{to: default, via: 10.0.0.9}]}}",
      "ethernets: {e: {link-local: [], routes: [{to: 0.0.0.0/0, via: 10.0.0.9, on-link: true}]}}",
    );
    expect(configuration.dynamicLinks).toEqual([]);
    expect(steps(configuration)).toEqual([
      "link-up e",
      "unicast 0.0.0.0/0 via 10.0.0.9 e metric 0 table 254",
    ]);
  });

  it("gives leases their metrics, and no default route if `use-routes` is off", () => {
    const { dynamicLinks } = readOn(
      [],
      "ethernets: {e: {dhcp4: y, dhcp4-overrides: {route-metric: 7, use-routes: n}}}",
      "wifis: {w: {dhcp4: y, access-points: {home: {}}}}",
    );
    expect(dynamicLinks).toMatchObject([
      { link: "e", metric: 7, hasNoDefault: true },
      { link: "w", metric: 600 },
    ]);
  });

  it("gives the port of a bond nothing of its own", () => {
    const configuration = readOn([], `ethernets: {e: {dhcp4: y, ${LAN}}}, bonds: {b: {interfaces: [e]}}`);
    expect([addresses(configuration), configuration.dynamicLinks]).toEqual([[], []]);
  });

  it("gives hardware that stays down no address", () => {
    expect(steps(readOn([], `ethernets: {e: {activation-mode: manual, ${LAN}}}`))).toEqual([]);
  });

  it("puts an address that comes with and without options among the later ones", () => {
    const network = "ethernets: {e: {addresses: [10.0.0.5/24, 10.0.0.5/24: {}, 10.0.0.6/24]}}";
    expect(addresses(readOn([], network))).toEqual(["10.0.0.6/24 e", "10.0.0.5/24 e"]);
  });

  it.each([
    ["", true],
    ["dhcp4: true,", true],
    ['addresses: ["fd00::1/64"],', false],
  ])("treats a gateway as on-link if the link has no static address: %s", (keys, isOnlink) => {
    const last = readOn([], `ethernets: {e: {${keys} gateway4: 10.0.0.9}}`).steps.at(-1);
    expect(last?.becomes ?? last?.operation).toMatchObject({ route: { isOnlink } });
  });

  it("boots a gateway on a link without an address, with no refusal", () => {
    const configuration = readOn([], "ethernets: {e: {gateway4: 10.0.0.9}}");
    const { host, issues } = bootHost({ id: hostId("h"), configuration, hardware: [], sysctls: new Map() });
    expect(host.routes.filter(({ gateway }) => gateway !== null)).toMatchObject([{ isOnlink: true }]);
    expect(issues.map(({ code }) => code)).toEqual(["boot/unknown-link"]);
  });

  it("expects no default route from a link-local address", () => {
    const { dynamicLinks } = readOn([], "ethernets: {e: {link-local: [ipv4]}}");
    expect(dynamicLinks).toMatchObject([{ protocol: "ipv4ll", hasNoDefault: true }]);
  });

  it("gives a bridge the MTU of its ports in the end, and says so", () => {
    const configuration = readOn([], "ethernets: {e: {}}, bridges: {b: {interfaces: [e], mtu: 9000}}");
    expect(configuration.steps.at(-1)?.operation).toEqual({ kind: "link-mtu", link: "b", mtu: 1500 });
    expect(codes(configuration)).toEqual(["netplan/bridge-mtu"]);
  });

  it.each([
    ["a pair", "virtual-ethernets: {a: {peer: b}, b: {peer: a}}", "route"],
    ["a VXLAN with a peer", "tunnels: {x: {mode: vxlan, id: 5, remote: 10.0.0.9}}", "route"],
  ])("keeps the rest of the host known, if possible, despite %s", (_, network, concerns) => {
    expect(readOn([], network).issues[0]).toSatisfy(
      (issue) => issue.severity === "unmodelled" && issue.concerns === concerns,
    );
  });

  it("models a pair whose ends are wired in the fleet", () => {
    expect(readOn(["a", "b"], "virtual-ethernets: {a: {peer: b}, b: {peer: a}}").issues).toEqual([]);
  });

  it("makes no link for a VLAN in the hardware", () => {
    const configuration = readOn([], "ethernets: {e: {}}, vlans: {v: {id: 5, link: e, renderer: sriov}}");
    expect([steps(configuration), codes(configuration)]).toEqual([["link-up e"], ["netplan/hardware-vlan"]]);
  });

  it("keeps the MTU of a bridge that is raised for IPv6", () => {
    expect(readOn([], "ethernets: {e: {}}, bridges: {b: {interfaces: [e], mtu: 1000}}").issues).toEqual([]);
  });

  it("raises an MTU to 1280 unless the link has no IPv6", () => {
    const configuration = readOn([], "ethernets: {e: {mtu: 1000}, f: {mtu: 1000, link-local: []}}");
    expect(steps(configuration).slice(0, 2)).toEqual(["mtu e 1280", "mtu f 1000"]);
  });

  it("leaves out a route that netplan passes on and networkd does not take", () => {
    const configuration = readOn([], "ethernets: {e: {routes: [{to: default, via: 10.0.0.9/24}]}}");
    expect(steps(configuration)).toEqual(["link-up e"]);
    expect(issues(configuration)).toEqual([
      "warning netplan/ignored-value n/0.yaml:1:55 Expected an address without a prefix length for `via`, found `10.0.0.9/24`. netplan accepts it, but the host boots without this route.",
    ]);
  });

  it.each([
    ["SR-IOV", "ethernets: {e: {embedded-switch-mode: switchdev}, f: {link: e}}"],
    [
      "offloads and IPv6",
      "ethernets: {e: {large-receive-offload: no, ipv6-mtu: 1400, ra-overrides: {table: 5}}}",
    ],
    ["802.1x", "ethernets: {e: {auth: {key-management: 802.1x, method: tls}}}"],
    ["Wi-Fi", "wifis: {w: {access-points: {home: {password: long-enough}}}}"],
  ])("reports nothing for %s", (_, network) => {
    expect(readOn([], network).issues).toEqual([]);
  });
});
