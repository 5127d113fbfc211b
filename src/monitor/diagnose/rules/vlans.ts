import { grouped, mayHaveRole } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type AddressFact, described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { addressesIn } from "../paste/words.js";
import { aside, named, namedAll, naming } from "./naming.js";
import {
  by,
  captured,
  conflicts,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

/** Tagged and untagged frames of one VLAN do not meet. */
export const vlanTagMismatch: PasteRule = (evidence) => {
  const about = findVlans(evidence);
  const frames = logged(evidence, /ethertype (?:ARP|802\.1Q)/, /Request who-has|Reply /).flatMap((line) => {
    const tag = /vlan (\d+)/.exec(line.text)?.[1] ?? "none";
    const [ip] = addressesIn(line.text);
    return [{ line, tag, ip, isReply: line.text.includes("Reply") }];
  });
  const untagged = new Map<Ip | undefined, AddressFact>(
    evidence.addresses
      .filter(({ link }) => /^(?:eth|en)\w+$/.test(link))
      .map((each) => [each.cidr.address, each]),
  );
  const uneven = grouped(frames, (each) => `${hostOf(each)} ${each.ip}`).flatMap((all) => {
    const [request, reply] = [false, true].map((desired) => all.find(({ isReply }) => isReply === desired));
    return request === undefined || reply === undefined || request.tag === reply.tag
      ? []
      : [[request, reply]];
  });
  return [
    ...conflicts(about, by("id"), by("isNative")).map(
      (ends): Suspicion => ({
        basis: "fault",
        summary: `VLAN ${ends[0].id} is native (untagged) at one end of the cable and tagged at the other${aside(ends.map(by("link")))}.`,
        lines: linesOf(ends),
      }),
    ),
    ...uneven.map(
      (pair): Suspicion => ({
        basis: "fault",
        summary: `An ARP request${naming(" for", pair.map(by("ip")))} and its reply have different VLAN tags, ${pair.map(({ tag }) => (tag === "none" ? "none" : `VLAN ${tag}`)).join(" and ")}. The VLAN is native at one end and tagged at the other.`,
        lines: linesOf(pair),
      }),
    ),
    ...given(
      frames.filter(({ tag, ip, isReply }) => tag !== "none" && !isReply && untagged.has(ip)),
      ({ line, tag, ip }) => ({
        basis: "sign",
        summary: `ARP requests for ${named(ip)} arrive tagged with VLAN ${tag}, but that address is on ${named(untagged.get(ip)?.link)}, which accepts only untagged (native) frames.`,
        lines: [line, ...linesOf([untagged.get(ip) ?? { line }])],
      }),
    ),
    ...findUncarried(evidence),
    ...findUnlisted(evidence),
    ...given(logged(evidence, /^#.*vlan/i, /\b(?:un)?tag|native|trunk|pvid|access port/i), (line) => ({
      basis: "sign",
      summary: `The two ends of a cable may disagree on whether the VLAN${naming("", about.map(by("id")))} is tagged or native (untagged)${aside(about.map(by("link")))}.`,
      lines: [line, ...linesOf(about)],
    })),
  ];
};

/** The VLANs that a line calls native or tagged; a VLAN link tags what it sends. */
function findVlans(
  evidence: Evidence,
): readonly { line: Line; id: string; isNative: boolean; link?: string }[] {
  const stated = said(evidence, /vlan|pvid/i).flatMap((line) =>
    line.text.split(/[.;] /).flatMap((text) => {
      const id = /(?:vlan(?:[ _-]?id)?|pvid|tag|\):)[ =:]*(\d{1,4})\b(?!\.\d)/i.exec(text)?.[1];
      const isNative = /native|untagged|access (?:port|vlan)|pvid/i.test(text);
      return id === undefined || !(isNative || /\btag|802\.1Q/i.test(text)) ? [] : [{ line, id, isNative }];
    }),
  );
  const links = suspect(evidence.links).flatMap(({ line, link }) => {
    const id = kindOfLink(link) === "wire" ? /(?:\.|^vlan)(\d{1,4})$/.exec(link)?.[1] : undefined;
    return id === undefined ? [] : [{ line, id, link, isNative: false }];
  });
  return [...stated, ...links];
}

