import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packagePath } from "#disk/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";

const OLD = "iface vmbr0\n\tmtu 9000\niface storage\n\tvlan-id 20\n\tmtu 1500\n";

/** The commands that change the network in a load of the new text, and then in its undo. */
function commandsOf(version: string, text: string): readonly string[] {
  const programs = {
    ifquery: '[ "$1" != -a ] || cat "$SAVED/interfaces"',
    ifreload: `case $* in --version) echo ifupdown2:${version} ;; -a) echo ifreload >>"$SAVED/log" ;; esac`,
    ifup: 'echo "ifup $*" >>"$SAVED/log"',
    ip: "case $* in *storage) echo '    vlan protocol 802.1Q id 20' ;; esac",
  };
  const scripts = Object.entries(programs).map(([name, line]) => [name, `#!/bin/sh\n${line}\n`]);
  return withFiles({ ...Object.fromEntries(scripts), interfaces: OLD }, (folder) => {
    for (const name of Object.keys(programs)) chmodSync(join(folder, name), 0o755);
    const env = { PATH: `${folder}:${process.env["PATH"]}`, SAVED: folder };
    const run = (step: string) =>
      execFileSync("sh", [packagePath("host/activation/ifupdown.sh"), step], { env });
    run("save");
    writeFileSync(join(folder, "interfaces"), text);
    run("load");
    writeFileSync(join(folder, "interfaces"), OLD);
    run("undo");
    return readFileSync(join(folder, "log"), "utf8").trim().split("\n");
  });
}

it("A VLAN is changed in place before Proxmox VE's `ifreload` would recreate it, also in the undo", () => {
  const commands = commandsOf("3.2.0-1+pmx11", OLD.replace("1500", "9000"));
  expect(commands).toEqual(["ifup storage", "ifreload", "ifup storage", "ifreload"]);
});

it.each([
  ["a VLAN with another tag", "3.2.0-1+pmx11", OLD.replace("20", "30")],
  ["a VLAN that is removed", "3.2.0-1+pmx11", "iface vmbr0\n\tmtu 9000\n"],
  ["a bridge", "3.2.0-1+pmx11", OLD.replace("9000", "1500")],
  ["any change under Debian's ifupdown2", "3.0.0-1", OLD.replace("1500", "9000")],
])("`ifreload` alone loads %s", (_, version, text) => {
  expect(commandsOf(version, text)).toEqual(["ifreload", "ifreload"]);
});
