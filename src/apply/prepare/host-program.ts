import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packagePath } from "#disk/index.js";
import { sha256Of, withDefinitions } from "#model/index.js";

const PARTS = packagePath("host");

/** This package's host program, with its parts joined into one text. */
export function readHostProgram(): { readonly text: string; readonly sha256: string } {
  const names = readdirSync(PARTS).filter((name) => name.endsWith(".sh"));
  const parts = names.sort().map((name) => readFileSync(join(PARTS, name), "utf8"));
  // The last part runs the subcommand, so all functions come before it.
  const main = parts.pop();
  const text = `${withDefinitions(parts.join(""))}${renderActivationScripts()}${main}`;
  return { text, sha256: sha256Of(text) };
}

/** The shell function `activation_script NAME`, which prints that file of host/activation. */
function renderActivationScripts(): string {
  const folder = join(PARTS, "activation");
  const cases = readdirSync(folder)
    .sort()
    .map((name) => {
      const script = withDefinitions(readFileSync(join(folder, name), "utf8"));
      return `${name}) cat <<'END_OF_SCRIPT' ;;\n${script}END_OF_SCRIPT\n`;
    });
  return `activation_script() {\ncase $1 in\n${cases.join("")}esac\n}\n`;
}
