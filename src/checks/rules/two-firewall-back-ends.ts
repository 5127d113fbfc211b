import type { Host } from "#model/index.js";
import { quotedAnd } from "#model/text/index.js";
import { fewLines } from "../findings/evidence.js";
import { defineRule, type Found } from "../findings/rule.js";

/** Hosts with rules in iptables-legacy and in nftables. */
export const twoFirewallBackEnds = defineRule({
  name: "two-firewall-back-ends",
  title: "Rules in both back ends of iptables",
  explanation:
    "The kernel asks the tables of iptables-legacy and those of nftables, and `iptables -L` shows only one of them. An accept in one does not undo a drop in the other, and which of two equal tables runs first changes with each reload.",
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
      message: `\`${id}\` has rules in two back ends at once, ${quotedAnd(backEnds)}: a packet has to pass both.`,
      host: id,
      source: older.bases[0]?.source ?? null,
      evidence: fewLines(
        tables.map(
          (table) =>
            `${table.backEnd}, table \`${table.name}\`: ${quotedAnd(table.bases.map((base) => base.name))}`,
        ),
      ),
      wayOut:
        "Find out which program writes to the back end that `iptables --version` does not name, and have it use the host's; its old rules go with the next boot.",
    },
  ];
}
