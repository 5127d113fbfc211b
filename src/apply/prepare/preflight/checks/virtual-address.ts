import { type AddressAnswer, askVirtualAddress } from "#hosts/probe/index.js";
import { type Cluster, groupBy, hostId } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { testVrrpInstance } from "#plan/activation/index.js";
import type { PreflightContext, PreflightFinding, PreflightRule } from "./check.js";
import { askAll, failed, fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/** Exactly one host answers for each cluster's virtual address, as seen from two or more hosts. */
export const virtualAddress: PreflightRule = {
  name: "virtual-address",
  // A rollback must work in a broken cluster, and its review has its own baseline.
  appliesTo: ["proved", "guarded"],
  needsWorkingNetwork: true,
  look: async (context) => {
    const addresses = context.clusters.flatMap((cluster) =>
      cluster.vip === null ? [] : [{ cluster, vip: cluster.vip }],
    );
    if (addresses.length === 0) return [notApplicable(say.noAddress)];
    const held = await Promise.all(addresses.map(({ cluster, vip }) => inspect(context, cluster, vip)));
    return [...held, ...(await inspectMoved(context))];
  },
};

/** A plan assumes that keepalived holds an address that it moves. Its step would find out only after the servers have restarted. */
async function inspectMoved(context: PreflightContext): Promise<readonly PreflightFinding[]> {
  const moved = (context.guardedSteps ?? []).flatMap(({ host, movedVip }) =>
    movedVip?.start.tool === "keepalived" ? { host, ...movedVip } : [],
  );
  const found = [...groupBy(moved, ({ from }) => from)].map(([address, steps]) =>
    askAll(context, {
      hosts: steps.map(({ host }) => hostId(host)),
      script: testVrrpInstance(address),
      what: "keepalived's config",
      kind: "moves a virtual IP",
      well: `keepalived can move \`${address}\`.`,
      judge: ({ code }) => (code === 0 ? [] : [failed(say.notMovable(address), say.notMovableHint)]),
    }),
  );
  return (await Promise.all(found)).flat();
}

async function inspect(context: PreflightContext, cluster: Cluster, vip: Ip): Promise<PreflightFinding> {
  const address = formatIp(vip);
  const observers = [...cluster.servers, ...cluster.agents].map(({ host }) => host);
  return evaluateHolders(address, await askVirtualAddress(context.sessionOf, address, observers));
}

/** Evaluates the replies that the observers received. Pure. */
export function evaluateHolders(address: string, answers: readonly AddressAnswer[]): PreflightFinding {
  const received = answers.flatMap((answer) => (answer.kind === "heard" ? [answer] : []));
  const macs = [...new Set(received.flatMap((answer) => answer.macs))];
  const holders = received.filter(({ isHolder }) => isHolder).map(({ observer }) => observer);
  // A holder receives no reply from itself; every other observer sees one MAC address.
  if (holders.length > 1 || macs.length > 1)
    return failed(say.holders(address, foundWords(holders, macs)), say.holdersHint);
  const why = answers.flatMap((answer) =>
    answer.kind === "not-measured" ? [`\`${answer.observer}\`: ${answer.why}`] : [],
  );
  if (holders.length === 0 && macs.length === 0) {
    return received.length === 0
      ? warning(say.addressUnknown(address, why.join("; ")), "")
      : failed(say.holders(address, "none does"), say.holdersHint);
  }
  const [holder] = holders;
  return fine(say.holder(address, holder === undefined ? (macs[0] ?? "") : `\`${holder}\``));
}

function foundWords(holders: readonly string[], macs: readonly string[]): string {
  const parts = [
    ...(holders.length > 1 ? [`${say.named(holders)} have it`] : []),
    ...(macs.length > 1 ? [`${say.named(macs)} reply`] : []),
  ];
  return parts.join(" and ");
}
