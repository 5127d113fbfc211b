import type { HostConfiguration, Issue, LinkName } from "#model/index.js";

/** The first profile, stanza or section that the boot leaves out; with `link`, the first that is for that link. */
export function findLeftDown({ issues }: HostConfiguration, link?: LinkName | null): Issue | undefined {
  return issues.find(
    ({ code, about }) =>
      code.endsWith("/not-at-boot") && (link === undefined || about?.some((name) => name === link)),
  );
}
