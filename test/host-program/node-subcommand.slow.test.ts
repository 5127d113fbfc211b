import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { makeScratch } from "../run/incident-plan.js";
import { scriptText } from "./script-text.js";

const scratch = makeScratch();
afterAll(scratch.remove);

let made = 0;

/**
 * The `node-ip` that the `node` subcommand reads for an agent with these files, flags and variables. `DIR` contains the files, and the
 * program's `/etc/rancher` is a test directory.
 */
function nodeIps(files: Readonly<Record<string, string>>, flags = "", environment = ""): readonly string[] {
  const folder = join(scratch.path, String(++made));
  mkdirSync(folder);
  writeFiles(join(folder, "k3s"), files);
  writeFileSync(join(folder, "program"), readHostProgram().text.replaceAll("/etc/rancher", folder));
  const shown = `{ path=/usr/local/bin/k3s ; argv[]=/usr/local/bin/k3s agent ${flags} ; ignore_errors=no }`;
  const properties = {
    ExecStart: shown,
    Environment: environment,
    EnvironmentFiles: "DIR/none (ignore_errors=yes)\nDIR/*.env (ignore_errors=no)",
  };
  for (const [name, text] of Object.entries(properties))
    writeFileSync(join(folder, name), `${text.replaceAll("DIR", join(folder, "k3s"))}\n`);
  writeFileSync(join(folder, "systemctl"), `#!/bin/sh\n[ "$1" != show ] || cat "${folder}/$3"\n`, {
    mode: 0o755,
  });
  const env = { PATH: `${folder}:${process.env["PATH"]}` };
  const said = execFileSync("sh", [join(folder, "program"), "node", "k3s-agent"], { env, encoding: "utf8" });
  return [...said.matchAll(/^node-ip (.*)$/gm)].map(([, address = ""]) => address);
}

describe("The address that a node's configuration states", () => {
  it.each([
    ["plain", "token: x\nnode-ip: 10.0.0.1\nnode-name: a\n"],
    ["quoted, with a comment and CRLF", '"node-ip": "10.0.0.1" # 10.0.0.9\r\ntls-san:\r\n  - 10.0.0.8\r\n'],
    ["a list with IPv6", "node-ip:\n- fd00::1\n- '10.0.0.1'\nnode-external-ip: 10.0.0.7"],
    ["both families in a line", "node-ip: 10.0.0.1,fd00::1\n"],
    [
      "indented JSON",
      '{\n  "node-ip": [\n    "10.0.0.1"\n  ],\n  "server": "https://10.0.0.6:9345",\n  "token": "x"\n}',
    ],
    ["JSON in one line", '{"token":"x","node-ip":"10.0.0.1","tls-san":["10.0.0.8"]}'],
  ])("is read from a file that is %s", (_, text) => {
    expect(nodeIps({ "config.yaml": text })).toEqual(text.match(/10\.0\.0\.1|fd00::1/g));
  });

  it("is that of the last file, and not of Pointsman's own", () => {
    const files = {
      "config.yaml": "node-ip: 10.0.0.1",
      "config.yaml.d/50-site.yaml": "node-ip: 10.0.0.2",
      "config.yaml.d/90-pointsman.yaml": "node-ip: 10.0.0.3",
      "config.yaml.d/zz-pointsman.yaml": "node-ip: 10.0.0.4",
    };
    expect(nodeIps(files)).toEqual(["10.0.0.2"]);
  });

  it.each([
    [{ ".site.yaml": "10.0.0.2" }, "10.0.0.2"],
    [{ ".site.yaml": "10.0.0.2", "00-site.yaml": "10.0.0.3" }, "10.0.0.3"],
    [{ ".site.yaml": "10.0.0.2", "-site.yaml": "10.0.0.3" }, "10.0.0.2"],
    [{ ".site.yaml.swp": "10.0.0.2" }, "10.0.0.1"],
  ])("takes hidden drop-ins in their place, as k3s does: %j", (dropIns, expected) => {
    const files = Object.entries(dropIns).map(([name, ip]) => [`config.yaml.d/${name}`, `node-ip: ${ip}`]);
    expect(nodeIps({ "config.yaml": "node-ip: 10.0.0.1", ...Object.fromEntries(files) })).toEqual([expected]);
  });

  it.each(["--node-ip 10.0.0.2", "--node-ip=10.0.0.2,fd00::2", "-i 10.0.0.2"])("adds `%s` to it", (flags) => {
    expect(nodeIps({ "config.yaml": "node-ip: 10.0.0.1" }, flags)).toEqual([
      "10.0.0.1",
      "10.0.0.2",
      ...(flags.match(/fd00::2/) ?? []),
    ]);
  });

  it.each([
    ["`Environment=`", "$OPTS", 'A=b "OPTS=--debug --node-ip 10.0.0.2" C=d', ""],
    ["a variable within a word", `--node-ip=\${IP},fd00::2`, "IP=10.0.0.2", ""],
    [
      "an environment file, which wins",
      "$OPTS",
      '"OPTS=-i 10.0.0.9"',
      '# x\nOPTS="--debug\n  -i \\\n10.0.0.2"',
    ],
  ])("is read from %s", (_, flags, environment, file) => {
    expect(nodeIps({ "k3s.env": file }, flags, environment)).toEqual([
      "10.0.0.2",
      ...(flags.match(/fd00::2/) ?? []),
    ]);
  });

  it.each([
    ["--config DIR/own.yaml", ""],
    ["-c=DIR/own.yaml -c DIR/config.yaml", ""],
    ["--config DIR/config.yaml", "K3S_CONFIG_FILE=DIR/own.yaml"],
  ])("is that of the drop-ins of the file that `%s` %s names", (flags, environment) => {
    const files = { "config.yaml": "node-ip: 10.0.0.1", "own.yaml.d/a b.YML": "node-ip: 10.0.0.2" };
    expect(nodeIps(files, flags, environment)).toEqual(["10.0.0.2"]);
  });

  it("is absent if only a comment contains one", () => {
    expect(nodeIps({ "config.yaml": "# node-ip: 10.0.0.1\n" })).toEqual([]);
  });
});

