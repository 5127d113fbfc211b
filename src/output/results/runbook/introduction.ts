import { plural } from "#model/text/index.js";
import { CAVEATS_ARE, caveatLines } from "../caveat-text.js";
import { downLines } from "../down-text.js";
import { describeStrategy } from "../guarantee-text.js";
import { escapeMarkdown, markdownItem } from "../markdown.js";
import { FINDINGS_ARE, findingLines, verdictLines, wordVerdict } from "../plan-headline.js";
import type { PlanView } from "../plan-view.js";
import { isRoot, renderDestination } from "./logins.js";

/** What a runbook guarantees, and how to follow it. */
export function introduction(plan: PlanView): string {
  const [headline, ...labelled] = verdictLines(wordVerdict(plan));
  const verdict = [
    escapeMarkdown(headline),
    ...[...labelled, ...downLines(plan.down)].flatMap((line) => ["", `> ${escapeMarkdown(line)}`]),
    "",
  ];
  if (plan.guarded !== undefined && plan.phases.length === 0)
    return [
      ...verdict,
      ...[...caveatLines(plan), ...findingLines(plan), `Plan digest: \`${plan.digest}\``].map(markdownItem),
      "",
      ...howToFollow(plan),
    ].join("\n");
  const states = plan.phases.map((phase) => phase.proof.states).join(" + ");
  const [caveats, findings] = [caveatLines(plan), findingLines(plan)];
  return [
    ...verdict,
    `Strategy \`${plan.strategy ?? "none"}\`: ${describeStrategy(plan)}`,
    ...(caveats.length > 0 ? ["", `${CAVEATS_ARE}:`, ""] : []),
    ...caveats.map(markdownItem),
    ...(findings.length > 0 ? ["", `${FINDINGS_ARE}:`, ""] : []),
    ...findings.map(markdownItem),
    "",
    escapeMarkdown(
      `${plan.guarded === undefined ? "Proved" : "Steps 1 to 8 are proved"} for every intermediate state (${states} states in ${plural(plan.phases.length, "phase")}). Plan digest: \`${plan.digest}\`.`,
    ),
    ...(plan.assumptions.length > 0 ? ["", "The proof assumes:", ""] : []),
    ...plan.assumptions.map(markdownItem),
    "",
    ...howToFollow(plan),
  ].join("\n");
}

function howToFollow(plan: PlanView): readonly string[] {
  const { operator = null } = plan;
  const user = plan.hosts.find((host) => !isRoot(host));
  return [
    `**How to use this runbook.** Paste the code blocks, one at a time and in order, into a shell ${operator === null ? "with `ssh` access to the hosts" : escapeMarkdown(`on \`${operator}\``)}. If a command fails, or prints FAILED or a line that starts with \`why\`, stop and go to *Rollback procedure*. Only \`why already armed\` is harmless.`,
    "",
    "To see a host's state and the seconds left on its timer, run its `pointsman-host` with `status`. For more time, paste its `arm` line again with `extend` in place of `arm`. A host is `armed` once its timer runs, `switched` once it has the change, and `reverted` after a rollback, also by the timer.",
    "",
    'The commands use your default SSH config. If you gave Pointsman `--ssh-config FILE`, first define `ssh() { command ssh -F FILE "$@"; }` in that shell.',
    ...(user === undefined
      ? []
      : [
          escapeMarkdown(
            `If \`sudo\` asks for a password, log in first (\`ssh ${renderDestination(user)}\`, then \`sudo -i\`). Then run each command there without \`ssh\` and its quotes.`,
          ),
        ]),
  ];
}
