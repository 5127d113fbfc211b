import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { stagePersist } from "#apply/engine/index.js";
import { sha256Of } from "#model/index.js";
import { STATE, StandInHost } from "./stand-in-host.js";

const staged = (host: StandInHost, name: string): string =>
  readFileSync(host.at(`${STATE}/staged/run-p1/${name}`), "utf8");
const EMPTY = "[forward]\n[revert]\n[end]\n";

describe("`stage ID text`", () => {
  it.each(["awk", "busybox awk"])("stores what `apply` would upload, with %s", (awk) => {
    const host = new StandInHost();
    const [program, ...words] = awk.split(" ");
    host.standIn(
      "awk",
      `exec ${spawnSync("sh", ["-c", `command -v ${program}`])
        .stdout.toString()
        .trim()} ${words} "$@"`,
    );
    const script = "printf 'a\\n\\\\101'\t# é & b\n\n[end]\n  done";
    const text = `[forward]\n# why\nip link set dev e0 alias tom\\047s\\040\\134101\\342\\202\\254  # temporary\n[revert]\n[guarded]\ncheck 1 command\n${script.replace(/^/gm, "  | ")}\n[end]\n`;
    expect(host.run("stage run-p1 text", text)).toBe("0 staged run-p1 text");
    expect(staged(host, "forward")).toBe("ip\tlink\tset\tdev\te0\talias\ttom's \\101€\n");
    expect(staged(host, "revert")).toBe("");
    const { files } = stagePersist([], { files: [], activations: [], checks: [script], timeoutSeconds: 1 });
    expect(staged(host, "guarded")).toBe(files.get("guarded"));
  });

  it("fills in the digest of a file with secrets, and a NixOS system", () => {
    const host = new StandInHost();
    host.write("nix/store/new/x", "key");
    host.link("result", host.at("nix/store/new"));
    const text = `[persist]\nfile ${host.at("result/x")} any file-1 early\nnixos-system @NEW_NIXOS_SYSTEM@\n[end]\n`;
    host.run(`stage run-p1 text ${host.at("result")}`, text);
    expect(staged(host, "persist").replaceAll(host.root, "")).toBe(
      `file\t/result/x\t${sha256Of("key")}\tfile-1\tearly\nnixos-system\t/nix/store/new\n`,
    );
    expect(host.run(`stage run-p1 text ${host.at("unbuilt")}`, text)).toMatch(/^3 why .*build/);
  });

  it.each(["[forward]\n[revert]\n", "ip link\n[end]\n", "[forward]\n[program]\n[end]\n"])(
    "refuses %j",
    (text) => {
      const host = new StandInHost();
      expect(host.run("stage run-p1 text", text)).toMatch(/^3 /);
      expect(host.run("arm run-p1 100")).toMatch(/^3 why nothing was uploaded/);
    },
  );

  it.each([
    [["switch"], "3"],
    [["switch", "confirm"], "3"],
    [["switch", "confirm", "release"], "3"],
    [["switch", "revert"], "0"],
  ])("replaces only a record that was rolled back: %j", (subcommands, code) => {
    const host = new StandInHost();
    host.bring({}, ...subcommands);
    expect([host.run("stage run-p1 text", EMPTY)[0], host.run("arm run-p1 100")[0]]).toEqual([code, code]);
  });
});

it.each([
  ["expire", true, true],
  ["expire", false, false],
  ["revert", true, false],
])(
  "`reboot-if-stuck` reboots only if a rollback fails unattended: %s, stuck: %s",
  (subcommand, isStuck, reboots) => {
    const host = new StandInHost();
    host.precede("systemctl", '[ "$2" != reboot ] || echo reboot >>log');
    host.bring({ forward: ["ip addr del 10.10.0.2/16 dev e0"], revert: ["reboot-if-stuck"] }, "switch");
    if (isStuck) host.write("addresses", "");
    host.write("proc/uptime", "999.00 0\n");
    host.run(`${subcommand} run-p1`);
    expect(host.log().includes("reboot")).toBe(reboots);
  },
);
