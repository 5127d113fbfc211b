import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { build } from "./build.js";
import { installNodePackages } from "./install.js";
import { ROOT, run } from "./spawn.js";

const EXAMPLE = join("examples", "inc-0004");
/** Git ignores it. */
const OUT = "out";

/** The bundled incident as its operators saw it: its cause, the plan back to /16, and the page on both. */
const COMMANDS = [
  `diagnose evidence.txt --json -o ${OUT}/diagnosis.json`,
  `plan --fleet pointsman.yaml --snapshot snapshots/stale-loop --from wide --to fixed -o ${OUT}/plan.json`,
  `report --fleet pointsman.yaml --snapshot snapshots/stale-loop --tree wide --diagnosis ${OUT}/diagnosis.json --plan ${OUT}/plan.json --notes notes.md -o ${OUT}/incident.html`,
];

installNodePackages();
build();
mkdirSync(join(ROOT, EXAMPLE, OUT), { recursive: true });
process.stdout.write(`\n$ cd ${EXAMPLE}\n`);
for (const command of COMMANDS) {
  process.stdout.write(`\n$ pointsman ${command}\n`);
  const code = run(process.execPath, [join(ROOT, "bin", "pointsman"), ...command.split(" ")], {
    cwd: join(ROOT, EXAMPLE),
  });
  if (code !== 0) process.exit(code);
}
process.stdout.write(`
That was a real outage: a half-done change of prefix from /16 to /8 left packets in a loop. The findings above are its
traces, and the plan takes the nodes back to /16, proved for every state on the way. No host was asked or changed.

For your own cluster, \`bin/pointsman init root@NODE\` writes the fleet file; it changes no host either.

The page of the incident says what happened, where, and what the plan mends and leaves. Open it in a browser:

  ${join(ROOT, EXAMPLE, OUT, "incident.html")}

Next, follow the packet that went in a circle:

  bin/pointsman trace r5c 10.10.0.2 --snapshot ${join(EXAMPLE, "snapshots", "stale-loop")}
`);
