import { expect } from "vitest";
import type { PlanFile } from "#plan/file/index.js";
import type { Site } from "./site.js";

/** One job on one site. */
export interface Job {
  readonly number: number;
  readonly title: string;
  readonly run: (operator: Operator) => Promise<void>;
  /** The next job gets a new site, because this one leaves traces or its rollback takes far longer than a boot. */
  readonly isLasting?: true;
}

/** Waits for nobody, and reads no logs. */
export const APPLY = "pointsman apply plan.json --yes --guarded --log-watch 0";

/** A user of Pointsman during one job. */
export class Operator {
  readonly site: Site;
  /** The `result` of each plan that was applied. */
  readonly plans: string[] = [];
  /** The finished runs, oldest first. */
  readonly #runs: string[] = [];
  #warnings: readonly string[] = [];

  constructor(site: Site) {
    this.site = site;
  }

  /** Starts from `init`, and notes the warnings that the site has anyway. */
  async begin(): Promise<void> {
    await this.site.init();
    this.#warnings = await this.#check();
  }

  /** Writes a change file with these entries and plans it. */
  async plan(entries: readonly string[], options = "", code = 0): Promise<string> {
    this.site.write(
      "change.yaml",
      `version: 1\nchanges:\n${entries.map((entry) => `  - { ${entry} }\n`).join("")}`,
    );
    return this.site.sh(`pointsman plan --change change.yaml -o plan.json ${options}`, code);
  }

  /** Plans and applies a change file. */
  async change(entries: readonly string[], planOptions = "", applyOptions = ""): Promise<string> {
    await this.plan(entries, planOptions);
    return this.apply(applyOptions);
  }

  /** Edits a file of the checkout. */
  edit(path: string, old: string | RegExp, text: string): void {
    const before = this.site.read(path);
    expect(before).toMatch(old);
    this.site.write(path, before.replaceAll(old, text));
  }

  /** Plans and applies the uncommitted edits. */
  async rollOut(options = ""): Promise<string> {
    await this.site.sh(`pointsman plan -o plan.json ${options}`);
    return this.apply();
  }

  apply(options = ""): Promise<string> {
    return this.finish(`${APPLY} --sync ${options} 2>&1`);
  }

  /** Runs a command that must end with a run that is done, and pastes the `known_hosts` lines that it offers. */
  async finish(command: string): Promise<string> {
    const { result, findings = [] }: PlanFile = JSON.parse(this.site.read("plan.json"));
    this.plans.push(result);
    this.#warnings = [...this.#warnings, ...findings.map(({ rule }) => rule)];
    const text = await this.site.sh(command);
    const [, run = ""] = /^Done: run (\S+)/m.exec(text) ?? [];
    expect(run).not.toBe("");
    this.#runs.push(run);
    for (const [line] of text.matchAll(/^ {2}echo .*known_hosts$/gm)) await this.site.sh(line);
    return text;
  }

  /** Checks an effect at the consoles. */
  async sees(script: string, pattern: string | RegExp, hosts = this.site.nodes): Promise<void> {
    for (const host of hosts) expect(await this.site.on(host, script), `${host}: ${script}`).toMatch(pattern);
  }

  /** `check` has no error and no new warning that no plan announced, `verify` agrees, and each node's pod reaches the others. */
  async findsClean(): Promise<void> {
    expect(
      (await this.#check()).filter((rule) => !this.#warnings.includes(rule)),
      "new warnings",
    ).toEqual([]);
    await this.site.sh("pointsman verify");
    const pods = this.site.nodes.map((_, index) => `10.42.${index}.2`).join(" ");
    await this.sees(`ip netns exec standin-pod fping ${pods}`, "alive");
  }

  /** Rolls back every run of the job. */
  async rollBack(): Promise<void> {
    for (const run of this.#runs.splice(0).reverse()) await this.site.sh(`pointsman rollback ${run} --yes`);
  }

  async #check(): Promise<readonly string[]> {
    const text = await this.site.sh("pointsman check 2>&1");
    expect(text).not.toContain("older than run");
    return [...text.matchAll(/^WARNING (\S+)/gm)].map(([, rule = ""]) => rule);
  }
}
