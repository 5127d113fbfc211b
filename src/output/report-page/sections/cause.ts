import type { Finding } from "#checks/index.js";
import { grouped } from "#model/index.js";
import type { Block } from "../document/page.js";
import { folded, headed, list, many, paragraph, sentence, someOf, table, value } from "../document/words.js";
import type { StoredCause, StoredDiagnosis } from "../subjects/parse-diagnosis.js";
import type { Story } from "./story.js";

/** The rule behind each word. */
const SURE: Readonly<Record<StoredCause["sure"], string>> = {
  certain: "Certain",
  likely: "Likely, not proved",
  possible: "Possible: other causes fit too",
};

/** The likeliest cause with its rival and the command that decides, and the others in short. */
export function describeCause({ diagnosis, cause }: Story): readonly Block[] {
  if (diagnosis === null) return [];
  const missing = list(diagnosis.missing.map(sentence));
  if (cause === null)
    return [paragraph("The diagnosis names no cause."), ...headed("Missing to conclude", missing)];
  const { sure, summary, explains, rival, decide, hosts } = cause;
  const share =
    explains === undefined ? "" : ` It explains ${explains.symptoms} of ${many(explains.of, "symptom")}.`;
  const others = diagnosis.causes
    .slice(1)
    .map((each) => [each.sure, value(each.class), someOf(each.hosts), each.summary]);
  return [
    paragraph(summary),
    { kind: "aside", text: `${SURE[sure]}. Class of fault: ${value(cause.class)}.${share}` },
    ...headed("The rival explanation", [
      paragraph(rival.summary),
      paragraph(`Against it: ${rival.against ?? "nothing that was read."}`),
    ]),
    ...headed("The command that decides", [
      ...list(decide.command.split("\n"), "code"),
      paragraph(
        `If ${hosts.length === 0 ? "this is the cause" : `the cause is on ${someOf(hosts)}`}, it shows ${decide.shows}.`,
      ),
    ]),
    ...folded(
      `${many(others.length, "other cause")} that would fit`,
      table(["how sure", "class", "where", "what"], others),
    ),
    ...folded("What is missing to know more", missing),
  ];
}

/** The lines that speak for the likeliest cause. */
export function showEvidence(diagnosis: StoredDiagnosis | null): readonly Block[] {
  const rows = (diagnosis?.causes[0]?.evidence ?? []).map(({ host, text, file, line }) => [
    value(host),
    { verbatim: text },
    [file === "-" ? "" : value(file), line === 0 ? "" : `line ${line}`]
      .filter((part) => part !== "")
      .join(", "),
  ]);
  return table(["host", "what it shows", "source"], rows);
}

/** The way out that a diagnosis of a fleet has tried. */
export function showWayOut({ cause }: Story): readonly Block[] {
  const { summary, change = null, commands = [] } = cause?.wayOut ?? {};
  if (summary === undefined) return [];
  return [
    paragraph(sentence(summary)),
    ...table(
      ["host", "command"],
      commands.map(({ host, command }) => [value(host), { verbatim: command }]),
    ),
    ...folded("As a change file for `pointsman plan`", list(change?.trimEnd().split("\n") ?? [], "code")),
  ];
}

/** One row for each check that has something to say, errors first. */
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
  return table(["check", "finding", "way out"], rows);
}
