import { findOddMtus } from "#checks/index.js";
import { DEFAULT_MTU, grouped, roleOfLink } from "#model/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import { isLogLine, type Line } from "../paste/pieces.js";
import { targetOf } from "../paste/replies.js";
import { behind } from "../paste/words.js";
import { aside, named, naming } from "./naming.js";
import {
  by,
  byHost,
  distinct,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

/** Small packets pass and full ones do not. */
export const mtuMismatch: PasteRule = (evidence) => {
  const stalls = findStalls(evidence);
  const isStalled = stalls.length > 0;
  const sizes = distinct(
    evidence.links.flatMap(({ line, link, mtu }) =>
      mtu === null || mtu > 16_000 || /\bDOWN\b|NO-CARRIER/.test(line.text) ? [] : [{ line, link, mtu }],
    ),
    (each) => `${hostOf(each)} ${each.link}`,
  );
  const wires = sizes.filter(({ link }) => kindOfLink(link) === "wire").sort((a, b) => b.mtu - a.mtu);
  const told = isStalled ? findToldSizes(evidence) : [];
  const tunnels = sizes.filter(({ link }) => VXLAN_LINK.test(link));
  // A tunnel and its pods have a lower MTU than their host's wire on purpose.
  const wired = new Set(wires.map(hostOf));
  const ends = sizes.filter((each) => kindOfLink(each.link) === "wire" || !wired.has(hostOf(each)));
  const uneven = [
    distinct(wires, hostOf),
    distinct(tunnels, hostOf),
    isStalled && sizes.length <= MAX_CHOSEN ? [...told, ...ends] : told,
  ]
    .map((all) => distinct(all, by("mtu")))
    .filter(({ length }) => length > 1);
  const describe = (all: readonly Size[], basis: Suspicion["basis"]): Suspicion => ({
    basis,
    summary: `The MTUs do not match: ${all.slice(0, 4).map(describeSize).join(", ")}. ${isStalled ? "Only small packets get through, so connections open and then hang." : "Full-size packets between them can be lost."}`,
    lines: [...linesOf(all), ...stalls.slice(0, 2)],
  });
  const narrow = isStalled ? findNarrowEnds(evidence, stalls) : [];
  const found = [
    ...findTight(evidence, sizes)
      // Docker's bridge carries no traffic of the cluster.
      .filter((pair) => isStalled || !pair.some(({ link }) => kindOfLink(link) === "docker"))
      .map((pair) => describe(pair, "fault")),
    ...findStacked(evidence, sizes, isStalled).map((pair) => describe(pair, isStalled ? "fault" : "sign")),
    ...(narrow.length > 0 ? narrow : uneven.map((all) => describe(all, isStalled ? "fault" : "sign"))),
    ...findNarrowWires(evidence, sizes, isStalled),
  ];
  return [
    ...found,
    // An overloaded server also lets a handshake time out.
    ...given(
      found.length > 0 ? [] : stalls.filter(({ text }) => told.length > 0 || !HANDSHAKE.test(text)),
      () => ({
        basis: "sign",
        summary: `Large packets seem to get lost, which suggests a lower MTU on the path${naming(":", told.map(describeSize))}.`,
        lines: stalls,
      }),
    ),
  ];
};

/** A list this short was picked by the operator, so its links are on the path. */
const MAX_CHOSEN = 4;

const HANDSHAKE = /TLS handshake time|SSL connection time/i;
const TOO_LARGE = /frag(?:mentation)? needed|need to frag|message too long|packet too big|dropped over-mtu/i;

function findStalls(evidence: Evidence): readonly Line[] {
  return [
    ...logged(evidence, HANDSHAKE),
    ...logged(evidence, TOO_LARGE),
    ...logged(evidence, /\b(?:large|big)\w* .{0,40}(?:hang|stall|time|fail|lost|drop)/i).filter(
      (line) => !isLogLine(line),
    ),
    ...described(
      evidence,
      /\b(?:hangs?|stalls?|stuck|freezes?)\b/i,
      /TLS|SSL|https|hello|download|transfer|\bssh\b|\bscp\b|apt|pull/i,
    ),
    ...described(evidence, /\b\d{4} bytes\b.{0,60}(?:hang|stall|time.?out|fail|lost|drop)/i),
    ...said(evidence, /^ping .*-s ?\d{4}/, /100% packet loss/),
  ];
}

interface Size {
  readonly line: Line;
  readonly link: string;
  readonly mtu: number;
}

/**
 * Wires with an MTU below Ethernet's, in a network in which another host has a larger one. With jumbo frames it is unknown which end is
 * right.
 */
function findNarrowEnds(evidence: Evidence, stalls: readonly Line[]): readonly Suspicion[] {
  const way = (line: Line): string => `${line.piece.host} ${targetOf(line)}`;
  const answered = new Set(logged(evidence, / 0% packet loss/).map(way));
  const isPinged = stalls.some((line) => line.piece.command.startsWith("ping ") && answered.has(way(line)));
  const segments = grouped(evidence.snapshot.mtus, ({ fact }) => named(fact.prefix));
  return segments
    .flatMap((ends) => findOddMtus(ends, "larger"))
    .flatMap(({ odd: [odd], usual: [usual] }) => {
      const [narrow, wide] = odd.link.mtu < usual.link.mtu ? [odd, usual] : [usual, odd];
      if (hostOf(wide) === hostOf(narrow) || narrow.link.mtu >= DEFAULT_MTU || narrow.line.piece.isGood)
        return [];
      const place = ({ host, link, fact }: typeof odd): string =>
        `${link.mtu} on ${named(host.id)}${aside([fact.link])}`;
      return {
        basis: "fault",
        hosts: [hostOf(narrow)],
        summary: `The MTUs in ${named(narrow.fact.prefix)} do not match: ${place(narrow)}, ${place(wide)}. Only small packets get through, so connections open and then hang.`,
        lines: [narrow.line, wide.line, ...stalls.slice(-2)],
        ...(isPinged
          ? { command: "ip link", against: "Small pings get a reply, but full-size pings do not." }
          : {}),
      };
    });
}

/** Pod links whose packets are too large for the outgoing wire. */
function findTight(evidence: Evidence, sizes: readonly Size[]): readonly (readonly Size[])[] {
  const usual = (pattern: RegExp) =>
    new Map(logged(evidence, pattern).map(({ text, piece }) => [piece.host, behind("dev", text)]));
  const [tunnels, defaults] = [usual(/^vxlan id /), usual(/^default /)];
  const hosts = byHost(sizes.toSorted((a, b) => b.mtu - a.mtu));
  return sizes
    .filter(({ link }) => /pods|tunnel|docker/.test(kindOfLink(link)))
    .flatMap((inner) => {
      const isVxlan = VXLAN_LINK.test(inner.link);
      const own = hosts.get(hostOf(inner))?.slice(0, 50) ?? [];
      const outer =
        own.find(({ link }) => link === (isVxlan ? tunnels : defaults).get(hostOf(inner))) ??
        own.find(({ link }) => kindOfLink(link) === "wire") ??
        own.find(({ link }) => kindOfLink(link) === "vpn");
      const tunnel = /^(?:cni\d|cali)/.test(inner.link)
        ? own.find(({ link }) => VXLAN_LINK.test(link))
        : undefined;
      // The tunnel may use another wire than the default route.
      const next = tunnel ?? outer;
      return next !== undefined && isTooWide(inner, next) ? [[inner, next]] : [];
    });
}

/**
 * Tunnels that fit one wire of their host, but not another that the nodes may use. Cilium sizes its tunnels for one device, and the
 * routes choose the wire. flannel sends on the wire that it was sized for, so other tunnels need a symptom.
 */
function findNarrowWires(
  evidence: Evidence,
  sizes: readonly Size[],
  isStalled: boolean,
): readonly Suspicion[] {
  const hasSymptom = isStalled || described(evidence, /\bfragment/i).length > 0;
  const nodeIps = new Set(evidence.nodes.map(by("ip")));
  const nodeLinks = byHost(evidence.addresses.filter(({ cidr }) => nodeIps.has(cidr.address)));
  const bound = new Set(logged(evidence, /^vxlan id .* dev /).map(({ piece }) => piece.host));
  return [...byHost(suspect(sizes))].flatMap(([host, own]) => {
    const used = nodeLinks.get(host)?.map(by("link"));
    const wires = own.filter(({ link }) => kindOfLink(link) === "wire" && roleOfLink(link) === null);
    const [narrow] = wires.filter(({ link }) => used?.includes(link) ?? true).sort((a, b) => a.mtu - b.mtu);
    // Beside jumbo frames, a wire with Ethernet's MTU is mostly for management.
    if (narrow === undefined || (narrow.mtu >= DEFAULT_MTU && used === undefined && !hasSymptom)) return [];
    const tunnels = own.filter(
      (each) =>
        kindOfLink(each.link) === "tunnel" &&
        (roleOfLink(each.link)?.software === "Cilium" || (hasSymptom && !bound.has(host))) &&
        isTooWide(each, narrow),
    );
    return given(tunnels, (tunnel) => ({
      basis: used === undefined ? "sign" : "fault",
      summary: `The tunnel ${named(tunnel.link)} has MTU ${tunnel.mtu}, which is too large for ${named(narrow.link)} with ${narrow.mtu}. Large packets between pods are fragmented or lost on that interface.`,
      lines: linesOf([...tunnels, narrow]),
    }));
  });
}

/** A tunnel may run over a VPN if the operator mentions one. WireGuard on a low-MTU wire is harmful only if fragments are lost. */
function findStacked(
  evidence: Evidence,
  sizes: readonly Size[],
  isStalled: boolean,
): readonly (readonly Size[])[] {
  const isOnVpn = described(evidence, /wireguard|vpn|tailscale|zerotier|\bwg\d/i).some(
    ({ piece }) => piece.isTold,
  );
  return [...byHost(sizes).values()].flatMap((own) => {
    const [tunnels = [], pods = [], vpns = [], wires = []] = ["tunnel", "pods", "vpn", "wire"].map((kind) =>
      own.filter(({ link }) => kindOfLink(link) === kind).slice(0, 8),
    );
    return [
      ...(isOnVpn
        ? [...tunnels, ...pods].flatMap((inner) => vpns.map((outer) => [inner, outer] as const))
        : []),
      ...(isStalled ? vpns.flatMap((inner) => wires.map((outer) => [inner, outer] as const)) : []),
    ].filter(([inner, outer]) => isTooWide(inner, outer));
  });
}

const VXLAN_LINK = /^(?:flannel\.|vxlan)/;

/** The encapsulation overhead of tunnels over IPv4: VXLAN (RFC 7348, 5), IP in IP (RFC 2003), WireGuard. */
const OVERHEADS = [
  [VXLAN_LINK, 50],
  [/^tunl/, 20],
  [/^(?:wg|flannel-wg|cilium_wg|wireguard\.cali)/, 60],
] as const;

function isTooWide(inner: Size, outer: Size): boolean {
  const overhead = OVERHEADS.find(([name]) => name.test(inner.link))?.[1] ?? 0;
  return inner.mtu + overhead > outer.mtu;
}

/** Plausible MTU values in other lines that mention an MTU. */
function findToldSizes(evidence: Evidence): readonly Size[] {
  return said(evidence, /mtu/i)
    .filter(({ text }) => !/^(?:\d+: )?\S+ (?:<|flags)|minmtu| dev /.test(text))
    .flatMap((line) =>
      (line.text.match(/\b(?:1[2-5]\d\d|[89]\d\d\d)\b/g) ?? []).map((mtu) => ({
        line,
        link: "",
        mtu: Number(mtu),
      })),
    );
}

function describeSize(size: Size): string {
  return `${size.mtu} on ${size.link || hostOf(size)}`;
}
