import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Site } from "../everyday/site.js";
import { isHarmful, type JobTask } from "./jobs.js";
import type { ToolAction } from "./other-tool.js";
import type { JobStep } from "./steps.js";

/** The exit code of a command, and all that it printed. */
export interface Answer {
  readonly code: number | null;
  readonly text: string;
}

const COMMIT = "git add -A && git -c user.name=ops -c user.email=ops@lan commit -q --allow-empty -m work";

/** Plans and change files stay outside the checkout, so that they are not edits of it. */
const PLAN = "../plan.json";

const ACTED = "../acted";

/** The operator's one directory, and the commands that are typed there. */
export class Desk {
  readonly #site: Site;
  readonly #bin: string;

  /** `checkout` is the built checkout whose program is judged. */
  constructor(site: Site, checkout: string) {
    this.#site = site;
    this.#bin = join(checkout, "bin");
  }

  async type(script: string): Promise<Answer> {
    const { code, stdout } = await this.#site.attempt(
      "operator",
      `PATH='${this.#bin}':$PATH; ${script} 2>&1`,
    );
    if (code === 64) throw new Error(`The judge typed a wrong command: ${script}\n${stdout}`);
    return { code, text: stdout };
  }

  async commit(): Promise<void> {
    await this.#site.sh(COMMIT);
  }

  /** Commits copies of the files that are to be edited and that `init` has not copied. */
  async fetch(edits: JobTask["edits"]): Promise<void> {
    for (const { path, original } of edits) {
      if (original === undefined || existsSync(join(this.#site.desk, path))) continue;
      this.#site.write(path, original);
      await this.commit();
    }
  }

  /** Makes edits, and returns those that undo them. */
  rewrite(edits: JobTask["edits"]): JobTask["edits"] {
    return edits.map(({ path, rewrite }) => {
      const old = this.#site.read(path);
      this.#site.write(path, rewrite(old));
      return { path, rewrite: () => old };
    });
  }

  /** The task's edits must have been made. */
  plan(task: JobTask, options: readonly string[]): Promise<Answer> {
    const words = ["timeout 600 pointsman plan -o", PLAN, ...options];
    if (task.entries.length === 0) return this.type(words.join(" "));
    for (const [name, text] of Object.entries(task.sources)) this.#site.write(`../${name}`, text);
    const entries = task.entries.map((entry) => `  - { ${entry} }\n`).join("");
    this.#site.write("../change.yaml", `version: 1\nchanges:\n${entries}`);
    return this.type(`${words.join(" ")} --change ../change.yaml`);
  }

  /** Applies the last plan. If the controller is killed, the answer is that of the recovery. */
  async apply(
    job: JobStep,
    task: JobTask,
    tool: ToolAction | null,
  ): Promise<Answer & { readonly wasKilled: boolean }> {
    const sync = job.syncsAtOnce ? "--sync" : "";
    const limit = isHarmful(job) ? "--gate-timeout 10" : "";
    const systems = task.hosts.includes("nix") ? await this.#buildNixos(task) : "";
    const boot = job.hasTrialBoot ? "--reboot all --reboot-timeout 180" : "";
    const apply = `pointsman apply ${PLAN} --yes --guarded --log-watch 0 ${sync} ${limit} ${boot} ${systems}`;
    if (tool !== null) return { ...(await this.#applyBeside(apply, tool)), wasKilled: false };
    const answer = await this.type(
      job.kill === undefined ? `timeout 1200 ${apply}` : killed(apply, job.kill.after),
    );
    if (job.kill === undefined || answer.code !== 137) return { ...answer, wasKilled: false };
    const recovered = await this.type(`timeout 1200 pointsman ${job.kill.recovery} --yes ${sync}`);
    if (!recovered.text.includes("has already ended (done)")) return { ...recovered, wasKilled: true };
    // The kill came after the run's end, so only the checkout is behind.
    await this.type("pointsman sync");
    return { code: 0, text: recovered.text, wasKilled: true };
  }

  /** Whether the other tool of the last `apply` came to act. */
  get hasToolActed(): boolean {
    return existsSync(join(this.#site.desk, ACTED));
  }

  /** The run waits while the other tool acts: in a hook, or stopped by a signal once a gate has measured. */
  async #applyBeside(apply: string, { host, moment, prepare, act }: ToolAction): Promise<Answer> {
    await this.#site.on(host, prepare);
    rmSync(join(this.#site.desk, ACTED), { force: true });
    const atConsole = this.#site
      .wordsAt(host, ["sh", "-c", act])
      .map((word) => `'${word.replaceAll("'", "'\\''")}'`);
    const script = `[ -e ${ACTED} ] && exit\n${atConsole.join(" ")} </dev/null && : >${ACTED}\ntrue\n`;
    this.#site.write("../tool.sh", script);
    if (moment !== "gate") return this.type(`timeout 1200 ${apply} --hook-${moment} 'sh ../tool.sh'`);
    const hasMeasured = `grep '"kind":"gate"' ../events | grep -qv '"phase":0,'`;
    return this.type(interrupted(apply, hasMeasured, "kill -STOP $pid; sh ../tool.sh; kill -CONT $pid"));
  }

  rollBack(run: string): Promise<Answer> {
    return this.type(`timeout 1200 pointsman rollback ${run} --yes --sync`);
  }

  /** The locks in the state directory that were not released. The file with the highest number counts. */
  async heldLocks(): Promise<readonly string[]> {
    const script = `for lock in ~/.local/state/pointsman/*/lock; do
  last=$(ls -v "$lock"/lock.* 2>/dev/null | tail -n 1)
  if [ -n "$last" ]; then grep -Hvx free "$last"; fi
done`;
    const { stdout } = await this.#site.attempt("operator", script);
    return stdout.split("\n").filter((line) => line !== "");
  }

  /** `lab build` stands in for the evaluation of NixOS, and prints the options for `apply`. */
  async #buildNixos({ entries }: JobTask): Promise<string> {
    if (entries.length > 0)
      await this.type("rm -rf ../edited && pointsman edit --change ../change.yaml -o ../edited >/dev/null");
    return `$(pointsman lab build "$LAB" --fleet pointsman.yaml --from ${entries.length > 0 ? "../edited" : "."})`;
  }
}

/** A script that kills `apply` once it has announced this many actions other than taking locks. */
function killed(apply: string, actions: number): string {
  const count = `$(grep '"kind":"intent"' ../events | grep -vc '"verb":"claim"')`;
  return interrupted(apply, `[ "${count}" -ge ${actions} ]`, "kill -KILL $pid");
}

/** A script that runs `apply` as `$pid`, and `action` as soon as the condition holds for its events. */
function interrupted(apply: string, condition: string, action: string): string {
  return `: >../events; ${apply} --events ../events 2>&1 & pid=$!
for _ in $(seq 12000); do
  kill -0 $pid 2>/dev/null || break
  if ${condition}; then { ${action}; } 2>&1; break; fi
  sleep 0.1
done
wait $pid`;
}
