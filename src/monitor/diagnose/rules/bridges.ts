import { described, type Evidence, logged } from "../paste/evidence.js";
import { addressesIn, macsIn } from "../paste/words.js";
import { aside, namedAll, naming } from "./naming.js";
import { by, captured, conflicts, gathered, given, type PasteRule, type Suspicion } from "./rule.js";

/** A bridge learns one MAC address on two ports alternately. */
export const layer2Loop: PasteRule = (evidence) => {
  // A pod's port is in hairpin mode, and sends frames back on purpose.
  const reflected = logged(
    evidence,
    /with own address as source|is flapping between|MAC.?(?:FLAP|move)/i,
    /^(?!.*packet on veth)/,
  );
  const ports = gathered(
    reflected,
    (text) => text.match(/(?<=packet on |(?:between|and) port |moved from |moved from \S+ to )\S+/g) ?? [],
  );
  return [
    ...given(reflected, () => ({
      basis: "fault",
      summary: `Frames${naming(" from", gathered(reflected, macsIn))} come back to the bridge${naming("", captured(reflected, /([\w.-]+): received packet/))} that sent them${naming(", on", ports)}. There is a loop, a misconfigured bond, a device that reflects frames, or a second device with that MAC address.`,
      lines: reflected,
      values: { MAC: gathered(reflected, macsIn)[0], UPLINK: captured(reflected, /packet on (\S+)/)[0] },
      runOn: reflected.slice(0, 1).map(({ piece }) => piece.host),
    })),
    ...findMovingEntries(evidence),
    ...given(logged(evidence, /icmp_seq.*\(DUP!\)/), (line) => ({
      basis: "sign",
      summary: `Replies${naming(" from", addressesIn(line.text))} are duplicated, which suggests a loop between bridges.`,
      lines: [line, ...described(evidence, /\bSTP\b|spanning|\bloop\b|storm/i)],
    })),
  ];
};

function findMovingEntries(evidence: Evidence): readonly Suspicion[] {
  const entries = logged(evidence, /^(?:\[\w+\])?[\da-f:]{17} dev \S+ (?:vlan \d+ )?master /).filter(
    ({ text }) => !/permanent|static/.test(text),
  );
  const moved = conflicts(
    entries,
    ({ piece, text }) => `${piece.host} ${text.replace(/dev \S+/, "")}`,
    by("text"),
  );
  const told = logged(evidence, /\bMAC\b/, /\b(?:flap\w*|alternat\w+|and back|back and forth)\b/i).map(
    (line) => [...line.piece.lines.slice(0, 1), line],
  );
  return [...moved, ...told].map((lines) => {
    const ports = captured(lines, /\b(?:dev|MAC on) ([\w.-]+)/);
    return {
      basis: "fault",
      summary: `The bridge sees ${namedAll(gathered(lines, macsIn)) || "a MAC address"} flapping between ports${aside(ports)}. Its frames return through a loop outside the host.`,
      lines,
    };
  });
}
