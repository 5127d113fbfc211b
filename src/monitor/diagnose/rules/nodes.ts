import { type Group, groupBy, grouped } from "#model/index.js";
import { commonLength, type Ip, ipv4, isPublicIp, networkPart } from "#model/ip/index.js";
import {
  type AddressFact,
  described,
  type Evidence,
  findSilentPeers,
  logged,
  settingsOf,
} from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { NodeFact } from "../paste/nodes.js";
import { type Line, UNNAMED } from "../paste/pieces.js";
import { addressesIn, hostAddressesIn } from "../paste/words.js";
import { findMischosen } from "./etcd.js";
import { aside, named, namedAll, naming } from "./naming.js";
import {
  by,
  byHost,
  captured,
  conflicts,
  distinct,
  gathered,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
  withAddress,
} from "./rule.js";

/** The address of every guest on a VirtualBox or QEMU NAT link: 10.0.2.15. */
export const GUEST_NAT = ipv4(0x0a_00_02_0f);

/** Without `node-ip` the kubelet takes the address of the default route's link. */
export const wrongNodeAddress: PasteRule = (evidence) => {
  const nodes = suspect(evidence.nodes);
  const around = buildSurroundings(evidence);
  const failing = new Set(gathered(logged(evidence, /:10250\b/, /timed? ?out|no route/i), addressesIn));
  // A single node is assumed to be the server, which is in the same network as its own API.
  const bits = nodes.length === 1 ? 8 : 16;
  const isDoubted = (ip: Ip): boolean =>
    failing.has(ip) ||
    around.doubted.length > 0 ||
    (around.advertised.length > 0 && !around.advertised.some((each) => commonLength(each, ip) >= 32 - bits));
  return [
    ...conflicts(
      nodes.filter(({ name }) => name !== UNNAMED),
      by("ip"),
      by("name"),
    ).map(
      (all): Suspicion => ({
        basis: "fault",
        summary: `${namedAll(all.map(by("name")))} have the same InternalIP ${describeChoice(all[0], around)}`,
        lines: linesOf(all),
        hosts: all.map(by("name")),
      }),
    ),
    ...nodes.flatMap((node) => {
      const holders = distinct(around.holders.get(node.ip)?.slice(0, 8) ?? [], hostOf);
      const isOdd = holders.length > 1 || holders.some(isSecond) || isOutside(node, around);
      return given(isOdd || isDoubted(node.ip) ? [node.line] : [], (line) => ({
        basis: isOdd ? "fault" : "sign",
        summary: `Other nodes may be unable to reach ${named(node.name)} at its InternalIP ${describeChoice(node, around)}`,
        lines: [line, ...linesOf(holders), ...around.doubted],
        hosts: [node.name],
      }));
    }),
    ...findMischosen(evidence),
    ...findMisdetected(evidence),
    ...findPublicPeers(evidence),
  ];
};

interface Surroundings {
  readonly holders: ReadonlyMap<Ip, Group<AddressFact>>;
  /** By host, the addresses on links that lead to other hosts. */
  readonly addresses: ReadonlyMap<string, Group<AddressFact>>;
  /** An InternalIP of the /24 that most nodes are in. */
  readonly usual: Ip | undefined;
  /** Where the API server is said to be. */
  readonly advertised: readonly Ip[];
  /** The lines in which the operator expected a different address. */
  readonly doubted: readonly Line[];
}

function buildSurroundings(evidence: Evidence): Surroundings {
  const nodes = distinct(evidence.nodes, by("ip"));
  const most = grouped(nodes, ({ ip }) => networkPart(ip, 24)).find(
    ({ length }) => length > 1 && length * 2 > nodes.length,
  );
  return {
    // `kube-ipvs0` has the address of every node that is a load balancer, and a routed node has its own on `lo`.
    holders: groupBy(
      evidence.addresses.filter(({ link }) => kindOfLink(link) !== "local"),
      ({ cidr }) => cidr.address,
    ),
    addresses: byHost(evidence.addresses.filter(({ link }) => /wire|vpn/.test(kindOfLink(link)))),
    usual: most?.[0].ip,
    advertised: gathered(
      logged(evidence, /advertise-?address|kubeadm join |K3S_URL=/i),
      hostAddressesIn,
    ).slice(0, 3),
    doubted: described(
      evidence,
      /internal.?ip|node.?ip\b|(?:private|internal) (?:\w+ ){0,2}(?:address|ip|network|interface)|host-only/i,
      /\b(?:wrong|instead|should|expected|public|NAT)\b/i,
    ).slice(0, 1),
  };
}

/** The node has a link in the other nodes' network but did not choose it, or chose a private NAT link. */
function isOutside({ name, ip }: NodeFact, { usual, addresses }: Surroundings): boolean {
  const isUsual = (each: Ip): boolean => usual !== undefined && commonLength(each, usual) >= 24;
  const own = addresses.get(name)?.slice(0, 8) ?? [];
  return !isUsual(ip) && (ip === GUEST_NAT || own.some(({ cidr }) => isUsual(cidr.address)));
}

function describeChoice(
  { name, ip }: NodeFact,
  { holders, addresses, advertised, doubted }: Surroundings,
): string {
  const others = (addresses.get(name)?.slice(0, 4) ?? []).filter(({ cidr }) => cidr.address !== ip);
  const meant = [
    ...others.map(({ cidr }) => cidr.address),
    ...advertised,
    ...gathered(doubted, hostAddressesIn),
  ].filter((each) => each !== ip);
  const taken = `${named(ip)}${naming(" on", [holders.get(ip)?.[0].link])}`;
  return `${taken}. Unless \`node-ip\` is set, the kubelet takes the address of the default route's interface${naming(". It should probably use", meant)}${naming(" on", others.map(by("link")))}.`;
}

