import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../spawn.js";
import { listScriptMutants } from "./script-mutants.js";
import { listShellMutants, SHELL_PROBE } from "./shell-mutants.js";

/**
 * @typedef {object} Probe Text around the source, which records where the mutant would have done something else.
 * @property {string} before
 * @property {string} after
 * @property {{ readonly start: number, readonly end: number }} [comma] An operator that becomes a comma.
 *
 * @typedef {object} Edit
 * @property {number} start
 * @property {number} end
 * @property {string} replacement
 * @property {Probe} probe
 *
 * @typedef {Edit & { readonly id: string, readonly area: string, readonly file: string, readonly title: string }} Mutant
 */

/** The directories of each area. */
export const AREAS = new Map([
  ["dataplane", ["src/simulate/dataplane"]],
  ["proof", ["src/plan/proof"]],
  ["rollout", ["src/apply/engine", "src/apply/prepare"]],
  ["host", ["host"]],
]);

/** The directory paths at the time the sample was drawn, so that a mutant keeps its id when its file moves. */
const FIRST_PATHS = {
  "src/simulate/dataplane/": "src/dataplane/",
  "src/plan/proof/": "src/prove/",
  "src/apply/engine/protocol/": "src/rollout/host-program/",
  "src/apply/prepare/gate-probes/": "src/run/program/",
  "src/apply/engine/": "src/rollout/",
  "src/apply/prepare/": "src/run/",
};

/**
 * Draws this many non-overlapping mutants from an area. Selection depends on the seed and the text of the mutant's line, so a sample
 * survives edits to other lines.
 *
 * @param {string} area
 * @param {{ readonly seed: string, readonly each: number }} wish
 * @returns {readonly Mutant[]}
 */
export function drawMutants(area, { seed, each }) {
  const lots = listMutants(area).map((mutant) => ({ mutant, lot: hash(seed, mutant.id) }));
  /** @type {Mutant[]} */
  const drawn = [];
  for (const { mutant } of lots.sort((a, b) => a.lot.localeCompare(b.lot))) {
    const overlaps = drawn.some(
      ({ file, start, end }) => file === mutant.file && start < mutant.end && mutant.start < end,
    );
    if (!overlaps && drawn.length < each) drawn.push(mutant);
  }
  return drawn;
}

/** @type {Map<string, readonly Mutant[]>} */
const listed = new Map();

/** @param {string} area */
function listMutants(area) {
  const files = (AREAS.get(area) ?? [])
    .flatMap(filesBelow)
    .filter((file) => /(?<!\.test)\.(?:ts|sh)$/.test(file));
  const mutants = listed.get(area) ?? files.flatMap((file) => mutantsOf(area, file));
  listed.set(area, mutants);
  return mutants;
}

/**
 * @param {string} area
 * @param {string} file
 * @returns {readonly Mutant[]}
 */
function mutantsOf(area, file) {
  const text = read(file);
  /** @type {Map<string, number>} */
  const seen = new Map();
  return (file.endsWith(".sh") ? listShellMutants : listScriptMutants)(text).map((edit) => {
    const before = text.slice(0, edit.start).split("\n");
    const original = text.slice(edit.start, edit.end);
    const key = [firstPathOf(file), before.at(-1)?.trim(), original, edit.replacement].join("\0");
    seen.set(key, (seen.get(key) ?? 0) + 1);
    const title = `${file}:${before.length}: \`${short(original)}\` -> \`${short(edit.replacement)}\``;
    return { ...edit, id: hash(key, `${seen.get(key)}`).slice(0, 8), area, file, title };
  });
}

/** @param {string} file */
function firstPathOf(file) {
  return Object.entries(FIRST_PATHS).reduce((path, [now, first]) => path.replace(now, first), file);
}

/**
 * A mutant's file with the mutation applied.
 *
 * @param {Mutant} mutant
 * @returns {ReadonlyMap<string, string>}
 */
export function mutate({ file, start, end, replacement }) {
  const text = read(file);
  return new Map([[file, `${text.slice(0, start)}${replacement}${text.slice(end)}`]]);
}

/**
 * The files of all mutants, with a probe for each, numbered by its index in the list. Probes of different samples may nest.
 *
 * @param {readonly Mutant[]} mutants
 * @returns {ReadonlyMap<string, string>}
 */
export function withProbes(mutants) {
  const first = "host/0-start.sh";
  const texts = new Map([[first, read(first)]]);
  /** @param {Mutant} mutant */
  const width = ({ start, end, probe }) => end - start - (probe.comma === undefined ? 0 : 0.5);
  const innerFirst = [...mutants.entries()].sort(([, a], [, b]) => width(a) - width(b));
  for (const file of new Set(mutants.map((mutant) => mutant.file))) {
    const letters = read(file).split("");
    for (const [number, { start, end, probe }] of innerFirst.filter(([, mutant]) => mutant.file === file)) {
      if (probe.comma !== undefined)
        letters.fill("", probe.comma.start, probe.comma.end)[probe.comma.start] = ",";
      letters[start] = `${probe.before.replace("MUTANT", `${number}`)}${letters[start]}`;
      letters[end - 1] += probe.after.replace("MUTANT", `${number}`);
    }
    texts.set(file, letters.join(""));
  }
  return texts.set(
    first,
    (texts.get(first) ?? "").replace("\n", () => `\n${SHELL_PROBE}\n`),
  );
}

/** @param {string} folder */
export function filesBelow(folder) {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .map((path) => join(folder, path))
    .sort();
}

/** @param {string} file */
export function read(file) {
  return readFileSync(join(ROOT, file), "utf8");
}

/** @param {readonly string[]} parts */
export function hash(...parts) {
  return createHash("sha256").update(parts.join("\0")).digest("hex");
}

/** @param {string} code */
function short(code) {
  const line = code.replace(/\s+/g, " ");
  return line.length > 70 ? `${line.slice(0, 67)}...` : line;
}
