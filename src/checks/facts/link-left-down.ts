import type { CheckInput, Found } from "../findings/rule.js";

/** A finding about a link or an address that a host lacks, moved to the stanza that has it and that no boot brings up; else as it is. */
export function atLinkLeftDown(input: CheckInput, found: Found, lacking: string): Found {
  const configuration = found.host === null ? undefined : input.configurations.get(found.host);
  const cause = configuration?.issues.find(
    ({ code, about }) => code === "ifupdown/not-at-boot" && about?.includes(lacking),
  );
  if (cause === undefined) return found;
  return { ...found, source: cause.source, evidence: [cause.message], wayOut: cause.hint };
}
