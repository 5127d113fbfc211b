import type { Random } from "../lab-operations/random-operations.js";
import { portMac, type Trial } from "./trial.js";

const PORTS = ["enp1s0", "enp2s0", "eth2"];

/** Lines of which each is written with its probability. */
type Maybe = readonly (readonly [chance: number, lines: string])[];

/**
 * A directory for three ports; the last may be in a bridge or carry a VXLAN link. Items that networkd orders by hash occur at most
 * once.
 */
export function randomNetworkd(random: Random): Omit<Trial, "name"> {
  const files = new Map<string, string>();
  const upper = pick(random, [null, null, "bridge", "bridge", "vxlan"]);
  for (const [index, port] of PORTS.entries()) {
    const isPort = index === 2 && upper === "bridge";
    const stacked = index === 2 && upper === "vxlan" ? "[Network]\nVXLAN=up0\n" : "";
    const body = isPort ? "[Network]\nBridge=up0\n" : stacked + addressing(random, index);
    const link = stacked === "" ? some(random, LINK) : "";
    files.set(`1${index}.network`, `[Match]\n${matchOf(random, port, index)}\n${link}${body}`);
    if (!isPort && random() < 0.2) files.set(`1${index}.network.d/a.conf`, dropIn(random, index));
  }
  if (upper !== null) {
    const own = upper === "vxlan" ? "[VXLAN]\nVNI=5\n" : some(random, [[0.3, "MTUBytes=9000"]]);
    files.set("up0.netdev", `[NetDev]\nName=up0\nKind=${upper}\nMACAddress=02:00:00:00:01:00\n${own}`);
    const match = pick(random, ["Name=up0", `Kind=${upper}`, `Driver=${upper}`]);
    files.set("05.network", `[Match]\n${match}\n${addressing(random, 3)}`);
  }
  if (random() < 0.4) files.set("01.network", pick(random, PASSED_OVER));
  if (random() < 0.3) files.set("90.network", "[Match]\nName=en*\n[Network]\nAddress=10.90.0.1/24\n");
  const saved = pick(random, SAVED);
  const daemon = `[Network]\nRouteTable=lab:77\n${some(random, [[0.2, "IPv4Forwarding=yes"]])}`;
  const units = [...files].map(([name, text]) => [`etc/systemd/network/${name}`, text && saved(text)]);
  return { ports: PORTS, files: { ...Object.fromEntries(units), "etc/systemd/networkd.conf": daemon } };
}

function pick<T>(random: Random, among: readonly [T, ...T[]]): T {
  return among[Math.floor(random() * among.length)] ?? among[0];
}

function some(random: Random, maybe: Maybe): string {
  return maybe.map(([chance, lines]) => (random() < chance ? `${lines}\n` : "")).join("");
}

function matchOf(random: Random, port: string, index: number): string {
  return pick(random, [
    `Name=${port}`,
    `Name=${port.slice(0, 4)}*`,
    `Name=x9 ${port.slice(0, -1)}[${port.slice(-1)}9]`,
    `Name=!lo up0 ${PORTS.filter((other) => other !== port).join(" ")}`,
    `MACAddress=${portMac(index)}\nType=ether`,
    `Name=${port}\nDriver=veth\nKind=!bridge`,
    `Name=${port}\nHost=!elsewhere`,
  ]);
}

const LINK: Maybe = [
  [0.2, "[Link]\nMTUBytes=9000"],
  [0.1, "[Link]\nMTUBytes=1.5K\nMTUBytes=many"],
  [0.05, "[Link]\nMTUBytes=1200"],
  [0.1, "[Link]\nRequiredForOnline=no\nARP=yes"],
];

