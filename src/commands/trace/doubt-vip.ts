import { formatIp } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type FlowResult, HOP_RULE } from "#simulate/dataplane/index.js";
import { say } from "./messages.js";

/** No file says which host holds a cluster's virtual address, so the outcome is unknown once a packet needs to resolve it. */
export function doubtVip({ fleet, booted }: Network, flow: FlowResult): FlowResult {
  const last = flow.hops.at(-1);
  if (last?.unanswered !== flow.to || booted !== undefined || flow.verdicts.join() !== "lost") return flow;
  const cluster = fleet?.clusters.find(({ vip }) => vip !== null && formatIp(vip) === flow.to);
  if (cluster === undefined) return flow;
  const why = say.vipOfFiles(flow.to, cluster.name);
  const hops = flow.hops.with(-1, { ...last, decision: "unknown", rule: HOP_RULE.notModelled, why });
  return { ...flow, verdict: "unknown", verdicts: ["unknown"], reasons: [why], hops };
}
