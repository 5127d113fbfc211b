import { type HostId, mostFrequent } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildSnapshotWorld } from "#simulate/dataplane/index.js";
import { type ModelledPing, modelPings } from "../facts/measured-pings.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Finding, type Found } from "../findings/rule.js";

/**
 * @check The [pings saved in the snapshot](snapshot.md#what-was-measured) contradict the model: a ping failed that
 * should work, or the reverse. Plans believe the pings. This check does not compare TCP ports, but
 * [`verify`](inspect.md#verify) does. An outdated measurement is reported as [`unreadable-input`](#unreadable-input).
 *
 * **Fix:** Run `pointsman trace FROM TO`. If the ping failed, check that path for a faulty cable or switch, or a host
 * that ignores pings. If it worked, add the missing port or device to the fleet file. Then measure again.
 */
export const measuredDiffers = defineRule({
  name: "measured-differs",
  harm: "drops",
  title: "Measured connectivity differs from the model",
  explanation:
    "Part of the network is broken or missing from the snapshot. A plan trusts the measurement, and does not protect flows that already fail.",
  check,
});

/** Whether a finding says that measurement and model differ. */
export function isOfMeasurement({ rule }: Finding): boolean {
  return rule === measuredDiffers.name;
}

function check({ snapshot, measurement }: CheckInput): readonly Found[] {
  if (measurement === undefined) return [];
  const differing = modelPings(measurement, { snapshot, world: buildSnapshotWorld(snapshot) }).filter(
    contradicts,
  );
  return (["lost", "delivered"] as const).flatMap((observed) =>
    groupByHost(differing.filter((pair) => pair.observed === observed)).map((group) =>
      describe(group, measurement.at),
    ),
  );
}

/** Verdicts that are unknown, or that the kernel may choose between, contradict nothing. */
function contradicts({ observed, verdicts }: ModelledPing): boolean {
  if (verdicts.includes("unknown")) return false;
  return observed === "delivered" ? !verdicts.includes("delivered") : verdicts.join() === "delivered";
}

/** Pairs that share one host, as sender or destination. That host is usually at fault. */
interface HostGroup {
  readonly host: HostId;
  readonly pairs: readonly [ModelledPing, ...ModelledPing[]];
}

/** The host with the most pairs comes first, then the one with the most remaining pairs. */
function groupByHost(all: readonly ModelledPing[]): readonly HostGroup[] {
  const groups: HostGroup[] = [];
  let left = all;
  for (;;) {
    const host = mostFrequent(left.flatMap(({ from, owner }) => [...new Set([owner, from])]));
    const isOfHost = ({ from, owner }: ModelledPing): boolean => from === host || owner === host;
    const [first, ...others] = left.filter(isOfHost);
    if (host === null || first === undefined) return groups;
    groups.push({ host, pairs: [first, ...others] });
    left = left.filter((pair) => !isOfHost(pair));
  }
}

function describe({ host, pairs }: HostGroup, at: string): Found {
  const [{ from, to, observed }] = pairs;
  const [flows, them] = pairs.length === 1 ? ["1 flow", "it"] : [`${pairs.length} flows`, "them"];
  const trace = `\`pointsman trace ${from} ${formatIp(to)}\``;
  const { expected, wayOut } = TEXTS[observed];
  return {
    severity: "warning",
    subject: observed,
    message: `Measurement shows ${flows} from or to \`${host}\` as ${observed}, but the model predicts ${them} to be ${expected}.`,
    host,
    source: null,
    evidence: [`measured at ${at}`, ...fewLines(pairs.map(lineOf))],
    wayOut: `${trace} ${wayOut}`,
  };
}

const TEXTS = {
  lost: {
    expected: "delivered",
    wayOut:
      "shows the expected path. Check it for a faulty cable or switch, or a host that ignores pings. Then run `pointsman verify` again.",
  },
  delivered: {
    expected: "lost",
    wayOut:
      "shows where the model drops the packet. Add what is missing there to the fleet file, such as a segment's port or a router.",
  },
} as const;

function lineOf({ from, to, owner, probe, observed, why }: ModelledPing): string {
  const size = probe.kind === "full-size" ? ` with ${probe.bytes} bytes` : "";
  return `\`${from}\` to \`${formatIp(to)}\` (\`${owner}\`)${size}: ${observed}${why === "" ? "" : `, ${why}`}`;
}
