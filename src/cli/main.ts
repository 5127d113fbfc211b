import { loadProgram } from "./load-program.js";

process.exitCode = await loadProgram(new URL("../", import.meta.url)).runCommandLine(process.argv.slice(2));
