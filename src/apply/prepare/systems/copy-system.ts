import { maskOutput } from "#formats/secrets/index.js";
import { askHost, type SessionOf } from "#hosts/probe/index.js";
import { collectText, shellCodeOf, startProcess } from "#hosts/process/index.js";
import { type CommandWords, err, type Failure, type HostId, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";
import { lastLines, runTool } from "./run-tool.js";

/** The local command line that runs a command on a host with its streams untouched; an error message if there is none. */
export type PipeTo = (host: HostId, words: CommandWords) => Promise<Result<CommandWords, string>>;

/** What is copied where. */
export interface CopyRequest {
  readonly host: HostId;
  readonly system: string;
  readonly sessionOf: SessionOf;
  readonly pipeTo: PipeTo;
  readonly tell: (what: string) => void;
}

const HERE = { folder: "/" } as const;
/** A login that skips the shell's startup files does not find the programs of NixOS. */
export const NIX_PATH =
  "PATH=$PATH:/run/wrappers/bin:/run/current-system/sw/bin:/nix/var/nix/profiles/default/bin";
/** Free KiB of the store, then the paths that are missing there. */
const INSPECTION = `${NIX_PATH}; df -Pk /nix/store | tail -n 1 | { read -r _ _ _ free _; echo "$free"; }; nix-store --check-validity --print-invalid "$@"`;
const INSPECTION_MS = 60_000;

/**
 * Copies a system and its dependencies into a host's store, except those already there. The network and the next boot are unaffected. A
 * system that this machine lacks is left to the host, which reports at arming whether it has it.
 */
export async function copySystem(request: CopyRequest): Promise<Result<null, Failure>> {
  const { host, system, tell } = request;
  const closure = await runTool(["nix-store", "--query", "--requisites", system], HERE);
  if (closure.kind !== "done") return ok(null);
  const missing = await findMissing(request, linesOf(closure.output));
  if (!missing.ok) return missing;
  const { paths, freeBytes } = missing.value;
  if (paths.length === 0) return ok(null);
  const sizes = await runTool(["nix-store", "--query", "--size", ...paths], HERE);
  const bytes =
    sizes.kind === "done" ? linesOf(sizes.output).reduce((sum, size) => sum + Number(size), 0) : 0;
  if (bytes > freeBytes) return err(say.noRoom(host, bytes, freeBytes));
  tell(say.copies(host, paths.length, bytes));
  const words = await request.pipeTo(host, ["sh", "-c", `${NIX_PATH}; exec nix-store --import >/dev/null`]);
  if (!words.ok) return err(say.notCopied(host, words.error));
  const sent = await pipe(["nix-store", "--export", ...paths], words.value);
  return sent.ok ? ok(null) : err(say.notCopied(host, sent.error));
}

async function findMissing(
  { host, sessionOf }: CopyRequest,
  closure: readonly string[],
): Promise<Result<{ readonly paths: readonly string[]; readonly freeBytes: number }, Failure>> {
  const answer = await askHost(sessionOf, host, {
    script: INSPECTION,
    words: closure,
    timeoutMs: INSPECTION_MS,
  });
  if (!answer.ok) return err(say.notCopied(host, answer.error.why));
  const [free = "", ...paths] = linesOf(answer.value.stdout);
  if (answer.value.code !== 0 || !/^\d+$/.test(free))
    return err(say.notCopied(host, "`nix-store` failed on the host"));
  return ok({ paths, freeBytes: Number(free) * 1024 });
}

/** Runs two programs, the output of the first into the second. Returns the output of the second, or what was wrong. */
export async function pipe(from: CommandWords, to: CommandWords): Promise<Result<string, string>> {
  const source = startProcess(from);
  const sink = startProcess(to, { stdio: ["pipe", "pipe", "pipe"] });
  const printed = collectText(sink.child.stdout);
  // The reading process has exited and reports why.
  const input = sink.child.stdin?.on("error", () => source.child.kill());
  if (input !== undefined) source.child.stdout?.pipe(input);
  const complaints = [sink, source].map(({ child }) => collectText(child.stderr));
  const [sent, taken] = (await Promise.all([source.ended, sink.ended])).map(shellCodeOf);
  if (sent === 0 && taken === 0) return ok(printed());
  return err(
    lastLines(complaints.map((read) => maskOutput(read())).join("\n")) || `exit codes ${sent} and ${taken}`,
  );
}

function linesOf(output: string): readonly string[] {
  return output.split("\n").filter((line) => line !== "");
}
