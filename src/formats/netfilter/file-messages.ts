import type { Issue, RuleCommand, Source } from "#model/index.js";

const COLLECT = "Run `pointsman collect` to read the active rules from the host.";

function blinding(code: string, source: Source, message: string, hint = COLLECT): Issue {
  return {
    code: `netfilter/${code}`,
    severity: "unmodelled",
    concerns: "packet-filter",
    source,
    message: `${message}. The effect of this host's firewall is unknown.`,
    hint,
  };
}

/** Messages about rules in configuration files. */
export const sayOfRules = {
  unread: (source: Source, expected: string, found: string): Issue => ({
    ...blinding("unread", source, `Expected ${expected}, found \`${found.trim().slice(0, 120)}\``),
    about: [found],
  }),
  ofIpv6: (source: Source, what: string): Issue => ({
    ...blinding("unread", source, `For IPv6, \`${what}\` is not modelled`),
    about: [what],
  }),
  cutOff: (source: Source, expected: string): Issue =>
    blinding(
      "cut-off",
      source,
      `Expected ${expected}, found the end of the input`,
      "Check whether the file is truncated.",
    ),
  savedWrongly: (source: Source, program: string, found: string): Issue =>
    blinding(
      "saved-wrongly",
      source,
      `\`${program}\` rejects this file, because it contains ${found}`,
      "Save the file as UTF-8 with Unix line endings and no byte-order mark, for example with `dos2unix`.",
    ),
  missingFile: (source: Source, path: string): Issue =>
    blinding(
      "missing-file",
      source,
      `\`${path}\` is not in the config directory`,
      "Copy the file to the config directory, at the same relative path as on the host.",
    ),
  refused: ({ source, name, table }: RuleCommand, why: string): Issue =>
    blinding(
      "refused",
      source,
      `The command for \`${name}\` in \`${table}\` fails at boot and aborts its script, because ${why}`,
      "Fix the command, or append `|| true`.",
    ),
  ofGuest: (source: Source, path: string): Issue =>
    blinding(
      "guest-file",
      source,
      `\`${path}\` contains a guest's rules, not the hypervisor's`,
      "List that file under the guest in the fleet file.",
    ),
} as const;
