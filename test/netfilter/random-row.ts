import { type RandomSource, randomSource } from "../lab/random-source.js";
import { randomIpsets, randomIptables } from "./random-iptables.js";
import { randomNft } from "./random-nft.js";
import { type Names, PORTS, type Row, type RowHost } from "./row.js";
import { toIpv6 } from "./to-ipv6.js";

/** An address that no host owns, like a Service's. */
const SERVICE = "10.9.0.1";
const FLOWS = 100;

/** Two to four hosts in a row, some of them bridges; optionally a second path, a tunnel and pods; rules for all backends. */
export function randomRow(seed: number): Row {
  const random = randomSource(seed);
  const row: Row = { cables: [], hosts: [], flows: [] };
  const hosts = Array.from({ length: random.between(2, 4) }, (_, index) => addHost(row, `h${index}`));
  const ends = setUpRow(random, row, hosts);
  if (random.chance(0.4)) setUpSecondWay(random, row, ends);
  const isTunnelled = random.chance(0.35);
  if (isTunnelled) setUpTunnel(ends);
  if (random.chance(0.4)) for (const end of ends) setUpPods(row, end, isTunnelled);
  const addresses = [...row.hosts.flatMap(addressesOf), SERVICE];
  for (const host of hosts) giveRules(random, host, namesOf(row, host, addresses));
  row.flows = Array.from({ length: FLOWS }, () => ({
    from: random.pick(row.hosts).name,
    to: random.pick([...addresses, SERVICE]),
    protocol: random.pick(["icmp", "tcp", "udp"] as const),
    port: random.pick(PORTS),
  }));
  return row;
}

/** The same row with IPv6 beside its IPv4, and rules of its own for that. All flows are sent over IPv6, and some over IPv4 too. */
export function randomDualRow(seed: number): Row {
  const [row, random] = [randomRow(seed), randomSource(seed + 2 ** 30)];
  const addresses = [...row.hosts.flatMap(addressesOf), SERVICE];
  for (const host of row.hosts) {
    const names: Names = { ...namesOf(row, host, addresses), isIpv6: true };
    host.ip6 = host.ip.filter((line) => !line.startsWith("link") || line.includes("vxlan")).map(toIpv6);
    host.fdb.push(...host.fdb.map(toIpv6));
    if (host.sysctls.includes("ipv4/ip_forward=0")) host.sysctls.push("ipv6/conf/all/forwarding=0");
    // The address of the tunnel is an anycast address of `cni0`, and such answers are delayed.
    if (names.links.includes("cni0")) host.sysctls.push("ipv6/neigh/cni0/proxy_delay=0");
    if (host.pod === undefined) giveIpv6Rules(random, host, names);
  }
  row.flows = [...row.flows.map((flow) => ({ ...flow, to: toIpv6(flow.to) })), ...row.flows.slice(0, 10)];
  return row;
}

function giveIpv6Rules(random: RandomSource, host: RowHost, names: Names): void {
  // Fewer tables load faster, and leave more flows alive.
  host.tables = host.tables.filter(() => random.chance(0.3));
  if (random.chance(0.3)) host.sysctls.push("bridge/bridge-nf-call-ip6tables=0");
  if (names.links.includes("br0") && random.chance(0.3))
    host.ip.push("link set br0 type bridge nf_call_ip6tables 1");
  const tools = random
    .shuffled(["ip6tables-legacy", "ip6tables-nft", "nft"] as const)
    .slice(0, random.pick([0, 1, 1, 1, 1, 2, 2, 3]));
  if (tools.some((tool) => tool !== "nft")) host.ipset.push(...randomIpsets(random, names).map(toIpv6));
  for (const tool of tools) {
    if (tool === "nft") host.tables.push(...randomNft(random, names));
    else
      host.tables.push(
        ...randomIptables(random, names, tool).map((table) => ({ ...table, lines: table.lines.map(toIpv6) })),
      );
  }
}

/** The first or the last host. */
interface End {
  readonly host: RowHost;
  readonly side: 0 | 1;
  readonly address: string;
  readonly far: string;
  readonly gateway: string;
}

function addHost(row: Row, name: string): RowHost {
  const host = { name, ip: [], fdb: [], sysctls: [], ipset: [], tables: [] };
  row.hosts.push(host);
  return host;
}

function addCable(row: Row, one: readonly [RowHost, string], other: readonly [RowHost, string]): void {
  const plug = ([host, link]: typeof one, side: number) => {
    host.ip.push(`link set ${link} up`);
    return { host: host.name, link, mac: `02:00:00:00:0${row.cables.length.toString(16)}:0${side}` };
  };
  row.cables.push([plug(one, 1), plug(other, 2)]);
}

function addBridge(host: RowHost, name: string, ports: readonly string[], options = ""): string {
  host.ip.push(
    `link add ${name} up type bridge mcast_snooping 0 ${options}`,
    ...ports.map((port) => `link set ${port} master ${name}`),
  );
  return name;
}

