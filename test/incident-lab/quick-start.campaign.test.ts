import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { MASQUERADE_PODS } from "../builders/masquerade-pods.js";
import { EXAMPLE, INCIDENT, renderFlake, renderNixpkgs } from "../everyday/incident.js";
import { redeploy } from "../everyday/redeploy.js";
import { Site } from "../everyday/site.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";

const LOG = join(tmpdir(), "pointsman-quick-start.log");

const [, BLOCK = ""] =
  /^## Quick start$.*?^```sh\n(.*?)\n```/ms.exec(readFileSync(join(ROOT, "README.md"), "utf8")) ?? [];

/** The README's lines, with the name of one of the site's nodes. */
const QUICK_START = BLOCK.replace("node-1", "nl-k8s-01").split("\n");

/** What the README says to do for the next change. */
const AGAIN = ["cd ~/my-cluster", ...QUICK_START.slice(-2)];

/** `ssh` finds its settings by the password file, not by `$HOME`. So this stands for the operator's `~/.ssh/config`. */
const SSH = `#!/bin/sh
PATH=\${PATH#*:} exec ssh -F "$SSH_CONFIG" "$@"
`;

/** The operator answers each question with `yes`, and their editor saves the text of `next.yaml`. */
const AT_TERMINAL = `export PATH="$PWD/bin:$PATH" EDITOR="cp $PWD/next.yaml" NO_COLOR=1 TERM=dumb
while echo yes; do sleep 5; done | script -qec "sh -e typed.sh" /dev/null`;

const ROUTE = "hosts: role=node, routes: { add: [10.50.0.0/16 via 10.10.0.1] }";

let site: Site;

beforeAll(() => {
  buildPointsman();
  writeFileSync(LOG, "");
});

async function boot(): Promise<void> {
  site = new Site(INCIDENT, LOG);
  await site.boot();
  site.write("bin/ssh", SSH);
  chmodSync(join(site.desk, "bin/ssh"), 0o755);
}

/** Types lines that must all succeed, and that make the change with these entries. */
async function change(lines: readonly string[], ...entries: readonly string[]): Promise<string> {
  site.write("next.yaml", `version: 1\nchanges:\n${entries.map((entry) => `  - { ${entry} }\n`).join("")}`);
  site.write("typed.sh", `${lines.join("\n")}\n`);
  const shown = await site.sh(AT_TERMINAL);
  expect(shown).toContain("Done: run ");
  return shown;
}

async function expectOnNodes(script: string, pattern: RegExp): Promise<void> {
  for (const node of site.nodes) expect(await site.on(node, script), node).toMatch(pattern);
}

describe("The quick start takes the incident's site, with a flake on each node,", () => {
  beforeAll(async () => {
    await boot();
    const link = "ln -s /srv/config/flake.nix /etc/nixos && nixos-rebuild switch";
    await site.on(
      "nl-k8s-03",
      `mkdir -p /srv/config && mv /etc/nixos/*.nix /etc/nixos/flake.lock /srv/config && ${link}`,
    );
  });
  afterAll(() => site.remove());

  it("through a route", async () => {
    await change(QUICK_START, ROUTE);
    await expectOnNodes("ip route show 10.50.0.0/16", /via 10\.10\.0\.1 /);
    await expectOnNodes(
      'cat "$(dirname "$(readlink -f /etc/nixos/flake.nix)")/networking.nix"',
      /10\.50\.0\.0/,
    );
  });

  it("through a gateway", async () => {
    await change(
      AGAIN,
      "hosts: role=router, within: 10.10.0.0/16, addresses: { add: [10.10.0.254/16] }",
      "hosts: role=node, gateway: 10.10.0.254",
    );
    await expectOnNodes("ip route show default", /via 10\.10\.0\.254 /);
    await redeploy(site, site.nodes);
  });

  it("through a new subnet", async () => {
    await site.on("nl-k8s-01", "/usr/local/lib/k3s-standin/k3s etcd-snapshot save");
    for (const node of site.nodes) await site.on(node, MASQUERADE_PODS);
    const shown = await change(AGAIN, "hosts: all, renumber: { from: 10.10.0.0/16, to: 10.30.0.0/16 }");
    expect(shown).not.toContain("cuts off");
    await expectOnNodes("ip -4 -br address", /^(?!.*10\.10\.0\.).*10\.30\.0\./s);
    await redeploy(site, site.nodes);
    await expectOnNodes("systemctl show -p ExecStart -p ActiveState k3s", /--node-ip=10\.30\.0\..*=active/s);
  });
});

describe("The quick start in the directory of a flake", () => {
  beforeAll(boot);
  afterAll(() => site.remove());

  /** The stand-in for nixpkgs builds only on a lab host. So the operator has a Mac, with a store of its own. */
  const nix = `export NIX_CONFIG="$NIX_CONFIG
experimental-features = nix-command flakes
system = aarch64-darwin
extra-platforms =
store = $HOME/store"`;

  it("edits its modules, and gives the nodes the systems that they build to", async () => {
    site.write("nixpkgs/flake.nix", renderNixpkgs());
    site.write(
      "infra/flake.nix",
      renderFlake(join(site.desk, "nixpkgs"), site.nodes, (node) => `./${node}`),
    );
    await site.sh(`${nix}
cd infra && cp -R '${EXAMPLE}'/before/machines/nl-k8s-* . && git init -q && git add . && nix flake lock && git add .`);
    await change([nix, "cd infra", ...QUICK_START.slice(1)], ROUTE);
    await expectOnNodes("ip route show 10.50.0.0/16", /via 10\.10\.0\.1 /);
    await expectOnNodes("cat /nix/var/nix/profiles/system/network/steps", /10\.50\.0\.0/);
    for (const node of site.nodes) expect(site.read(`infra/${node}/networking.nix`)).toContain("10.50.0.0");
  });
});
