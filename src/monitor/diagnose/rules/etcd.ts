import { groupBy } from "#model/index.js";
import { contains, formatIp, type Ip, isLoopbackIp, LOCALHOST, prefix } from "#model/ip/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import { ownerOf } from "../paste/owners.js";
import type { Line } from "../paste/pieces.js";
import { addressesIn, hostAddressesIn } from "../paste/words.js";
import { findMoves } from "./moved-nodes.js";
import { aside, named, namedAll, naming } from "./naming.js";
import { by, distinct, gathered, given, hostOf, linesOf, type PasteRule, type Suspicion } from "./rule.js";

const NO_QUORUM =
  /no leader|is starting a new election|became (?:pre-)?candidate|failed to publish local member|publish error|etcdserver: request timed out|ReadIndex response took too long|lost leader|failed to get etcd MemberList/i;

/** k3s compares its address with the member list, and never updates it: pkg/etcd/etcd.go, Test(). */
export const peerUrlStale: PasteRule = (evidence) => {
  const { dials, dialled } = findDials(evidence);
  const members = findMembers(evidence);
  const stale = members.filter(({ now }) => now.length > 0);
  const refused = logged(
    evidence,
    /unmatched member while checking PeerURLs|missing from --initial-advertise-peer-urls|tls: \S+ does not match any of DNSNames/,
  );
  return [
    ...findRefusals(evidence)
      .filter(({ kept }) => kept === undefined)
      .map(describeNoMember),
    ...given(
      stale.length > 1 && stale.length * 2 >= members.length ? [] : stale,
      ({ line, name, ip, now }) => ({
        basis: "fault",
        summary: `The etcd peer URL of ${named(name)} points to ${named(ip)}, but the server is at ${namedAll(now.map(by("ip")))} now.`,
        lines: [line, ...linesOf(now)],
      }),
    ),
    ...given(findSingleMove(evidence), () => ({
      basis: "fault",
      summary: `The etcd members connect to the peer URL at ${namedAll(dialled)}, port 2380, but that server has a new address${aside(
        gathered(findMoves(evidence), hostAddressesIn).filter((ip) => !dialled.includes(ip)),
      )}.`,
      lines: [...dials, ...findSingleMove(evidence)],
    })),
    ...given(findUneven(members), ({ line, name, ip }) => ({
      basis: "sign",
      summary: `The etcd peer URL of ${named(name)} points to ${named(ip)}, but that member advertises ${namedAll(addressesIn(line.text).slice(1))}.`,
      lines: [line],
    })),
    ...given(refused, (line) => ({
      basis: "sign",
      summary: `etcd rejects a member whose address does not match its peer URL in the member list${naming(". The log mentions", [...addressesIn(line.text).toReversed(), ...dialled])}.`,
      lines: refused,
    })),
  ];
};

/** The operator reports an address change, connections to one member fail, and the others have a leader. */
function findSingleMove(evidence: Evidence): readonly Line[] {
  const moves = findMoves(evidence);
  const isOne = findDials(evidence).dialled.length === 1 && logged(evidence, NO_QUORUM).length === 0;
  return isOne && !moves.some(({ text }) => ALL.test(text)) ? moves : [];
}

const ALL = /\b(?:all|every|both|three|addresses|IPs)\b/i;

/**
 * A member publishes its client URL at each start, but never its peer URL. Returns the members whose URLs differ, unless that is all of
 * them.
 */
function findUneven(members: readonly Member[]): readonly Member[] {
  const uneven = members.filter(({ line, ip }) =>
    hostAddressesIn(line.text).some((each) => each !== ip && !isLoopbackIp(each)),
  );
  return uneven.length < members.length ? uneven : [];
}

/** A line in which k3s says that its address is not in the member list. */
interface Refusal {
  readonly line: Line;
  /** Its member's name, if the list has it. */
  readonly name: string | undefined;
  /** The addresses of that member, or else of all members. */
  readonly listed: readonly string[];
  readonly chosen: readonly string[];
  /** The line that shows that the server still has its member's address. */
  readonly kept: Line | undefined;
}

