import { afterAll } from "vitest";
// Registered after vitest's own hook, so it answers first. That one would report each of some 12,000 imports to the main process.
import "../tools/typescript.js";

await import("./builders/property-seed.js");

// The files of one worker share a process, so each must leave its environment as it found it.
const found = { ...process.env };
afterAll(() => {
  for (const name of Object.keys(process.env)) if (!(name in found)) delete process.env[name];
  Object.assign(process.env, found);
});
