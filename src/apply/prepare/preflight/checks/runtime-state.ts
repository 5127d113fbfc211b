import { HostClient } from "#apply/engine/index.js";
import { err, groupBy, type Host, type HostId, ok, type Result } from "#model/index.js";
import { findRuntimeFacts } from "../../audit/at-boot.js";
import { describeFact, withoutFrames } from "../../audit/describe-differences.js";
import type { FactKind, ObservedFact } from "../../audit/fact.js";
import type { CheckContext } from "./check.js";

/** The end of the name by which `--accept` lets a reboot lose this part of a host's network. */
export function nameOfBootLoss(kind: FactKind): string {
  switch (kind) {
    case "listener":
    case "sysctl":
      return `${kind}s`;
    case "firewall":
    case "resolver":
      return kind;
    default:
      return "files";
  }
}

/** What a host has only at run time, in words and by `nameOfBootLoss`. The error says why that is not known. */
export async function readRuntimeState(
  { program, reach, hostProgram, firstStatusOf }: CheckContext,
  host: HostId,
  booted: Host | undefined,
): Promise<Result<ReadonlyMap<string, readonly string[]>, string>> {
  if (hostProgram === undefined) return ok(new Map());
  // This installs the host program.
  const status = await firstStatusOf(host);
  if (!status.ok) return status;
  const client = new HostClient({
    host,
    reach,
    hostProgram,
    requestTimeoutMs: program.policy.requestTimeoutMs,
  });
  const [now, atBoot] = [await client.look(["network"]), await client.look(["network-at-boot"])];
  await client.renew();
  if (now.kind !== "done") return err(now.why);
  if (atBoot.kind !== "done") return err(atBoot.why);
  const facts = findRuntimeFacts({ now: now.value, atBoot: atBoot.value }, booted);
  if (facts === null) return err("it cannot print all of its network");
  const byName = groupBy(withoutFrames(facts), ({ kind }) => nameOfBootLoss(kind));
  return ok(new Map([...byName].map(([name, same]) => [name, same.map(describe)])));
}

function describe(fact: ObservedFact): string {
  return fact.value === "" ? describeFact(fact) : `${describeFact(fact)} (\`${fact.value}\`)`;
}