function findRefusals(evidence: Evidence): readonly Refusal[] {
  const hostsIn = (urls: string): readonly string[] =>
    urls.match(/(?<=\/\/\[)[\da-f:]+|(?:\d{1,3}\.){3}\d{1,3}/gi) ?? [];
  const held = new Map(
    evidence.addresses.map((each) => [`${hostOf(each)} ${formatIp(each.cidr.address)}`, each.line]),
  );
  return logged(evidence, /not a member of the etcd cluster/).map((line) => {
    const [, found = "", name = "", address = ""] =
      /Found \[(.*)\].*?expect\w*:? ([^\s=]+)=(\S+)/.exec(line.text) ?? [];
    const own = found.split(" ").find((each) => each.startsWith(`${name}=`));
    const [listed, chosen] = [hostsIn(own ?? found), hostsIn(address)];
    if (own === undefined) return { line, name: undefined, listed, chosen, kept: undefined };
    return { line, name, listed, chosen, kept: held.get(`${line.piece.host} ${listed[0]}`) };
  });
}

function describeNoMember({ line, name, listed, chosen }: Refusal): Suspicion {
  return {
    basis: name === undefined ? "sign" : "fault",
    summary: `etcd's member list${naming(name === undefined ? " has peer URLs only at" : " has the peer URL at", listed)}${naming(" for", [name])}, but this server is at ${namedAll(chosen) || "a different address"} now.`,
    lines: [line],
  };
}

/** The servers that still have the address of their peer URL, and have chosen another. */
export function findMischosen(evidence: Evidence): readonly Suspicion[] {
  return findRefusals(evidence).flatMap(({ line, listed, chosen, kept }) =>
    given(kept === undefined ? [] : [kept], (address) => ({
      basis: "fault",
      summary: `The server still has ${namedAll(listed)}, the address of its etcd peer URL, but has chosen ${namedAll(chosen) || "a different address"}. Start \`node-ip\` with ${namedAll(listed)}. If the server is meant to move, update its peer URL instead.`,
      lines: [line, address],
      against: "The server refuses to start because of its address.",
      command: "grep -r node-ip /etc/rancher /etc/systemd/system",
      shows: "no `node-ip`, or one that does not start with the address of the peer URL",
    })),
  );
}

interface Member {
  readonly line: Line;
  readonly name: string;
  readonly ip: Ip;
  /** Its host's addresses, if they do not include the one in its peer URL. */
  readonly now: readonly { readonly line: Line; readonly ip: Ip }[];
}

/** The rows of `etcdctl member list`. k3s appends eight digits to the host name. */
function findMembers(evidence: Evidence): readonly Member[] {
  const wired = evidence.addresses.filter(({ link }) => /wire|vpn/.test(kindOfLink(link)));
  const hosts = groupBy(
    [...evidence.nodes, ...wired.map((each) => ({ ...each, name: hostOf(each), ip: each.cidr.address }))],
    by("name"),
  );
  const rows = logged(evidence, /:2380\b/).flatMap((line) => {
    const [, name = "", address = ""] =
      /(?:started[,| ]+|name=)([\w.-]+)[,| ]+(?:peerURLs=)?https?:\/\/([\d.]+):2380/.exec(line.text) ?? [];
    const own = hosts.get(name) ?? hosts.get(name.replace(/-[\da-f]{8}$/, "")) ?? [];
    return addressesIn(address).map((ip) => ({
      line,
      name,
      ip,
      now: own.some((each) => each.ip === ip) ? [] : own.slice(0, 4),
    }));
  });
  return distinct(rows, by("name"));
}

/** Members connect to the addresses in the member list, regardless of the hosts' current addresses. */
export const quorumLost: PasteRule = (evidence) => {
  const { dials, dialled } = findDials(evidence);
  const held = new Set([
    ...evidence.addresses
      .filter(({ link }) => /wire|vpn/.test(kindOfLink(link)))
      .map(({ cidr }) => cidr.address),
    ...[...described(evidence, /\bnew\b|\bnow\b/i), ...logged(evidence, /node-ip|listen-peer-urls/)].flatMap(
      ({ text }) => addressesIn(text).slice(-1),
    ),
  ]);
  held.delete(LOCALHOST);
  const moved = findMoves(evidence);
  const stale = findMembers(evidence).filter(({ now }) => now.length > 0);
  const rejected = logged(evidence, /rejected connection/, /does not match any of DNSNames|is not a valid/);
  const stuck = logged(evidence, NO_QUORUM);
  const near = [...evidence.networks.map(by("prefix")), ...[...held].map((ip) => prefix(ip, 24))];
  const isStale =
    held.size > 0 && dialled.length > 1 && !dialled.some((ip) => near.some((each) => contains(each, ip)));
  // If only one member has moved, the others keep quorum.
  const isOne = stale.length === 1 || findSingleMove(evidence).length > 0;
  const isMoved = isStale || (!isOne && moved.length + rejected.length > 0);
  const shown = [
    ...(isMoved ? [...dials, ...stuck.slice(0, 2)] : []),
    ...linesOf(stale.length > 1 ? stale : []),
  ];
  const told = said(evidence, /etcd/i).length > 0 ? moved.filter(({ text }) => ALL.test(text)) : [];
  const isCertain = moved.length > 0 || stale.length > 1;
  const old = [...dialled, ...stale.map(by("ip"))];
  return given([...shown, ...told], () => ({
    // A peer is also rejected if it connects through NAT or from a second interface.
    basis: shown.length > 0 && (isStale || isCertain) ? "fault" : "sign",
    summary: `${isCertain ? "etcd has lost quorum because its servers were renumbered. The members still connect to the old" : "etcd's members do not reach each other, perhaps because their servers were renumbered. They connect to the"} peer URLs${naming(" at", old)}${naming(
      ", but the hosts now have",
      [...held, ...stale.flatMap(({ now }) => now.map(by("ip")))].filter((ip) => !old.includes(ip)),
    )}.`,
    lines: [...shown, ...moved, ...rejected, ...linesOf(evidence.addresses.slice(0, 2))],
  }));
};

/** The symptom of many causes, and sometimes the cause itself. */
export const memberDown: PasteRule = (evidence) => {
  const all = findDials(evidence);
  const sockets = logged(evidence, /\bLISTEN\b/, /:2380 /);
  const contacted = all.dialled.slice(0, MAX_CONTACTED).filter((ip) => !listensAt(ip, sockets, evidence));
  const dials = all.dials.filter(({ text }) =>
    contacted.some((ip) => text.includes(`dial tcp ${formatIp(ip)}:`)),
  );
  const owners = contacted.map((ip) => ownerOf(evidence, ip));
  const isRefused = dials.some(({ text }) => text.includes("connection refused"));
  return given(dials, () => ({
    basis: isRefused ? "fault" : "sign",
    summary: `The etcd member at ${namedAll(contacted)}${aside(owners)} does not respond on port 2380.`,
    lines: dials,
    hosts: contacted.map(formatIp),
    ...(isRefused ? { against: "The host is reachable and refuses the connection." } : {}),
  }));
};

const MAX_CONTACTED = 20;

/** Whether `ss` or `netstat` shows the port open at that address, or at all addresses of its host. */
function listensAt(ip: Ip, sockets: readonly Line[], evidence: Evidence): boolean {
  const owner = ownerOf(evidence, ip);
  return sockets.some(
    ({ text, piece }) =>
      text.includes(` ${formatIp(ip)}:2380 `) ||
      (piece.host === owner && / (?:\*|0\.0\.0\.0|\[?::\]?):2380 /.test(text)),
  );
}

function findDials(evidence: Evidence): {
  readonly dials: readonly Line[];
  readonly dialled: readonly Ip[];
} {
  // Members fail to connect to each other at every start, and the prober repeats its last error, so only a peer's last state counts.
  const peerOf = ({ piece, text }: Line): string =>
    `${piece.host} ${/peer(?:-id":"| )([\da-f]{12,16})/.exec(text)?.[1]}`;
  const isActive = new Map(
    logged(evidence, /became (?:in)?active/).map((line) => [
      peerOf(line),
      line.text.includes("became active"),
    ]),
  );
  const dials = logged(evidence, /dial tcp [\d.]+:2380\b/).filter(
    (line) => isActive.get(peerOf(line)) !== true,
  );
  return {
    dials,
    dialled: distinct(dials.flatMap(({ text }) => addressesIn(/dial tcp \S+/.exec(text)?.[0] ?? ""))),
  };
}
