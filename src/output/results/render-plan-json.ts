import type { Finding } from "#checks/index.js";
import { isIPv6 } from "#model/ip/index.js";
import type { Counterexample } from "#plan/proof/index.js";
import type { CheckedChange } from "#plan/review/index.js";
import { formatFlow } from "#simulate/dataplane/index.js";
import { publicFinding } from "./check-result.js";
import type { NoPlanView } from "./plan-view.js";
import { hopJson } from "./render-flow-json.js";
import { renderJson } from "./render-json.js";

/** Why there is no plan, and what else the checks say, as one JSON document. */
export function renderNoPlanJson(none: NoPlanView, checked: CheckedChange): string {
  const tried = none.tried.map((each) => ({
    ...each,
    ...byFamily("witnesses", each.witnesses, ({ flow }) => isIPv6(flow.to), counterexampleJson),
  }));
  const told = new Set(none.findings.map(({ message }) => message));
  const brought = new Set(checked.newFindings);
  const otherFindings = checked.findings
    .filter(({ message }) => !told.has(message))
    .map((each) => ({ ...findingJson(each), isNew: brought.has(each) }));
  const findings = none.findings.map(findingJson);
  const flows = byFamily(
    "flows",
    none.flows,
    ({ to, guest }) => guest === undefined && to.includes(":"),
    ({ outsideLoss: _, waiver: __, ...flow }) => flow,
  );
  const measured = checked.measured.map(findingJson);
  return renderJson({ ...none, findings, ...flows, tried, otherFindings, measured });
}

/** Programs expect IPv4 under `key`, so IPv6 gets a key of its own if there is any. */
function byFamily<T>(
  key: string,
  all: readonly T[],
  isIpv6: (each: T) => boolean,
  encode: (each: T) => object,
): object {
  const ofIpv6 = all.filter(isIpv6).map(encode);
  return {
    [key]: all.filter((each) => !isIpv6(each)).map(encode),
    ...(ofIpv6.length > 0 && { [`${key}Ipv6`]: ofIpv6 }),
  };
}

/** Untested advice is not printed. */
function findingJson(full: Finding): object {
  const finding = publicFinding(full);
  const { source } = finding;
  if (source === null) return finding;
  const path = source.file.replace(/ \(edited\)$/, "");
  return { ...finding, source: { ...source, path, isEdited: path !== source.file } };
}

/** A counterexample with its addresses as text. */
export function counterexampleJson(counterexample: Counterexample): object {
  const { stages, flow, verdict, path, back, hops } = counterexample;
  return { stages, flow: formatFlow(flow), verdict, path, back, hops: hops.map(hopJson) };
}