/** Each network has a router as .1 on its left and one as .2 on its right; bridges between them count from .11. */
function setUpRow(random: RandomSource, row: Row, hosts: readonly RowHost[]): readonly [End, End] {
  hosts.reduce((left, right) => {
    addCable(row, [left, "e1"], [right, "e0"]);
    return right;
  });
  let net = 0;
  for (const [index, host] of hosts.entries()) {
    const [isFirst, isLast] = [index === 0, index === hosts.length - 1];
    const leg = (link: string): string => (random.chance(0.15) ? addBridge(host, `b${link}`, [link]) : link);
    const leftwards = (): readonly string[] =>
      ["10.42.0.0/24", ...Array.from({ length: net }, (_, each) => `10.0.${each}.0/24`)].map(
        (to) => `route add ${to} via 10.0.${net}.1`,
      );
    if (!isFirst && !isLast && random.chance(0.3)) {
      addBridge(host, "br0", ["e0", "e1"], random.chance(0.2) ? "nf_call_iptables 1" : "");
      host.ip.push(
        `addr add 10.0.${net}.${10 + index}/24 dev br0`,
        ...leftwards(),
        `route add default via 10.0.${net}.2`,
      );
      continue;
    }
    if (!isFirst) host.ip.push(`addr add 10.0.${net}.2/24 dev ${leg("e0")}`, ...leftwards());
    if (isLast) break;
    if (!isFirst) net += 1;
    const link = leg("e1");
    host.ip.push(`addr add 10.0.${net}.1/24 dev ${link}`, `route add default via 10.0.${net}.2`);
    if (random.chance(0.3)) host.ip.push(`addr add 10.0.${net}.5/24 dev ${link}`);
  }
  const [first, last] = [hosts[0], hosts.at(-1)];
  if (first === undefined || last === undefined) throw new RangeError("expected two hosts");
  return [
    { host: first, side: 0, address: "10.0.0.1", far: `10.0.${net}.2`, gateway: "10.0.0.2" },
    { host: last, side: 1, address: `10.0.${net}.2`, far: "10.0.0.1", gateway: `10.0.${net}.1` },
  ];
}

function setUpSecondWay(random: RandomSource, row: Row, ends: readonly [End, End]): void {
  addCable(row, [ends[0].host, "x0"], [ends[1].host, "x0"]);
  for (const { host, side, far, gateway, address } of ends) {
    const other = `10.0.9.${2 - side}`;
    host.ip.push(`addr add 10.0.9.${1 + side}/24 dev x0`, `route add default via ${other} table 100`);
    host.ip.push(
      random.pick([
        "rule add fwmark 1/1 table 100",
        "rule add fwmark 2 table 100",
        `rule add from ${address} to ${far} table 100`,
        `route add ${far} via ${other} src ${address}`,
        `route add ${far} nexthop via ${other} nexthop via ${gateway}`,
      ]),
    );
  }
}

function setUpTunnel(ends: readonly End[]): void {
  for (const { host, side, address, far } of ends) {
    const mac = `02:00:00:00:ff:0${1 - side}`;
    host.ip.push(
      `link add vx up address 02:00:00:00:ff:0${side} type vxlan id 1 local ${address} dstport 8472 nolearning`,
      `addr add 10.42.${side}.0/32 dev vx`,
      `route replace 10.42.${1 - side}.0/24 via 10.42.${1 - side}.0 dev vx onlink`,
      `neigh add 10.42.${1 - side}.0 lladdr ${mac} dev vx`,
    );
    host.fdb.push(`fdb add ${mac} dev vx dst ${far}`);
  }
}

function setUpPods(row: Row, { host, side }: End, isTunnelled: boolean): void {
  const numbers = isTunnelled && side === 1 ? [2] : [2, 3];
  for (const number of numbers) {
    const pod = addHost(row, `p${side}${number}`);
    pod.pod = { node: host.name, address: `10.42.${side}.${number}` };
    addCable(row, [host, `veth${number}`], [pod, "eth0"]);
    pod.ip.push(`addr add ${pod.pod.address}/24 dev eth0`, `route add default via 10.42.${side}.1`);
    pod.sysctls.push("ipv4/ip_forward=0");
  }
  addBridge(
    host,
    "cni0",
    numbers.map((number) => `veth${number}`),
  );
  host.ip.push(
    `addr add 10.42.${side}.1/24 dev cni0`,
    ...numbers.map((number) => `link set veth${number} type bridge_slave hairpin on`),
  );
}

function addressesOf({ ip }: RowHost): readonly string[] {
  return ip.flatMap((line) => /^addr add ([\d.]+)/.exec(line)?.[1] ?? []);
}

function namesOf(row: Row, host: RowHost, addresses: readonly string[]): Names {
  return {
    addresses,
    own: addressesOf(host),
    links: ["lo", ...host.ip.flatMap((line) => /^addr add \S+ dev (\S+)/.exec(line)?.[1] ?? [])],
    ports: ["e0", "e1"],
    macs: row.cables.flat().map(({ mac }) => mac),
  };
}

function giveRules(random: RandomSource, host: RowHost, names: Names): void {
  const settings = {
    "bridge/bridge-nf-call-iptables=0": 0.3,
    "ipv4/conf/all/rp_filter=1": 0.12,
    "ipv4/conf/all/src_valid_mark=1": 0.2,
    "netfilter/nf_conntrack_tcp_loose=0": 0.2,
    "ipv4/ip_forward=0": 0.04,
  };
  host.sysctls.push(
    ...Object.entries(settings).flatMap(([setting, share]) => (random.chance(share) ? [setting] : [])),
  );
  if (random.chance(0.1)) host.ip.push("rule add fwmark 3 blackhole");
  const tools = random
    .shuffled(["iptables-legacy", "iptables-nft", "nft"] as const)
    .slice(0, random.pick([0, 1, 1, 1, 1, 2, 2, 3]));
  if (tools.some((tool) => tool !== "nft")) host.ipset.push(...randomIpsets(random, names));
  host.tables.push(
    ...tools.flatMap((tool) =>
      tool === "nft" ? randomNft(random, names) : randomIptables(random, names, tool),
    ),
  );
}
