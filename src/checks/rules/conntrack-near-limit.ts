import type { Host } from "#model/index.js";
import { defineRule, type Found } from "../findings/rule.js";

/** Hosts whose table of connections is nearly full. */
export const conntrackNearLimit = defineRule({
  name: "conntrack-near-limit",
  title: "The table of connections is near its limit",
  explanation:
    "When conntrack's table is full the kernel drops the first packet of new connections, whatever the rules say, while open connections continue. A change of the network makes many clients connect anew at once.",
  check: ({ snapshot }) => [...snapshot.hosts.values()].flatMap(checkHost),
});

/** What is left above this is less than one wave of new connections may need. */
const NEAR = 0.8;

function checkHost({ id, firewall }: Host): readonly Found[] {
  const { count = 0, limit = 0, source = null } = firewall?.connections ?? {};
  if (limit === 0 || count < NEAR * limit) return [];
  return [
    {
      severity: "warning",
      message: `The table of connections of \`${id}\` is ${Math.floor((100 * count) / limit)} % full: at its limit new connections are dropped.`,
      host: id,
      source,
      evidence: [`\`nf_conntrack_count\` is ${count}, \`nf_conntrack_max\` is ${limit}`],
      wayOut:
        "Find what creates them (`conntrack -L`), or raise `net.netfilter.nf_conntrack_max`; on a node kube-proxy sets it, by `--conntrack-max-per-core`.",
    },
  ];
}
