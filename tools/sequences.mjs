#!/usr/bin/env node
// Does random jobs on untidy booted hosts: node tools/sequences.mjs --help. See test/sequences/README.md.
import { importTypeScript } from "./typescript.js";

const interrupt = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interrupt.abort());

const { main } = await importTypeScript("test/sequences/main.ts");
process.exitCode = await main(process.argv.slice(2), interrupt.signal);