describe("The drop-in of a run", () => {
  /** Runs `sh` lines with the node functions. Returns their output and the remaining drop-ins. */
  function run(
    dropIns: Readonly<Record<string, string>>,
    script: string,
    armedBy = "zz-pointsman.yaml",
  ): readonly string[] {
    const folder = join(scratch.path, String(++made));
    writeFiles(join(folder, "k3s/config.yaml.d"), dropIns);
    writeFiles(folder, { program: armedBy });
    const functions = scriptText("steps/node-settings.sh").replace(/start_step "\$@"\n$/, "");
    const around = `R=${folder} state=reverting; systemctl() { [ "$3" != LoadState ] || echo loaded; }; ip() { :; }; sync() { :; }`;
    const input = `${functions.replaceAll("/etc/rancher", folder)}\n${around}\n${script}\n`;
    const said = execFileSync("sh", [], { input, encoding: "utf8" });
    return [...said.split("\n").filter(Boolean), ...readdirSync(join(folder, "k3s/config.yaml.d"))];
  }
  const OLDER = { "90-pointsman.yaml": "node-ip: 10.0.0.1" };
  const WRITE = "k3s 10.0.0.2 10.0.0.1";

  it("replaces that of an earlier version, and both go at the end", () => {
    expect(run(OLDER, `run_step ${WRITE}`)).toEqual(["zz-pointsman.yaml"]);
    expect(run({ ...OLDER, "zz-pointsman.yaml": "" }, "run_step k3s")).toEqual([]);
  });

  it.each([
    ["FD00:0:0::01,10.0.0.1", true],
    ["fd00::2,10.0.0.1", false],
    ["fd00::1:0,10.0.0.1", false],
    ["10.0.0.1", false],
    ["fd00::1,fd00::2,10.0.0.1", false],
  ])("compares both addresses with `node-ip: %s`, in any spelling", (stated, isWritten) => {
    const said = run({ "own.yaml": `node-ip: ${stated}` }, "run_step k3s fd00::1,10.0.0.1 || :");
    expect(said.includes("zz-pointsman.yaml")).toBe(isWritten);
  });

  it("quotes IPv6 names, and has no `node-ip` that would hide a family", () => {
    const said = run({}, 'run_step k3s 10.0.0.1,fd00::1 fd00:: a.lan; grep -v "#" "$settings" | tr -d "\\n"');
    expect(said).toEqual(['tls-san+:  - "fd00::"  - a.lan', "zz-pointsman.yaml"]);
  });

  it("keeps the earlier name in a record that an earlier version has armed", () => {
    expect(run(OLDER, `run_step ${WRITE}`, "90-pointsman.yaml")).toEqual(["90-pointsman.yaml"]);
  });

  it("is refused only if a later file would replace its names", () => {
    const script = `(check_step ${WRITE}) || :`;
    expect(run({ "zzz.yml": "tls-san: [a]" }, script)[0]).toMatch(/`tls-san` in \S+zzz.yml would replace/);
    expect(run({ "api.yaml": "tls-san: [a]", "zzz.yml": "tls-san+: [a]" }, script)).toEqual([
      "api.yaml",
      "zzz.yml",
    ]);
  });
});
