import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { maskSecrets } from "#formats/secrets/index.js";
import { type CommandWords, hostId, ok, sha256Of } from "#model/index.js";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { standInFor } from "../../../../test/run/scratch-run.js";
import { buildSystems } from "./build-systems.js";

const H1 = hostId("h1");
const OLD = `{
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.1"; prefixLength = 24; } ];
}
`;
const CHANGE = "version: 1\nchanges:\n  - { hosts: h1, prefix: 16 }\n";
const PLATFORM = `${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux`;

/** Its system is a copy of all that Nix has taken of it. */
const FLAKE = `{
  outputs = { self }: {
    nixosConfigurations.h1.config.system.build.toplevel = derivation {
      name = "nixos-system-h1";
      system = "${PLATFORM}";
      builder = "/bin/sh";
      args = [ "-c" "/bin/cp -r \${self.sourceInfo.outPath} $out" ];
    };
  };
}
`;

/** Runs a command on a machine of its own: its name, its /nix and its /etc/nixos. The directory of the machine is `$0`. */
const ON_MACHINE = `mount --bind "$0/nix" /nix && mount -t overlay -o "lowerdir=$0/etc:/etc" overlay /etc && hostname h1 &&
export HOME=$0 NIX_REMOTE= PATH=/usr/sbin:/usr/bin NIX_CONFIG="build-users-group =
sandbox = false
substitute = false
$(cat "$0/settings")" && exec "$@"`;

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-test-"));
  for (const machine of ["desk", "host"]) {
    for (const part of ["nix/store", "etc"]) mkdirSync(join(folder, machine, part), { recursive: true });
    writeFiles(folder, { [`${machine}/settings`]: "" });
  }
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function wordsOn(machine: string, words: readonly string[]): CommandWords {
  return ["unshare", "--mount", "--uts", "--net", "sh", "-c", ON_MACHINE, join(folder, machine), ...words];
}

/** Gives this machine the real Nix, with the store of `desk`. */
function installNix(): void {
  writeFiles(folder, { "on-machine": ON_MACHINE });
  const start = `exec unshare --mount --uts --net sh -c "$(cat ${folder}/on-machine)" ${folder}/desk`;
  const names = ["nix", "nix-store", "nix-instantiate"];
  standInFor(Object.fromEntries(names.map((name) => [name, `${start} ${name} "$@"`])));
}

function sh(place: string, script: string): string {
  const env = {
    ...process.env,
    GIT_CONFIG_COUNT: "1",
    GIT_CONFIG_KEY_0: "protocol.file.allow",
    GIT_CONFIG_VALUE_0: "always",
  };
  const commit =
    "commit() { git init -q && git add . && git -c user.name=t -c user.email=t@t commit -qm first; }";
  return execFileSync("sh", ["-ec", `${commit}\n${script}`], {
    cwd: join(folder, place),
    encoding: "utf8",
    env,
  });
}

/** Writes the operator's files below `site/`, and returns a function that builds the change. */
function openSite(
  entry: string,
  files: Record<string, string>,
  at: string | null = null,
): () => Promise<string> {
  const configuration = JSON.stringify([{ nixos: entry, ...(at && { at }) }]);
  const fleet = `version: 1\nname: s\nhosts:\n  h1: { os: nixos, configuration: ${configuration} }\n`;
  writeFiles(join(folder, "site"), { "net/pointsman.yaml": fleet, "net/change.yaml": CHANGE, ...files });
  const net = join(folder, "site/net");
  const old = readFileSync(join(net, entry), "utf8");
  const digests = { before: sha256Of(old), after: sha256Of(old.replace("24", "16")) };
  return async () => {
    const built = await buildSystems({
      hosts: [H1],
      planned: { fleetFile: join(net, "pointsman.yaml"), from: net, to: join(net, "change.yaml") },
      files: [{ host: "h1", path: entry, dialect: "nixos", at, ...digests }],
      buildWith: null,
      tell: () => undefined,
      pipeTo: async (_, words) => ok(wordsOn("host", words)),
      sessionOf: async () =>
        ok({
          run: async ({ words }) => {
            const [program, ...rest] = wordsOn("host", words);
            const stdout = execFileSync(program, rest, { encoding: "utf8" });
            return { kind: "ended", code: 0, stdout, stderr: "" };
          },
          close: async () => undefined,
        }),
    });
    if (!built.ok) throw new Error([built.error.message, ...built.error.more].join("\n"));
    return built.value.get(H1) ?? "";
  };
}

/** The files in a machine's store that have a text. */
function findInStore(machine: string, text: string): string {
  return sh(machine, `grep -rl ${text} nix/store || :`);
}

const PRIVATE = { ".gitignore": "*.key\n", "deploy.key": "ignored-secret\n" };

