import {
  AGENT_LABEL_KEYS,
  anyPattern,
  FLANNEL_IPV6_TUNNEL,
  firewallPattern,
  linkGlobs,
  linkPattern,
  PLANNED_POD_LINKS,
  SOFTWARE,
  type Software,
} from "#model/software/index.js";
import { singleQuote } from "#model/text/index.js";

/** A script of host/ with what it uses of the definitions below. They follow its opening comment, so that `#!` stays first. */
export function withDefinitions(script: string): string {
  const used = listDefinitions().filter(({ name }) => new RegExp(`\\b${name}\\b`).test(script));
  const comment = /^(?:#.*\n)*/.exec(script)?.[0] ?? "";
  return comment + used.map(({ text }) => `${text}\n`).join("") + script.slice(comment.length);
}

interface Definition {
  readonly name: string;
  readonly text: string;
}

/**
 * Records on hosts lack the policy rules and neighbours of these interfaces, and a newer program must find the same facts as the one
 * that wrote the record. So this does not grow with `untracked`, and an operator's rule for any other interface is rolled back.
 */
const UNRECORDED_LINKS = "^(cni|flannel|veth|docker|cali|kube-)|^lo$";

function listDefinitions(): readonly Definition[] {
  const podTables = SOFTWARE.flatMap(({ firewall }) => (firewall?.hasOnlyPodRules && firewall.tables) || []);
  const labelFields = AGENT_LABEL_KEYS.map((key) => `.metadata.labels.${key.replaceAll(".", "\\.")}`);
  return [
    predicate("is_cni", [...linkGlobs("untracked"), "lo"]),
    predicate("is_ipv6_tunnel", [FLANNEL_IPV6_TUNNEL]),
    variable("OTHERS_LINKS", linkPattern("untracked", "trackedIfNamed")),
    variable("NUMEROUS_LINKS", linkPattern("numerous")),
    variable("GUEST_PORTS", linkPattern("guestPorts")),
    variable("UNRECORDED_LINKS", UNRECORDED_LINKS),
    variable("PLANNED_POD_LINKS", PLANNED_POD_LINKS),
    variable("RETURN_CHAIN_OWNER", SOFTWARE.flatMap(renderChainOwner).join("\n")),
    variable("OPERATOR_CHAINS", firewallPattern("operatorChains")),
    variable("LASTING_CHAINS", firewallPattern("lastingChains")),
    variable("OTHERS_TABLES", firewallPattern("tables")),
    variable("POD_TABLES", anyPattern(podTables)),
    variable("OTHERS_COMMENTS", firewallPattern("comments")),
    variable("AGENT_LABELS", labelFields.join(" ")),
  ];
}

/** A function, because `case` takes no alternatives from a variable, and grep would cost a process for each word. */
function predicate(name: string, globs: readonly string[]): Definition {
  return { name, text: `${name}() { case $1 in ${globs.join(" | ")}) ;; *) return 1 ;; esac; }` };
}

function variable(name: string, value: string): Definition {
  return { name, text: `${name}=${singleQuote(value)}` };
}

/** A statement of awk. A pattern in a variable would be compiled again for each of thousands of rules. */
function renderChainOwner({ name, firewall }: Software): readonly string[] {
  const chains = [...(firewall?.chains ?? []), ...(firewall?.compiledChains ?? [])];
  return chains.length === 0 ? [] : [`if (name ~ /^${anyPattern(chains)}/) return "${name}";`];
}
