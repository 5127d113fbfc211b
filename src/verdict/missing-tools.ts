import { type Host, type HostId, holdsIp, type Snapshot } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { few } from "#model/text/index.js";
import type { BrokenFlow } from "#plan/planner/index.js";

/** A program without which `collect` could not read the firewalls of some hosts. */
export interface MissingTool {
  readonly tool: string;
  /** Its name in Debian, Red Hat and nixpkgs. */
  readonly packageName: string;
  readonly hosts: readonly HostId[];
}

const TOOLS = [
  { tool: "nft", packageName: "nftables", isMissingOn: lacksRules },
  { tool: "ipset", packageName: "ipset", isMissingOn: lacksSets },
];

/** The tools that are missing at an end of these unknown flows. Each comes with all hosts that lack it, so that one visit is enough. */
export function findMissingTools({ hosts }: Snapshot, flows: readonly BrokenFlow[]): readonly MissingTool[] {
  const senders = new Set(flows.map(({ from }) => from));
  const targets = [...new Set(flows.map(({ to }) => to))].flatMap((to) => parseIp(to) ?? []);
  const isEnd = (host: Host): boolean => senders.has(host.id) || targets.some((ip) => holdsIp(host, ip));
  return TOOLS.flatMap(({ isMissingOn, ...names }) => {
    const lacking = [...hosts.values()].filter(isMissingOn);
    return lacking.some(isEnd) ? { ...names, hosts: lacking.map(({ id }) => id) } : [];
  });
}

/** The sentence that says what to install. */
export function describeMissingTool({ tool, packageName, hosts }: MissingTool): string {
  return `To read the firewall of ${few(hosts)}, \`collect\` needs root and the program \`${tool}\` there (package \`${packageName}\`).`;
}

function lacksRules({ filter }: Host): boolean {
  return filter?.issue.code === "iproute2/packet-filter-not-read";
}

function lacksSets({ firewall }: Host): boolean {
  if (firewall === undefined || firewall.files.has("ipset.txt")) return false;
  return [...firewall.files.values()].some((rules) => rules.includes("--match-set"));
}
