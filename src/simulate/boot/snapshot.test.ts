import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import {
  emptyConfiguration,
  type Fleet,
  type Host,
  hostId,
  mergeConfigurations,
  writeOutSnapshot,
} from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { evaluateMatrix } from "#simulate/dataplane/index.js";
import { type DerivedNetwork, deriveSnapshot } from "./snapshot.js";

interface Given {
  readonly backend: string;
  /** Interfaces file of each host; n1, n2 are servers, n3 an agent. */
  readonly files?: Readonly<Record<string, string>>;
  readonly k3s?: Readonly<Record<string, string>>;
  readonly cluster?: string;
  readonly servers?: string;
}

const HOSTS = ["n1", "n2", "n3"];

function derive(given: Given): DerivedNetwork {
  const { fleet, texts } = describeFleet(given);
  return deriveFleet(fleet, texts);
}

function deriveFleet(fleet: Fleet, texts: ReadonlyMap<string, string>): DerivedNetwork {
  const tree = { read: (path: string) => texts.get(path) ?? null, list: () => [] };
  const configurations = new Map(
    fleet.hosts.map((host) => [
      host.id,
      mergeConfigurations([
        emptyConfiguration(),
        ...host.configuration.map(({ dialect, path }) => CONFIG_FORMATS[dialect].read(tree, path)),
      ]),
    ]),
  );
  const derived = deriveSnapshot(fleet, configurations);
  return { ...derived, snapshot: writeOutSnapshot(derived.snapshot) };
}

