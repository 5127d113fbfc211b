import { type Finding, nameOfFinding } from "#checks/index.js";
import { distinctBy, grouped } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { LostProbe } from "#plan/safety/index.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed } from "../preflight/checks/finding.js";

/** One failure for each name. Those with the same destination share their sentence, so that it is printed once. */
export function describeLostProbes(lost: readonly LostProbe[]): readonly PreflightFinding[] {
  return grouped(
    distinctBy(lost, ({ name }) => name),
    ({ to }) => to,
  ).flatMap((same) => {
    const [{ to, why }] = same;
    const senders = fewQuoted(same.map(({ from }) => from));
    const detail = `It would break traffic that works now: ${senders} to ${formatIp(to)}: ${why}.`;
    return same.map(({ name }) => failed(detail, "", name));
  });
}

/** One failure for each error, with the name that it has in a plan. */
export function describeNewErrors(errors: readonly Finding[]): readonly PreflightFinding[] {
  return grouped(errors, nameOfFinding).flatMap((same) =>
    same.map((error, index) => {
      const name = `${nameOfFinding(error)}${same.length === 1 ? "" : `:${index + 1}`}`;
      return failed(`After it, \`check\` would report: ${error.message}`, "", name);
    }),
  );
}
