import { grouped } from "#model/index.js";
import { few, fewQuoted, plural } from "#model/text/index.js";
import type { DownHost } from "#plan/file/index.js";

/** How the hosts that are down will fare when they return. */
export function downLines(down: readonly DownHost[] = []): readonly string[] {
  const alike = grouped(down, ({ host, onReturn: { result, findings }, guardedFiles }) =>
    result === "broken" || findings.length > 0 || guardedFiles !== undefined ? `host ${host}` : result,
  );
  const behind = down.flatMap(({ host, isLeftOut }) => (isLeftOut ? host : []));
  return [
    ...alike.map((same) =>
      describeReturn(
        same.map(({ host }) => host),
        same[0],
      ),
    ),
    ...(behind.length === 0
      ? []
      : [`To update ${fewQuoted(behind)} then, run \`pointsman collect\` and plan the same change again.`]),
  ];
}

function describeReturn(hosts: readonly string[], { onReturn, guardedFiles }: DownHost): string {
  const isOne = hosts.length === 1;
  const when = `When ${fewQuoted(hosts)} ${isOne ? "returns" : "return"} with the old config`;
  const found = describeHarm(onReturn);
  switch (onReturn.result) {
    case "works":
      return `${when}, the traffic that worked before this change will work again.${found}`;
    case "unknown":
      if (guardedFiles !== undefined)
        return `${when}, the effect is unknown: the changes to ${fewQuoted(guardedFiles)} are not modelled.${found}`;
      return `${when}, the effect is unknown: the config has DHCP or other settings that only a running host shows.${found}`;
    case "broken":
      return `${when}, this change will cause problems.${found}`;
  }
}

function describeHarm({ lost, findings }: DownHost["onReturn"]): string {
  const flows = lost.map(({ from, to }) => `\`${from}\` to ${to}`);
  const first = findings.find(({ severity }) => severity === "error") ?? findings[0];
  const more = findings.length > 1 ? ` (${plural(findings.length - 1, "more finding")} in the JSON.)` : "";
  return [
    flows.length === 0 ? "" : ` Lost traffic: ${few(flows)}.`,
    first === undefined ? "" : ` New ${first.severity} (${first.rule}): ${first.message}${more}`,
  ].join("");
}
