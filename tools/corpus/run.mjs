#!/usr/bin/env node
// Reads a directory of real configuration files in every format and compares them with its INDEX.md: node tools/corpus/run.mjs DIR
// [--facts]
import { importTypeScript } from "../typescript.js";

// The readers run from source, so that the result never comes from a stale build.
const { main } = await importTypeScript("tools/corpus/main.ts");
process.exitCode = await main(process.argv.slice(2));
