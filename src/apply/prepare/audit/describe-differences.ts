import { maskOutput } from "#formats/secrets/index.js";
import { list, truncate } from "#model/text/index.js";
import { type FactName, isAutomaticAddress } from "./fact.js";
import type { AuditedChange } from "./judge-history.js";

const MOST_NAMED = 12;
const LONGEST_NAME = 160;

/** Differences as a list of clauses. One that says that an interface has come or gone stands for all its settings. */
export function describeDifferences(differences: readonly AuditedChange[]): string {
  const whole = differences.filter(
    ({ kind, name, from, to }) => kind === "link" && name === "flags" && (from === null || to === null),
  );
  const links = new Set(whole.map(({ link }) => link));
  const rest = differences.filter(({ kind, link }) => !links.has(link) || kind === "firewall");
  const clauses = [
    ...whole.map(({ link, to }) => `the interface \`${link}\` ${to === null ? "is gone" : "is new"}`),
    ...withoutFrames(rest).map(describeDifference),
  ];
  return list(clauses, MOST_NAMED);
}

/** The lines that open a table or a chain of nftables say nothing new beside a rule in that table. */
export function withoutFrames<Named extends FactName>(facts: readonly Named[]): readonly Named[] {
  const tableOf = ({ kind, name }: FactName): string | undefined =>
    kind === "firewall" ? /^nft \S+ [^ :]+/.exec(name)?.[0] : undefined;
  const isFrame = ({ name }: FactName): boolean => /: (?:table |chain |type .* policy accept;$)/.test(name);
  const withRules = new Set(facts.filter((fact) => !isFrame(fact)).flatMap((fact) => tableOf(fact) ?? []));
  return facts.filter((fact) => !isFrame(fact) || !withRules.has(tableOf(fact) ?? ""));
}

/** No digest is shown: that of a short file would give away its secret. */
function describeDifference(difference: AuditedChange): string {
  const { kind, from, to } = difference;
  const fact = describeFact(difference);
  if (kind === "file" || from === null || to === null) {
    const value = kind === "resolver" || kind === "link" ? ` (\`${shown(to ?? from ?? "")}\`)` : "";
    return `${fact}${value} ${from === null ? "is new" : to === null ? "is gone" : "has other content"}`;
  }
  return `${fact} is \`${shown(to)}\` instead of \`${shown(from)}\``;
}

/** A fact as the subject of a sentence. */
export function describeFact(fact: FactName): string {
  const { kind, link } = fact;
  const name = shown(fact.name);
  const onLink = link === "" ? "" : ` on \`${link}\``;
  switch (kind) {
    case "link":
    case "option":
      return `\`${name}\` of \`${link}\``;
    case "address":
      return isAutomaticAddress(fact) ? `the ${name} address${onLink}` : `the address ${name}${onLink}`;
    case "vlan":
      return `VLAN ${name}${onLink}`;
    case "route":
      return `the route \`${name}\`${onLink}`;
    case "neighbour":
      return `the neighbour entry ${name}${onLink}`;
    case "resolver":
      return `the resolver's \`${name}\`${onLink}`;
    case "listener":
      return `the listener on ${name}`;
    case "firewall":
      return `the firewall's \`${name}\``;
    case "rule":
    case "sysctl":
    case "file":
      return `the ${kind} \`${name}\``;
  }
}

function shown(text: string): string {
  return truncate(maskOutput(text), LONGEST_NAME);
}
