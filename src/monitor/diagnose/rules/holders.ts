import { findDuplicateAddresses } from "#checks/index.js";
import { type Group, grouped } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import type { Line } from "../paste/pieces.js";
import type { PastedAddress } from "../paste/snapshot.js";
import { addressesIn } from "../paste/words.js";
import { by, captured, distinct, linesOf, oncePerHost, suspect, withAddress } from "./rule.js";

/** Words for an address that moves between hosts. */
export const VIRTUAL =
  /\bvips?\b|kube-vip|keepalived|vrrp|metallb|responseMAC|pacemaker|(?:virtual|floating) (?:ip|address)/i;

/** How people say that there are two masters. */
export const SPLIT =
  /split.?brain|\b(?:both|two|all|each|multiple)\b[^.]{0,40}\b(?:(?:are|is|becomes?|became|as|stays?|in|enters?|be) (?:the )?master|(?:holds?|ha(?:s|ve)|claims?|announces?) the (?:same )?(?:VIP|virtual|floating|address|IP))|\b(?:VIP|address|IP)\b.{0,40}\b(?:on|to) (?:both|two|multiple) /i;

/** A host announces to its neighbours that it holds an address. */
export interface PastedAnnouncement {
  readonly line: Line;
  readonly ip: Ip;
  readonly link: string | undefined;
}

const ANNOUNCES =
  /(?:Broadcasting ARP update for|Sending(?:\/queueing)? gratuitous ARPs? on \S+ for|Gratuitous Arp broadcast will repeat.* for|"serviceAnnounced","ips?":)/i;
const GIVES_UP =
  /Entering (?:BACKUP|FAULT)|back to BACKUP|serviceWithdrawn|Releasing the Virtual IP|lost leadership|leader lost/i;

/** What kube-vip, keepalived or MetalLB has announced on each host since it last gave up. */
export function findAnnouncements(evidence: Evidence): readonly PastedAnnouncement[] {
  const lines = logged(evidence, new RegExp(`${ANNOUNCES.source}|${GIVES_UP.source}`, "i"));
  return grouped(lines, ({ piece }) => piece.host).flatMap((own) => {
    const current = own.slice(own.findLastIndex(({ text }) => GIVES_UP.test(text)) + 1);
    return distinct(withAddress(current, ANNOUNCES), by("ip")).map((each) => ({
      ...each,
      link: /(?:ARPs? on|via) ([\w.-]+)/.exec(each.line.text)?.[1],
    }));
  });
}

/** Addresses that are on the wires of several hosts. */
export function findShared({ snapshot, addresses }: Evidence): readonly Group<PastedAddress>[] {
  // A route does not show whether its `src` is a virtual address.
  const listed = new Set(linesOf(suspect(addresses)));
  return oncePerHost(findDuplicateAddresses(snapshot.addresses.filter(({ line }) => listed.has(line))));
}

/** The shared addresses that are virtual by their form or, if the paste mentions a virtual address, that did not come from a lease. */
export function findSharedVirtual(evidence: Evidence): readonly Group<PastedAddress>[] {
  const isNamed = said(evidence, VIRTUAL).length > 0;
  return findShared(evidence).filter(
    (all) => all.some(isVirtual) || (isNamed && !all[0].line.text.includes("dynamic")),
  );
}

/** By its length, its flags or its label. */
export function isVirtual({ address, line }: PastedAddress): boolean {
  return address.length === 32 || /secondary|deprecated|vip|vrrp/.test(line.text);
}

/** The log line of each host whose last keepalived transition was to master. */
export function findMasters(evidence: Evidence): readonly Line[] {
  const states = grouped(
    logged(evidence, /(?:Entering|Transition to) (?:MASTER|BACKUP|FAULT) STATE/),
    ({ piece }) => piece.host,
  );
  return states.flatMap((own) => own.slice(-1)).filter(({ text }) => text.includes("MASTER"));
}

/** The addresses that the operator calls a VIP. */
export function findToldVips(evidence: Evidence): readonly Ip[] {
  return captured(described(evidence, /\bVIP\b/), /\bVIP\b(?: is| address)?\W{1,3}([\d.]+)/).flatMap(
    addressesIn,
  );
}
