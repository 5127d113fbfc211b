import { grouped } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { Symptom } from "./diagnosis.js";
import type { Evidence } from "./paste/evidence.js";
import { ownerOf } from "./paste/owners.js";

const MAX_SYMPTOMS = 400;

/** The pings of hosts that got no answer at all, each once. */
export function findLostPings(evidence: Evidence): readonly Symptom[] {
  const lost = evidence.failures.flatMap(({ line: { text, piece }, ip }): readonly Symptom[] => {
    const isPing = /^(?:ping |$)/.test(piece.command) && /\b100(?:\.0)?% packet loss/.test(text);
    if (piece.isTold || !isPing) return [];
    const address = formatIPv4(ip);
    const probe = / -\w*s ?\d{4}/.test(piece.command) ? "full-size ping" : "ping";
    const to = ownerOf(evidence, ip) ?? address;
    return [{ from: piece.host, to, address, probe, expected: "delivered", observed: "lost" }];
  });
  return grouped(lost, ({ from, address, probe }) => `${from} ${address} ${probe}`)
    .map(([first]) => first)
    .slice(0, MAX_SYMPTOMS);
}
