import { type Host, isIpv6Read, lastingIpv6 } from "#model/index.js";
import { formatIp, IPV4, isIPv6 } from "#model/ip/index.js";
import type { ArpAnswers } from "#model/probes/index.js";
import type { Network } from "#simulate/boot/index.js";
import { confirmOnBusybox, hasBusybox } from "../busybox.js";
import type { Cause, Diagnosis, Quote, Symptom } from "../diagnosis.js";
import { faultOf, type Hypothesis, some } from "../hypotheses/hypothesis.js";
import type { SceneFact } from "../scene/fact.js";
import { flowText, outcomeOf, probeText, type SceneFlow } from "../scene/flows.js";
import type { Scene } from "../scene/scene.js";
import type { Observed } from "../scene/symptoms.js";
import { type Chosen, choose } from "./choose.js";
import { explainDrops } from "./explain-drops.js";
import { findFix, type TriedFix, type TryChange } from "./fix.js";
import { chooseFixes, type Fixable } from "./fix-plan.js";
import { suspectFamilies } from "./suspect-families.js";
import { weigh } from "./weigh.js";

/** Live state and all additional findings. */
export interface NetworkFindings {
  readonly network: Network;
  /** Absent if ARP was not probed. */
  readonly answers?: ArpAnswers | undefined;
  /** They only tell which addresses move. A fix is planned without them. */
  readonly balancers?: Network["balancers"];
  readonly tryChange: TryChange;
}

/** A diagnosis, and the causes in it that one plan can fix. */
export interface Diagnosed {
  readonly diagnosis: Diagnosis;
  readonly fixes: readonly Fixable[];
}

const MAX_EVIDENCE = 8;
/** Of those that need a proof. */
const MAX_FIXES = 3;

/** Explains the flows that should work but do not, using the hypotheses for which the simulator reproduces exactly those losses. */
export function diagnoseNetwork({ network, answers, balancers, tryChange }: NetworkFindings): Diagnosed {
  const { scenes, observed, hypotheses } = suspectFamilies(
    { ...network, ...(balancers && { balancers }) },
    answers,
  );
  const [[scene], { measurement }, { symptoms }] = [scenes, network, observed];
  const known = choose(weigh(scene.snapshot, hypotheses, observed), symptoms);
  const chosen = [...known, ...explainDrops(scene.snapshot, symptoms, known)];
  const tried = chosen.map(({ hypothesis }, place) =>
    place < MAX_FIXES || hypothesis.manual ? findFix(network, hypothesis, tryChange) : undefined,
  );
  const causes = chosen.map((cause, place): Cause => {
    const { covered: _, ...fix }: TriedFix = tried[place] ?? { wayOut: null };
    return {
      ...describeCause(network, cause),
      explains: { symptoms: cause.explained.length, of: symptoms.length },
      ...fix,
    };
  });
  const fixable = chosen.flatMap(({ explained }, place) => {
    const { covered, wayOut } = tried[place] ?? {};
    return covered === undefined ? [] : { hypothesis: covered, explained, change: wayOut?.change ?? null };
  });
  const count = (list: (host: Host) => readonly unknown[]): number =>
    scenes.flatMap(({ hosts }) => hosts).reduce((sum, host) => sum + list(host).length, 0);
  const diagnosis: Diagnosis = {
    causes,
    missing: [
      ...findUnasked(scene, network),
      ...(symptoms.length === 0 ? scenes.flatMap((own) => findUnjudged(own, network)) : []),
      ...findUnexplained(scene, chosen, symptoms, causes[0]),
      ...findUntried(scene, chosen[0], causes[0]),
    ],
    read: {
      lines: 0,
      addresses: count((host) => host.addresses),
      routes: count((host) => host.routes),
      rules: count((host) => host.rules),
      neighbours: count((host) => host.neighbours),
    },
    ...(measurement === undefined ? {} : { at: measurement.at }),
    ...listFlows(observed),
  };
  const isBroken = symptoms.length > 0 || chosen.some(({ hypothesis }) => hypothesis.standing === "fault");
  return { diagnosis, fixes: chooseFixes(fixable, isBroken) };
}

/** Programs expect IPv4 addresses in `symptoms` and `intended`. */
function listFlows({ symptoms, barred }: Observed): Partial<Diagnosis> {
  const lostIn = (isSix: boolean): readonly Symptom[] =>
    symptoms
      .filter(({ to }) => isIPv6(to) === isSix)
      .map((flow) => ({ ...nameFlow(flow), expected: "delivered", observed: "lost" }));
  const barredIn = (isSix: boolean): NonNullable<Diagnosis["intended"]> =>
    barred
      .filter(([{ to }]) => isIPv6(to) === isSix)
      .map(([flow, rule]) => ({ ...nameFlow(flow), rule: quoteOf(rule) }));
  const [intended, ipv6Symptoms, ipv6Intended] = [barredIn(false), lostIn(true), barredIn(true)];
  return {
    symptoms: lostIn(false),
    ...(intended.length > 0 && { intended }),
    ...(ipv6Symptoms.length > 0 && { ipv6Symptoms }),
    ...(ipv6Intended.length > 0 && { ipv6Intended }),
  };
}

