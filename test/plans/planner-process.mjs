// Runs command lines of a built checkout, one after the other: a start for each would take longer than most plans.
import { existsSync } from "node:fs";
import { Writable } from "node:stream";
import { pathToFileURL } from "node:url";

const dist = pathToFileURL(`${process.argv[2]}/dist/`);
// Releases up to 67994ce have a different directory layout.
const cli = existsSync(new URL("cli", dist)) ? "cli" : "commands/cli";
const { loadProgram } = await import(new URL(`${cli}/load-program.js`, dist).href);
const { runCommandLine } = loadProgram(dist);

process.on("message", async (/** @type {string[]} */ [folder = ".", ...args]) => {
  process.chdir(folder);
  const printed = { stdout: "", stderr: "" };
  /** @param {"stdout" | "stderr"} name */
  const stream = (name) =>
    new Writable({
      write(chunk, _encoding, done) {
        printed[name] += chunk;
        done();
      },
    });
  const code = await runCommandLine(args, {
    stdin: process.stdin,
    stdout: stream("stdout"),
    stderr: stream("stderr"),
  });
  process.send?.({ code, ...printed });
});
process.send?.("ready");
