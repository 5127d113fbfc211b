import { type PathStep, parseNetwork } from "#formats/document/index.js";
import {
  type FlowSource,
  type FlowTarget,
  type HostId,
  hostId,
  type Invariant,
  type Issue,
  linkName,
  type Source,
} from "#model/index.js";
import { hostPrefix, parseIp } from "#model/ip/index.js";
import { say } from "./messages.js";
import type { InvariantDocument } from "./schema.js";

/** The word that stands for every host, and for every address of the fleet. */
export const ANY = "any";

/** Converts one invariant of the document to the model's type; null if either end does not resolve. */
export function convertInvariant(
  invariant: InvariantDocument,
  known: readonly HostId[],
  sourceAt: (path: readonly PathStep[]) => Source,
  issues: Issue[],
): Invariant | null {
  const from = flowSource(invariant.flow.from, known) ?? guestSource(invariant.flow.from, known);
  const to = flowTarget(invariant.flow.to, known);
  if (from?.kind === "guests" && (invariant.flow.to !== ANY || invariant.expect !== "free")) {
    issues.push(say.guestsOnlyFree(sourceAt([])));
    return null;
  }
  if (from === null) {
    issues.push(say.wrongFlowEnd(sourceAt(["flow", "from"]), "a host or `any`", invariant.flow.from, known));
  }
  if (to === null) {
    const expected = "a host, an address, a network without host bits, or `any`";
    issues.push(say.wrongFlowEnd(sourceAt(["flow", "to"]), expected, invariant.flow.to, known));
  }
  if (from === null || to === null) return null;
  return { from, to, expect: invariant.expect, why: invariant.why, source: sourceAt([]) };
}

function flowSource(text: string, known: readonly HostId[]): FlowSource | null {
  if (text === ANY) return { kind: "any" };
  const host = hostId(text);
  return known.includes(host) ? { kind: "host", host } : null;
}

function guestSource(text: string, known: readonly HostId[]): Invariant["from"] | null {
  const [, host = "", link = ""] = /^([^/]+)\/([^/\s]{1,15})$/.exec(text) ?? [];
  return known.includes(hostId(host)) ? { kind: "guests", of: hostId(host), link: linkName(link) } : null;
}

function flowTarget(text: string, known: readonly HostId[]): FlowTarget | null {
  const end = flowSource(text, known);
  if (end !== null) return end;
  const address = parseIp(text);
  if (address !== null) return { kind: "prefix", prefix: hostPrefix(address) };
  const network = parseNetwork(text);
  return network === null ? null : { kind: "prefix", prefix: network };
}
