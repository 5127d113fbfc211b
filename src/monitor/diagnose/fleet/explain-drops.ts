import { grouped, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { faultOf, fixed, type Hypothesis } from "../hypotheses/hypothesis.js";
import { flowText, lastDrop, outcomeOf, type SceneFlow } from "../scene/flows.js";
import type { Chosen } from "./choose.js";

const MAX_PLACES = 3;

/** The symptoms that no cause explains and that the simulator still reproduces once the causes are fixed, by where and why it drops them. Those with most flows come first. */
export function explainDrops(
  snapshot: Snapshot,
  symptoms: readonly SceneFlow[],
  chosen: readonly Chosen[],
): readonly Chosen[] {
  const explained = new Set(chosen.flatMap((cause) => [...cause.explained, ...cause.fitting]));
  const rest = chosen.map(({ hypothesis }) => hypothesis).reduce(fixed, snapshot);
  const drops = symptoms.flatMap((flow) => {
    const isLeft = !explained.has(flow) && outcomeOf(rest, flow) === "lost";
    const hop = isLeft ? lastDrop(rest, flow) : undefined;
    // A firewall rule has a hypothesis of its own.
    return hop === undefined || hop.filter !== undefined ? [] : [{ flow, hop }];
  });
  return grouped(drops, ({ hop }) => `${hop.host} ${hop.link} ${hop.rule}`)
    .toSorted((one, other) => other.length - one.length)
    .slice(0, MAX_PLACES)
    .map((same) => {
      const [{ flow, hop }] = same;
      const hypothesis: Hypothesis = {
        class: "dropped-by-host",
        hosts: [hop.host],
        standing: "oddity",
        summary: `\`${hop.host}\` drops the ${flowText(flow)}${hop.link === null ? "" : ` at \`${hop.link}\``}: ${hop.why}.`,
        evidence: [[hop.host, "pointsman trace", `${hop.rule}: ${hop.why}`]],
        values: { ADDRESS: formatIp(flow.to) },
      };
      const rival = { summary: faultOf(hypothesis).rival, against: null };
      return {
        hypothesis,
        explained: same.map((each) => each.flow),
        fitting: [],
        against: [],
        sure: "likely",
        rival,
      };
    });
}
