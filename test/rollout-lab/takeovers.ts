import { cpSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { sealEntry } from "#apply/engine/index.js";
import { appendEntries, digestOfBase, parseLines, renderLine } from "#apply/prepare/index.js";
import { sha256Of, slowDigestOf } from "#model/index.js";
import { unpackCopies } from "../builders/host-copies.js";
import type { Bench, Said } from "./bench.js";
import { afterEnd, wholeOf } from "./evaluate.js";
import { type Moment, numberOf, since, type Trial } from "./faults.js";
import type { Work } from "./floor.js";
import type { ControllerOrder, RunningController } from "./kill-controller.js";
import { SECRET_OF_A } from "./small-fleets.js";

/** How a second machine ends a run. */
export const ENDINGS = ["resume", "abort", "rollback"] as const;

/** A colleague's machine, which has only a clone and a login. */
interface SecondMachine {
  readonly state: string;
  readonly say: (verb: string, ...words: readonly string[]) => Promise<Said>;
}

function openSecondMachine(bench: Bench): SecondMachine {
  const [state, clone] = [`${bench.stateFolder}-elsewhere`, `${bench.stateFolder}-clone`];
  mkdirSync(clone);
  cpSync(bench.fleet.fleetFile, join(clone, "pointsman.yaml"));
  return { state, say: (verb, ...words) => bench.say(verb, [...words, ...bench.reachOptions], state, clone) };
}

/** The controller is killed around an entry and its state directory is deleted. A second machine then ends the run. */
export function lostAndTakenOver(
  kill: NonNullable<ControllerOrder["kill"]>,
  verb: (typeof ENDINGS)[number],
): Work<Trial> {
  return async (bench, { fleet, ends }) => {
    const end = await bench.apply({ kill });
    const struck = performance.now();
    const written = bench.entries();
    rmSync(bench.stateFolder, { recursive: true });
    const second = openSecondMachine(bench);
    const said = await second.say(verb, ...(verb === "rollback" ? ["--yes"] : []));
    const standing = await bench.standing(ends);
    // An entry announces its request, so a kill just after the entry comes before the request.
    const sent = (kill.when === "after" ? written.slice(0, -1) : written).flatMap((entry) =>
      entry.kind === "intent" ? entry.verb : [],
    );
    const claims = sent.filter((request) => request === "claim").length;
    // A run that has not claimed all its hosts can only be unlocked, and one that has claimed none is nowhere.
    const isWhole = claims === fleet.hosts.length;
    // Until a host is asked to arm its timer, there is nothing to roll back.
    const code = sent.includes("arm") || (isWhole && verb === "resume") ? 0 : claims === 0 ? 64 : 3;
    const wanted = isWhole && verb === "resume" ? "new" : "old";
    const problems = [
      ...(end.kind === "killed" ? [] : [`the controller was not killed: ${JSON.stringify(end)}`]),
      ...(said.code === code && wholeOf(standing) === wanted
        ? []
        : [`expected ${wanted} and exit ${code}, found ${wholeOf(standing)} and ${said.code}: ${said.text}`]),
      ...afterEnd(null, { standing, entries: bench.entries(second.state) }),
    ];
    const what = `${fleet.name}: lost ${kill.when} entry ${kill.entry}, ${verb} elsewhere`;
    return { what, problems, whole: wholeOf(standing), seconds: since(struck) };
  };
}

/**
 * The controller is lost after the first phase is applied. No other host may then know the secret of `a`. Its copy is altered to give the
 * hosts another gateway, and must command none of them. With the true copy back, the run is finished.
 */
export function alteredOnOneHost(): Work<Trial> {
  return async (bench, known) => {
    const { fleet, ends } = known;
    await bench.apply({ kill: { entry: numberOf(known, "switched"), when: "after" } });
    const struck = performance.now();
    rmSync(bench.stateFolder, { recursive: true });
    const onCopy = (host: string, script: string, input = ""): Promise<string> =>
      bench.must(host, ["sh", "-c", `set -- "$0"/runs/*; ${script}`, bench.stateOnHost(host)], input);
    const copies = await Promise.all(["a", "b", "r"].map((host) => onCopy(host, 'cat "$1"')));
    const texts = ["before", "after"].map((end) =>
      readFileSync(join(fleet.folder, end, "a/10-e0.network"), "utf8"),
    );
    const secrets = [SECRET_OF_A, ...texts.flatMap((text) => [sha256Of(text), slowDigestOf(text)])];
    const knowing = copies.map((copy) => secrets.some((secret) => unpackCopies(copy).includes(secret)));
    const [own = ""] = copies;
    const second = openSecondMachine(bench);
    await onCopy("a", 'cat >"$1"', forge(own));
    const refused = await second.say("resume");
    const meanwhile = [...(await bench.facts()).values()].join("");
    await onCopy("a", 'cat >"$1"', own);
    const resumed = await second.say("resume");
    const standing = await bench.standing(ends);
    const problems = [
      ...(knowing.join() === "true,false,false" ? [] : [`the secret of a is on a, b, r: ${knowing}`]),
      ...(refused.code === 7 && !meanwhile.includes(FORGED) ? [] : [`the altered copy gave ${refused.text}`]),
      ...(resumed.code === 0 && wholeOf(standing) === "new" ? [] : [`the true copy gave ${resumed.text}`]),
      ...afterEnd(null, { standing, entries: bench.entries(second.state) }),
    ];
    const what = `${fleet.name}: a copy that is altered on one host`;
    return { what, problems, whole: wholeOf(standing), seconds: since(struck) };
  };
}

const FORGED = "10.88.0.66";

/** The copy of `a` with other commands, and with all hashes made anew. */
function forge(copy: string): string {
  const [[base], [head]] = [parseLines("base", copy), parseLines("head", copy)];
  if (base === undefined || head === undefined) throw new Error("`a` has no whole copy");
  const altered = JSON.parse(JSON.stringify(base.begin).replaceAll("10.88.0.254", FORGED));
  const begin = sealEntry(null, altered, base.begin.time);
  const bySeq = new Map(
    parseLines("entries", copy).flatMap((some) => some.map((entry) => [entry.seq, entry])),
  );
  const chain = appendEntries([begin], [...bySeq.values()]);
  const digest = digestOfBase({ ...base, begin });
  return [
    renderLine("base", { ...base, begin }),
    renderLine("entries", chain.slice(1)),
    renderLine("head", { ...head, digest, seq: chain.length, hash: chain.at(-1)?.hash ?? "" }),
  ].join("");
}

/**
 * The controller sleeps, as in a closed laptop, while another machine finishes the run. On waking it must change nothing, and report who
 * owns the run. Its `status` must then show how the run has ended.
 */
export function sleptThrough(verb: "resume" | "rollback", moment: Moment): Work<Trial> {
  return async (bench, known) => {
    const { fleet, ends } = known;
    const entry = numberOf(known, moment);
    const sleeper = bench.startApply({ kill: { entry, when: "after", signal: "SIGSTOP" } });
    const isAsleep = await fallsAsleep(sleeper);
    const struck = performance.now();
    const other = await openSecondMachine(bench).say(verb, "--yes");
    const before = await bench.standing(ends);
    if (sleeper.pid !== undefined) process.kill(sleeper.pid, "SIGCONT");
    const end = await sleeper.end;
    const after = await bench.standing(ends);
    await bench.say("status");
    const wanted = verb === "resume" ? "new" : "old";
    const isTold = end.kind === "ended" && end.outcome.kind === "taken-over";
    const problems = [
      ...(isAsleep ? [] : ["it never fell asleep"]),
      ...(other.code === 0 ? [] : [`${verb} ended with ${other.code}: ${other.text}`]),
      ...(wholeOf(before) === wanted ? [] : [`${verb} left the fleet ${wholeOf(before)}`]),
      ...(isTold ? [] : [`the sleeper ended with ${JSON.stringify(end)}`]),
      ...afterEnd(end, { standing: after, entries: bench.entries() }),
    ];
    const what = `${fleet.name}: asleep when ${moment}, ${verb} elsewhere`;
    return { what, problems, whole: wholeOf(after), seconds: since(struck) };
  };
}

/** Waits until a process is stopped, according to the field after its name in /proc/PID/stat; proc(5). */
async function fallsAsleep({ pid, end }: RunningController): Promise<boolean> {
  let hasEnded = false;
  end.then(() => {
    hasEnded = true;
  });
  while (!hasEnded && pid !== undefined) {
    if (/\) T /.test(readFileSync(`/proc/${pid}/stat`, "utf8"))) return true;
    await sleep(50);
  }
  return false;
}
