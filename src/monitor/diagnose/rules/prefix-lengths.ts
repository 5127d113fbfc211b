import { findOddLengths } from "#checks/index.js";
import { type Group, groupBy, grouped } from "#model/index.js";
import {
  classfulLength,
  commonLength,
  contains,
  covers,
  formatIp,
  type Ip,
  maskOf,
  overlaps,
  type Prefix,
  parseNetmask,
  prefix,
  samePrefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink, type NetworkFact } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import type { PastedAddress } from "../paste/snapshot.js";
import { prefixesIn } from "../paste/words.js";
import { named, namedAll, naming } from "./naming.js";
import { rangesOf } from "./ranges.js";
import {
  by,
  distinct,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
  within,
} from "./rule.js";

/** A host treats too many or too few addresses as on-link. */
export const wrongPrefixLength: PasteRule = (evidence) => [
  ...findOtherThanMeant(evidence),
  ...findDisagreements(evidence),
  ...findClassful(evidence),
  ...findImplausible(evidence),
];

/** A link's prefix length differs from the one that its file, a DHCP server or the operator gives for that network. */
function findOtherThanMeant(evidence: Evidence): readonly Suspicion[] {
  const wired = suspect(evidence.wired);
  const declared = groupBy(evidence.declared, (each) => `${hostOf(each)} ${each.own}`);
  const stated = findStated(evidence);
  const cluster = [...rangesOf(evidence, "services"), ...rangesOf(evidence, "pods")].slice(0, 20);
  const masks = described(evidence, /^#.*(?:should|expected|instead of|is meant)/i)
    .slice(0, 3)
    .flatMap((line) => {
      const [, mask = "", bits] =
        /(?:should|expected|instead of|is meant)[^\d/]{0,20}(?:(255\.[\d.]*\d)|\/(\d\d?)\b)/i.exec(
          line.text,
        ) ?? [];
      const length = Number(bits) <= 32 ? Number(bits) : parseNetmask(mask);
      return length === null ? [] : [{ line, length }];
    });
  // A /32 address and its gateway are both inside another host's network.
  const segments = wired
    .slice(0, MAX_PAIRS)
    .filter((each) => each.prefix.length < 32 && within(each.prefix, evidence.gateways).length > 0);
  const wider = new Set(
    wired.filter((each) => each.prefix.length < 32).map((each) => `${hostOf(each)} ${each.link}`),
  );
  return [...wired, ...suspect(evidence.declared)].flatMap((held) => {
    const { line, link, own, prefix: network } = held;
    // A second address with /32 is a virtual one, and a leased one is a cloud's.
    const isSingle = wider.has(`${hostOf(held)} ${link}`) || /dynamic|proto dhcp/.test(line.text);
    if (own === null || (network.length === 32 && isSingle)) return [];
    const all = declared.get(`${hostOf(held)} ${own}`)?.slice(-8) ?? [];
    const files = all.includes(held) ? [] : all;
    const around = [
      ...files,
      ...stated.filter((each) => isMeant(each, own, network)),
      ...(network.length === 32 ? segments.filter((each) => contains(each.prefix, own)) : []),
      ...masks
        .filter(({ line: { piece } }) => piece.host === hostOf(held))
        .map((each) => ({ ...each, prefix: prefix(own, each.length) })),
    ];
    return given(around.some((each) => samePrefix(each.prefix, network)) ? [] : around, (meant) => ({
      basis: "fault",
      summary: `${describeLength(held)}, but ${files.length > 0 ? "its config file sets" : "its network is"} ${named(meant.prefix)} (${formatIp(maskOf(meant.prefix.length))})${naming(
        ". The connected route covers the cluster's",
        cluster.map(by("prefix")).filter((each) => covers(network, each)),
      )}.`,
      lines: [line, meant.line],
      hosts: [hostOf(held)],
      ...(files.length > 0 ? { against: "The host's own config file sets a different prefix length." } : {}),
    }));
  });
}

interface Stated {
  readonly line: Line;
  readonly prefix: Prefix;
}

/** The networks named by a DHCP server's configuration or by the operator, excluding the cluster's. */
function findStated(evidence: Evidence): readonly Stated[] {
  const known = new Set(linesOf([...evidence.links, ...evidence.routes, ...evidence.declared]));
  const cluster = new Set(
    evidence.ranges.filter(({ use }) => use !== "site").map((each) => named(each.prefix)),
  );
  const routed = new Set(
    evidence.routes.filter(({ link }) => kindOfLink(link) !== "wire").map(({ to }) => named(to)),
  );
  return [
    ...said(
      evidence,
      /dhcp|interfaces|netplan|\.network\b|nmcli/i,
      /\b(?:address(?:es)?|subnet|network)\W+[\d.]+\/\d/i,
    ),
    ...logged(evidence, /^#.*\d\/\d/),
  ]
    .filter((line) => !known.has(line))
    .flatMap((line) => segmentsIn(line).map((each) => ({ line, prefix: each })))
    .filter((each) => each.prefix.length < 32 && !cluster.has(named(each.prefix)))
    .filter((each) => !each.line.piece.isTold || !routed.has(named(each.prefix)))
    .slice(0, MAX_PAIRS);
}

const NO_SEGMENT =
  /\b(?:routes?|routed(?! (?:vlan|segment|subnet))|allowed.?ips|vpn|wireguard|wg\d+|tun\d+|tailscale|docker\d*|pool)\b/i;

/** Excludes networks that the operator describes as something else, such as a route. */
function segmentsIn({ text, piece }: Line): readonly Prefix[] {
  if (!piece.isTold) return prefixesIn(text);
  return text
    .replace(/^#[^:]*: /, "")
    .split(/[.,;] | (?:and|but|while) /)
    .flatMap((clause) => (NO_SEGMENT.test(clause) ? [] : prefixesIn(clause)));
}

/** The operator may also name a site with many segments, and a cloud assigns /32 addresses from such a site. */
function isMeant({ line, prefix: meant }: Stated, own: Ip, held: Prefix): boolean {
  const isSegment =
    !line.piece.isTold ||
    meant.length >= Math.min(held.length, 22) ||
    /mask|prefix|should|instead/i.test(line.text);
  return isSegment && contains(meant, own);
}

function describeLength({ link, own, prefix: network }: NetworkFact): string {
  const address = own === null ? "" : ` has \`${formatIp(own)}/${network.length}\` and`;
  return `${link === "" ? "An interface" : named(link)}${address} treats ${named(network)} (${formatIp(maskOf(network.length))}) as local`;
}

/** Without a mask an address gets its classful length, so the host searches its own segment for addresses beyond the gateway. */
function findClassful(evidence: Evidence): readonly Suspicion[] {
  const unanswered = evidence.failures.filter(({ line }) =>
    /Host Unreachable|no route to host/i.test(line.text),
  );
  return suspect(evidence.wired)
    .filter(({ prefix: { address, length } }) => length === Math.min(classfulLength(address), 16))
    .slice(0, MAX_PAIRS)
    .flatMap((held) =>
      given(
        within(held.prefix, unanswered).filter(
          (each) => hostOf(each) === hostOf(held) && commonLength(each.ip, held.own ?? UNSPECIFIED) < 24,
        ),
        ({ line, ip }) => ({
          basis: "sign",
          summary: `${describeLength(held)}. It sends ARP requests for ${named(ip)} instead of using the gateway.`,
          lines: [held.line, line],
        }),
      ),
    );
}

/** No segment is wider than /8, and a private segment does not extend beyond its block: RFC 1918. */
function findImplausible(evidence: Evidence): readonly Suspicion[] {
  const routes = new Set(linesOf(evidence.routes));
  return suspect([...evidence.wired, ...evidence.declared]).flatMap((held): readonly Suspicion[] => {
    const { line, own, prefix: network } = held;
    if (own === null || own === UNSPECIFIED || routes.has(line)) return [];
    const widest = PRIVATE.find((block) => contains(block, own))?.length ?? 8;
    return given(network.length < widest ? [line] : [], () => ({
      basis: network.length < 8 ? "fault" : "sign",
      summary: `${describeLength(held)}. That range includes public addresses, which the host then tries to reach without the gateway.`,
      lines: [line],
    }));
  });
}

const PRIVATE = prefixesIn("172.16.0.0/12 192.168.0.0/16");

const MAX_PAIRS = 50;

/** What `prefix-length-differs` finds among the pasted addresses. */
function findDisagreements({ snapshot }: Evidence): readonly Suspicion[] {
  const addresses = distinct(
    snapshot.addresses.filter(({ address }) => address.length < 32),
    ({ host, fact }) => `${host.id} ${named(fact.prefix)}`,
  );
  return findOddLengths(addresses)
    .flatMap(({ odd, usual }) =>
      grouped(odd, ({ fact }) => named(fact.prefix)).map((few) => ({ few, usual })),
    )
    .slice(0, MAX_PAIRS)
    .flatMap(({ few, usual }) => {
      const narrower = addresses.filter(({ address }) => address.length > few[0].address.length);
      return describeLengths(few, distinct([...usual, ...narrower]).map(by("fact")));
    });
}

/** A wide network covers several segments. Compare it with the one that contains its address. */
function describeLengths(few: Group<PastedAddress>, compared: readonly NetworkFact[]): readonly Suspicion[] {
  const [{ fact: odd, address }] = few;
  const hosts = new Set(few.map(hostOf));
  const many = compared.filter((each) => overlaps(each.prefix, odd.prefix));
  const around = many.find((each) => contains(each.prefix, address.ip));
  const segment = (around ?? many[0] ?? odd).prefix;
  const others = many.filter((each) => samePrefix(each.prefix, segment) && !hosts.has(hostOf(each)));
  const isFewer = few.length < distinct(many, hostOf).length;
  const relation = around === undefined ? "that includes the subnet" : "the same segment is";
  return given(others, () => ({
    basis: isFewer ? "fault" : "sign",
    summary: `On ${namedAll([...hosts])}, ${describeLength(odd)}, but ${relation} ${named(segment)} on ${namedAll(others.map(hostOf))}. The hosts disagree about which addresses are directly connected.`,
    lines: linesOf([...few, ...others]),
    hosts: [...hosts, ...(isFewer ? [] : others.map(hostOf))],
  }));
}
