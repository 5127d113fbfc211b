import { once } from "node:events";
import { createWriteStream } from "node:fs";
import { runProcess } from "#hosts/process/index.js";
import type { CommandWords } from "#model/index.js";

/** Appends a command's output to a log. Rejects unless it succeeds. */
export async function runLogged(words: CommandWords, log: string): Promise<void> {
  const out = createWriteStream(log, { flags: "a" });
  await once(out, "open");
  out.write(`+ ${words.join(" ")}\n`);
  try {
    const environment = { DEBIAN_FRONTEND: "noninteractive", LC_ALL: "C" };
    const { code, signal, error } = await runProcess(words, { stdio: ["ignore", out, out], environment });
    if (error !== null) throw error;
    if (code !== 0) throw new Error(`${words[0]} exited with ${code ?? signal}`);
  } finally {
    out.end();
  }
}

/** The same, but returns the command's output. */
export async function readOutput(words: CommandWords): Promise<string> {
  const { code, error, stdout } = await runProcess(words, {
    stdio: ["ignore", "pipe", "inherit"],
    environment: { LC_ALL: "C" },
  });
  if (code !== 0) throw error ?? new Error(`\`${words.join(" ")}\` exited with ${code}`);
  return stdout;
}
