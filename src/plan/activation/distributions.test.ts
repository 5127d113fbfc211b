import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { packagePath } from "#disk/index.js";
import { folderOf } from "../../../test/rule-files/fleets.js";
import { findActivations } from "./index.js";

const TEXT_TOOLS = "sh awk cat cut grep head rm sed sort touch tr";

/** A host that has these scripts and tools for text, and no other program. `run` returns the exit code of a line. */
function hostWith(programs: Readonly<Record<string, string>>) {
  const folder = folderOf({});
  const found = execFileSync("sh", ["-c", `for tool in ${TEXT_TOOLS}; do command -v $tool; done`], {
    encoding: "utf8",
  });
  for (const path of found.trim().split("\n")) symlinkSync(path, join(folder, basename(path)));
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  for (const name of ["ifupdown.sh", "nftables.sh"])
    symlinkSync(packagePath(`host/activation/${name}`), join(folder, name));
  const run = (line = "false"): number | null =>
    spawnSync("sh", ["-c", line], {
      env: { PATH: folder, SAVED: folder, NUMEROUS_LINKS: "^veth", OPERATOR_CHAINS: "DOCKER-USER" },
    }).status;
  return { folder, run };
}

it.each<[string, Readonly<Record<string, string>>, number]>([
  ["classic ifupdown", { ifup: "echo ifup version 0.8.41", ifquery: ":" }, 0],
  ["neither ifupdown", {}, 1],
])("A step for `interfaces` needs no `ifreload`, but one of the two ifupdowns: %s", (_, programs, code) => {
  const files = [{ at: "/etc/network/interfaces", before: "", after: "auto e0\n" }];
  const [activation] = findActivations({ os: "debian", files }).activations;
  expect(hostWith(programs).run(activation?.save)).toBe(code);
});

it("The rules of nftables are loaded from the main file that its unit names", () => {
  const { folder, run } = hostWith({
    systemctl: 'echo "ExecStart={ path=/sbin/nft ; argv[]=/sbin/nft -f $SAVED/main.conf ; }"',
    ...{ nft: ":", ip: ":", unshare: ":" },
  });
  writeFileSync(join(folder, "main.conf"), 'include "/etc/nftables/site.nft"\n');
  const activationOf = (at: string) =>
    findActivations({ os: "debian", files: [{ at, before: "", after: "table inet site { }\n" }] })
      .activations[0];
  const { save, activate } = activationOf("/etc/nftables/site.nft") ?? {};
  expect([run(save), run(activate)]).toEqual([0, 0]);
  expect(readFileSync(join(folder, "transaction"), "utf8")).toBe(`include "${folder}/main.conf"\n`);
  expect(run(activationOf("/etc/nftables/other.nft")?.save)).toBe(1);
});
