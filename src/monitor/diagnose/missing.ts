import type { ConfirmableCause } from "./confirm.js";
import type { Symptom } from "./diagnosis.js";
import type { Evidence } from "./paste/evidence.js";
import { answers, shows } from "./paste/given.js";
import { namedAll } from "./rules/naming.js";

const MAX_LOOKUPS = 2;

/** Useful output that is not in the paste yet; empty if the first cause is certain. */
export function findMissing(
  first: ConfirmableCause | undefined,
  evidence: Evidence,
  lost: readonly Symptom[],
): readonly string[] {
  if (first?.doubt === 0) return [];
  const deciding = first === undefined ? [] : askToDecide(first, evidence);
  // With the confirming output present and the alternative cause refuted, more output would change nothing.
  if (deciding.length > 0 || (first?.doubt === 1 && first.suspicion.against !== undefined)) return deciding;
  const others = [...askForState(evidence), ...askForTraffic(evidence, lost)];
  return others.length > 0 ? others : ["the live state of the hosts (run `pointsman diagnose --fleet FILE`)"];
}

/** Asks for host names, if the output of several hosts could not be separated. */
export function askForLabels(ambiguous: readonly string[]): readonly string[] {
  return ambiguous.length === 0
    ? []
    : [
        "host names: the hosts in this output cannot be told apart. Put a line such as `=== node1 ===` above each host's output",
      ];
}

function askToDecide(first: ConfirmableCause, evidence: Evidence): readonly string[] {
  const open = scanForAnswers(first, evidence).filter(({ isPasted }) => !isPasted);
  if (open.length === 0) return [];
  const asked = first.runOn.filter((host) => open.some(({ lacking }) => lacking.includes(host)));
  const commands = open.map(({ command }) => command).join("; ");
  return [`the output of \`${commands}\`${asked.length === 0 ? "" : ` on ${namedAll(asked)}`}`];
}

/** A cause's confirming commands whose output is in the paste for each of its hosts. */
export function findPasted(cause: ConfirmableCause, evidence: Evidence): readonly string[] {
  return scanForAnswers(cause, evidence).flatMap(({ command, isPasted }) => (isPasted ? [command] : []));
}

interface Deciding {
  readonly command: string;
  readonly isPasted: boolean;
  /** The cause's hosts for which the paste lacks this command's output. */
  readonly lacking: readonly string[];
}

function scanForAnswers(cause: ConfirmableCause, { pieces }: Evidence): readonly Deciding[] {
  const quoted = new Set(cause.suspicion.lines.map(({ piece }) => piece));
  return cause.command.split("; ").map((command) => {
    const having = pieces.filter((piece) => answers(piece, command, quoted.has(piece)));
    const lacking = cause.runOn.filter((host) => !having.some((piece) => piece.host === host));
    return { command, lacking, isPasted: having.length > 0 && lacking.length === 0 };
  });
}

function askForState({ addresses, routes, policy, neighbours, pieces }: Evidence): readonly string[] {
  const looks = { "ip address": addresses, "ip route": routes, "ip rule": policy, "ip neigh": neighbours };
  const absent = Object.entries(looks).flatMap(([command, facts]) =>
    facts.length > 0 || pieces.some((piece) => answers(piece, command, false)) ? [] : [command],
  );
  const isJson = pieces.some(
    ({ command, lines }) =>
      /^ip\b.* -j/.test(command) && lines.some(({ text }) => /^[[{]/.test(text) && text !== "[]"),
  );
  return [
    ...(isJson ? ["the output of `ip` without `-j` (the pasted JSON is truncated or not supported)"] : []),
    ...(absent.length === 0
      ? []
      : [`the output of ${namedAll(absent)} from both ends of the failing connection`]),
  ];
}

function askForTraffic({ pieces }: Evidence, lost: readonly Symptom[]): readonly string[] {
  const isAbsent = (kind: Parameters<typeof shows>[1]): boolean =>
    !pieces.some((piece) => shows(piece, kind));
  const lookups = lost
    .filter(
      ({ from, address }) =>
        !pieces.some((piece) => piece.host === from && answers(piece, `ip route get ${address}`, false)),
    )
    .slice(0, MAX_LOOKUPS)
    .map(({ from, address }) => `the output of \`ip route get ${address}\` on ${namedAll([from])}`);
  const probes = [
    ...(lost.length === 0 && isAbsent("ping") ? ["ping"] : []),
    ...(isAbsent("capture") ? ["tcpdump -ni any"] : []),
  ];
  const logs = [
    ...(isAbsent("kernel") ? ["`journalctl -k`"] : []),
    ...(isAbsent("k3s") ? ["`journalctl -u 'k3s*'`"] : []),
  ];
  return [
    ...lookups,
    ...(probes.length === 0 ? [] : [`the output of ${namedAll(probes)} from both ends during the failure`]),
    ...(logs.length === 0 ? [] : [`the output of ${logs.join(" and ")} from the start of the outage`]),
  ];
}
