import { groupBy } from "#model/index.js";
import { type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import { prefixesIn } from "../paste/words.js";
import { named, naming } from "./naming.js";
import { toPods } from "./pod-routes.js";
import {
  by,
  byHost,
  captured,
  given,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
  within,
} from "./rule.js";

/** host-gw routes through each node's own address, which has to be a neighbour. */
export const deadGateway: PasteRule = (evidence) => {
  const refused = logged(
    evidence,
    /Error adding route to (?!.*exists)|failed to (?:add|inject) route.*(?:unreachable|no such process|invalid gateway)|contains gateway .*must be directly reachable/i,
    /^(?!.*(?:network is down|not permitted|vxlan|cali[\da-f]))/,
  );
  const kept =
    logged(evidence, /Error deleting route to/).length > 0
      ? logged(evidence, /Replacing existing route to/)
      : [];
  return [
    ...given(refused, ({ text }) => ({
      basis: "fault",
      summary: `A CNI without a tunnel (host-gw) cannot add its route${naming(" to", prefixesIn(text))}${naming(" via", captured(refused, /(?:via|Gw:|destination) ([\d.]+)/))}. That gateway is not directly connected: the node is on another segment, or advertises an old address.`,
      lines: refused,
    })),
    ...given(kept, ({ text }) => ({
      basis: "fault",
      summary: `flannel (host-gw) could not replace its route${naming(" to", prefixesIn(text))}, which still goes${naming(" via the old node", captured(kept, /via ([\d.]+)/))}${naming(" instead of", captured(kept, /with \S+ via ([\d.]+\d)/))}.`,
      lines: kept,
    })),
    ...findSilentGateways(evidence),
  ];
};

function findSilentGateways(evidence: Evidence): readonly Suspicion[] {
  const unanswered = evidence.failures.filter(({ line }) =>
    /Host Unreachable|no route to host/i.test(line.text),
  );
  const silent = groupBy(
    evidence.neighbours.filter(({ mac }) => mac === null),
    by("ip"),
  );
  const nodes = linesOf(evidence.nodes).slice(0, 3);
  const current = new Set(evidence.nodes.map(by("ip")));
  const isHostGw =
    said(evidence, /host-?gw|kindnet|(?:direct.?routing|direct-node-routes)\b(?![-)]|\W+false)/i).length > 0;
  const all = suspect(evidence.routes);
  const routes = (isHostGw ? all : [...byHost(all).values()].flatMap(toPods)).filter(
    ({ to, link }) => to.length > 0 && kindOfLink(link) === "wire",
  );
  return routes.flatMap(({ line, to, via }): readonly Suspicion[] => {
    if (via === null) return [];
    const signs = [
      ...linesOf(silent.get(via)?.slice(0, 1) ?? []),
      ...(current.size > 1 && !current.has(via) ? nodes : []),
    ];
    const lost = isHostGw && signs.length === 0 ? linesOf(within(to, unanswered)) : [];
    return given([...signs, ...lost], () => ({
      basis: signs.length > 0 ? "fault" : "sign",
      summary: `The host-gw route to the pods in ${named(to)} goes via ${named(via)}, ${silent.has(via) || lost.length > 0 ? "which does not answer ARP" : "which does not belong to any node"}.`,
      lines: [line, ...signs.slice(0, 3), ...lost],
      hosts: [line.piece.host],
      values: { GATEWAY: via },
    }));
  });
}
