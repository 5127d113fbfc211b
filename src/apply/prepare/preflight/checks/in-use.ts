import { hostId, linkName, linkOf } from "#model/index.js";
import { isPrivateIp, parseIp } from "#model/ip/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { fewQuoted } from "#model/text/index.js";
import { describePlace, type LostUse } from "#plan/file/index.js";
import { nameOfCell } from "../../program/gates.js";
import type { PreflightFinding, PreflightRule, RunUses } from "./check.js";
import { failed, warning } from "./finding.js";

type Test = NonNullable<LostUse["test"]>;

/** What a test has shown, as a clause. */
interface Sign {
  readonly isAlive: boolean;
  readonly words: string;
}

/** The plan cuts no connection, and what it is known to cut off or take over is not alive. */
export const inUse: PreflightRule = {
  name: "in-use",
  appliesTo: ["proved", "guarded", "rollback"],
  isUnskippable: true,
  look: async ({ uses, measure }) => {
    if (uses === undefined) return [];
    const tested = uses.lost.flatMap(({ test, isAccepted, ...use }) =>
      test && !isAccepted ? { ...use, test } : [],
    );
    const cells = new Map(
      tested.flatMap(({ test }) => pingOf(test, uses)).map((cell) => [nameOfCell(cell), cell]),
    );
    const readings = cells.size === 0 ? [] : await measure([...cells.values()]);
    const ofLost = tested.map((use) => judge(use, readSign(use.test, uses, readings)));
    return [...uses.ofConnections, ...ofLost];
  },
};

/** Like the gates, pre-flight sends nothing to public addresses. */
function pingOf(test: Test, { live }: RunUses): readonly Cell[] {
  const from = hostId(test.host);
  if (!("address" in test) || !live.hosts.has(from)) return [];
  const ip = parseIp(test.address);
  return ip !== null && isPrivateIp(ip) ? [{ from, to: test.address, expected: "any" }] : [];
}

function readSign(test: Test, { live }: RunUses, readings: readonly CellReading[]): Sign {
  const host = live.hosts.get(hostId(test.host));
  const on = `\`${test.host}\``;
  if (host === undefined) return { isAlive: false, words: `It was not tested, because ${on} was not read` };
  if ("link" in test) {
    const isAlive = linkOf(host, linkName(test.link))?.hasCarrier === true;
    return {
      isAlive,
      words: `${isAlive ? "Containers or guests run" : "Nothing runs"} on \`${test.link}\` of ${on} now`,
    };
  }
  const observed = readings.find(({ cell }) => cell.from === host.id && cell.to === test.address)?.observed;
  if (observed === undefined)
    return { isAlive: false, words: "It was not tested, because the address is public" };
  if (observed === "not-measured") return { isAlive: false, words: `${on} could not test it` };
  if (observed === "delivered") return { isAlive: true, words: `It answers pings from ${on}` };
  return { isAlive: false, words: `It does not answer pings from ${on}, but may still be in use` };
}

/** Both outcomes have the name, so that accepting a silent one is not reported as a mistake. */
function judge(use: LostUse, { isAlive, words }: Sign): PreflightFinding {
  const harm = use.effect === "takes-over" ? "takes over" : "cuts off";
  const detail = `The plan ${harm} \`${use.what}\` (${describePlace(use, fewQuoted)}). ${words}.`;
  const finding = isAlive
    ? failed(detail, "If it is still needed, plan a change that keeps it.")
    : warning(detail, "");
  return { ...finding, waiver: use.name };
}
