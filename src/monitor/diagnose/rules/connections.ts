import { described, logged, said, settingsOf } from "../paste/evidence.js";
import { isLogLine, type Line } from "../paste/pieces.js";
import { addressesIn } from "../paste/words.js";
import { aside, named, naming } from "./naming.js";
import {
  by,
  byHost,
  captured,
  distinct,
  gathered,
  given,
  linesOf,
  type PasteRule,
  type Suspicion,
} from "./rule.js";

/** No new connection fits: net/netfilter/nf_conntrack_core.c. */
export const conntrackFull: PasteRule = (evidence) => {
  const full = logged(evidence, /conntrack.{0,12}table (?:is )?full/i);
  const limits = byHost(settingsOf(evidence, /conntrack_max$/, /^\d+$/));
  const counts = settingsOf(evidence, /conntrack_count$/, /^\d+$/).flatMap((count) => {
    const [limit] = limits.get(count.line.piece.host) ?? [];
    return limit !== undefined && Number(count.value) >= 0.95 * Number(limit.value) ? [{ count, limit }] : [];
  });
  return [
    ...counts.map(
      ({ count, limit }): Suspicion => ({
        basis: full.length > 0 ? "proof" : "fault",
        summary: `The conntrack table is full: \`nf_conntrack_count\` is ${count.value} and \`nf_conntrack_max\` is ${limit.value}. The kernel drops new connections.`,
        lines: [count.line, limit.line, ...full],
        against: "The count is currently at the limit.",
      }),
    ),
    ...given(full, () => ({
      basis: "fault",
      summary: `The kernel logs \`nf_conntrack: table full\` and drops new connections. The limit is \`nf_conntrack_max\`${aside([...[...limits.values()].flat().map(by("value")), ...captured(logged(evidence, /conntrack_max/), /conntrack_max'? to (\d+)/)])}.`,
      lines: full,
    })),
  ];
};

/** If conntrack sees only one direction, it treats the rest of the connection as invalid. */
export const asymmetricInvalid: PasteRule = (evidence) => {
  const rules = logged(evidence, /INVALID|state invalid/, /DROP|drop/);
  const counted = rules.filter(({ text }) =>
    /^(?:\d+ )?[1-9]\d*[KMG]? \d+[KMG]? DROP|^\[[1-9]|packets [1-9]|IN=/.test(text),
  );
  // A late or repeated packet is invalid too.
  const complaints = logged(evidence, /nf_ct_(?:proto_6|tcp):|STATE_INVALID_DROP/);
  const refused = linesOf(
    evidence.drops.filter(({ line, onward }) => onward !== "" && / ACK SYN /.test(line.text)),
  );
  const oneWay = [
    // Every connection that gets no answer has such an entry.
    ...(counted.length > 0 ? logged(evidence, /SYN_(?:SENT|RECV) .*(?:UNREPLIED|src=)/) : []),
    ...described(
      evidence,
      /asymmetr|(?:repl(?:y|ies)|return|SYN.?ACK).{0,60}\b(?:another|different|other|directly|bypass)/i,
    ),
  ];
  const onlyTcp =
    rules.length > 0
      ? logged(
          evidence,
          /\b(?:ping|icmp)\w*\b.{0,40}\b(?:good|works?|ok|fine|pass|succe).{0,60}\b(?:curl|tcp|ssh|http)/i,
        )
      : [];
  const lines = [
    ...counted,
    ...onlyTcp,
    ...complaints,
    ...refused,
    ...(rules.length > 0 || said(evidence, /conntrack|invalid/i).length > 0 ? oneWay : []),
  ];
  const isShown = oneWay.length + refused.length > 0 || (counted.length > 0 && onlyTcp.length > 0);
  return given(lines, () => ({
    basis: isShown ? "fault" : "sign",
    summary: `Requests and replies${naming(" between", [...captured(lines, /SRC=(\S+)/i), ...captured(lines, /DST=(\S+)/i), ...evidence.failures.slice(0, 2).map(by("ip"))])} ${isShown ? "" : "may "}take different paths (asymmetric routing). conntrack then sees only one direction and marks the packets INVALID. Firewalls and kube-proxy's \`KUBE-FORWARD\` chain drop such packets.${isShown ? "" : " Working hosts drop some too."}`,
    lines: [...lines, ...rules],
  }));
};

/** The larger of `all` and the link's own value counts: ip-sysctl.rst. */
export const sourceValidation: PasteRule = (evidence) => {
  const on = settingsOf(evidence, /\brp_filter$/, /^[12]$/);
  // The kernel also calls a packet martian if its source is the host's own address, whatever the setting.
  if (
    on.length === 0 &&
    settingsOf(evidence, /\brp_filter$/, /^0$/).filter(({ line }) => !isLogLine(line)).length > 1
  )
    return [];
  const good = new Map(
    evidence.settings.filter(({ line }) => line.piece.isGood).map((each) => [each.key, each]),
  );
  const raised = on.flatMap((each) => (good.get(each.key)?.value === "0" ? [each] : []));
  const martians = logged(
    evidence,
    /martian source (?![\d.]+\.255 )|IPReversePathFilter:? [1-9]|^\[?[1-9].* rpfilter .*invert/,
  ).concat(described(evidence, /^#.*\bmartians?\b/));
  const isAsked = ({ piece }: Line): boolean => /conf\.(?!all|default)\S+\.rp_filter$/.test(piece.command);
  const strict = on.filter(
    ({ key, value, line }) =>
      !key.includes(".lo.") && (value === "1" || /lxc|cilium/.test(key) || isAsked(line)),
  );
  const shown = [...raised, ...strict, ...(martians.length > 0 ? on : [])];
  const values = distinct(shown, by("key"))
    .filter(({ key }) => !/\.(?:lo|default)\./.test(key))
    .slice(0, 3)
    .map(({ key, value }) => `${named(key)} is ${value}. `);
  return given([...martians, ...linesOf(shown)], () => ({
    basis: martians.length + raised.length > 0 ? "fault" : "sign",
    summary: `\`rp_filter\` drops packets whose return route uses a different interface${naming(", such as those between", gathered(martians.slice(0, 1), addressesIn))}${naming(" on", captured(martians, /on dev (\S+)/))}. ${values.join("")}The kernel uses the higher of the \`all\` and per-interface values.${martians.length > 0 && on.length === 0 ? " It also drops packets from one of the host's own addresses as martians." : ""}`,
    lines: [
      ...martians.slice(0, 3),
      ...linesOf([...shown, ...raised.flatMap(({ key }) => good.get(key) ?? [])]),
    ],
  }));
};
