import { HostClient, type HostStep, tryArming } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { type CommandWords, groupBy, type HostId } from "#model/index.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { failed, fine, nameOf, notApplicable } from "./finding.js";
import { say } from "./messages.js";

/** What goes with a host's refusal. */
interface Refusal {
  readonly hint: string;
  readonly waiver: (host: HostId) => string | null;
}

/** A later phase may depend on what an earlier one does, which this check cannot show the host. */
const OF_COMMANDS: Refusal = { hint: say.commandsHint, waiver: (host) => nameOf("refused-commands", host) };

/** The host makes the same check when it is armed. */
const OF_GUARDED: Refusal = { hint: say.notGuardableHint, waiver: () => null };

/**
 * Each host would arm the commands and files of all its proved phases. Otherwise it would refuse only after others have changed.
 *
 * @preflight `commands`: Each host has the tools, units and leases for all its phases (`refused-commands:HOST`).
 */
export const commands: PreflightRule = {
  name: "commands",
  // A guarded step may bring a NixOS system. A rollback arms no new record.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const steps = stepsOf(context).filter(({ forward, persist }) => forward.length + persist.length > 0);
    if (steps.length === 0) return [notApplicable(say.onlyOthers("has a proved step"))];
    const findings = await askEach(context, steps, OF_COMMANDS, (client, own) =>
      tryArming(client, { record: recordOf(context), step: joinProved(own, context) }),
    );
    return findings.length === 0 ? [fine(say.commands)] : findings;
  },
};

/**
 * The same for guarded steps. The `save` line of each activation fails if a tool, a daemon or a present file would stop it.
 *
 * @preflight `guarded`: Each host has what its guarded steps need. Cannot be waived.
 */
export const guardable: PreflightRule = {
  name: "guarded",
  // A proved step may bring up a virtual address. A rollback arms no new record.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const steps = stepsOf(context).filter(({ guarded }) => guarded !== undefined);
    if (steps.length === 0) return [notApplicable(say.onlyOthers("has a guarded step"))];
    const findings = await askEach(context, steps, OF_GUARDED, async (client, own) => {
      const paths = own.flatMap(({ guarded }) => guarded?.files ?? []).map(({ path }) => `${path}\n`);
      const allowed = await client.tell(["guardable"], paths.join(""));
      if (allowed.kind !== "done") return allowed;
      return tryArming(client, { record: recordOf(context), step: joinGuarded(own, context) });
    });
    return findings.length === 0 ? [fine(say.guardable)] : findings;
  },
};

type Question = (client: HostClient, own: readonly HostStep[]) => ReturnType<typeof tryArming>;

async function askEach(
  { program, reach, hostProgram, firstStatusOf }: CheckContext,
  steps: readonly HostStep[],
  { hint, waiver }: Refusal,
  ask: Question,
): Promise<readonly PreflightFinding[]> {
  if (hostProgram === undefined) throw new TypeError("a run with steps needs `hostProgram`");
  const found = await inParallel([...groupBy(steps, ({ host }) => host)], 32, async ([host, own]) => {
    // This installs the host program. If that fails, the check `host-program` says so.
    if (!(await firstStatusOf(host)).ok) return [];
    // One request does the work of arming all these steps.
    const requestTimeoutMs = program.policy.requestTimeoutMs * own.length;
    const client = new HostClient({ host, reach, hostProgram, requestTimeoutMs });
    const reply = await ask(client, own);
    await client.renew();
    if (reply.kind === "done") return [];
    const hasAnswered = reply.kind === "refused" || reply.kind === "failed";
    return [{ ...failed(`${reply.why}.`, hasAnswered ? hint : say.noAnswerHint, waiver(host)), host }];
  });
  return found.flat();
}

function stepsOf({ program }: CheckContext): readonly HostStep[] {
  return program.phases.flatMap(({ steps }) => steps);
}

function recordOf({ program }: CheckContext): string {
  return `${program.runId}-preflight`;
}

type JoinedStep = Omit<HostStep, "host">;

/** NixOS systems are left out, because they are copied to their hosts after the checks. */
function joinProved(own: readonly HostStep[], { program }: CheckContext): JoinedStep {
  const isPresent = ([name]: CommandWords): boolean => name !== "node-system" && name !== "node-unit";
  const items = program.policy.persist === "never" ? [] : own.flatMap(({ persist }) => persist);
  return {
    forward: own.flatMap(({ forward }) => forward).filter(isPresent),
    revert: own.flatMap(({ revert }) => revert).filter(isPresent),
    persist: [
      ...firstOfEachPath(items.filter((item) => "path" in item)),
      ...items.filter(({ kind }) => kind === "check"),
    ],
  };
}

/** A file that a proved phase writes first does not yet have the text that the guarded step expects. */
function joinGuarded(own: readonly HostStep[], context: CheckContext): JoinedStep {
  const work = own.flatMap(({ guarded }) => guarded ?? []);
  const persisted = listPersistedPaths(context, own[0]?.host);
  return {
    forward: [],
    revert: [],
    persist: [],
    guarded: {
      files: firstOfEachPath(work.flatMap(({ files }) => files)).filter(({ path }) => !persisted.has(path)),
      activations: work.flatMap(({ activations }) => activations),
      checks: [],
      timeoutSeconds: Math.max(...work.map(({ timeoutSeconds }) => timeoutSeconds)),
    },
  };
}

function listPersistedPaths(context: CheckContext, host: HostId | undefined): ReadonlySet<string> {
  const items = stepsOf(context).flatMap((step) => (step.host === host ? step.persist : []));
  return new Set(items.flatMap((item) => ("path" in item ? item.path : [])));
}

function firstOfEachPath<File extends { readonly path: string }>(files: readonly File[]): readonly File[] {
  return files.filter((file, index) => files.findIndex(({ path }) => path === file.path) === index);
}
