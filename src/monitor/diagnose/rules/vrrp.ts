import { grouped } from "#model/index.js";
import { isMulticastIp } from "#model/ip/index.js";
import { described, logged, said } from "../paste/evidence.js";
import type { Line } from "../paste/pieces.js";
import { addressesIn, behind } from "../paste/words.js";
import { nameFirewall } from "./filters.js";
import { findAnnouncements, findMasters, findSharedVirtual, SPLIT } from "./holders.js";
import { naming } from "./naming.js";
import {
  by,
  byHost,
  captured,
  conflicts,
  distinct,
  gathered,
  given,
  linesOf,
  type PasteRule,
} from "./rule.js";

/** Routers that do not receive each other's advertisements all become master. */
export const vrrpBlocked: PasteRule = (evidence) => {
  const dropped = said(
    evidence,
    /\b(?:proto(?:col)?[ =]|-p )(?:112|vrrp)\b|224\.0\.0\.18/i,
    /\bno\b|\bnot\b|drop|reject|block|refused|denied/i,
  ).filter(({ text }) => !/VRRPv\d|-j ACCEPT/.test(text));
  const unsent = logged(evidence, /send advert error 1 /);
  const shared = findSharedVirtual(evidence).flat();
  const advertised = logged(evidence, /VRRPv\d, Advertisement/).map((line) => ({ line }));
  const senders = [...byHost(advertised).values()].map((own) => distinct(own, senderOf));
  const alone = senders.filter(({ length }) => length === 1).flat();
  const deaf = distinct(alone, senderOf).length > 1 ? linesOf(alone) : [];
  // Only a master advertises, and it stops when it receives a better advertisement.
  const stubborn = [
    ...findTurns(advertised),
    ...logged(evidence, /Received (?:lower prio advert|advert from \S+ with lower priority)/i).slice(2),
  ];
  const split = [
    ...findMasters(evidence).slice(1),
    ...linesOf(shared),
    ...stubborn.slice(0, 2),
    ...described(evidence, /keepalived|vrrp|master/i, SPLIT),
  ];
  const isOpen =
    logged(
      evidence,
      /(?:-p |protocols?:? |l4proto |protocol value=")(?:112|vrrp)\b|^(?:\S+ \S+ )?ACCEPT (?:112|vrrp) /i,
    ).length > dropped.length;
  const isVrrp = said(evidence, /keepalived|vrrp/i).length > 0;
  const filters = isOpen || !isVrrp || split.length === 0 ? [] : evidence.firewalls;
  // Two masters advertise, and a capture has one of them.
  const signs = [...unsent, ...dropped, ...deaf, ...filters, ...linesOf(shared.length > 0 ? alone : [])];
  const addresses = [
    ...shared.map(({ address }) => address.ip),
    ...findAnnouncements(evidence).map(by("ip")),
  ];
  const ending =
    alone.length > 0 && filters.length === 0
      ? "The capture shows only one sender."
      : `A firewall${nameFirewall(evidence)} blocks them.`;
  return given([...signs, ...stubborn], () => ({
    basis: signs.length > 0 ? "fault" : "sign",
    summary: `VRRP advertisements (IP protocol 112, to \`224.0.0.18\`)${naming(" from", [...senders.flat().map(senderOf), ...captured(dropped, /SRC=(\S+)/)])} do not reach keepalived on the other router${naming("", captured(stubborn, /advert from (\S+)/))}, so each becomes MASTER${naming(" for", addresses)}. ${unsent.length > 0 ? "The sender's own firewall drops them: `Operation not permitted`." : ending}`,
    lines: [...signs, ...split],
  }));
};

/** Advertisements of one group whose senders take turns. */
function findTurns(advertised: readonly { readonly line: Line }[]): readonly Line[] {
  return grouped(advertised, ({ line }) => `${line.piece.host} ${behind("vrid", line.text)}`).flatMap(
    (own) => {
      const senders = own.map(senderOf);
      return linesOf(
        own.filter((_, at) => senders[at] === senders[at - 2] && senders[at] !== senders[at - 1]),
      );
    },
  );
}

function senderOf({ line }: { readonly line: Line }): string | undefined {
  return /(\S+) > /.exec(line.text)?.[1];
}

/** Two keepalived groups with the same ID on one segment. */
export const vridCollision: PasteRule = (evidence) => {
  const foreign = logged(
    evidence,
    /associated with VRID|(?:invalid|unexpected) ip number count|bogus VRRP packet|invalid passwd|advertisement interval mismatch|wrong VRRP version|Invalid auth type: \d|VRID \d+ is duplicated/i,
  );
  const advertised = evidence.lines.flatMap((line) => {
    const [, id, addresses] = /\bvrid (\d+),.*addrs[^:]*: (\S+)/.exec(line.text) ?? [];
    return id === undefined ? [] : [{ line, id, addresses }];
  });
  const clashing = linesOf(conflicts(advertised, by("id"), by("addresses")).flat());
  const twice = described(
    evidence,
    /vrid|virtual.router.id/i,
    /\b(?:same|duplicated?|another|other|second|also)\b/i,
  );
  const lines = [...foreign, ...clashing, ...twice];
  const numbered = [...lines, ...evidence.lines].flatMap(
    ({ text }) => /(?:vrid|virtual.router.id)(?::| is)? (\d+)/i.exec(text)?.[1] ?? [],
  );
  return given(lines, () => ({
    basis: lines.every(({ text }) => /passwd|interval|version|bogus|auth type/.test(text)) ? "sign" : "fault",
    summary: `Another VRRP group on the segment uses the same VRID${naming(", `virtual_router_id`", numbered.slice(0, 1))}. keepalived receives advertisements from outside its group${naming(" on", captured(foreign, /received on (\S+)/))}${naming(", for its instance", captured(foreign, /(?:Instance| )\(([\w.-]+)\)/))}${naming(
      ". They mention",
      gathered([...foreign, ...clashing], addressesIn).filter((ip) => !isMulticastIp(ip)),
    )}.`,
    lines,
  }));
};
