import { shellCommand } from "#model/text/index.js";
import { type LabFile, plainFile, programFile } from "./lab-file.js";
import { enabledUnit, unitPath } from "./systemd-files.js";

const UNIT = "lab-guests.service";
const PROGRAM = "/usr/local/lib/pointsman-lab-guests";

/** Stands in for a hypervisor: runs the commands that connect its guests at each boot, after the network and before SSH. */
export function guestPortFiles(commands: readonly (readonly string[])[]): readonly LabFile[] {
  if (commands.length === 0) return [];
  return [
    programFile(PROGRAM, `#!/bin/sh\n${commands.map((words) => `${shellCommand(words)}\n`).join("")}`),
    plainFile(
      unitPath(UNIT),
      `[Unit]
Wants=network-online.target
After=network-online.target
Before=ssh.service
[Service]
Type=oneshot
ExecStart=${PROGRAM}
`,
    ),
    enabledUnit(UNIT, "multi-user.target"),
  ];
}
