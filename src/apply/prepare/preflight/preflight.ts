import type { PreflightCheck } from "#apply/engine/index.js";
import { cached, errorMessage, grouped, type HostId } from "#model/index.js";
import { quoted } from "#model/text/index.js";
import { isOfRenewals } from "../renewals/waivers.js";
import type {
  CheckContext,
  CheckedStep,
  PreflightContext,
  PreflightFinding,
  PreflightRule,
} from "./checks/check.js";
import { clockSkew } from "./checks/clock-skew.js";
import { failed, nameOf, notApplicable } from "./checks/finding.js";
import { say } from "./checks/messages.js";
import { CHECKS } from "./checks.js";
import { listUnusedWaivers, waive } from "./waivers.js";

/** Names of the checks that can be skipped, in the order of their results. */
export const PREFLIGHT_CHECKS: readonly string[] = CHECKS.flatMap(({ name, isSkippable }) =>
  isSkippable ? name : [],
);

const WORST_FIRST = ["failed", "warning", "skipped", "ok"] as const;

/**
 * Checks everything that a run requires before it changes anything. Returns one result for each check and outcome, in list order.
 * Changes nothing except installing the host program if it is missing. Never throws; a check that crashes has failed.
 */
export async function preflight(context: PreflightContext): Promise<readonly PreflightCheck[]> {
  const { accepted = [], acceptedByPlan = [] } = context;
  const shared = {
    ...context,
    accepted: [...accepted, ...acceptedByPlan, ...(context.fleet?.accept ?? [])],
    firstStatusOf: askedOnce(context.statusOf),
  };
  const isFix = context.program.fix !== undefined;
  const checks = CHECKS.filter(({ needsWorkingNetwork }) => !(isFix && needsWorkingNetwork));
  const results = await inspectAll(checks, shared);
  const ofRun = accepted.filter((name) => !acceptedByPlan.includes(name) && !isOfRenewals(name));
  return [...results, ...listUnusedWaivers(results, ofRun)];
}

/**
 * Probes that must fail take their whole timeout, so the checks that send probes run beside the others. They begin after the clocks have
 * been read, because a request that waits for its turn would hide a skew.
 */
async function inspectAll(
  checks: readonly PreflightRule[],
  context: CheckContext,
): Promise<readonly PreflightCheck[]> {
  const results = new Map<PreflightRule, readonly PreflightCheck[]>();
  const inTurn = async (some: readonly PreflightRule[]): Promise<void> => {
    for (const check of some) results.set(check, await inspect(check, context));
  };
  const alone = checks.indexOf(clockSkew) + 1;
  await inTurn(checks.slice(0, alone));
  await Promise.all(grouped(checks.slice(alone), ({ sendsProbes }) => sendsProbes).map(inTurn));
  return checks.flatMap((check) => results.get(check) ?? []);
}

function askedOnce(statusOf: PreflightContext["statusOf"]): PreflightContext["statusOf"] {
  const asked = new Map<HostId, ReturnType<typeof statusOf>>();
  return (host) => cached(asked, host, () => statusOf(host));
}

async function inspect(check: PreflightRule, context: CheckContext): Promise<readonly PreflightCheck[]> {
  const { name } = check;
  if (context.skipped.includes(name) && check.isSkippable)
    return [
      {
        name,
        outcome: "skipped",
        detail: `A pre-flight check was skipped with \`--skip-check ${name}\`.`,
        hint: "",
      },
    ];
  const findings = (await inspectSafely(check, context)).map((found) => waive(found, context.accepted ?? []));
  return WORST_FIRST.flatMap((outcome) => told(name, outcome, findings));
}

/** @accept `crashed-check:CHECK`: A pre-flight check has crashed, which is a bug. */
async function inspectSafely(
  check: PreflightRule,
  context: CheckContext,
): Promise<readonly PreflightFinding[]> {
  if (!listStepKinds(context).some((kind) => check.appliesTo.includes(kind)))
    return [notApplicable(say.onlyOthers(`has a ${check.appliesTo.join(" or ")} step`))];
  try {
    return await check.look(context);
  } catch (error) {
    return [
      failed(
        `The check crashed: ${errorMessage(error)}.`,
        "Report this as a bug.",
        nameOf("crashed-check", check.name),
      ),
    ];
  }
}

/** A run without phases still tests the fleet. */
function listStepKinds({ isRollback, program: { phases } }: PreflightContext): readonly CheckedStep[] {
  if (isRollback) return ["rollback"];
  return phases.length === 0 ? ["proved"] : phases.map(({ isGuarded }) => (isGuarded ? "guarded" : "proved"));
}

function told(
  name: string,
  outcome: PreflightCheck["outcome"],
  findings: readonly PreflightFinding[],
): readonly PreflightCheck[] {
  const own = findings.filter((finding) => finding.outcome === outcome);
  const [first] = own;
  if (first === undefined) return [];
  const details = grouped(own, ({ detail }) => detail).map((same) => {
    const hosts = same.flatMap(({ host }) => host ?? []);
    return hosts.length === 0 ? same[0].detail : `On ${quoted(hosts)}: ${same[0].detail}`;
  });
  const hint = [...new Set(own.flatMap((finding) => finding.hint || []))].join(" ");
  const waivers = [...new Set(own.flatMap(({ waiver }) => waiver ?? []))];
  // Names that cannot make the check pass would mislead.
  const isWaivable = waivers.length > 0 && own.every(({ waiver }) => waiver !== null);
  const more = { ...(first.reason && { reason: first.reason }), ...(isWaivable && { waivers }) };
  return [{ name, outcome, detail: details.join(" "), hint, ...more }];
}
