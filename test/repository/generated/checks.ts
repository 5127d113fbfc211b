import { RULES } from "#checks/index.js";
import { listEntries } from "./tagged-entries.js";

const HEAD = `# Checks

[\`pointsman check\`](inspect.md#check) runs all the checks on this page. To read about one in the terminal, pass its name
to \`pointsman docs\`, as in \`pointsman docs duplicate-address\`. Each finding has a severity:

- \`error\`: traffic is broken or will break at the next boot, or a host has drifted. \`plan\` refuses a change that adds
  errors.
- \`warning\`: a risk.
- \`note\`: information, including input that is not modelled.

In fleets of up to 64 hosts, Pointsman tests its fixes for prefix lengths, differing MTUs, proxy ARP and virtual IPs
with \`check\` and \`plan\`, and prints the first that passes. Other fixes are untested suggestions.

Most checks of addresses, routes, neighbours and paths also cover IPv6, on hosts whose IPv6 was read. A link-local
gateway such as \`fe80::1\` is not reported just because no known host has that address.
`;

/** A section for each rule, with its title and its `@check`. */
export function renderChecks(): string {
  const titles = new Map(RULES.map(({ name, title }) => [name, title]));
  const sections = listEntries("check").map(
    ({ name, text }) => `## ${name}\n\n**${titles.get(name)}.**\n\n${text}\n`,
  );
  return [HEAD, ...sections].join("\n");
}
