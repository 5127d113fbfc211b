import {
  addTo,
  bareOperation,
  formatSource,
  type Host,
  type HostId,
  type Issue,
  isOwnDoubt,
  ruleText,
} from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { hostOf } from "../facts/refusals.js";
import { type CheckInput, defineRule, type Found, foundOfIssue } from "../findings/rule.js";

/**
 * @check Pointsman [cannot simulate](limits.md) part of the input, such as a tunnel or a missing snapshot file. Results
 * that depend on it are `unknown`.
 *
 * **Fix:** Collect the missing file, or test the affected traffic yourself.
 */
export const unmodelled = defineRule({
  name: "unmodelled",
  families: FAMILIES,
  title: "Some input is not modelled",
  explanation:
    "Pointsman read this input but cannot simulate it. Every result that depends on it is reported as `unknown`.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const found = new Map<string, Found>();
  const users = new Map<string, HostId[]>();
  const add = (issue: Issue, host: HostId | null): void => {
    const place = issue.source === null ? "" : formatSource(issue.source);
    const key = `${issue.code} ${issue.unread ?? place} ${issue.message}`;
    if (namesAllHosts(issue) && host !== null) addTo(users, key, host);
    if (!found.has(key) || (issue.source === null && host !== null))
      found.set(issue.source === null ? `${key} ${host ?? ""}` : key, {
        ...foundOfIssue(issue, "note", host),
        ...(issue.source && { cause: key }),
      });
  };
  for (const host of input.snapshot.hosts.values()) {
    for (const issue of [...host.unmodelled, ...describeRules(input, host)]) add(issue, host.id);
  }
  for (const issue of input.issues) {
    if (issue.notRead?.input === "pools") continue;
    if (issue.severity === "unmodelled" && !isOfHost(input, issue)) add(issue, hostOf(input, issue));
  }
  return [...found].map(([key, each]) => {
    const others = [...new Set(users.get(key))].filter((host) => host !== each.host);
    return others.length === 0
      ? each
      : { ...each, message: `${each.message} This also affects ${fewQuoted(others)}.` };
  });
}

/** The host's policy rules that are not modelled, without those on a line that its reader has already reported. */
function describeRules({ configurations }: CheckInput, host: Host): readonly Issue[] {
  const rules = host.rules.filter(({ action }) => action.kind === "unmodelled");
  if (rules.length === 0) return [];
  const { steps = [], issues = [] } = configurations.get(host.id) ?? {};
  const sources = new Map(
    steps.flatMap(({ operation, source }) => {
      const step = bareOperation(operation);
      return step.kind === "rule-add" ? [[step.rule.action, source]] : [];
    }),
  );
  const reported = new Set(issues.map(({ source }) => source && `${source.file}:${source.line}`));
  return rules.flatMap((rule): readonly Issue[] => {
    const source = sources.get(rule.action) ?? null;
    if (source !== null && reported.has(`${source.file}:${source.line}`)) return [];
    const message = `The policy rule \`${ruleText(rule)}\` is not modelled. Results for traffic that may match it are unknown.`;
    const hint = "Run `pointsman verify` to measure that traffic.";
    return [{ code: "rule/not-modelled", severity: "unmodelled", source, message, hint }];
  });
}

function namesAllHosts(issue: Issue): boolean {
  return issue.unread !== undefined || (isOwnDoubt(issue) && issue.source !== null);
}

function isOfHost(input: CheckInput, issue: Issue): boolean {
  return [...input.snapshot.hosts.values()].some((host) => host.unmodelled.includes(issue));
}
