// Runs command lines of a built checkout, one after the other: a start for each would take longer than most plans.
import { existsSync } from "node:fs";
import { Writable } from "node:stream";
import { pathToFileURL } from "node:url";

const dist = pathToFileURL(`${process.argv[2]}/dist/`);
const runCommandLine = await load();

/** Releases up to 0.4.0 have a loader of their own, and those up to 67994ce another directory layout. */
async function load() {
  const loader = ["cli", "commands/cli"]
    .map((cli) => new URL(`${cli}/load-program.js`, dist))
    .find(existsSync);
  if (loader === undefined) return (await import(new URL("program-cli.js", dist).href)).runCommandLine;
  return (await import(loader.href)).loadProgram(dist).runCommandLine;
}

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
