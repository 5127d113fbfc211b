import type { Host } from "#model/index.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check The conntrack table was at least 80% full in the snapshot. A full table drops new connections, and a network
 * change can make many clients reconnect at once.
 *
 * **Fix:** Find the source with `conntrack -L`, or raise `nf_conntrack_max`.
 */
export const conntrackNearLimit = defineRule({
  name: "conntrack-near-limit",
  title: "The conntrack table is nearly full",
  explanation:
    "When the conntrack table is full, the kernel drops new connections while existing ones keep working. A network change can make many clients reconnect at once.",
  check: ({ snapshot }) => [...snapshot.hosts.values()].flatMap(checkHost),
});

/** Above this, one burst of new connections may fill the table. */
const NEAR = 0.8;

function checkHost({ id, firewall }: Host): readonly Found[] {
  const { count = 0, limit = 0, source = null } = firewall?.connections ?? {};
  if (limit === 0 || count < NEAR * limit) return [];
  return [
    {
      severity: "warning",
      message: `The conntrack table on \`${id}\` is ${Math.floor((100 * count) / limit)}% full. New connections are dropped when it fills up.`,
      host: id,
      source,
      evidence: [`\`nf_conntrack_count\` is ${count}, \`nf_conntrack_max\` is ${limit}`],
      wayOut:
        "Find the source of the connections with `conntrack -L`, or raise `net.netfilter.nf_conntrack_max`. On a node, use kube-proxy's `--conntrack-max-per-core`.",
    },
  ];
}