/** A VLAN-aware bridge in interfaces(5) carries only the VLANs in `bridge-vids` on its ports, but the operator or a guest needs another. */
function findUnlisted(evidence: Evidence): readonly Suspicion[] {
  const desired = [...described(evidence, /vlan/i), ...logged(evidence, /^net\d+: .*\btag=/)].flatMap(
    (line) =>
      (line.text.match(/(?<=\b(?:vlan(?: id| tag)?|tag)[ =]?)\d{1,4}\b/gi) ?? []).map((id) => ({
        line,
        id: Number(id),
      })),
  );
  return logged(evidence, /^bridge.vlan.aware (?:yes|on|1)/)
    .slice(0, 8)
    .flatMap((aware) => {
      const { lines } = aware.piece;
      const at = lines.indexOf(aware);
      const start = lines.findLastIndex(({ text }, index) => index < at && text.startsWith("iface "));
      const end = lines.findIndex(({ text }, index) => index > at && text.startsWith("iface "));
      const stanza = lines.slice(Math.max(start, 0), end < 0 ? undefined : end);
      const carried = [
        ...captured(stanza, /^bridge.(?:vids|pvid) (.*)/)
          .join(" ")
          .matchAll(/(\d+)(?:-(\d+))?/g),
      ];
      const lacking = desired.filter(
        ({ id }) =>
          id > 1 && !carried.some(([, first, last = first]) => Number(first) <= id && id <= Number(last)),
      );
      return given(lacking, ({ line, id }) => ({
        basis: "sign",
        summary: `The VLAN-aware bridge${naming("", captured(stanza, /^iface (\S+)/))} does not list VLAN ${id} in \`bridge-vids\`, so its tagged frames do not pass${naming("", captured(stanza, /^bridge.ports (.*)/))}.`,
        lines: [aware, line],
      }));
    });
}

/** The name of a VLAN link on a bridge. */
const STACKED = /(?<=^|\s|ifcfg-)((?!ifcfg-)[\w-]*br[\w-]*)\.(\d{1,4})\b/;

/** `bridge vlan show` lists a VLAN on a guest's port but on no uplink port, or lacks the VLAN of a link on the bridge. */
function findUncarried(evidence: Evidence): readonly Suspicion[] {
  const stacked = said(evidence, STACKED)
    .slice(0, 50)
    .map((line) => {
      const [port = "", lower, id] = STACKED.exec(`${line.text} ${line.piece.command}`) ?? [];
      return { line, port, lower, first: Number(id) };
    });
  return evidence.pieces
    .filter(({ command, isGood }) => !isGood && /^bridge (?:-\w+ )*vlan(?: show)?$/.test(command))
    .flatMap(({ lines }) => {
      let port = "";
      const rows = lines.flatMap((line) => {
        const [, name, first, last = first] = /^(?:([a-z]\S*) )?(\d+)(?:-(\d+))?\b/.exec(line.text) ?? [];
        port = name ?? port;
        return first === undefined ? [] : [{ line, port, first: Number(first), last: Number(last) }];
      });
      const isGuest = (row: { readonly port: string }): boolean => mayHaveRole(row.port, "guest", "veth");
      const uplinks = rows.filter((row) => !isGuest(row));
      const lacking = rows
        .filter(isGuest)
        .slice(0, 50)
        .filter(({ first }) => !uplinks.some((each) => each.first <= first && first <= each.last));
      const above = stacked.filter(
        ({ lower, first }) =>
          rows.some((each) => each.port === lower) &&
          !rows.some((each) => each.port === lower && each.first <= first && first <= each.last),
      );
      return given(uplinks.length > 0 ? [...lacking, ...above] : [], (guest) => ({
        basis: "sign",
        summary: `VLAN ${guest.first} on ${namedAll([guest, ...above].map(by("port")))} is neither tagged nor native on ${namedAll(uplinks.map(by("port")))}, so its frames do not leave the bridge.`,
        lines: linesOf([guest, ...uplinks]),
      }));
    });
}