describe("The flake in the operator's directory", () => {
  it.each([
    ["at the root of its repository", "flake.nix"],
    ["beside the fleet file", "net/flake.nix"],
    ["beside the host's modules", "net/h1/flake.nix"],
  ])("%s gives Nix the tracked files, with the change", async (_, flake) => {
    installNix();
    const files = { [flake]: FLAKE, "net/h1/a.nix": OLD, shared: "old", ...PRIVATE };
    const build = openSite("h1/a.nix", { ...files, "net/h1/b.key": "ignored-secret" });
    sh("site", "commit; echo edited >shared; echo untracked-secret >net/h1/notes");
    const system = await build();
    expect(sh("desk", `cat .${system}/net/h1/a.nix .${system}/shared`)).toMatch(/= 16;.*edited/s);
    expect(findInStore("desk", "[-]secret")).toBe("");
    expect(sh("site", "git status --short")).toBe(" M shared\n?? net/h1/notes\n");
  });

  it("gives it no submodule that the flake does not ask for", async () => {
    installNix();
    const build = openSite("a.nix", { "flake.nix": FLAKE, "net/a.nix": OLD });
    writeFiles(folder, { "vault/token": "submodule-secret" });
    sh("vault", "commit");
    sh("site", "git init -q; git submodule add -q ../vault vault; commit");
    await build();
    expect(findInStore("desk", "submodule-secret")).toBe("");
  });

  it("outside a repository gives it what no .gitignore names", async () => {
    installNix();
    const system = await openSite("a.nix", { "flake.nix": FLAKE, "net/a.nix": OLD, ...PRIVATE })();
    expect(sh("desk", `cat .${system}/net/a.nix`)).toContain("= 16;");
    expect(findInStore("desk", "ignored-secret")).toBe("");
  });

  it("is not built if a changed module is not tracked", async () => {
    const build = openSite("a.nix", { "flake.nix": FLAKE, "net/a.nix": OLD, ".gitignore": "a.nix\n" });
    sh("site", "commit");
    await expect(build()).rejects.toThrow(/does not track `.*net\/a.nix`/);
  });

  it("is built by the host if this machine is of another platform", async () => {
    installNix();
    writeFiles(folder, { "desk/settings": "system = aarch64-darwin\nextra-platforms =" });
    const system = await openSite("a.nix", { "flake.nix": FLAKE, "net/a.nix": OLD })();
    expect(sh("host", `cat .${system}/net/a.nix`)).toContain("= 16;");
  });

  it("is not sent to the host if it fails for another reason", async () => {
    installNix();
    const build = openSite("a.nix", {
      "flake.nix": FLAKE.replace("/bin/cp", "/bin/false"),
      "net/a.nix": OLD,
    });
    await expect(build()).rejects.toThrow("was not built: `nix ");
    expect(sh("host", "ls nix/store")).toBe("");
  });

  it("is built by the host, from the tracked files, if this machine has no Nix", async () => {
    const build = openSite("a.nix", { "flake.nix": FLAKE, "net/a.nix": OLD, ...PRIVATE });
    sh(
      "site",
      "commit; mkdir ../bin; for tool in git env tar unshare sh mount hostname cat; do ln -s $(which $tool) ../bin; done",
    );
    const path = process.env["PATH"];
    process.env["PATH"] = join(folder, "bin");
    const system = await build().finally(() => {
      process.env["PATH"] = path;
    });
    expect(sh("host", `cat .${system}/net/a.nix`)).toContain("= 16;");
    expect(findInStore("host", "ignored-secret")).toBe("");
  });
});

describe("The flake in a host's /etc/nixos", () => {
  it("is built there, with the host's secrets and other files, and is left as it is", async () => {
    const module = OLD.replace("{\n", '{\n  services.k3s.token = "K10-of-the-host";\n');
    const own = { "flake.nix": FLAKE, "hosts/a.nix": module, "sops.yaml": "not copied", ...PRIVATE };
    writeFiles(join(folder, "host/etc/nixos"), own);
    sh("host/etc/nixos", "commit");
    const copies = { "net/h1/flake.nix": FLAKE, "net/h1/hosts/a.nix": maskSecrets("a.nix", module) };
    expect(copies["net/h1/hosts/a.nix"]).not.toContain("K10");
    const system = await openSite("h1/hosts/a.nix", copies, "/etc/nixos/hosts/a.nix")();
    expect(sh("host", `cat .${system}/hosts/a.nix .${system}/sops.yaml`)).toBe(
      `${module.replace("24", "16")}not copied`,
    );
    expect(findInStore("host", "ignored-secret")).toBe("");
    expect(sh("host/etc/nixos", "git status --short")).toBe("");
  });

  it("may be a link to a checkout, which is then built with the change if git trusts it", async () => {
    const checkout = join(folder, "host/checkout");
    writeFiles(checkout, { "flake.nix": FLAKE, "a.nix": OLD, ...PRIVATE });
    sh("host/checkout", "commit; mkdir ../etc/nixos; ln -s $PWD/flake.nix ../etc/nixos");
    const copies = { "net/hosts/h1/etc/nixos/flake.nix": FLAKE, "net/hosts/h1/etc/nixos/a.nix": OLD };
    const build = openSite("hosts/h1/etc/nixos/a.nix", copies, join(checkout, "a.nix"));
    const system = await build();
    expect(sh("host", `cat .${system}/a.nix checkout/a.nix`)).toBe(OLD.replace("24", "16") + OLD);
    expect(findInStore("host", "ignored-secret")).toBe("");
    sh("host/checkout", "chown -R 1000 .");
    await expect(build()).rejects.toThrow("safe.directory");
  });
});
