import { applyOperation, type Host, isCniLink, isIpv6Read, roleOfLink, viewOf } from "#model/index.js";
import { IPV4, samePrefix } from "#model/ip/index.js";
import { list } from "#model/text/index.js";
import { type HostFact, listFacts, withoutFacts } from "./host-facts.js";
import type { HostRollback } from "./predict-rollback.js";

const MOST_NAMED = 6;

/** Describes what has come to one host since the run and would not survive the rollback, and what the rollback could no longer restore. */
export function findDependants(host: HostRollback): readonly string[] {
  const { today, rolledBack, later, removed, isExact, podNetwork, move } = host;
  const left = listFacts(rolledBack);
  const gone = withoutFacts(later, left);
  const isOfPods = (fact: HostFact): boolean => fact.kind === "link" && isCniLink(fact.item.name);
  const comesBack = (fact: HostFact): boolean =>
    fact.kind === "link" &&
    (podNetwork === "restarts"
      ? isOfPods(fact)
      : roleOfLink(fact.item.name)?.software === (move?.name ?? ""));
  const lost = gone.filter((fact) => !comesBack(fact));
  const staying = withoutFacts(later, gone);
  const unrestored = withoutFacts(isExact ? removed : [], left).filter(
    (fact) => !isOfPods(fact) && (fact.family === IPV4 || isIpv6Read(today)),
  );
  const say = (deed: string, facts: readonly HostFact[], more = ""): readonly string[] => {
    const names = list(
      facts.map(({ text }) => text),
      MOST_NAMED,
    );
    return facts.length === 0 ? [] : [`On \`${today.id}\`, it ${deed} ${names}.${more}`];
  };
  const pods = lost.some(isOfPods) ? " That cuts off the node's pods until its CNI is restarted." : "";
  return [
    ...say("would remove", lost, pods),
    ...say(
      "would overwrite",
      staying.filter((fact) => isOverwritten(fact, host)),
    ),
    ...say(
      "would take away the gateway or the table of",
      staying.filter((fact) => isStranded(fact, host)),
    ),
    ...say("could not restore", unrestored),
  ];
}

/** The host program counts as part of the run whatever has the destination or the address of one of its commands. */
function isOverwritten(fact: HostFact, { added, removed }: HostRollback): boolean {
  if (removed.some(({ key }) => key === fact.key)) return false;
  return [...added, ...removed].some((own) => {
    if (own.kind === "address" && fact.kind === "address") return own.item.ip === fact.item.ip;
    if (own.kind !== "route" || fact.kind !== "route") return false;
    return own.item.table === fact.item.table && samePrefix(own.item.destination, fact.item.destination);
  });
}

/** The kernel keeps a route whose gateway is no longer on the link, and a rule whose table is empty. */
function isStranded(fact: HostFact, { today, rolledBack, isExact }: HostRollback): boolean {
  const works = (host: Host): boolean => {
    const view = viewOf(host, fact.family);
    if (fact.kind === "route") return applyOperation(view, { kind: "route-replace", route: fact.item }).ok;
    if (fact.kind !== "rule" || fact.item.action.kind !== "lookup" || !isExact) return true;
    const { table } = fact.item.action;
    return view.routes.some((route) => route.table === table);
  };
  return works(today) && !works(rolledBack);
}
