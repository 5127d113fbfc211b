import type { FaultDescription, FaultTable } from "#monitor/diagnose/index.js";
import { CLUSTER_FAULTS, faultIn, LINK_FAULTS, ROUTE_FAULTS, RULES } from "#monitor/diagnose/index.js";
import { readPage } from "../markdown.js";
import { shippedFiles } from "../sources.js";
import { wrap } from "./tagged-entries.js";

const HEAD = `# Faults

[\`pointsman diagnose\`](diagnose.md) can report the faults on this page. Those marked (fleet) are found only on live
hosts or in a snapshot, and those marked (paste) only in [pasted output](diagnose.md#pasted-output). "Check" is the name
under which [\`pointsman check\`](checks.md) reports the same fault, or the risk of it. In JSON, a fault's name is
\`class\`, its description is \`title\`, and its checks are \`checks\`.

\`dropped-by-host\` gives the simulator's place and reason for a loss that fits no other fault. After
\`etcd-quorum-lost-renumber\`, [restore the quorum](lost-quorum.md).
`;

const PARTS: Readonly<Record<string, FaultTable>> = {
  "Addresses, ARP and interfaces": LINK_FAULTS,
  Routing: ROUTE_FAULTS,
  "Clusters and firewalls": CLUSTER_FAULTS,
};

/** A section for each class of the catalogue. */
export function renderFaults(): string {
  // A hypothesis may give one of several classes, so there is no list of those that fleets can have.
  const ofFleets = shippedFiles()
    .filter((path) => path.startsWith("src/monitor/diagnose/hypotheses/"))
    .map(readPage)
    .join("\n");
  const sections = Object.entries(PARTS).flatMap(([title, faults]) => [
    `## ${title}\n`,
    ...Object.entries(faults).map(([name, entry]) =>
      renderFault(name, faultIn(entry), ofFleets.includes(`"${name}"`)),
    ),
  ]);
  return [HEAD, ...sections].join("\n");
}

function renderFault(name: string, { title, checks = [] }: FaultDescription, isOfFleets: boolean): string {
  const isOfPastes = RULES.some(([fault]) => fault === name);
  const only = isOfFleets && isOfPastes ? "" : ` (${isOfPastes ? "paste" : "fleet"})`;
  const links = checks.map((check) => `[\`${check}\`](checks.md#${check})`);
  return `### ${name}\n\n${wrap(`${title}${only}.${links.length === 0 ? "" : ` Check: ${links.join(", ")}.`}`)}\n`;
}
