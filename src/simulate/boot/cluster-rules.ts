import {
  combine,
  ESTABLISHED,
  openChain,
  type RuleDraft,
  UNREAD_LABEL,
  unreadTest,
} from "#formats/netfilter/index.js";
import type { Cluster, Host, RuleCommand } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";

/**
 * What a cluster's software adds to the rules of a member, though no file shows it. flannel accepts and masquerades behind the host's rules;
 * whoever enforces network policies may accept the packets of pods before them.
 */
export function deriveClusterRules({ podCidr, source }: Cluster, host: Host): readonly RuleCommand[] {
  const draft: RuleDraft = {
    rules: [{ verb: "see-bridged", table: "filter", name: "", text: "", source }],
    issues: [],
  };
  const pods = formatPrefix(podCidr);
  const add = (
    verb: "append" | "insert",
    [table, hook, name]: readonly [string, string, string],
    rules: readonly string[],
  ): void => {
    openChain(draft, table, name, source).add(source, ...rules);
    draft.rules.push({ verb, table, name: hook, text: `-j ${name}`, source });
  };
  const isFlannel = host.links.some(({ name }) => name === "cni0");
  const [from, to] = isFlannel ? ["-i cni0", "-o cni0"] : [`-s ${pods}`, `-d ${pods}`];
  const maybe = `${unreadTest(UNREAD_LABEL.clusterRules)} -j ACCEPT`;
  add("insert", ["filter", "INPUT", "KUBE-ROUTER-INPUT"], combine(from, maybe));
  add("insert", ["filter", "OUTPUT", "KUBE-ROUTER-OUTPUT"], combine(to, maybe));
  add(
    "insert",
    ["filter", "FORWARD", "KUBE-FORWARD"],
    [`${ESTABLISHED} -j ACCEPT`, ...combine([from, to], maybe)],
  );
  if (!isFlannel) return draft.rules;
  add("append", ["filter", "FORWARD", "FLANNEL-FWD"], combine([`-s ${pods}`, `-d ${pods}`], "-j ACCEPT"));
  add("append", ["nat", "POSTROUTING", "FLANNEL-POSTRTG"], [`-s ${pods} ! -d ${pods} -j MASQUERADE`]);
  return draft.rules;
}
