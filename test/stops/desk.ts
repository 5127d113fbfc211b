import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect } from "vitest";
import type { Site } from "../everyday/site.js";
import { buildPointsman } from "../repository/built.js";

/** Applies the saved plan, without reading the logs. */
export const APPLY = "pointsman apply plan.json --yes --guarded --log-watch 0";

export const ROLLBACK = "pointsman rollback --yes";

/** Read with the hosts' own tools, so that it shares no mistake with the host program. */
const STATE = `ip -br addr | grep -v ^veth | sed -E 's/@[^ ]*//; s/ fe80[^ ]*//; s/ +/ /g; s/ $//'
ip -o link | grep -v ': veth' | sed -E 's/^[0-9]+: ([^:@]+).* (mtu [0-9]+) .*/\\1 \\2/'
ip -4 route | sed -E 's/ proto [a-z]+//'; sysctl net.core.somaxconn; readlink -f /run/current-system
systemctl is-active k3s k3s-agent keepalived | xargs
find /etc -type f ! -name '.pointsman-*' ! -name .updated -exec cksum {} +; true`;

/** The directory of a site that is to stay up for the next run, if any. */
export function keptIn(name: string): string | undefined {
  const folder = process.env["POINTSMAN_KEEP_LAB"];
  return folder ? join(folder, name) : undefined;
}

/** An operator who meets stops. The site boots once for the file, and each test starts from what `init` wrote. */
export class Desk {
  readonly #site: Site;
  readonly #hosts: readonly string[];

  constructor(site: Site, hosts: readonly string[]) {
    this.#site = site;
    this.#hosts = hosts;
    beforeAll(async () => {
      site.log = join(tmpdir(), `pointsman-${site.design.name}.log`);
      rmSync(site.log, { force: true });
      buildPointsman();
      if (!site.isUp) await site.boot();
      await site.init();
      await site.sh("git tag found");
    }, 900_000);
    beforeEach(() => site.sh("git reset -q --hard found && git clean -fdq && pointsman collect"), 120_000);
    afterAll(() => (site.design.keptIn === undefined ? site.remove() : undefined));
  }

  /** Returns all that a command printed, as one line. Throws if it has another exit code. */
  async run(command: string, code = 0): Promise<string> {
    return (await this.#site.sh(`{ ${command}; } 2>&1`, code)).replaceAll(/\s+/g, " ");
  }

  /** Writes `change.yaml`, and returns the command that plans it. */
  change(...entries: readonly string[]): string {
    const lines = entries.map((entry) => `  - { ${entry} }\n`);
    this.#site.write("change.yaml", `version: 1\nchanges:\n${lines.join("")}`);
    return "pointsman plan --change change.yaml -o plan.json";
  }

  /** Writes `plan.json` for these entries. */
  plan(...entries: readonly string[]): Promise<string> {
    return this.run(this.change(...entries));
  }

  /** Expects exit 3, exactly these names for `--accept`, and that no host has changed. Returns what was printed. */
  async stops(command: string, ...names: readonly string[]): Promise<string> {
    const text = await this.leavesAlone(() => this.run(command, 3));
    const offered = [...text.replace(/.*To waive/, "").matchAll(/--accept ([^\s`]+)/g)].map(
      ([, name]) => name,
    );
    expect([...new Set(offered)].sort(), text).toEqual(names.toSorted());
    return text;
  }

  /** Expects the hosts to be after the work as they were before. */
  async leavesAlone<T>(work: () => Promise<T>): Promise<T> {
    const before = await this.#state();
    const result = await work();
    const after = await this.#state();
    expect({
      gone: before.filter((line) => !after.includes(line)),
      come: after.filter((line) => !before.includes(line)),
    }).toEqual({ gone: [], come: [] });
    return result;
  }

  /** Does the work while a script is in effect on a host. */
  async while<T>(host: string, scripts: readonly [string, string], work: () => Promise<T>): Promise<T> {
    await this.#site.on(host, scripts[0]);
    try {
      return await work();
    } finally {
      await this.#site.on(host, scripts[1]);
    }
  }

  /** Runs a command in a pseudo-terminal, and types the next answer at each question. One without an answer ends the input. */
  async inTerminal(command: string, answers: readonly string[], code = 0): Promise<string> {
    const [program, ...words] = this.#site.wordsAtDesk(["script", "-qec", command, "/dev/null"]);
    const env = { ...this.#site.environment, NO_COLOR: "1", TERM: "dumb" };
    const child = spawn(program, words, { cwd: this.#site.desk, env, timeout: 180_000 });
    let [text, asked] = ["", 0];
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
      text += chunk;
      const questions = text.match(/[Tt]ype (?:`yes`|the first)[^:]*: /g)?.length ?? 0;
      for (; asked < questions; asked++) child.stdin.write(`${answers[asked] ?? "\u0004"}\n`);
    });
    const [ended] = await once(child, "close");
    appendFileSync(this.#site.log, `terminal$ ${command}\n${text}[exit ${ended}]\n\n`);
    expect({ code: ended, asked }, text).toEqual({ code, asked: answers.length });
    return text.replaceAll(/\s+/g, " ");
  }

  async #state(): Promise<readonly string[]> {
    const states = this.#hosts.map(async (host) =>
      (await this.#site.feed(host, STATE)).split("\n").map((line) => `${host}: ${line}`),
    );
    return (await Promise.all(states)).flat();
  }
}
