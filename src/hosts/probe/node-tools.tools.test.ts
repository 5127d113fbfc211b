import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { withNodeTools } from "./node-tools.js";
import { type HostFiles, parseHost } from "./state/parse-host.js";
import { readCollectScript } from "./state/script.js";

const RULES = '{"nftables": []}';

/** A k3s whose own environment is erased, and whose child has a directory with `nft` on its PATH. */
async function startNode(nft = `echo '${RULES}'`): Promise<number | undefined> {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-node-tools-"));
  writeFileSync(join(folder, "nft"), `#!/bin/sh\n${nft}\n`);
  chmodSync(join(folder, "nft"), 0o755);
  const node = spawn("/bin/sh", ["-c", `PATH=${folder} /bin/sh -c 'echo ready; read -r _'; :`], { env: {} });
  onTestFinished(() => {
    node.stdin.end();
    rmSync(folder, { recursive: true });
  });
  await once(node.stdout, "data");
  return node.pid;
}

/** The host's own `nft` is hidden. Of the node's services, only one may run. */
function collect(main: number | undefined): HostFiles {
  const host = `
systemctl() { [ "$1" != show ] || printf 'MainPID=0\\n\\nMainPID=${main}\\n'; }
grep() { case $* in *kallsyms*) echo nft_do_chain ;; *) env grep "$@" ;; esac; }
nft() { PATH=\${PATH##*:} /usr/bin/env nft "$@"; }
command() { case $2 in nft) [ -x "\${PATH##*:}/nft" ] ;; *) type "$2" ;; esac; }
`;
  const printed = execFileSync("sh", {
    input: host + readCollectScript(),
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  return parseHost(printed);
}

it("A node without `nft` is read with that of its k3s, but never with that of another process", async () => {
  const main = await startNode();
  expect(collect(main).files.get("nft.json")?.trim()).toBe(RULES);
  expect(collect(0).files.has("nft.json")).toBe(false);
});

it.each([
  ["no", "no-tool"],
  ["yes", "failed"],
])("An `nft` of k3s that has `json: %s` and prints no rules is reported as `%s`", async (json, why) => {
  const version = `nftables v1.0.8 (Old Doc Yak #2)\n  cli:\t\tno\n  json:\t\t${json}\n  minigmp:\tno`;
  const main = await startNode(`[ "$1" = -V ] && echo '${version}'`);
  expect(collect(main).unread).toContainEqual({ file: "nft.json", why });
});

/** Starts a process with the name of Calico's agent. Returns what `ipset save` then runs. */
async function borrowFrom(wrapper: readonly string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-node-tools-"));
  chmodSync(folder, 0o755);
  copyFileSync("/bin/dash", join(folder, "calico-node"));
  const agent = spawn("env", [...wrapper, join(folder, "calico-node"), "-c", "echo ready; read -r _"]);
  onTestFinished(() => {
    agent.stdin.end();
    rmSync(folder, { recursive: true });
  });
  await once(agent.stdout, "data");
  const script = `ipset() { echo none; }; chroot() { echo "$PWD/$*"; }; borrow_ipset; ipset save`;
  return execFileSync("sh", { input: withNodeTools(script), encoding: "utf8" })
    .replace(String(agent.pid), "AGENT")
    .trim();
}

// Only root can start the privileged agent, and drop its rights for the other cases.
it.runIf(process.getuid?.() === 0).each<[string, string[], string]>([
  ["is taken from a privileged agent", [], "/proc/AGENT/root ipset save"],
  ["is not taken from a user's process", ["setpriv", "--reuid", "65534"], "none"],
  ["is not taken from an ordinary container", ["setpriv", "--bounding-set", "-sys_admin"], "none"],
  ["is not taken from the root of a user namespace", ["unshare", "-Ur"], "none"],
  ["is not taken from another network namespace", ["unshare", "-n"], "none"],
])("Calico's `ipset` %s", async (_, wrapper, expected) => {
  expect(await borrowFrom(wrapper)).toBe(expected);
});
