import type { Finding } from "#checks/index.js";
import { grouped } from "#model/index.js";
import { few } from "#model/text/index.js";
import type { Block } from "../document/page.js";
import { folded, headed, list, many, paragraph, sentence, someOf, table, value } from "../document/words.js";
import type { StoredCause, StoredDiagnosis } from "../subjects/parse-diagnosis.js";
import type { Story } from "./story.js";

/** The rule that defines each confidence level. */
const SURE: Readonly<Record<StoredCause["sure"], string>> = {
  certain: "Certain",
  likely: "Likely, but not confirmed",
  possible: "Possible: other causes fit too",
};

/** The likeliest cause with its alternative and the command that confirms it, then a summary of the others. */
export function describeCause(story: Story): readonly Block[] {
  const { diagnosis, cause } = story;
  if (diagnosis === null) return [];
  const missing = list(diagnosis.missing.map(sentence));
  if (cause === null) return [paragraph("The diagnosis found no cause."), ...headed("Missing data", missing)];
  const { sure, summary, explains, rival, decide } = cause;
  const share =
    explains === undefined ? "" : ` It explains ${explains.symptoms} of ${many(explains.of, "symptom")}.`;
  const others = diagnosis.causes
    .slice(1)
    .map((each) => [each.sure, value(each.class), someOf(each.hosts), each.summary]);
  return [
    paragraph([summary, ...describeOwners(story)].join(" ")),
    { kind: "aside", text: `${SURE[sure]}. Fault type: ${value(cause.class)}.${share}` },
    ...headed("Alternative cause", [
      paragraph(rival.summary),
      paragraph(`Evidence against it: ${rival.against ?? "none."}`),
    ]),
    ...headed("How to confirm", [
      paragraph(`Run this on ${nameConfirmingHosts(cause)}:`),
      ...list(decide.command.split("\n"), "code"),
      paragraph(`If this is the cause, the output shows ${decide.shows}.`),
    ]),
    ...folded(
      many(others.length, "other finding"),
      table(["confidence", "fault type", "hosts", "description"], others),
    ),
    ...folded("Missing data", missing),
  ];
}

/** Where to run the command that confirms a cause. Diagnoses of older versions do not say. */
export function nameConfirmingHosts({ decide }: StoredCause): string {
  return someOf(decide.hosts) || "an affected host";
}

/** If a host answers ARP for others: which address is its own, and whose the others are. A paste may not show that. */
export function describeOwners({ cause, hosts: { ownerOf } }: Story): readonly string[] {
  if (cause?.class !== "host-answers-for-others" || cause.hosts.length !== 1) return [];
  const known = cause.addresses.filter((address) => ownerOf(address) !== address);
  const own = known.filter((address) => cause.hosts.includes(ownerOf(address)));
  if (own.length === 0) return [];
  const others = known
    .filter((address) => !own.includes(address))
    .map((address) => `${value(address)} (${value(ownerOf(address))})`);
  return [
    `The host's own ${own.length === 1 ? "address is" : "addresses are"} ${someOf(own)}.`,
    ...(others.length === 0 ? [] : [`Addresses of other hosts: ${few(others)}.`]),
  ];
}

/** The lines of evidence for the likeliest cause. */
export function showEvidence(diagnosis: StoredDiagnosis | null): readonly Block[] {
  const rows = (diagnosis?.causes[0]?.evidence ?? []).map(({ host, text, file, line }) => [
    value(host),
    { verbatim: text },
    [file === "-" ? "" : value(file), line === 0 ? "" : `line ${line}`]
      .filter((part) => part !== "")
      .join(", "),
  ]);
  return table(["host", "output", "source"], rows);
}

/** Further faults that explain failing flows. */
export function findOtherCauses({ diagnosis }: Story): readonly StoredCause[] {
  return (diagnosis?.causes ?? [])
    .slice(1)
    .filter(({ sure, explains }) => sure !== "possible" && (explains?.symptoms ?? 0) > 0);
}

/** The fixes that a fleet diagnosis has tested, for each cause of the outage. */
export function showFix(story: Story): readonly Block[] {
  const others = findOtherCauses(story);
  return [story.cause ?? [], others].flat().flatMap((cause) => showFixOf(cause, others.length > 0));
}

function showFixOf(cause: StoredCause, isNamed: boolean): readonly Block[] {
  const { summary, change = null, commands = [] } = cause.wayOut ?? {};
  if (summary === undefined) return [];
  return [
    paragraph(`${isNamed ? `For ${value(cause.class)}: ` : ""}${sentence(summary)}`),
    ...table(
      ["host", "command"],
      commands.map(({ host, command }) => [value(host), { verbatim: command }]),
    ),
    ...folded("Change file for `pointsman plan`", list(change?.trimEnd().split("\n") ?? [], "code")),
  ];
}

/** One row per check with findings, errors first. */
export function showFindings(findings: readonly Finding[]): readonly Block[] {
  const order = ["error", "warning", "note"];
  const rows = grouped(findings, ({ severity, rule }) => `${severity} ${rule}`)
    .toSorted(([a], [b]) => order.indexOf(a.severity) - order.indexOf(b.severity))
    .map((all) => {
      const [{ severity, rule, message, wayOut }] = all;
      const hosts = [...new Set(all.flatMap(({ host }) => host ?? []))].slice(1);
      return [
        `${severity}: ${value(rule)}`,
        `${message}${hosts.length === 0 ? "" : ` Also on ${someOf(hosts)}.`}`,
        wayOut,
      ];
    });
  return table(["check", "finding", "fix"], rows);
}
