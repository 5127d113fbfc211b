import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { saveFiles } from "../../../../test/builders/saved-fleet.js";
import { block, knownAs } from "./words.js";

const CONFIG = `Host named
  HostName 10.0.0.5
Host port
  HostName 10.0.0.6
  Port 2222
Host alias
  HostKeyAlias kept
  Port 2222
`;

it.each([
  ["root@N1.lan", "n1.lan"],
  ["ssh://ops@n1.lan:2222", "[n1.lan]:2222"],
  ["named", "10.0.0.5"],
  ["port", "[10.0.0.6]:2222"],
  ["alias", "kept"],
])("A runbook looks up the key of %s under %s", (destination, name) => {
  const config = join(saveFiles({ config: CONFIG }), "config");
  const pasted = block([`echo "${knownAs(destination)}"`]).replace(/^```.*/gm, "");
  const script = `ssh() { command ssh -F '${config}' "$@"; }${pasted}`;
  expect(execFileSync("sh", ["-ec", script], { encoding: "utf8" })).toBe(`${name}\n`);
});
