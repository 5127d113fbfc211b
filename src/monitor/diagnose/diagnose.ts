import { maskOutput } from "#formats/secrets/index.js";
import { grouped } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { type Cause, type Diagnosis, type Quote, SURE } from "./diagnosis.js";
import { resemble } from "./likeness/resemble.js";
import { findLostPings } from "./lost-pings.js";
import { findMissing, findPasted } from "./missing.js";
import { buildEvidence } from "./paste/evidence.js";
import { ownerOf } from "./paste/owners.js";
import { type Line, type PastedText, parsePieces } from "./paste/pieces.js";
import { inOrder, rank, type Weighed, weigh } from "./rank.js";
import { RULES } from "./rules/all.js";
import { distinct, linesOf } from "./rules/rule.js";

const MAX_OF_CLASS = 3;
const MAX_QUOTES = 8;

/** The causes that the rules find in a paste, the likeliest first; where they find none that is likely, also what it reads like. */
export function diagnosePaste(texts: readonly PastedText[]): Diagnosis {
  const evidence = buildEvidence(
    texts.flatMap((each) => parsePieces({ ...each, text: maskOutput(each.text) })),
  );
  const causes = RULES.flatMap((rule) =>
    distinct(inOrder(rule.find(evidence).map((each) => weigh(rule, each))), ({ hosts }) =>
      hosts.toSorted().join(),
    ).slice(0, MAX_OF_CLASS),
  );
  const { lines, addresses, routes, policy, neighbours } = evidence;
  const state = new Set(linesOf([...addresses, ...routes, ...policy, ...neighbours]));
  const ordered = rank(causes, resemble(evidence), state).map((each) => ({
    ...each,
    hosts: distinct(each.hosts.map((host) => ownerOf(evidence, parseIPv4(host)) ?? host)),
  }));
  const symptoms = findLostPings(evidence);
  const read = {
    lines: lines.length,
    addresses: addresses.length,
    routes: routes.length,
    rules: policy.length,
    neighbours: neighbours.length,
  };
  return {
    causes: ordered.map((each) => causeOf(each, findPasted(each, evidence))),
    missing: findMissing(ordered[0], evidence, symptoms),
    read,
    ...(symptoms.length === 0 ? {} : { symptoms }),
  };
}

function causeOf({ rule, suspicion, hosts, doubt }: Weighed, pasted: readonly string[]): Cause {
  const [command, shows] = rule.decide;
  return {
    class: rule.class,
    hosts,
    sure: SURE[doubt] ?? "possible",
    summary: `${suspicion.basis === "sign" ? "A guess: " : ""}${suspicion.summary}`,
    evidence: chooseLines(suspicion.lines).map(quote),
    rival: { summary: rule.rival, against: suspicion.against ?? null },
    decide: { command: suspicion.command ?? command, shows, ...(pasted.length === 0 ? {} : { pasted }) },
  };
}

/** Each piece has its first line before any has a second one. */
function chooseLines(lines: readonly Line[]): readonly Line[] {
  const all = distinct(lines);
  const turns = grouped(all, ({ piece }) => piece).flatMap((own) =>
    own.map((line, turn) => ({ line, turn })),
  );
  const chosen = turns.sort((one, other) => one.turn - other.turn).slice(0, MAX_QUOTES);
  return all.filter((line) => chosen.some((each) => each.line === line));
}

function quote({ file, number, text, piece }: Line): Quote {
  return { file, line: number, host: piece.host, text };
}