/** A chosen hypothesis with its evidence, but without a fix. */
export function describeCause(network: Network, { hypothesis, sure, rival }: Chosen): Cause {
  const { title, checks } = faultOf(hypothesis);
  return {
    class: hypothesis.class,
    title,
    checks,
    hosts: hypothesis.hosts,
    ...(hypothesis.cluster === undefined ? {} : { cluster: hypothesis.cluster }),
    sure,
    summary: printable(hypothesis.summary),
    evidence: hypothesis.evidence.slice(0, MAX_EVIDENCE).map(quoteOf),
    rival: { ...rival, summary: printable(rival.summary) },
    decide: chooseConfirmation(network, hypothesis),
  };
}

/** Hosts with busybox are asked only if no other host can confirm the cause. */
function chooseConfirmation(network: Network, hypothesis: Hypothesis): Cause["decide"] {
  const [command, shows] = faultOf(hypothesis).decide;
  const hosts = hypothesis.runOn ?? hypothesis.hosts;
  const adapted = confirmOnBusybox(command);
  const able = hosts.filter((host) => adapted === command || !hasBusybox(network, host));
  return able.length > 0 || hosts.length === 0
    ? { command, hosts: able, shows }
    : { command: adapted, hosts, shows };
}

function quoteOf([host, file, text]: SceneFact): Quote {
  return { file, line: 0, host, text: printable(text) };
}

/** Rule comments and link names may contain terminal control sequences. */
function printable(text: string): string {
  return text.replace(/\p{Cc}/gu, "\ufffd");
}

/** Why the first cause has no fix, although the host's own configuration could fix it. */
function findUntried(
  { hosts, silent }: Scene,
  first: Chosen | undefined,
  cause: Cause | undefined,
): readonly string[] {
  if (first?.hypothesis.mend === undefined || cause?.wayOut !== null) return [];
  const unknown = [
    ...silent,
    ...hosts.filter(({ filter, unmodelled }) => filter !== undefined || unmodelled.length > 0),
  ];
  if (unknown.length === 0) return [];
  return [
    `the data that \`pointsman check\` reports as unknown on ${some(unknown.map(({ id }) => id))}, which is needed to prove a fix safe`,
  ];
}

function nameFlow(flow: SceneFlow): Omit<Symptom, "expected" | "observed"> {
  const address = formatIp(flow.to);
  return { from: flow.from, to: flow.owners[0] ?? address, address, probe: probeText(flow) };
}

function findUnasked({ silent, hosts }: Scene, { measurement }: Network): readonly string[] {
  const unread = hosts.filter((host) => !isIpv6Read(host) && lastingIpv6(host.ipv6?.addresses).length > 0);
  const mute = [...(measurement?.pairs ?? []), ...(measurement?.ipv6 ?? [])].filter(
    ({ from, observed, probe }) =>
      observed === "not-measured" && probe.kind === "echo" && !silent.some(({ id }) => id === from),
  );
  return [
    ...(silent.length === 0
      ? []
      : [`the state of ${some(silent.map(({ id }) => id))}, which did not respond`]),
    ...(measurement === undefined
      ? ["ping results (run `pointsman diagnose` without a snapshot to test the live hosts)"]
      : []),
    ...unread
      .slice(0, 1)
      .map(
        () => `the IPv6 rules and sysctls of ${some(unread.map(({ id }) => id))}, which the snapshot lacks`,
      ),
    ...mute.slice(0, 1).map(({ why }) => `ping results from ${some(mute.map(({ from }) => from))}: ${why}`),
  ];
}

/** Without any files, it is unknown whether a loss that is not a symptom is intended. */
function findUnjudged({ family }: Scene, { measurement, booted }: Network): readonly string[] {
  const pairs = family === IPV4 ? measurement?.pairs : measurement?.ipv6;
  const lost = booted?.hosts.size ? [] : (pairs ?? []).filter(({ observed }) => observed === "lost");
  return lost.slice(0, 1).map((pair) => {
    const first = flowText({ ...pair, owners: [], isMeasured: true });
    const more = lost.length > 1 ? ` and ${lost.length - 1} more` : "";
    return `the config files (\`--fleet\`, \`--tree\`), to determine whether these failures are intentional: ${first}${more}`;
  });
}

function findUnexplained(
  { snapshot, hosts, answers }: Scene,
  chosen: readonly Chosen[],
  symptoms: readonly SceneFlow[],
  first: Cause | undefined,
): readonly string[] {
  const explained = new Set(chosen.flatMap((cause) => cause.explained));
  const left = symptoms.filter((flow) => !explained.has(flow) && outcomeOf(snapshot, flow) !== "lost");
  const isOpen = left.length > 0 || (first !== undefined && first.sure !== "certain");
  if (!isOpen) return [];
  const unread = hosts.flatMap(({ id, filter }) => (filter === undefined ? [] : id));
  return [
    ...(first === undefined || first.sure === "certain"
      ? []
      : [`the output of \`${first.decide.command}\` on ${some(first.decide.hosts ?? first.hosts)}`]),
    ...left
      .slice(0, 1)
      .map(
        (flow) =>
          `a packet capture (\`tcpdump -eni any\`) at both ends of the ${flowText(flow)}, which fails for an unknown reason${left.length > 1 ? ` (${left.length} unexplained flows in total)` : ""}`,
      ),
    ...(unread.length === 0
      ? []
      : [`the firewall rules on ${some(unread)} (requires root, and \`iptables-save\` or \`nft\`)`]),
    ...(answers.heard.length === 0 && !(symptoms.length > 0 && symptoms.every(({ to }) => isIPv6(to)))
      ? ["ARP test results (requires root and `arping` on the hosts)"]
      : []),
  ];
}
