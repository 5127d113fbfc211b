import { type Group, grouped } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { FAULTS, faultIn } from "./catalog/faults.js";
import { type ConfirmableCause, withCommand } from "./confirm.js";
import { type Cause, type Diagnosis, type Quote, SURE, type Symptom } from "./diagnosis.js";
import { askForLabels, findMissing, findPasted } from "./missing.js";
import { buildEvidence, type Evidence } from "./paste/evidence.js";
import { findMixedHosts } from "./paste/mixed-hosts.js";
import { ownerOf } from "./paste/owners.js";
import { type Line, type PastedText, parsePieces } from "./paste/pieces.js";
import { behind, cidrsIn } from "./paste/words.js";
import { inOrder, type WeighedCause, weigh } from "./rank.js";
import { RULES } from "./rules/all.js";
import { namedAll } from "./rules/naming.js";
import { distinct } from "./rules/rule.js";

const MAX_OF_CLASS = 3;
const MAX_QUOTES = 8;

/** The causes that the rules find in a paste, the likeliest first. */
export function diagnosePaste(texts: readonly PastedText[]): Diagnosis {
  const evidence = buildEvidence(texts.flatMap(parsePieces));
  const mixed = findMixedHosts(evidence);
  const causes = RULES.flatMap(([fault, find]) => {
    const weighed = find(evidence)
      .map((each) => weigh(fault, each))
      .map((each) =>
        mixed.combines(each.suspicion.lines) ? { ...each, doubt: Math.max(each.doubt, 2) } : each,
      );
    const found = distinct(inOrder(weighed), ({ hosts }) => hosts.toSorted().join());
    return grouped(found, (each) => (each.hosts.length === 1 ? each.doubt : each))
      .slice(0, MAX_OF_CLASS)
      .map((same) => mergeHosts(same, evidence));
  });
  const { lines, addresses, routes, policy, neighbours } = evidence;
  const ordered = inOrder(causes);
  const symptoms = findLostPings(evidence);
  const read = {
    lines: lines.length,
    addresses: addresses.length,
    routes: routes.length,
    rules: policy.length,
    neighbours: neighbours.length,
  };
  return {
    causes: ordered.map((each) => causeOf(each, evidence)),
    missing: [...askForLabels(mixed.names), ...findMissing(ordered[0], evidence, symptoms)],
    ...(mixed.names.length === 0 ? {} : { ambiguousHosts: mixed.names }),
    read,
    ...(symptoms.length === 0 ? {} : { symptoms }),
  };
}

/** Reports one class of fault on several hosts as one cause, with the details of the first. */
function mergeHosts([head, ...rest]: Group<WeighedCause>, evidence: Evidence): ConfirmableCause {
  const first = withCommand(head, evidence);
  const quoted = rest.slice(0, MAX_QUOTES).map((each) => withCommand(each, evidence));
  const hosts = distinct([first, ...quoted, ...rest.slice(MAX_QUOTES)].flatMap((each) => each.hosts));
  if (hosts.length === first.hosts.length) return first;
  const all = [first, ...quoted];
  return {
    ...first,
    hosts,
    runOn: distinct(all.flatMap(({ command, runOn }) => (command === first.command ? runOn : []))),
    suspicion: {
      ...first.suspicion,
      summary: `${first.suspicion.summary} The same kind of fault was found on ${namedAll(hosts.slice(1))}.`,
      lines: all.flatMap(({ suspicion }) => suspicion.lines),
    },
  };
}

function causeOf(cause: ConfirmableCause, evidence: Evidence): Cause {
  const { fault, command, suspicion, hosts, doubt } = cause;
  const pasted = findPasted(cause, evidence);
  const lines = chooseLines(suspicion.lines);
  const { title, checks = [], rival, decide } = faultIn(FAULTS[fault]);
  return {
    class: fault,
    title,
    checks,
    hosts,
    addresses: distinct(lines.flatMap(({ text }) => cidrsIn(text))),
    interfaces: findInterfaces(lines, evidence),
    sure: SURE[doubt] ?? "possible",
    summary: `${suspicion.basis === "sign" ? "Unconfirmed: " : ""}${suspicion.summary}`,
    evidence: lines.map(quote),
    rival: { summary: rival, against: suspicion.against ?? null },
    decide: {
      command,
      hosts: cause.runOn,
      shows: suspicion.shows ?? decide[1],
      ...(pasted.length === 0 ? {} : { pasted }),
    },
  };
}

/** Takes the first line of every piece before the second line of any. */
function chooseLines(lines: readonly Line[]): readonly Line[] {
  const all = distinct(lines);
  const turns = grouped(all, ({ piece }) => piece).flatMap((own) =>
    own.map((line, turn) => ({ line, turn })),
  );
  const chosen = turns.sort((one, other) => one.turn - other.turn).slice(0, MAX_QUOTES);
  return all.filter((line) => chosen.some((each) => each.line === line));
}

/** The interfaces that the lines were parsed for, or that follow `dev` in them. */
function findInterfaces(lines: readonly Line[], evidence: Evidence): readonly string[] {
  const { links, routes, neighbours, declared, drops } = evidence;
  const parsed = [links, routes, neighbours, declared, drops].flatMap((facts) =>
    facts.filter(({ line }) => lines.includes(line)).map(({ link }) => link),
  );
  const printed = lines.flatMap(({ text, piece }) => (piece.isTold ? [] : (behind("dev", text) ?? [])));
  return distinct([...parsed, ...printed]).filter((name) => name !== "");
}

function quote({ file, number, printed, piece }: Line): Quote {
  return { file, line: number, host: piece.host, text: printed };
}

const MAX_SYMPTOMS = 400;

/** The pings of hosts that got no answer at all, each once. */
function findLostPings(evidence: Evidence): readonly Symptom[] {
  const lost = evidence.failures.flatMap(({ line: { text, piece }, ip }): readonly Symptom[] => {
    const isPing = /^(?:ping |$)/.test(piece.command) && /\b100(?:\.0)?% packet loss/.test(text);
    if (piece.isTold || !isPing) return [];
    const address = formatIp(ip);
    const probe = / -\w*s ?\d{4}/.test(piece.command) ? "full-size ping" : "ping";
    const to = ownerOf(evidence, ip) ?? address;
    return [{ from: piece.host, to, address, probe, expected: "delivered", observed: "lost" }];
  });
  return grouped(lost, ({ from, address, probe }) => `${from} ${address} ${probe}`)
    .map(([first]) => first)
    .slice(0, MAX_SYMPTOMS);
}
