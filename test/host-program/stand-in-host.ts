import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { SCRIPTS } from "./script-text.js";

/** The state directory, below the root of a host. */
export const STATE = "var/lib/pointsman";

/** Lines of `forward`, `revert` and `persist`, with spaces between their words. */
type Texts = Readonly<Partial<Record<"forward" | "revert" | "persist", readonly string[]>>>;

const PLACES = /(?<![\w}])\/(?:etc|root|run|nix|boot|efi|var\/lib|proc\/sys|proc\/uptime)\b/g;

/** These run in the host's root. `ip` prints the files `addresses` and `routes`; mutating commands go to `log`. */
const PROGRAMS: Readonly<Record<string, string>> = {
  ip: `case $* in
    '-o -'[46]' -batch -') while read -r query; do "$0" -o $2 $query; [ "\${query%% *}" != route ] || exit 0; done ;; # as iproute2 4.9
    '-o link show') echo '2: e0: <UP> mtu 1500' ;;
    '-o -4 addr show') cat addresses ;;
    '-o -4 route show table all') cat routes ;;
    *show* | *-batch*) ;;
    *) echo "ip $*" >>log ;;
  esac`,
  systemctl: `for unit; do :; done
  case $* in
    'show -p LoadState '*) echo loaded ;;
    'show -p InvocationID '*) grep -c restart log || : ;;
    'show -p MainPID '*) echo 0 ;;
    'is-active k3s') echo active ;;
    is-active*) [ -e "timers/$unit" ] ;;
    stop*) rm -f "timers/$unit" ;;
    restart*) echo "restart $unit" >>log ;;
  esac`,
  "systemd-run": `case $* in
    *--wait*) until [ "$1" = -- ]; do shift; done; shift; exec "$@" ;;
    *) : >"timers/\${2#--unit=}.timer" ;;
  esac`,
  sleep: 'IFS=. read -r up _ <proc/uptime; echo "$((up + 10)).00 0" >proc/uptime',
  curl: "exit 7",
  networkctl: "",
  "nix-store": "",
  sync: "",
};

/**
 * A systemd host that needs no root and is removed with its test. The program finds its files and clock in a directory, and scripts
 * replace tools with outside effects. The network never changes by itself, no timer fires, and each sleep only advances the host's
 * clock by ten seconds.
 */
export class StandInHost {
  readonly root = mkdtempSync(join(tmpdir(), "hp-"));

  constructor() {
    onTestFinished(() => rmSync(this.root, { recursive: true }));
    this.install(SCRIPTS);
    for (const folder of ["run/systemd/system", "timers"]) mkdirSync(this.at(folder), { recursive: true });
    for (const [name, script] of Object.entries(PROGRAMS)) this.standIn(name, script);
    for (const file of ["log", "routes"]) this.write(file, "");
    this.write("addresses", "2: e0 inet 10.10.0.2/16 scope global e0\n");
    this.boot("first");
  }

  /** Replaces the program with one that has these scripts. */
  install(scripts: readonly string[]): void {
    const text = readHostProgram().withScripts(scripts).text.replace(PLACES, `${this.root}$&`);
    this.write("program", text.replaceAll("/proc/1/ns/", "/proc/self/ns/"));
  }

  at(path: string): string {
    return join(this.root, path);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text, { mode: 0o755 });
  }

  link(path: string, target: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    symlinkSync(target, this.at(path));
  }

  standIn(name: string, script: string): void {
    this.write(`bin/${name}`, `#!/bin/sh\ncd ${this.root}\n${script}\n`);
  }

  /** Makes a stand-in run `script` before its usual work. */
  precede(name: string, script: string): void {
    this.standIn(name, `${script}\n${PROGRAMS[name]}`);
  }

  boot(id: string): void {
    this.write("proc/sys/kernel/random/boot_id", `${id}\n`);
    this.write("proc/uptime", "0.00 0\n");
  }

  /** Returns the exit code, a space and all output. */
  run(words: string, input = ""): string {
    const env = { PATH: `${this.at("bin")}:${process.env["PATH"]}` };
    const { status, stdout, stderr } = spawnSync("sh", [this.at("program"), ...words.split(" ")], {
      env,
      input,
      encoding: "utf8",
    });
    return `${status} ${stdout}${stderr}`.trim();
  }

  /** Stages `run-p1` and arms it for 100 seconds. */
  arm(texts: Texts): string {
    for (const [name, lines] of Object.entries({ forward: [], revert: [], ...texts })) {
      const text = lines.map((line) => `${line.replaceAll(" ", "\t")}\n`).join("");
      this.write(`${STATE}/staged/run-p1/${name}`, text);
    }
    return this.run("arm run-p1 100");
  }

  /** Arms `run-p1` and runs these subcommands, each of which must succeed. */
  bring(texts: Texts, ...subcommands: readonly string[]): void {
    const answers = [this.arm(texts), ...subcommands.map((subcommand) => this.run(`${subcommand} run-p1`))];
    if (answers.some((answer) => !answer.startsWith("0"))) throw new Error(answers.join("\n"));
  }

  log(): readonly string[] {
    return readFileSync(this.at("log"), "utf8").split("\n").filter(Boolean);
  }
}
