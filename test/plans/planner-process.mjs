// Runs command lines of a built checkout, one after the other: a start for each would take longer than most plans.
import { Writable } from "node:stream";
import { pathToFileURL } from "node:url";

const { runCommandLine } = await import(pathToFileURL(`${process.argv[2]}/dist/cli/index.js`).href);

process.on("message", async (/** @type {string[]} */ args) => {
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
