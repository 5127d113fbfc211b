import type { HostId } from "#model/index.js";
import type { CheckInput, Found } from "../findings/rule.js";

/** A finding about a link or an address that a host lacks, moved to the stanza that has it and that no boot brings up; else as it is. */
export function atLinkLeftDown(input: CheckInput, found: Found, lacking: string): Found {
  const cause = issuesOf(input, found.host).find(
    ({ code, about }) => code === "ifupdown/not-at-boot" && about?.includes(lacking),
  );
  if (cause === undefined) return found;
  return { ...found, source: cause.source, evidence: [cause.message], wayOut: cause.hint };
}

function issuesOf({ configurations }: CheckInput, host: HostId | null): CheckInput["issues"] {
  return host === null ? [] : (configurations.get(host)?.issues ?? []);
}
