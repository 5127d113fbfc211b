import { readdirSync, readFileSync } from "node:fs";
import type { HostProgram, ProgramFile } from "#apply/engine/index.js";
import { packagePath } from "#disk/index.js";
import { renderReading } from "#hosts/probe/index.js";
import { cached, sha256Of, withDefinitions } from "#model/index.js";
import { ROOT_READINGS } from "./root-readings.js";

/** The folders of host/ whose files a host gets only if it needs them. */
const SCRIPT_FOLDERS = ["activation", "lib", "requests", "steps"];

/** This package's host program. Its `text` has all scripts, for a host on which Pointsman cannot add any. */
export function readHostProgram(): Required<Omit<HostProgram, "folderOf" | "scriptsOf">> {
  const paths = SCRIPT_FOLDERS.flatMap((folder) => listFiles(folder).map((name) => `${folder}/${name}`));
  const scripts = new Map(paths.map((path) => [path, withDefinitions(readFile(path))]));
  for (const { verb, text } of ROOT_READINGS.map(renderReading)) scripts.set(`requests/${verb}.sh`, text);
  // One pattern stands for the readings, which most hosts never get.
  const program = joinParts([...paths, "requests/read-*.sh"]);
  const addScripts = (names: readonly string[]): ProgramFile => {
    // A set visits what is added during the loop.
    const needed = new Set(names.filter((name) => scripts.has(name)));
    let text = program;
    for (const name of needed) {
      const script = scripts.get(name) ?? "";
      text += marked(name, script);
      for (const [, used = ""] of script.matchAll(/^\. (.*)$/gm)) if (scripts.has(used)) needed.add(used);
    }
    return { text, sha256: sha256Of(text) };
  };
  // Most hosts of a fleet have the same scripts.
  const known = new Map<string, ProgramFile>();
  const withScripts = (names: readonly string[]): ProgramFile =>
    cached(known, names.join(" "), () => addScripts(names));
  return { ...withScripts([...scripts.keys()]), withScripts };
}

/** The numbered files in one text. `is_script PATH` knows the scripts of this release, whether or not a copy has them. */
function joinParts(scripts: readonly string[]): string {
  const [start = "", ...rest] = listFiles("");
  const [interpreter, ...lines] = readFile(start).split("\n");
  const isScript = `is_script() { case $1 in ${scripts.filter((path) => !path.startsWith("lib/")).join(" | ")}) ;; *) return 1 ;; esac; }\n`;
  const parts = [
    marked(start, lines.join("\n") + isScript),
    ...rest.map((name) => marked(name, readFile(name))),
  ];
  return withDefinitions(`${interpreter}\n${parts.join("")}`);
}

/** `script_text` of host/2-scripts.sh finds a file by this line. */
function marked(path: string, text: string): string {
  return `#file ${path}\n${text}`;
}

function listFiles(folder: string): readonly string[] {
  return readdirSync(packagePath(`host/${folder}`))
    .filter((name) => name.endsWith(".sh"))
    .sort();
}

function readFile(path: string): string {
  return readFileSync(packagePath(`host/${path}`), "utf8");
}