function addressing(random: Random, index: number): string {
  const net = `10.${index}.0`;
  const route = (to: number, lines: string): string =>
    `[Route]\nDestination=172.${16 + index}.${to}.0/24\n${lines}`;
  const first = pick(random, [`[Network]\nAddress=${net}.1/24`, `[Address]\nAddress=${net}.1/24\nLabel=own`]);
  return some(random, [
    [0.9, first],
    [0.2, `[Network]\nAddress=10.${index}.1.1/24 # remark\nAdress=10.${index}.2.1/24`],
    [0.15, `[Network]\nAddress=192.168.${index}.1`],
    [0.15, `[Address]\nAddress=10.${index}.3.1/32\nPeer=10.${index}.3.2/32`],
    [
      0.15,
      `[Address]\nAddress=10.${index}.4.1/24\nBroadcast=no\nAddPrefixRoute=${pick(random, ["no", "never"])}`,
    ],
    [0.5, `[Route]\nGateway=${net}.254\nMetric=${100 + index}`],
    [index === 0 ? 0.4 : 0, `[Network]\nGateway=${net}.253`],
    [0.3, route(1, `Gateway=${net}.2\nTable=${pick(random, ["lab", "nowhere", "0x10", "main"])}`)],
    [0.3, route(2, `Gateway=10.99.0.1\nGatewayOnLink=${pick(random, ["yes", "no", "perhaps"])}`)],
    [
      0.3,
      route(3, `Type=${pick(random, ["blackhole", "unreachable", "prohibit", "throw", "unicast", "bad"])}`),
    ],
    [0.3, route(4, `Metric=${pick(random, ["010", "7", "x"])}\nProtocol=boot\nScope=link\nQuickAck=yes`)],
    [
      0.3,
      `[RoutingPolicyRule]\nFrom=${net}.0/24\nTable=lab\nPriority=${pick(random, [`10${index}`, "high"])}`,
    ],
    [index === 1 ? 0.4 : 0, "[RoutingPolicyRule]\nFirewallMark=7/255\nTable=9"],
    [
      0.1,
      `[Network]\n${pick(random, ["IPForward=yes", "IPForward=ipv6", "IPv4Forwarding=yes", "IPMasquerade=ipv4"])}`,
    ],
    [0.2, `[Route]\nDestination=default\nGateway=${net}.252\nMetric=${200 + index}`],
    [0.2, route(5, `Source=${pick(random, ["default", `${net}.0/24`])}`)],
    [
      0.2,
      `[RoutingPolicyRule]\nPriority=20${index}\n${pick(random, ["To=default", "From=all", "FirewallMark=010"])}`,
    ],
    [0.2, "[Network]\nDNS=10.0.0.53\nLLDP=no\nIPv6AcceptRA=no\n[Unknown]\nKey=1"],
  ]);
}

function dropIn(random: Random, index: number): string {
  const cleared = some(random, [
    [0.5, "Address="],
    [0.3, "Gateway="],
  ]);
  return `[Network]\n${cleared}Address=10.${index}.0.7/24\n`;
}

const PASSED_OVER: readonly [string, ...string[]] = [
  "",
  "[Network]\nAddress=10.91.0.1/24\n",
  "[Match]\nName=en*\n[Network] # lan\nAddress=10.91.0.1/24\n",
  '[Match]\nName="enp1s0"\n[Network]\nAddress=10.91.0.1/24\n',
  "[Match]\nName=en*\nHost=elsewhere\n[Network]\nAddress=10.91.0.1/24\n",
  "[Match]\nName=enp2s0\n[Link]\nUnmanaged=yes\n",
  "[Match]\nName=enp2s0\n[Link]\nActivationPolicy=down\n[Network]\nAddress=10.91.0.1/24\n",
];

type Saving = (text: string) => string;

const SAVED: readonly [Saving, ...Saving[]] = [
  (text) => text,
  (text) => text,
  (text) => `\uFEFF${text.replaceAll("\n", "\r\n")}`,
  (text) => `# сеть\n${text.replaceAll("=", " =\t").replaceAll("\n", " \n\t")}`,
];
