import { grouped, roleOfLink } from "#model/index.js";
import {
  contains,
  covers,
  type Ip,
  ipDistance,
  overlaps,
  type Prefix,
  prefix,
  samePrefix,
} from "#model/ip/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink, type NetworkFact } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { hostAddressesIn, prefixesIn } from "../paste/words.js";
import { findIpv6Overlap } from "./ipv6-ranges.js";
import { withLookup } from "./lookups.js";
import { named, namedAll, naming } from "./naming.js";
import {
  by,
  captured,
  gathered,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

interface Range {
  readonly line: Line;
  readonly prefix: Prefix;
  readonly link?: string;
  readonly own?: Ip | null;
}

/** The pods' network hides one that the hosts need. */
export const podsOverlapLan: PasteRule = (evidence) => {
  const pods = [
    ...findPodRanges(evidence),
    ...evidence.routes
      .filter(
        ({ link, via, to }) =>
          to.length > 0 && (kindOfLink(link) === "tunnel" || (via !== null && kindOfLink(link) === "pods")),
      )
      .map(({ line, link, to }) => ({ line, link, prefix: to })),
  ];
  // A route for a pod range on a wire is host-gw's.
  const hosts = evidence.wired.filter(
    ({ own, line }) => !isInPod(line) && (own !== null || / U \d/.test(line.text)),
  );
  const sites = [
    ...rangesOf(evidence, "site"),
    ...hosts,
    ...networksOf(evidence, "vpn").filter(({ own }) => own !== null),
    ...findNodeAddresses(evidence),
  ];
  const failing = findFailing(evidence);
  const pairs = [...findReportedOverlaps(evidence), ...findOverlaps<Range, Range>(pods, sites)];

  const presumed = pods.length > 0 ? [] : findOverlaps(findDefaults(evidence, DEFAULT_PODS), sites);
  return grouped<readonly [Range, Range]>([...pairs, ...presumed], ([pod]) => pod).map((all) => {
    const [[pod]] = all;
    const needed = all.map(([, site]) => site);
    const lost = failing
      .filter(
        (each) =>
          covers(pod.prefix, each.prefix) && !needed.some((site) => samePrefix(site.prefix, each.prefix)),
      )
      .slice(0, 2);
    // Inside a wider network, the pods hide only addresses that may be unused.
    const isInside = lost.length === 0 && needed.every((site) => site.prefix.length < pod.prefix.length);
    return {
      basis: pairs.length > 0 && !isInside ? "fault" : "sign",
      summary: `The pod network ${named(pod.prefix)}${naming(" on", [pod.link])} overlaps ${namedAll(needed.map(by("prefix")))}${naming(" on", needed.map(by("link")))}, which the hosts need${naming(" for", [...needed.map(by("own")), ...lost.map((each) => each.prefix.address)])}. An address in the overlap can be reached on only one side.`,
      lines: linesOf([pod, ...needed]),
      values: { ADDRESS: lost[0]?.prefix.address },
    };
  });
};

/** The default pools of CNIs and distributions. */
const DEFAULT_PODS = [
  [/k3s|rke2/i, "10.42.0.0/16"],
  [/microk8s/i, "10.1.0.0/16"],
  [/weave/i, "10.32.0.0/12"],
  [/cilium(?!_)/i, "10.0.0.0/8"],
  [/calico/i, "192.168.0.0/16"],
  [/flannel/i, "10.244.0.0/16"],
] as const;

/** The range of the first of these programs that the operator mentions. */
function findDefaults(
  evidence: Evidence,
  defaults: readonly (readonly [RegExp, string])[],
): readonly Range[] {
  return defaults
    .flatMap(([program, range]) =>
      described(evidence, program)
        .slice(0, 1)
        .flatMap((line) => prefixesIn(range).map((each) => ({ line, prefix: each }))),
    )
    .slice(0, 1);
}

function findPodRanges(evidence: Evidence): readonly Range[] {
  const blocks = logged(evidence, /^blackhole \S+ proto (?:bird|80)/).flatMap((line) =>
    prefixesIn(line.text).map((each) => ({ line, prefix: each })),
  );
  // The CNI of AWS gives pods addresses of the node's own subnet.
  const shown = networksOf(evidence, "pods").filter(
    ({ link }) => roleOfLink(link)?.software !== "Amazon VPC CNI",
  );
  return [...rangesOf(evidence, "pods"), ...shown, ...blocks];
}

function findFailing({ failures }: Evidence): readonly Range[] {
  return failures.map(({ line, ip }) => ({ line, prefix: prefix(ip, 32) }));
}

/** The address that follows a pattern in each line. */
function findBehind(evidence: Evidence, pattern: RegExp): readonly Range[] {
  return logged(evidence, pattern).flatMap((line) =>
    hostAddressesIn(line.text.slice(line.text.search(pattern)))
      .slice(0, 1)
      .map((ip) => ({ line, prefix: prefix(ip, 32) })),
  );
}

/** Addresses that are certainly outside the pod network: those of nodes, their gateways and their DNS servers. */
function findNodeAddresses(evidence: Evidence): readonly Range[] {
  const stated = findBehind(
    evidence,
    /node-ip|advertise-?address|controlPlaneEndpoint|kubeadm join |^nameserver |DNS Servers?: |\b(?:host machine|LAN|VPN|outside of the cluster|DNS server|resolver|gateway|router|database|registry|NFS server|(?:node|host|worker|master|machine|VM)(?:'s)? (?:IP|address))(?<=^#.*)(?: \w+){0,4}\W{1,3}\d/i,
  );
  const gateways = evidence.routes.flatMap(({ line, to, via, link }) =>
    to.length === 0 && via !== null && kindOfLink(link) === "wire" ? [{ line, ip: via }] : [],
  );
  const outside = new Set(
    gathered(described(evidence, /\b(?:outside|external|on-?prem\w*|corporate)\b/i), hostAddressesIn),
  );
  const needed = evidence.failures
    .filter(({ ip }) => outside.has(ip))
    .map(({ line, ip }) => ({ line, prefix: prefix(ip, 32) }));
  const own = [...evidence.nodes, ...gateways].map(({ line, ip }) => ({ line, prefix: prefix(ip, 32) }));
  // To its containers, a host is at the address of their bridge.
  const bridges = new Set(
    [...networksOf(evidence, "docker"), ...networksOf(evidence, "pods")].map(by("own")),
  );
  const apart = stated.filter((each) => !each.line.piece.isTold || !bridges.has(each.prefix.address));
  return [...[...own, ...apart].filter(({ line }) => !isInPod(line)), ...needed];
}

/** A pod's `eth0` address, gateway and DNS server belong to the cluster. */
function isInPod({ piece }: Line): boolean {
  return (
    /\bpod\b|container/i.test(piece.host) ||
    /\b(?:exec|run) /.test(piece.command) ||
    /\beth0@if/.test(piece.lines[0]?.text ?? "") ||
    // A node in a container has more interfaces than `lo` and this one.
    (piece.lines.length < 20 &&
      piece.lines.some(({ text }) => /^\d+: eth0@if/.test(text)) &&
      !piece.lines.some(({ text }) => /cni0|flannel|cilium/.test(text)))
  );
}

/** Weave checks for overlaps itself. */
function findReportedOverlaps(evidence: Evidence): readonly (readonly [Range, Range])[] {
  return logged(evidence, /overlaps with existing route/).flatMap((line) => {
    const [pods, site] = prefixesIn(line.text).map((each) => ({ line, prefix: each }));
    return pods === undefined || site === undefined ? [] : [[pods, site] as const];
  });
}

/** The default Service ranges: kubeadm's `DefaultServicesSubnet`, and `service-cidr` of k3s. */
const DEFAULT_SERVICES = [
  [/kubeadm|podSubnet|pod-network-cidr/, "10.96.0.0/12"],
  [/k3s|rke2/, "10.43.0.0/16"],
] as const;

/** Whether an address is in the Service range of the paste or, if it shows none, in a default one. */
export function isOfService(evidence: Evidence, ip: Ip): boolean {
  const shown = rangesOf(evidence, "services").map(by("prefix"));
  const ranges = shown.length > 0 ? shown : DEFAULT_SERVICES.flatMap(([, range]) => prefixesIn(range));
  return ranges.some((range) => contains(range, ip));
}

function findServices(evidence: Evidence): readonly Range[] {
  const stated = rangesOf(evidence, "services");
  if (stated.length > 0) return stated;
  return DEFAULT_SERVICES.flatMap(([program, range]) => {
    const [line] = said(evidence, program, /cidr|subnet/i);
    return line === undefined ? [] : prefixesIn(range).map((each) => ({ line, prefix: each }));
  });
}

/** One address belongs to both a pod and a Service. */
export const servicesOverlapPods: PasteRule = (evidence) => {
  const services = [
    ...findServices(evidence),
    ...findBehind(evidence, / ClusterIP \d|^clusterDNS: |cluster-dns[=: ]/),
  ];
  const nodes = new Set(evidence.nodes.map(by("ip")));
  const running = findBehind(evidence, /\d\/\d+ Running /).filter((each) => !nodes.has(each.prefix.address));
  // Cilium's default pool covers the usual Service ranges, but its blocks get that far only with thousands of nodes.
  const pods = findPodRanges(evidence).filter((each) => each.prefix.length > 8);
  const pairs = findOverlaps(services, [...pods, ...running]);
  if (pairs.length === 0) return findIpv6Overlap(evidence);
  return given(pairs, () => ({
    basis: "fault",
    summary: `The service CIDR ${namedAll(pairs.slice(0, 4).map(([each]) => each.prefix))} overlaps the pod CIDR ${namedAll(pairs.slice(0, 4).map(([, each]) => each.prefix))}, so a Service and a pod can get the same address.`,
    lines: linesOf(pairs.slice(0, 4).flat()),
  }));
};

/** Docker picks its networks without knowing the site's. */
export const dockerOverlapsRoute: PasteRule = (evidence) => {
  const shown = [...networksOf(evidence, "docker"), ...rangesOf(evidence, "docker")];
  const bridges: readonly Range[] =
    shown.length > 0
      ? shown
      : findDefaults(evidence, [[/docker|^From 172\.17\.0\.1 /i, "172.17.0.0/16"]]).map((each) => ({
          ...each,
          link: "docker0",
        }));
  const routed = suspect(evidence.routes)
    .filter(({ to, link }) => to.length > 8 && !/docker|pods|tunnel/.test(kindOfLink(link)))
    .map((route) => ({ ...route, prefix: route.to }));
  const needed: readonly Range[] = [
    ...[...routed, ...evidence.wired, ...networksOf(evidence, "vpn")].filter(({ line }) => !isInPod(line)),
    ...rangesOf(evidence, "site"),
    // The nodes of k3d, kind and libvirt are on such a bridge, at its first addresses.
    ...findNodeAddresses(evidence).filter(
      ({ line, prefix: { address } }) =>
        line.piece.isTold ||
        !shown.slice(0, 20).some((each) => contains(prefix(each.prefix.address, 24), address)),
    ),
  ];
  const pairs = findOverlaps(bridges, [...needed, ...findFailing(evidence)]).filter(
    ([bridge, other]) => other.link === undefined || hostOf(bridge) === hostOf(other) || shown.length === 0,
  );
  const surely = new Set(needed);
  return grouped(pairs, ([bridge]) => bridge).map((all) => {
    const [[bridge]] = all;
    const others = all.map(([, other]) => other);
    // The first addresses of a bridge are those of its containers.
    const isForeign = others.some(
      (each) => surely.has(each) || ipDistance(bridge.prefix.address, each.prefix.address) > 255,
    );
    const finding: Suspicion = {
      basis: isForeign && shown.length > 0 ? "fault" : "sign",
      summary: `The Docker bridge${naming("", [bridge.link])} uses ${named(bridge.prefix)}, which overlaps ${namedAll(others.map(by("prefix")))}${naming(" via", captured(linesOf(others), /via (\S+)/))}${naming(" on", others.map(by("link")))}. That traffic can end up on the bridge instead.`,
      lines: linesOf([bridge, ...others]),
    };
    const ip = others.find((each) => each.prefix.length === 32)?.prefix.address;
    return ip === undefined
      ? finding
      : withLookup(finding, evidence, { host: hostOf(bridge), link: bridge.link, ip });
  });
};

function networksOf({ networks }: Evidence, kind: string): readonly NetworkFact[] {
  return suspect(networks).filter(({ link }) => kindOfLink(link) === kind);
}

/** The ranges that the paste names for `pods`, `services`, `docker` or the `site`. */
export function rangesOf({ ranges }: Evidence, desired: string): readonly Range[] {
  return suspect(ranges).filter(({ use, prefix }) => use === desired && prefix.length > 0);
}

/** The widest networks of each side are compared: they hold the others. */
const MAX_COMPARED = 500;

function findOverlaps<A extends Range, B extends Range>(
  ones: readonly A[],
  others: readonly B[],
): readonly (readonly [A, B])[] {
  const widest = <T extends Range>(all: readonly T[]): readonly T[] =>
    grouped(all, (each) => `${hostOf(each)} ${named(each.prefix)}`)
      .map(([first]) => first)
      .sort((a, b) => a.prefix.length - b.prefix.length)
      .slice(0, MAX_COMPARED);
  const rights = widest(others);
  return widest(ones).flatMap((one) =>
    rights
      .filter((other) => overlaps(one.prefix, other.prefix))
      .slice(0, 3)
      .map((other) => [one, other] as const),
  );
}