function describeFleet({ backend, files, k3s, cluster, servers = "n1, n2" }: Given): {
  readonly fleet: Fleet;
  readonly texts: ReadonlyMap<string, string>;
} {
  const texts = new Map<string, string>();
  const hosts = HOSTS.map((name, index) => {
    texts.set(`${name}/interfaces`, files?.[name] ?? interfaces(`10.0.0.${index + 1}/24`, "10.0.0.9"));
    const config = k3s?.[name];
    if (config !== undefined) texts.set(`${name}/config.yaml`, config);
    const line = config === undefined ? "" : `, { k3s: ${name}/config.yaml }`;
    return `  ${name}: { role: node, os: debian, configuration: [{ ifupdown: ${name}/interfaces }${line}] }`;
  });
  const text = `version: 1
name: test
hosts:
${hosts.join("\n")}
segments:
  main:
    ports: [${HOSTS.map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}]
clusters:
  home:
    servers: [${servers}]
    agents: [n3]
    backend: ${backend}
${cluster ?? ""}`;
  const parsed = parseFleet(text, "pointsman.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return { fleet: parsed.value.fleet, texts };
}

function interfaces(address: string, gateway: string | null): string {
  const line = gateway === null ? "" : `  gateway ${gateway}\n`;
  return `auto eth0\niface eth0 inet static\n  address ${address}\n${line}`;
}

function host(network: DerivedNetwork, name: string): Host {
  const found = network.snapshot.hosts.get(hostId(name));
  if (found === undefined) throw new Error(name);
  return found;
}

function routes(of: Host): readonly string[] {
  return of.routes
    .filter((route) => route.table === 254)
    .map(
      ({ destination, gateway, link, isOnlink }) =>
        `${formatPrefix(destination)} ${gateway === null ? "-" : formatIp(gateway)} ${link}${isOnlink ? " onlink" : ""}`,
    );
}

describe("The pod network of a derived snapshot", () => {
  it("has flannel's VXLAN link, addresses, routes, neighbours and forwarding entries", () => {
    const network = derive({ backend: "vxlan" });
    const n1 = host(network, "n1");
    const vxlan = n1.links.find((link) => link.name === "flannel.1");
    expect(vxlan).toMatchObject({
      mtu: 1450,
      isUp: true,
      type: { kind: "vxlan", id: 1, port: 8472, lower: "eth0", isLearning: false },
    });
    expect(n1.addresses.map(({ link, ip, length }) => `${link} ${formatIp(ip)}/${length}`)).toEqual([
      "lo 127.0.0.1/8",
      "eth0 10.0.0.1/24",
      "flannel.1 10.42.0.0/32",
      "cni0 10.42.0.1/24",
    ]);
    expect(routes(n1)).toEqual([
      "0.0.0.0/0 10.0.0.9 eth0 onlink",
      "10.0.0.0/24 - eth0",
      "10.42.0.0/24 - cni0",
      "10.42.1.0/24 10.42.1.0 flannel.1 onlink",
      "10.42.2.0/24 10.42.2.0 flannel.1 onlink",
    ]);
    const macs = ["n2", "n3"].map(
      (name) => host(network, name).links.find((link) => link.name === "flannel.1")?.mac,
    );
    expect(n1.neighbours.map(({ ip, mac, state }) => [formatIp(ip), mac, state])).toEqual([
      ["10.42.1.0", macs[0], "permanent"],
      ["10.42.2.0", macs[1], "permanent"],
    ]);
    expect(n1.fdb.map(({ mac, remote }) => [mac, remote === null ? "" : formatIp(remote)])).toEqual([
      [macs[0], "10.0.0.2"],
      [macs[1], "10.0.0.3"],
    ]);
  });

  it.each(["vxlan", "host-gw"])("of backend %s delivers between all nodes", (backend) => {
    const network = derive({ backend });
    expect(network.issues).toEqual([]);
    const flows = evaluateMatrix(network.snapshot);
    expect(flows.filter((flow) => flow.verdict !== "delivered")).toEqual([]);
    expect(flows.map((flow) => flow.to)).toContain("10.42.2.1");
  });

  it("of backend host-gw has routes by the nodes' own addresses, and an issue for each that the kernel refuses", () => {
    const network = derive({
      backend: "host-gw",
      files: { n3: interfaces("10.8.0.3/24", "10.8.0.9") },
    });
    expect(routes(host(network, "n1"))).toContain("10.42.1.0/24 10.0.0.2 eth0");
    expect(routes(host(network, "n1")).join()).not.toContain("10.42.2.0/24");
    expect(network.issues.map(({ code, message }) => `${code}: ${message}`)).toContain(
      "overlay/refused: The kernel on `n1` rejects flannel's route to `10.42.2.0/24`: `Error: Nexthop has invalid gateway.`.",
    );
  });

  it("prefers the servers' configuration to the fleet file", () => {
    const network = derive({
      backend: "vxlan",
      k3s: {
        n1: "flannel-backend: host-gw\ncluster-cidr: 10.77.0.0/16\n",
        n2: "flannel-backend: host-gw\ncluster-cidr: 10.77.0.0/16\n",
      },
    });
    expect(routes(host(network, "n3"))).toContain("10.77.0.0/24 10.0.0.1 eth0");
    expect(host(network, "n3").links.map((link) => link.name)).not.toContain("flannel.1");
  });

  it("leaves a node out that has no default route, with an issue", () => {
    const network = derive({ backend: "vxlan", files: { n2: interfaces("10.0.0.2/24", null) } });
    expect(network.issues.map(({ code }) => code)).toEqual(["overlay/no-node-link"]);
    expect(host(network, "n2").links.map((link) => link.name)).toEqual(["lo", "eth0"]);
    expect(routes(host(network, "n1")).join()).not.toContain("10.42.1.0/24");
  });

  it("takes the link of flannel-iface and that link's first address, whatever node-ip says", () => {
    const two = `${interfaces("10.0.0.1/24", "10.0.0.9")}auto dummy7\niface dummy7 inet static\n  address 10.5.0.1/24\n  pre-up ip link add dummy7 type dummy\n`;
    const network = derive({
      backend: "vxlan",
      files: { n1: two },
      k3s: { n1: "flannel-iface: dummy7\nnode-ip: 10.0.0.1\n" },
    });
    expect(host(network, "n2").fdb.map(({ remote }) => remote !== null && formatIp(remote))).toContain(
      "10.5.0.1",
    );
    expect(network.issues.map(({ code }) => code)).toContain("overlay/node-ip-elsewhere");
  });

  it("takes the slices that the fleet states, and the next free ones for the others", () => {
    const { fleet } = describeFleet({ backend: "vxlan" });
    const stated = fleet.clusters.map((cluster) => ({
      ...cluster,
      servers: cluster.servers.map((member) =>
        member.host === "n2" ? { ...member, podCidr: { ...cluster.podCidr, length: 24 } } : member,
      ),
    }));
    const network = deriveSnapshot(
      { ...fleet, clusters: stated },
      new Map(fleet.hosts.map(({ id }) => [id, emptyConfiguration()])),
    );
    expect(network.assumptions.join("\n")).toContain(
      "`n1` 10.42.1.0/24, `n2` 10.42.0.0/24, `n3` 10.42.2.0/24",
    );
  });

  it.each([
    ["wireguard-native", "its flannel backend is `wireguard-native`", ["overlay/backend"]],
    ["none", "its flannel backend is `none`", []],
  ])("of backend %s is left out and says so", (backend, why, codes) => {
    const network = derive({ backend });
    expect(network.issues.map(({ code }) => code)).toEqual(codes);
    expect(network.assumptions).toContain(`The pod network of cluster \`home\` is not simulated: ${why}.`);
  });
});

describe("A derived host", () => {
  it("is the same each time, with unique MAC addresses", () => {
    const [first, second] = [derive({ backend: "vxlan" }), derive({ backend: "vxlan" })];
    expect(first).toEqual(second);
    const macs = [...first.snapshot.hosts.values()].flatMap(({ links }) =>
      links.flatMap(({ mac }) => (mac === null ? [] : [mac])),
    );
    expect(new Set(macs).size).toBe(macs.length);
    expect(macs.every((mac) => mac.startsWith("02:"))).toBe(true);
  });

  it("forwards if it is a node, of whichever distribution", () => {
    expect(host(derive({ backend: "vxlan" }), "n1").sysctls.get("ip_forward")).toBe(1);
    const other = derive({ backend: "vxlan", cluster: "    distribution: other\n" });
    expect(host(other, "n1").sysctls.get("ip_forward")).toBe(1);
    expect(other.assumptions.join("\n")).toContain("because Kubernetes requires it");
  });

  const vmbr = "auto vmbr0\niface vmbr0 inet manual\n bridge-ports none\n";
  it.each([
    [
      "vmbr0",
      `${vmbr} address 10.5.0.1/24\n`,
      1,
      "ifupdown2 is used on `n1`. Regardless of `ip_forward`, it enables forwarding on bridges with an address or a VLAN, and disables it on other bridges.",
    ],
    ["vmbr0", vmbr, 0, "ifupdown2 is used on `n1`"],
    [
      "br0",
      `${vmbr} address 10.5.0.1/24\n`.replaceAll("vmbr0", "br0").replace("manual", "static"),
      0,
      "Debian's ifupdown (not ifupdown2) is used on `n1`. It does not change forwarding on bridges.",
    ],
  ])("has bridge forwarding as set by the tool that reads its file (%s)", (name, text, value, assumed) => {
    const network = derive({
      backend: "none",
      servers: "n2",
      files: { n1: `${interfaces("10.0.0.1/24", null)}${text}` },
    });
    const { sysctls } = host(network, "n1");
    expect([sysctls.get("ip_forward") ?? 0, sysctls.get(`conf.${name}.forwarding`) ?? 0]).toEqual([0, value]);
    expect(network.assumptions.join("\n")).toContain(assumed);
  });

  it("prefers the fleet file's values to a tool's implicit defaults", () => {
    const { fleet, texts } = describeFleet({
      backend: "none",
      servers: "n2",
      files: { n1: `${interfaces("10.0.0.1/24", null)}${vmbr} address 10.5.0.1/24\n` },
    });
    const stated = {
      ...fleet,
      hosts: fleet.hosts.map((each) => ({ ...each, sysctls: new Map([["conf.vmbr0.forwarding", 0]]) })),
    };
    expect(host(deriveFleet(stated, texts), "n1").sysctls.get("conf.vmbr0.forwarding")).toBe(0);
  });

  it("forwards on all links if it runs k3s, which starts after the network", () => {
    const network = derive({
      backend: "none",
      files: { n1: `${interfaces("10.0.0.1/24", "10.0.0.9")}${vmbr}` },
    });
    expect(host(network, "n1").sysctls.get("conf.vmbr0.forwarding")).toBe(1);
  });

  it("has unknown verdicts if one of its files could not be read", () => {
    const network = derive({ backend: "none", files: { n2: "address 10.0.0.2\n" } });
    expect(host(network, "n2").unmodelled.map(({ code }) => code)).toEqual(["ifupdown/syntax"]);
    const flow = evaluateMatrix(network.snapshot).find(({ from, to }) => from === "n2" && to === "10.0.0.3");
    expect(flow?.verdict).toBe("unknown");
  });
});
