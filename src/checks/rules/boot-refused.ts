import {
  type BootRefusal,
  hostOf,
  isGatewayNotOnlink,
  isSecondDefault,
  refusalsOf,
} from "../facts/refusals.js";
import {
  type CheckInput,
  defineRule,
  type FindingSeverity,
  type Found,
  foundOfIssue,
} from "../findings/rule.js";

/** Refusals after which the wanted thing is there all the same. */
const ALREADY_THERE: ReadonlySet<string> = new Set(["address-exists", "link-exists", "rule-exists"]);

/** Kernel operations of the configuration that a boot does not get through. */
export const bootRefused = defineRule({
  name: "boot-refused",
  title: "The kernel refuses a part of the configuration",
  explanation:
    "A boot carries out the configuration as single kernel operations. What the kernel refuses is missing afterwards, and some platforms leave out the rest of the same script as well. Gateways that are not on-link and second default routes have rules of their own.",
  check: (input) =>
    refusalsOf(input)
      .filter(
        (refusal) =>
          refusal.issue.severity !== "unmodelled" &&
          !isGatewayNotOnlink(refusal) &&
          !isSecondDefault(refusal),
      )
      .map((refusal) => describe(input, refusal)),
});

function describe(input: CheckInput, refusal: BootRefusal): Found {
  const { issue, at } = refusal;
  const found = foundOfIssue(issue, severityOf(refusal), at?.host.id ?? hostOf(input, issue));
  if (at === null) return found;
  const { unit, onRefusal } = at.step;
  const rest =
    onRefusal === "stop-unit"
      ? `the rest of \`${unit}\` is left out as well`
      : `the boot goes on with the rest of \`${unit}\``;
  return { ...found, evidence: [...found.evidence, rest] };
}

function severityOf({ kind, issue }: BootRefusal): FindingSeverity {
  return issue.severity === "warning" || ALREADY_THERE.has(kind) ? "warning" : "error";
}
