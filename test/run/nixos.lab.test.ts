import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { labExec, labUp, labWords, openLab } from "#hosts/lab/index.js";
import { specifyLab } from "../../src/commands/lab/lab.js";
import { type Ended, start } from "../incident-lab/start.js";
import { testPlaces } from "../lab-hosts/places.js";

const { places, remove } = testPlaces("nxf");
const NAME = "flake";
const FOLDER = mkdtempSync(join(tmpdir(), "pointsman-flake-"));
const FLEET = join(FOLDER, "repo/pointsman.yaml");
const POINTSMAN = join(import.meta.dirname, "../../bin/pointsman");

const MODULE = `{
  networking = {
    hostName = "nix";
    interfaces.eth0.ipv4.addresses = [
      { address = "10.9.0.3"; prefixLength = 24; }
    ];
  };
}
`;
/** There is no nixpkgs here: the build copies the lab's stand-in system into the store unchanged. */
const FLAKE = `{
  outputs = { self }: {
    nixosConfigurations.nix.config.system.build.toplevel = derivation {
      name = "nixos-system-nix-standin";
      system = "${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux";
      builder = "/bin/sh";
      args = [ "-c" "/bin/cp -r \${./system} $out" ];
    };
  };
}
`;
const FILES: readonly (readonly [string, string])[] = [
  [
    "pointsman.yaml",
    `version: 1
name: flake
operator: desk
hosts:
  desk:
    os: debian
    configuration:
      - ifupdown: desk/interfaces
  nix:
    os: nixos
    ssh: root@nix
    configuration:
      - nixos: nix/networking.nix
segments:
  main:
    ports:
      - { host: desk, link: eth0 }
      - { host: nix, link: eth0 }
`,
  ],
  ["desk/interfaces", "auto eth0\niface eth0 inet static\n\taddress 10.9.0.1/24\n"],
  ["nix/networking.nix", MODULE],
  ["flake.nix", FLAKE],
];

const SWITCH = "system/bin/switch-to-configuration";

/** A private local store, in which nix builds without a sandbox or substituters. */
const STORE = join(FOLDER, "nix");
const NIX_CONFIG = "build-users-group =\nsandbox = false\nsubstitute = false\n";

function write(path: string, text: string): void {
  const file = join(FOLDER, "repo", path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

function commit(): void {
  const git = (...words: readonly string[]): unknown =>
    execFileSync("git", ["-C", join(FOLDER, "repo"), "-c", "user.name=t", "-c", "user.email=t@t", ...words]);
  git("init", "--quiet");
  git("add", "--all");
  git("commit", "--quiet", "--message", "a state");
}

async function onHost(...words: [string, ...string[]]): Promise<string> {
  const done = await labExec(NAME, "nix", words, { places });
  if (done.code !== 0) throw new Error(`${words.join(" ")}: ${done.code} ${done.stderr}`);
  return done.stdout;
}

/** Runs the command on the operator's machine; the host is reached only over SSH. */
function pointsman(...words: readonly string[]): Promise<Ended> {
  const inStore = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /nix && exec "$@"', STORE] as const;
  const environment = ["env", `NIX_CONFIG=${NIX_CONFIG}`] as const;
  const program = [process.execPath, POINTSMAN, ...words] as const;
  return start(labWords(NAME, "operator", [...environment, ...inStore, ...program], places)).ended;
}

beforeAll(async () => {
  for (const [path, text] of FILES) write(path, text);
  mkdirSync(STORE);
  const source = { kind: "fleet", file: FLEET, tree: null, nix: "never" } as const;
  const made = await specifyLab({ name: NAME, source, kind: "systemd", operator: null });
  if (!made.ok) throw new Error(made.error.message);
  await labUp(made.value, places);
});

afterAll(async () => {
  await remove();
  rmSync(FOLDER, { recursive: true, force: true });
});

describe("A NixOS host whose system has not been built", () => {
  it("gets the flake's system at the plan's revision, and is rolled back", async () => {
    const steps = await onHost("cat", "/run/current-system/network/steps");
    write("system/network/steps", steps);
    const program = await onHost("cat", "/run/current-system/bin/switch-to-configuration");
    // A boot loader that takes longer than any request to a host.
    write(SWITCH, program.replace("\n", '\n[ "$1" != boot ] || sleep 17\n'));
    execFileSync("chmod", ["+x", join(FOLDER, "repo", SWITCH)]);
    commit();
    const old = await onHost("readlink", "-f", "/nix/var/nix/profiles/system");
    write(
      "nix/networking.nix",
      MODULE.replace("24; }", '24; }\n      { address = "10.9.7.3"; prefixLength = 24; }'),
    );
    write(
      "system/network/steps",
      steps.replace(
        /^.*10[.]9[.]0[.]3\/24.*$/m,
        (line) => `${line}\n${line.replaceAll("10.9.0.", "10.9.7.")}`,
      ),
    );
    commit();
    write("flake.nix", "this is no revision of anything");

    const state = ["--ssh-config", openLab(NAME, places).sshConfig ?? "", "--state", join(FOLDER, "state")];
    const plan = join(FOLDER, "plan.json");
    const planned = await pointsman(
      "plan",
      "--fleet",
      FLEET,
      "--from",
      "git:HEAD~1",
      "--to",
      "git:HEAD",
      "-o",
      plan,
    );
    expect(planned, planned.stdout + planned.stderr).toMatchObject({ code: 0 });
    const applied = await pointsman("apply", plan, "--fleet", FLEET, ...state, "--yes", "--log-watch", "0");
    expect(applied, applied.stdout + applied.stderr).toMatchObject({ code: 0 });
    expect(applied.stderr).toMatch(/Copying the new NixOS system to nix: 1 path, 1 MiB/);
    const system = await onHost("readlink", "-f", "/boot/standin-default-system");
    expect(system).not.toBe(old);
    expect(await onHost("readlink", "-f", "/nix/var/nix/profiles/system")).toBe(system);
    expect(await onHost("cat", `${system.trim()}/network/steps`)).toBe(
      readFileSync(join(FOLDER, "repo/system/network/steps"), "utf8"),
    );

    const back = await pointsman("rollback", ...state, "--yes");
    expect(back, back.stdout + back.stderr).toMatchObject({ code: 0 });
    expect(await onHost("readlink", "-f", "/boot/standin-default-system")).toBe(old);
  });
});