function isSecond({ link, line }: AddressFact): boolean {
  return /docker|pods|tunnel/.test(kindOfLink(link)) || /secondary|deprecated/.test(line.text);
}

/** Calico uses the first link that it finds, and peers connect to the address that a node has registered. */
function findMisdetected(evidence: Evidence): readonly Suspicion[] {
  const detected = logged(evidence, /autodetected IPv4 address on interface/).filter(({ text }) =>
    /docker|pods|tunnel|local/.test(kindOfLink(/interface ([^\s:]+)/.exec(text)?.[1] ?? "")),
  );
  const lines = [
    ...detected,
    ...logged(
      evidence,
      /is already using the IPv4 address (?:10\.0\.2\.15|172\.1[78]\.0\.1|192\.168\.122\.1)\b|\d\/\d+ Running .* 10\.0\.2\.15 /,
    ),
    ...linesOf(evidence.failures.filter(({ ip, line }) => ip === GUEST_NAT && !line.piece.isTold)),
  ];
  return given(lines, () => ({
    basis: "fault",
    summary: `The node uses ${namedAll(gathered(lines, addressesIn))}${naming(" on", captured(detected, /interface ([^\s:]+)/))} as its address, which other nodes cannot reach. Set \`node-ip\` or Calico's \`IP_AUTODETECTION_METHOD\`.`,
    lines,
  }));
}

/** Calico's mesh uses the addresses that the nodes have detected. On a cloud server, the first interface often has the public one. */
function findPublicPeers(evidence: Evidence): readonly Suspicion[] {
  const peers = withAddress(findSilentPeers(evidence)).filter(
    ({ ip, line }) => isPublicIp(ip) && line.text.includes("mesh"),
  );
  return given(peers, () => ({
    basis: "sign",
    summary: `Calico's BGP session to ${namedAll(peers.map(by("ip")))} does not come up, and that is a public address. If the nodes have a private network, set Calico's \`IP_AUTODETECTION_METHOD\` to it.`,
    lines: linesOf(peers),
    command: "kubectl get nodes -o yaml | grep projectcalico.org/IPv4Address; ip -br address",
    shows: "addresses that are not in the network that connects the nodes",
  }));
}

/** k3s wants the same families in both its ranges and in `node-ip`. */
export const dualStack: PasteRule = (evidence) => [
  ...findMixedRanges(evidence),
  ...findSingleNodeIp(evidence),
];

const MIXED_RANGES = /cluster-cidr: \[(.*?)\] and service-cidr: \[(.*?)\]/;

function findMixedRanges(evidence: Evidence): readonly Suspicion[] {
  return given(logged(evidence, MIXED_RANGES), (line) => {
    const [, pods = "", services = ""] = MIXED_RANGES.exec(line.text) ?? [];
    return {
      basis: "fault",
      summary: `\`cluster-cidr\`${aside(pods.split(" "))} and \`service-cidr\`${aside(services.split(" "))} have different IP families. k3s and RKE2 start only if both have the same ones.`,
      lines: [line],
      command: "grep -r cidr /etc/rancher /etc/systemd/system",
      shows: "an IP family that only one of the two settings has",
    };
  });
}

function findSingleNodeIp(evidence: Evidence): readonly Suspicion[] {
  const refused = logged(
    evidence,
    /must share the same IP version|dual-?stack.{0,60}(?:node.?ip|no IPv6)|no IPv6 (?:address|was found)|failed to (?:find|get) (?:default )?(?:IPv6|v6)|IP family .* must match|failed to validate secondaryNodeIP|node.?ips?\b.{0,60}(?:dual-?stack|IP famil)/i,
    // Not a note of a working program, and not an address that the host has lost.
    /^(?!.*(?:level=(?:info|debug)|\bI\d{4} |not found in the host's))/,
  ).filter(({ text }) => !MIXED_RANGES.test(text));
  const ranges = settingsOf(
    evidence,
    /^(?:(?:cluster|service|pod-network)-cidr|(?:pod|service)Subnet)$/,
    /\d\/\d+,[\da-f]*:|:.*,\d+\./,
  );
  const single = settingsOf(evidence, /^node-ip$/, /^(?:[\d.]+|[\da-f]*:[\da-f:]+)$/);
  const lines = [...refused, ...(ranges.length > 0 ? linesOf(single) : [])];
  if (!lines.some(({ text }) => /node.?ip/i.test(text))) return given(lines, () => sayFamilyMissing(lines));
  return given(lines, () => ({
    basis: ranges.length > 0 && refused.some(({ text }) => text.includes("must share")) ? "proof" : "fault",
    summary: `The cluster CIDRs${naming("", gathered([...refused, ...linesOf(ranges)], (text) => text.match(/(?<![\w.:])[\da-f]+[.:][\da-f.:]+\/\d+/g) ?? []).slice(0, 2))} and \`node-ip\`${naming("", captured(lines, /node-ip\W+([\da-f]+[.:][\da-f.:]+)/))} have different IP families. A dual-stack cluster needs an IPv4 and an IPv6 address on each node.`,
    lines: [...lines, ...linesOf(ranges)],
  }));
}

/** These programs look at an interface or at their own address, so `node-ip` may well have both families. */
function sayFamilyMissing(lines: readonly Line[]): Suspicion {
  return {
    basis: "fault",
    summary:
      "A program did not find an address or a default route of an IP family that the cluster uses. The host has none, has it on another interface than the program uses, or got it too late.",
    lines,
    command: "ip -br address; ip route show default; ip -6 route show default",
    shows: "an IP family without a default route, or without a global address on that route's interface",
  };
}
