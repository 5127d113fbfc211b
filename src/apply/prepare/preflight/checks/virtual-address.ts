import { type AddressAnswer, askAddresses, type RootReading, TOOL_PATH } from "#hosts/probe/index.js";
import { type Cluster, groupBy, hostId } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { countHolders } from "#model/probes/index.js";
import { TEST_VRRP_INSTANCE } from "#plan/activation/index.js";
import { VIRTUAL_ADDRESS } from "../../gate-probes/holder-cells.js";
import type { PreflightContext, PreflightFinding, PreflightRule } from "./check.js";
import { askAll, failed, fine, nameOf, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * @preflight `virtual-address`: Exactly one host answers for each cluster's virtual IP (`vip-holders:ADDRESS`). If
 * keepalived's address moves, keepalived is running and has an instance for it alone (`unmovable-vip:HOST`).
 */
export const virtualAddress: PreflightRule = {
  name: VIRTUAL_ADDRESS,
  isSkippable: true,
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

/** Takes the address. */
export const VRRP_READING: RootReading = {
  name: "vrrp",
  script: () => `${TOOL_PATH}\n${TEST_VRRP_INSTANCE}`,
  takes: { characters: "0-9a-f.:", most: 1 },
};

/** A plan assumes that keepalived holds an address that it moves. Its step would find out only after the servers have restarted. */
async function inspectMoved(context: PreflightContext): Promise<readonly PreflightFinding[]> {
  const moved = (context.guardedSteps ?? []).flatMap(({ host, movedVip }) =>
    movedVip?.start.tool === "keepalived" ? { host, ...movedVip } : [],
  );
  const found = [...groupBy(moved, ({ from }) => from)].map(([address, steps]) =>
    askAll(context, {
      hosts: steps.map(({ host }) => hostId(host)),
      script: VRRP_READING,
      words: [address],
      what: "keepalived's config",
      neededBy: "virtual-address",
      kind: "moves a virtual IP",
      well: `keepalived can move \`${address}\`.`,
      judge: ({ code }, host) =>
        code === 0
          ? []
          : [failed(say.notMovable(address), say.notMovableHint, nameOf("unmovable-vip", host))],
    }),
  );
  return (await Promise.all(found)).flat();
}

/** kube-vip's Lease lasts 15 s, and the other hosts try for it every 2 to 4.4 s. keepalived is faster. */
const FAILOVER_MS = 20_000;
const PAUSE_MS = 2000;

/** A failover that is under way is waited for. */
async function inspect(context: PreflightContext, cluster: Cluster, vip: Ip): Promise<PreflightFinding> {
  const { sessionOf, nowMs, sleep } = context;
  const address = formatIp(vip);
  const questions = new Map([...cluster.servers, ...cluster.agents].map(({ host }) => [host, [address]]));
  const untilMs = nowMs() + FAILOVER_MS;
  for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
    const isLast = waitedMs >= FAILOVER_MS || nowMs() >= untilMs;
    const finding = evaluateHolders(address, await askAddresses(sessionOf, questions));
    if (finding.outcome !== "failed" || isLast || sleep === undefined) return finding;
    if (waitedMs === 0) context.tell?.(say.awaitsFailover(address, FAILOVER_MS / 1000));
    await sleep(PAUSE_MS);
  }
}

function evaluateHolders(address: string, answers: readonly AddressAnswer[]): PreflightFinding {
  const { holders, unanswered } = countHolders(answers);
  const [holder, second] = holders;
  const name = nameOf("vip-holders", address);
  if (second !== undefined)
    return failed(say.holders(address, `${say.named(holders)} do`), say.holdersHint, name);
  if (holder !== undefined) return fine(say.holder(address, `\`${holder}\``));
  if (unanswered.length > 0) return failed(say.holders(address, "none does"), say.holdersHint, name);
  const why = answers.map((answer) => `\`${answer.observer}\`: ${answer.why}`);
  return warning(say.addressUnknown(address, why.join("; ")), "");
}
