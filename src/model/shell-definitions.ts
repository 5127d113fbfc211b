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
import { shellQuote, singleQuote } from "#model/text/index.js";
import { DISTRIBUTIONS, KNOWN_DISTRIBUTIONS, servicesOf } from "./distribution.js";
import { CHECKING_TOOLS, NETWORK_TOOLS, PRIVATE_FILES, TOOL_FACTS } from "./format-facts.js";
import { memoized } from "./memoized.js";
import { LIST_RENAMED_UNITS } from "./node-unit.js";

/** A script of host/ with what it uses of the definitions below. They follow its opening comment, so that `#!` stays first. */
export const withDefinitions = memoized((script: string): string => {
  const used = [...defineSoftware(), ...defineDistributions(), ...defineFormats()].filter(({ name }) =>
    new RegExp(`\\b${name}\\b`).test(script),
  );
  const comment = /^(?:#.*\n)*/.exec(script)?.[0] ?? "";
  return comment + used.map(({ text }) => `${text}\n`).join("") + script.slice(comment.length);
});

interface Definition {
  readonly name: string;
  readonly text: string;
}

/**
 * Records on hosts lack the policy rules and neighbours of these interfaces, and a newer program must find the same facts as the one
 * that wrote the record. So this does not grow with `untracked`, and an operator's rule for any other interface is rolled back.
 */
const UNRECORDED_LINKS = "^(cni|flannel|veth|docker|cali|kube-)|^lo$";

function defineSoftware(): readonly Definition[] {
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
    variable("NOTE_SIGNERS", SOFTWARE.flatMap(renderSigner).join("\n")),
    variable("OPERATOR_CHAINS", firewallPattern("operatorChains")),
    variable("LASTING_CHAINS", firewallPattern("lastingChains")),
    variable("OTHERS_TABLES", firewallPattern("tables")),
    variable("POD_TABLES", anyPattern(podTables)),
    variable("OTHERS_COMMENTS", firewallPattern("comments")),
    variable("IPSET_BRINGERS", firewallPattern("ipsetBringers")),
    variable("AGENT_LABELS", labelFields.join(" ")),
  ];
}

function defineDistributions(): readonly Definition[] {
  const services = KNOWN_DISTRIBUTIONS.flatMap(servicesOf);
  const cases = KNOWN_DISTRIBUTIONS.map(renderDistribution).join("");
  return [
    {
      name: "find_distribution",
      text: `find_distribution() {\n  case $1 in\n${cases}    *) return 1 ;;\n  esac\n}`,
    },
    variable("NODE_UNITS", services.join(", ")),
    variable("NODE_UNIT_FILES", services.map((name) => `${name}.service`).join(" ")),
    { name: "list_renamed_units", text: `list_renamed_units() (set +f && ${LIST_RENAMED_UNITS})` },
    variable("K3S_BIN", DISTRIBUTIONS.k3s.binDir ?? ""),
  ];
}

/** A branch of `find_distribution UNIT`, which sets these variables. */
function renderDistribution(name: (typeof KNOWN_DISTRIBUTIONS)[number]): string {
  const { program, configDir, dataDir, binDir, kubeconfig, etcdTls } = DISTRIBUTIONS[name];
  const assignments = Object.entries({
    env_prefix: program?.toUpperCase() ?? "",
    config_dir: configDir,
    data_dir: dataDir,
    bin_dir: binDir ?? "",
    kubeconfig,
    etcd_tls: etcdTls.folder,
    etcd_authority: etcdTls.authority,
    etcd_client: etcdTls.client,
  }).map(([key, value]) => `${key}=${shellQuote(value)}`);
  const units = name === "k3s" ? ["k3s", "k3s-*"] : servicesOf(name);
  return `    ${units.join(" | ")}) ${assignments.join(" ")} ;;\n`;
}

function defineFormats(): readonly Definition[] {
  const withDaemons = NETWORK_TOOLS.filter((tool) => TOOL_FACTS[tool].daemons.length > 0);
  const deleting = NETWORK_TOOLS.filter((tool) => TOOL_FACTS[tool].deletesForeignRoutes);
  return [
    predicate("is_private_file", PRIVATE_FILES),
    predicate("is_network_tool", NETWORK_TOOLS),
    predicate("is_checking_tool", CHECKING_TOOLS),
    predicate("deletes_foreign_routes", deleting),
    variable("NETWORK_TOOLS", NETWORK_TOOLS.join("|")),
    {
      name: "uses_daemon",
      text: `uses_daemon() { ${withDaemons.map((tool) => `uses ${tool}`).join(" || ")}; }`,
    },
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

/** A statement of awk. As in `ownerOfRoute`, a protocol marks a pod network's routes only on a host that has its interface. */
function renderSigner({ routing, podNetwork }: Software): readonly string[] {
  const [protocol, links] = [routing?.protocol, podNetwork?.detectedBy];
  return protocol && links ? [`if (link ~ /${links.source}/) signs["${protocol}"];`] : [];
}
