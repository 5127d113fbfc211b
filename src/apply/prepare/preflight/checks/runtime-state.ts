import { HostClient } from "#apply/engine/index.js";
import { listSettings } from "#formats/sysctl/index.js";
import { err, type Host, type HostId, ok, overlayTree, type Result, treeOf } from "#model/index.js";
import { findIps } from "#model/ip/index.js";
import type { BootedFiles } from "#simulate/live/index.js";
import { type BootAnswers, findRuntimeFacts, holdsAfterBoot } from "../../audit/at-boot.js";
import { describeFact, withoutFrames } from "../../audit/describe-differences.js";
import { type FactKind, keyOfFact, type ObservedFact } from "../../audit/fact.js";
import type { CheckContext } from "./check.js";
import { findNewTexts } from "./host-files.js";

/** A host now, at both ends of the plan, and after a boot from its present files and from those that the run leaves. */
export interface HostBoots {
  readonly now: Host;
  readonly start: Host;
  readonly end: Host;
  readonly old: BootedFiles;
  readonly next: BootedFiles;
  /** The names that its present files use, and take from their NICs. */
  readonly renamed: readonly BootLoss[];
}

/** Something that a host has only at run time. */
export interface BootLoss {
  /** From `nameOfBootLoss`. */
  readonly name: string;
  readonly what: string;
  /** The run writes it to a file or removes it, so only a boot from the present files would miss it. */
  readonly isSettled: boolean;
}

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

/** What a host has only at run time, as its own tools print it. The error says why that is not known. */
export async function readRuntimeState(
  { program, reach, hostProgram, firstStatusOf }: CheckContext,
  host: HostId,
  boots: HostBoots | null,
): Promise<Result<readonly BootLoss[], string>> {
  if (hostProgram === undefined) return ok([]);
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
  const losses = judgeRuntime({ now: now.value, atBoot: atBoot.value }, boots, findNewTexts(program, host));
  return losses === null ? err("it cannot print all of its network") : ok(losses);
}

/** The same from the host's answers, and the files that the run writes. Null if an answer is incomplete. */
export function judgeRuntime(
  answers: BootAnswers,
  boots: HostBoots | null,
  written: ReadonlyMap<string, string | null>,
): readonly BootLoss[] | null {
  const facts = findRuntimeFacts(answers, boots?.old.booted);
  if (facts === null) return null;
  const later = new Set(findRuntimeFacts(answers, boots?.next.booted)?.map(keyOfFact));
  const sysctls = listSettings(overlayTree(treeOf(new Map()), written), "etc");
  const isSettled = (fact: ObservedFact): boolean =>
    !later.has(keyOfFact(fact)) ||
    (fact.kind === "sysctl" && sysctls.some(({ key }) => key === fact.name)) ||
    (boots !== null && (isRemoved(fact, boots) || isStatedDns(fact, boots.next)));
  return withoutFrames(facts).map((fact) => ({
    name: nameOfBootLoss(fact.kind),
    what: describe(fact),
    isSettled: isSettled(fact),
  }));
}

function isRemoved(fact: ObservedFact, { start, end }: HostBoots): boolean {
  return holdsAfterBoot(start, fact) === true && holdsAfterBoot(end, fact) === false;
}

/** Whether the files give the link all of these servers or domains. */
function isStatedDns({ kind, link, name, value }: ObservedFact, { configuration }: BootedFiles): boolean {
  if (kind !== "resolver") return false;
  const own = (configuration.dns ?? []).filter((dns) => dns.role === "client" && dns.link === link);
  return name === "DNS Servers"
    ? findIps(value).every(({ ip }) => own.some(({ servers }) => servers.some((each) => each.ip === ip)))
    : value.split(" ").every((domain) => own.some(({ search }) => search.includes(domain)));
}

function describe(fact: ObservedFact): string {
  return fact.value === "" ? describeFact(fact) : `${describeFact(fact)} (\`${fact.value}\`)`;
}
