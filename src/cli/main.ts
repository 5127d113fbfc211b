import { loadProgram } from "./load-program.js";

const args = process.argv.slice(2);
const program = loadProgram(new URL("../", import.meta.url));
// V8 lets its heap grow to four times what is in use, and a router's snapshot keeps 400 MiB in use. Code is cached for the flags as they were.
if (args.some((word) => word.startsWith("--snapshot"))) {
  process.getBuiltinModule("node:v8").setFlagsFromString("--heap-growing-percent=70");
}
process.exitCode = await program.runCommandLine(args);
