import type { Host } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { fewLines } from "../findings/evidence.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host has rules or a drop policy in both iptables-legacy and nftables. Packets must pass both, but
 * `iptables -L` shows only one. Empty tables are ignored.
 *
 * **Fix:** Make all programs use one backend, then flush the other or reboot.
 */
export const twoFirewallBackEnds = defineRule({
  name: "two-firewall-back-ends",
  families: FAMILIES,
  title: "Both iptables backends have rules",
  explanation:
    "The kernel evaluates both iptables-legacy and nftables, but `iptables -L` shows only one. An accept in one does not override a drop in the other, and their order can change with each reload.",
  check: ({ snapshot }) => [...snapshot.hosts.values()].flatMap(checkHost),
});

function checkHost({ id, firewall }: Host): readonly Found[] {
  const tables = firewall?.tables.filter(({ family }) => family === "ip") ?? [];
  const older = tables.find(({ backEnd }) => backEnd === "iptables-legacy");
  const backEnds = [...new Set(tables.map(({ backEnd }) => backEnd))];
  if (older === undefined || backEnds.length < 2) return [];
  return [
    {
      severity: "warning",
      message: `\`${id}\` has firewall rules in two backends, ${quotedAnd(backEnds)}. Packets must pass both.`,
      host: id,
      source: older.bases[0]?.source ?? null,
      evidence: fewLines(
        tables.map(
          (table) =>
            `${table.backEnd}, table \`${table.name}\`: ${quotedAnd(table.bases.map((base) => base.name))}`,
        ),
      ),
      wayOut:
        "Run `iptables --version` to see the host's backend, and reconfigure the program that uses the other one. Its old rules disappear at the next reboot.",
    },
  ];
}
