import { formatPrefix } from "#model/ip/index.js";
import {
  type BootRefusal,
  hostOf,
  isGatewayNotOnlink,
  isSecondDefault,
  refusalsOf,
  refusedRoute,
} from "../facts/refusals.js";
import {
  type CheckInput,
  defineRule,
  type FindingSeverity,
  type Found,
  foundOfIssue,
} from "../findings/rule.js";

/** Refusals after which the desired item exists anyway. */
const ALREADY_THERE: ReadonlySet<string> = new Set(["address-exists", "link-exists", "rule-exists"]);

/**
 * @check The kernel will reject a setting at boot, and some platforms then skip the rest of their network setup. It is
 * only a warning if the reason is that the address, interface or rule already exists. See also
 * [`next-hop-not-onlink`](#next-hop-not-onlink) and [`two-default-routes`](#two-default-routes). A change that adds a
 * route to the skipped part is refused, because the route would never be set.
 *
 * **Fix:** Correct the value or the order at the reported line.
 */
export const bootRefused = defineRule({
  name: "boot-refused",
  title: "The kernel rejects a setting at boot",
  explanation:
    "A setting that the kernel rejects is missing after boot, and some platforms skip the rest of the script too. Gateways that are not on-link and duplicate default routes have their own checks.",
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
      ? `the rest of \`${unit}\` is skipped too`
      : `the rest of \`${unit}\` still runs`;
  // The message of a skipped route has a line number, which an edit may shift.
  const skipped = refusal.kind === "skipped-step" ? refusedRoute(refusal) : null;
  const parts = skipped && { parts: [`${at.host.id} ${formatPrefix(skipped.destination)}`] };
  return { ...found, ...parts, evidence: [...found.evidence, rest] };
}

function severityOf({ kind, issue }: BootRefusal): FindingSeverity {
  return issue.severity === "warning" || ALREADY_THERE.has(kind) ? "warning" : "error";
}
