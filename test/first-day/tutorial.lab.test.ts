import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runProgram } from "../builders/run-program.js";
import { buildPointsman } from "../repository/built.js";
import { commands, missingLine } from "../repository/console-blocks.js";
import { fences } from "../repository/markdown.js";
import { ROOT } from "../repository/root.js";

const PAGE = "docs/tutorial.md";
const cwd = mkdtempSync(join(tmpdir(), "tutorial-"));
const labs = join(cwd, "labs");
const env = {
  PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}`,
  HOME: cwd,
  POINTSMAN_LAB_LABEL: "tutor",
  POINTSMAN_LAB_FOLDER: labs,
};

afterAll(async () => {
  expect(await runProgram(["pointsman", "lab", "down", "--all"], { cwd, env })).toMatchObject({ code: 0 });
  rmSync(cwd, { recursive: true, force: true });
});

const NETPLAN = "etc/netplan/60-lan.yaml";
const ROUTE = "{ hosts: role=node, routes: { add: [10.20.0.0/16 via 10.0.0.1] } }";

/** What an operator does on the following days, in the tutorial's directory. `answer` types one line at a terminal. */
const LATER = `
$ on() { pointsman lab exec demo "$1" -- sh -c "$2"; }
$ answer() { echo "$1" | pointsman lab exec demo operator -- env NO_COLOR=1 TERM=dumb script -qec "pointsman $2" /dev/null; }
$ echo 'version: 1\\nchanges: [${ROUTE}]' > route.yaml
$ grep -c 10.0.0.254 hosts/node-1/${NETPLAN} # exits 1
$ on node-1 'echo "# by hand" >> /${NETPLAN}'
$ answer yes 'apply --change route.yaml'
  + route  10.20.0.0/16 via 10.0.0.1
Apply this plan? ...
Done: run ...
$ on node-1 'grep -e 10.20 -e hand /${NETPLAN}'
        - to: 10.20.0.0/16
# by hand
$ on node-2 'sed -i s/10.20.0.0/10.21.0.0/ /${NETPLAN} && ip route del 10.20.0.0/16'
$ pm check # exits 3
ERROR drift (node-2)
...
$ pm apply --yes # exits 3
Refused: ...
$ pm apply --yes --accept drift:node-2:/${NETPLAN}
  + route  10.20.0.0/16 via 10.0.0.1
Done: run ...
$ on node-2 'cat /${NETPLAN}' | cmp - hosts/node-2/${NETPLAN}
$ on node-3 'echo "10.0.0.9 nas" >> /etc/hosts'
$ pm sync
Took the hosts' version of hosts/node-3/etc/hosts. ...
$ pm check
$ pm apply --change route.yaml --yes
Nothing to do: ...
$ echo 'version: 1\\nchanges: [{ hosts: node-1, sysctls: { net.core.somaxconn: 5000 } }]' > guarded.yaml
$ pm apply --change guarded.yaml --yes # exits 3
Guarded: ...
Next:   Nothing was changed. ...
$ answer no 'apply --change guarded.yaml' # exits 3
This plan is guarded, not proved. ...
$ pm status --list | grep -c '^20'
3
$ on node-2 'echo "10.0.0.8 printer" >> /etc/hosts'
$ pm rollback --yes
$ pm check | grep -o 'drift:node-2:/etc/[a-z]*' | sort -u
drift:node-2:/etc/hosts
drift:node-2:/etc/netplan
`;

it("The tutorial has fewer than 1,000 words", () => {
  expect(readFileSync(join(ROOT, PAGE), "utf8").split(/\s+/).length).toBeLessThan(1000);
});

it("The tutorial runs in one shell from `init` to `rollback`, prints what it shows, and leaves a directory for more changes", async () => {
  buildPointsman();
  symlinkSync(join(ROOT, "examples"), join(cwd, "examples"));
  const blocks = fences(PAGE).filter(({ language }) => language === "shell-session");
  const later = blocks.slice(-1).map((block) => ({ ...block, lines: LATER.split("\n") }));
  const steps = [...blocks.slice(0, -1), ...later, ...blocks.slice(-1)].flatMap(commands);
  const script = steps
    .map(({ text }) => `${text}\nprintf '\\0%s\\0' $?\n`)
    .join("")
    .replaceAll("/var/lib/pointsman-lab", labs);
  expect(script).toMatch(/pm init.*pm apply.*pm rollback/s);

  const printed = (await runProgram(["sh", "-c", `exec 2>&1\n${script}`], { cwd, env })).stdout.split("\0");

  for (const [index, { text, exitCode, output }] of steps.entries()) {
    const [found = "", code] = printed.slice(2 * index);
    expect
      .soft({ code: Number(code), missing: missingLine(found, output) }, `${text}\n${found}`)
      .toEqual({ code: exitCode, missing: null });
  }
});
