import { caveatLines, listPersonSteps, renderPlanVerdict, viewPlan } from "#output/results/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { replayPlan } from "#plan/file/index.js";
import type { Answer } from "../document/page.js";
import { many, someOf } from "../document/words.js";
import { badFlows, fails, fateOf } from "../flows/flow-set.js";
import { warnOfCheckout } from "./files.js";
import { listEffects } from "./plan-effects.js";
import type { Story } from "./story.js";

/** What a plan changes, and what is proved of it. */
export function ofPlan(read: ReadPlan, story: Story): readonly Answer[] {
  const { plan } = read;
  const [caveats, byHand] = [caveatLines(plan), listPersonSteps(viewPlan(plan, replayPlan(read)))];
  const size = `${many(plan.phases.length, "phase")} on ${someOf(story.changing)}.`;
  const cure = judgeCure(read, story);
  const change = [
    ...tellEffects(read),
    ...(plan.phases.length === 0 ? [] : [size]),
    ...tellWholeFiles(read),
    ...(cure === null ? [] : [cure.text]),
  ];
  const warnings = [...warnOfCheckout(story), ...tellFindings(read)];
  const proof = [
    ...renderPlanVerdict(plan).split("\n"),
    ...warnings,
    ...caveats.slice(0, 2).map((line) => `Not covered: ${line}`),
    ...(caveats.length > 2 ? [`${many(caveats.length - 2, "more point")} below.`] : []),
    ...(byHand.length === 0 ? [] : [`A person has ${many(byHand.length, "step")} to do.`]),
  ];
  const isClear = caveats.length + warnings.length === 0 && plan.gaps === undefined;
  return [
    { label: "What changes", tone: "plain", lines: change },
    { label: "What is proved", tone: isClear ? "good" : "open", lines: proof },
  ];
}

/** Whether the plan expects the flows that fail to work after it. It says so only of flows that fail in its own start. */
export function judgeCure(
  { plan }: ReadPlan,
  { trouble }: Story,
): { readonly isCured: boolean; readonly text: string } | null {
  const failing = new Set(
    (trouble === null ? [] : badFlows(trouble)).map(({ from, address }) => `${from} ${address}`),
  );
  const isFailing = ({ from, to }: { readonly from: string; readonly to: string }): boolean =>
    failing.has(`${from} ${to}`);
  const [first, last] = [plan.phases[0], plan.phases.at(-1)].map(
    (phase) => phase?.expected.filter(isFailing) ?? [],
  );
  if (first === undefined || last === undefined || last.length === 0) return null;
  const left = last.filter(({ after }) => fails(fateOf(after))).length;
  if (left > 0) return { isCured: false, text: "That alone does not end the failure." };
  const isSeen =
    first.every(({ during }) => fails(fateOf(during))) &&
    last.every(({ after }) => fateOf(after) === "delivered");
  if (isSeen && last.length === failing.size)
    return { isCured: true, text: "It expects the flows that fail to work after it." };
  return {
    isCured: false,
    text: "It is not shown that this ends the failure.",
  };
}

/** What the plan changes for good, in a sentence or two. */
export function tellEffects(read: ReadPlan): readonly string[] {
  const effects = listEffects(read);
  const hosts = [...new Set(effects.flatMap((effect) => effect.hosts))];
  const [first, ...rest] = effects
    .slice(0, 4)
    .map(({ text, hosts: some }) =>
      some.length === hosts.length ? text : `${text} (${many(some.length, "host")})`,
    );
  if (first === undefined) return tellOtherHosts(read) ?? ["The plan changes nothing for good on any host."];
  const more = effects.length > rest.length + 1 ? `; and ${effects.length - rest.length - 1} more` : "";
  return [
    `The plan changes ${hosts.length <= 2 ? someOf(hosts) : many(hosts.length, "host")}: ${first}.`,
    ...(rest.length === 0 ? [] : [`Also in the plan: ${rest.join("; ")}${more}.`]),
  ];
}

/** The first sentence of each such caveat names the hosts. */
function tellOtherHosts({ plan: { caveats = [] } }: ReadPlan): readonly string[] | null {
  const told = caveats.flatMap(({ kind, message }) =>
    kind === "hosts" ? message.replace(/\. .*/, ".") : [],
  );
  return told.length === 0 ? null : [`Hosts come or go; the others stay as they are. ${told.join(" ")}`];
}

/** A sentence to follow the verdict; empty where the proof leaves nothing out. */
export function countCaveats({ plan }: ReadPlan): string {
  const { length } = caveatLines(plan);
  return length === 0 ? "" : ` The proof leaves out ${many(length, "point")}, listed below.`;
}

function tellFindings({ plan: { findings = [] } }: ReadPlan): readonly string[] {
  const count = many(findings.length, "finding");
  return findings
    .slice(0, 1)
    .map(
      ({ message }) => `The change brings ${count}${findings.length === 1 ? "" : ", the first"}: ${message}`,
    );
}

function tellWholeFiles({ plan: { files, result } }: ReadPlan): readonly string[] {
  if (files.length === 0) return [];
  if (result !== "proved")
    return [
      `It writes no file. What differs in ${many(files.length, "file")}, such as name servers, is not judged.`,
    ];
  return [
    `It replaces ${many(files.length, "file")} whole, and only the network in ${files.length === 1 ? "it" : "them"} is judged: the diffs show the rest, such as name servers.`,
  ];
}
