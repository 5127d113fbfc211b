import { runProcess } from "#hosts/process/index.js";
import type { HostId, Unreachable } from "#model/index.js";
import { readSshFailure } from "./failure.js";
import { say } from "./messages.js";
import { parseSettings, type SshSettings } from "./settings.js";
import { destinationWords } from "./ssh-words.js";

const TIMEOUT_MS = 10_000;

/** An address that no configuration names: RFC 5737. */
const ELSEWHERE = "192.0.2.1";
const TO_ELSEWHERE = ["-o", `HostName=${ELSEWHERE}`, "-o", `HostKeyAlias=${ELSEWHERE}`];

/**
 * Asks OpenSSH for a destination's settings (`ssh -G`) without connecting. `login` contains the options that apply only to the name
 * (`Match host`, `%h`, `%k`) and would not apply to an address used in its place.
 */
export async function askSettings(
  host: HostId,
  words: readonly string[],
  destination: string,
): Promise<SshSettings | Unreachable> {
  const asked = await askOnce(host, words, destination);
  if ("why" in asked) return asked;
  const elsewhere = asked.looksAtAddress
    ? await askOnce(host, [...words, ...TO_ELSEWHERE], destination)
    : { settings: parseSettings(asked.answer.replace(/^hostname .*$/m, `hostname ${ELSEWHERE}`)) };
  const others = "settings" in elsewhere ? (elsewhere.settings?.login ?? []) : [];
  return { ...asked.settings, login: asked.settings.login.filter((option) => !others.includes(option)) };
}

/** The output of `ssh -G`. */
interface Asked {
  readonly settings: SshSettings;
  readonly answer: string;
  /** Whether the settings may differ for a different address. Each query costs as much as starting a login. */
  readonly looksAtAddress: boolean;
}

/** On an overloaded machine, a program's output is occasionally lost even though it succeeded. The query is then retried. */
const MOST_TRIES = 4;

function failureOf(host: HostId, stderr: string, code: number | null = null): Unreachable {
  const end = { code, stderr, stdout: "" };
  return readSshFailure(host, { kind: "ended", end }).unreachable;
}

async function askOnce(
  host: HostId,
  words: readonly string[],
  destination: string,
  triesLeft = MOST_TRIES,
): Promise<Asked | Unreachable> {
  const [program = "ssh", ...rest] = words;
  // Runs in its own session, like logins: the kernel gives each session a share of a busy machine (sched(7), autogroup), and this
  // process keeps its own. OpenSSH exits if it has no command and the configuration sets `ForkAfterAuthentication yes`, and also if it
  // has two commands.
  const asking = ["-vv", "-G", "-o", "RemoteCommand=none", ...destinationWords(destination), "exec sh"];
  // The time limit also ends what a `Match exec` of the configuration has started.
  const { code, error, isLate, stdout, stderr } = await runProcess([program, ...rest, ...asking], {
    isDetached: true,
    timeoutMs: TIMEOUT_MS,
  });
  if (isLate) return say.noGreeting(host, TIMEOUT_MS);
  if (code === 0 && stdout === "" && triesLeft > 1) return askOnce(host, words, destination, triesLeft - 1);
  if (code === 0) return readAnswer(stdout, stderr) ?? failureOf(host, "");
  return failureOf(host, withoutDebugging(stderr) || (error?.message ?? ""), code);
}

function readAnswer(answer: string, debugging: string): Asked | null {
  const settings = parseSettings(answer);
  return settings === null ? null : { settings, answer, looksAtAddress: mayLookAtAddress(answer, debugging) };
}

/**
 * `Match` depends on the address, as does `Host` after canonicalisation. With `-vv`, OpenSSH logs each `Match` that it tries
 * (readconf.c, match_cfg_line). If it does not even log the files that it reads, the answer is unknown.
 */
function mayLookAtAddress(answer: string, debugging: string): boolean {
  return (
    !/^debug1: Reading configuration data /m.test(debugging) ||
    /^debug2: checking match for /m.test(debugging) ||
    !/^canonicalizehostname (?:false|no)$/m.test(answer)
  );
}

function withoutDebugging(stderr: string): string {
  return stderr.replaceAll(/^(?:debug\d: .*|OpenSSH_.*)(?:\r?\n|$)/gm, "");
}

/** The host that `ssh` would connect to for a destination, based only on the user's configuration; null if unknown. */
export async function askHostName(destination: string, configFile: string | null): Promise<string | null> {
  return (await askPlainSettings(destination, configFile))?.hostname ?? null;
}

/** All that the user's configuration says about a destination; null if unknown. */
export async function askPlainSettings(
  destination: string,
  configFile: string | null,
): Promise<SshSettings | null> {
  const file = configFile === null ? [] : ["-F", configFile];
  const asked = await askOnce(destination as HostId, ["ssh", ...file], destination);
  return "why" in asked ? null : asked.settings;
}
