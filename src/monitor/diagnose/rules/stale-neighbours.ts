import { checkNeighbourMac } from "#checks/index.js";
import { grouped } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { described, type Evidence, logged } from "../paste/evidence.js";
import { kindOfLink, type LinkFact } from "../paste/links.js";
import { addressesIn, hostAddressesIn, macsIn } from "../paste/words.js";
import { findRealNeighbours } from "./arp.js";
import { findAnnouncements, type PastedAnnouncement } from "./holders.js";
import { aside, named, namedAll, naming } from "./naming.js";
import {
  by,
  byHost,
  distinct,
  gathered,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

/** Neighbours keep the MAC address of the host that last announced an address. */
export const staleNeighbour: PasteRule = (evidence) => [
  ...findStaleEntries(evidence),
  ...findLastAnnouncer(evidence),
  ...findUnannounced(evidence),
];

function findStaleEntries(evidence: Evidence): readonly Suspicion[] {
  const { neighbours, addresses, snapshot } = evidence;
  const links = new Map(snapshot.macs.map(({ host, fact }) => [`${host.id} ${fact.link}`, fact]));
  const owners = new Map(snapshot.macs.map(({ host, link }) => [link.mac, host.id]));
  const wired = suspect(addresses).filter(({ link }) => kindOfLink(link) === "wire");
  const holders = new Map(
    grouped(wired, ({ cidr }) => cidr.address)
      .filter((all) => byHost(all).size === 1)
      .map(([first]) => [first.cidr.address, first]),
  );
  const heard = new Map<Ip, Pick<LinkFact, "line" | "mac">>([
    ...[...findToldHolders(evidence), ...findAnnouncements(evidence)].flatMap(({ line, ip }) =>
      macsIn(line.text).map((mac) => [ip, { line, mac }] as const),
    ),
    ...grouped(neighbours.filter(by("isAnswer")), by("ip"))
      .filter((all) => distinct(all, by("mac")).length === 1)
      .map(([first]) => [first.ip, first] as const),
  ]);
  return findRealNeighbours(evidence).flatMap(({ line, ip, mac, isAnswer }) => {
    const [holder, owner] = [holders.get(ip), mac && owners.get(mac)];
    const truth = (holder && links.get(`${hostOf(holder)} ${holder.link}`)) ?? heard.get(ip) ?? holder;
    // An entry for another interface of the holder is not stale.
    if (isAnswer || truth === undefined || (holder !== undefined && hostOf(holder) === owner)) return [];
    if (checkNeighbourMac(mac, [truth.mac], () => owner !== undefined) !== "wrong") return [];
    return {
      basis: "fault",
      summary: `${named(line.piece.host)} has a stale ARP entry. It maps ${named(ip)} to ${named(mac)}${aside([owner])}, but the address is${naming(" at", [truth.mac])}${naming(" on", [holder?.line.piece.host])} now. No gratuitous ARP has updated the entry.`,
      lines: [line, truth.line],
      values: { ADDRESS: ip },
      hosts: [line.piece.host],
    };
  });
}

/** The operator mentions an address that has moved, and one MAC address that is not described as the old one. */
function findToldHolders(evidence: Evidence): readonly Pick<PastedAnnouncement, "line" | "ip">[] {
  return logged(evidence, /^#/, MOVED)
    .filter(({ text }) => macsIn(text).length === 1 && !/\b(?:old|former|previous)\b/i.test(text))
    .flatMap((line) => hostAddressesIn(line.text).map((ip) => ({ line, ip })));
}

const MOVED =
  /fail.?over|\bmov(?:e[sd]|ing)\b|switch.?over|\bVIP\b|floating|migrat|recreat|reassign|replac|started another/i;

function findLastAnnouncer(evidence: Evidence): readonly Suspicion[] {
  const announced = byHost(logged(evidence, /gratuitous ARPs? on/i).map((line) => ({ line })));
  const states = byHost(
    logged(evidence, /\b(?:Entering|back to) (?:MASTER|BACKUP)|gratuitous ARPs? on/i).map((line) => ({
      line,
    })),
  );
  return [...announced].flatMap(([host, own]) => {
    const last = states.get(host)?.at(-1)?.line;
    if (last === undefined || !last.text.includes("BACKUP")) return [];
    return {
      basis: "sign",
      summary: `${named(host)} announced ${namedAll(own.flatMap(({ line }) => addressesIn(line.text)))} and is BACKUP again. Unless the master has announced the address since, stale ARP entries still point to this host.`,
      lines: [...linesOf(own), last],
      values: { ADDRESS: addressesIn(own[0].line.text)[0] },
    };
  });
}

/** The announcement failed, or the operator reports that a cache keeps the old address. */
function findUnannounced(evidence: Evidence): readonly Suspicion[] {
  const failed = logged(
    evidence,
    /(?:cannot|could not|couldn't|unable to|failed to|error(?: \d+.*)?) send(?:ing)? (?:an? )?(?:gratuitous|unsolicited|GARP)/i,
  );
  const told = described(
    evidence,
    /\b(?:ARP|neighbou?r|MAC)\b/i,
    /\b(?:stale|old|previous|former|still (?:has|points|shows)|flush\w*|clear\w*|expires?)\b/i,
    MOVED,
  );
  const lines = [...failed, ...told];
  return given(lines, ({ piece }) => ({
    basis: failed.length > 0 ? "fault" : "sign",
    summary: `No gratuitous ARP announced that the address${naming("", gathered(piece.lines, addressesIn).slice(0, 2))} has moved, so stale ARP entries point to the previous owner${aside(gathered(told, macsIn))} until they expire.`,
    lines,
  }));
}
