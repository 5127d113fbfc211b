import type { CommandWords } from "#model/index.js";
import { copiedFiles } from "./copied-files.js";
import { type LabFile, plainFile, programFile } from "./lab-file.js";
import { buildNixosSystem, type NixosSystem } from "./nixos-system.js";
import type { PlatformHost } from "./platform-host.js";
import { standinText } from "./standin-text.js";
import { enabledUnit, unitPath } from "./systemd-files.js";

const LIBRARY = "/usr/local/lib/nixos-standin";

/** The files of a NixOS host before its first boot; that boot puts its first system into the store. */
export function nixosFiles(host: PlatformHost): readonly LabFile[] {
  const system = buildNixosSystem(host);
  const modules = host.host.configuration.flatMap((file) =>
    file.dialect === "nixos" ? copiedFiles(host, file, { folder: "/etc/nixos", mode: 0o644 }) : [],
  );
  return [
    ...modules,
    ...system.files.map((file) => ({ ...file, path: `${LIBRARY}/first/${system.name}/${file.path}` })),
    ...["boot", "add-units", "install-units", "hide-tools"].map((name) =>
      programFile(`${LIBRARY}/${name}`, standinText(`nixos/${name}`)),
    ),
    plainFile("/etc/NIXOS", ""),
    plainFile(
      "/usr/lib/os-release",
      `ID=nixos\nNAME=NixOS\nPRETTY_NAME="NixOS (stand-in of Pointsman's lab)"\n`,
    ),
    programFile(`${LIBRARY}/apply-steps`, standinText("apply-steps")),
    programFile("/usr/local/bin/nixos-rebuild", standinText("nixos/nixos-rebuild")),
    plainFile("/etc/nix/nix.conf", "build-users-group =\nsandbox = false\nsubstitute = false\n"),
    plainFile(unitPath("nixos-standin.service"), UNIT),
    enabledUnit("nixos-standin.service", "sysinit.target"),
  ];
}

const UNIT = `[Unit]
Description=NixOS (stand-in of Pointsman's lab): boots the default system
DefaultDependencies=no
Requires=local-fs.target
After=local-fs.target systemd-sysctl.service systemd-tmpfiles-setup.service
Wants=network-pre.target network.target
After=network-pre.target
Before=network.target sysinit.target shutdown.target
Conflicts=shutdown.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=${LIBRARY}/boot

[Install]
WantedBy=sysinit.target
`;

/** A command for a running host: its argv and standard input. */
export interface InstallCommand {
  readonly words: CommandWords;
  readonly input: string;
}

/**
 * The command that installs the system defined by a host's modules in another config directory into the running host's store, like
 * copying a closure. It prints the store path, for `apply --system HOST=PATH`; the host's `nixos-rebuild` then uses that system too.
 * Does not change the network. Idempotent.
 */
export function installSystem(host: PlatformHost): InstallCommand {
  return { words: ["sh", "-s"], input: installScript(buildNixosSystem(host)) };
}

function installScript({ name, files }: NixosSystem): string {
  return [
    "set -eu",
    "export NIX_REMOTE=",
    "work=$(mktemp -d)",
    "trap 'rm -rf \"$work\"' EXIT",
    `mkdir "$work/${name}"`,
    `cd "$work/${name}"`,
    ...files.flatMap(({ path, mode, text }) => [
      `mkdir -p "$(dirname ${path})"`,
      `echo ${Buffer.from(text, "utf8").toString("base64")} | base64 -d > ${path}`,
      `chmod ${mode.toString(8)} ${path}`,
    ]),
    `${LIBRARY}/add-units .`,
    `system=$(nix-store --add "$work/${name}")`,
    'nix-store --realise "$system" --add-root /etc/nixos/standin-system >/dev/null',
    'echo "$system"',
    "",
  ].join("\n");
}
