import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { WITHOUT_READINGS } from "./script-text.js";

const TEXT = readHostProgram().text;
/** Without the scripts of activations, which use nothing of the program, and the lines that the program replaces with a file. */
const CODE = WITHOUT_READINGS.split(/^(?=#file )/m)
  .filter((file) => !file.startsWith("#file activation/"))
  .flatMap((file) => file.split("\n"))
  .filter((line) => !/^\s*#|^\. [\w/-]+\.sh$/.test(line))
  .join("\n");
/** The program without any script. */
const OWN = readHostProgram()
  .withScripts([])
  .text.replace(/^\s*#.*\n/gm, "");

describe("The text of the host program", () => {
  it("decides nothing by a settable clock, which only wakes the rollback timer", () => {
    expect(CODE).toContain("</proc/uptime");
    expect(CODE.replace(/--on-calendar="[^"]*"/, "")).not.toMatch(/\bdate\b|EPOCH|SECONDS=|hwclock/);
  });

  it("never evaluates what it reads", () => {
    expect(CODE).not.toMatch(/\beval\b|\bsource\b|^\s*\. /m);
  });

  it("leaves the line number to `each_line`, whose callbacks share all variables", () => {
    expect(CODE.match(/\b(?:for|read -r) n\b|\bn=.*/g)).toEqual(["n=0", "n=$((n + 1))"]);
  });

  it("asks for nothing that the busybox of OpenWrt does not have", () => {
    // ifupdown2 is written in Python, so a host with it has that.
    const common = CODE.replace(/python3 .*command -v ifreload/, "");
    expect(common).not.toMatch(/\bip -j\b|\bjq\b|\bpython|\bflock\b|\bpkill\b|\bkillall\b|(?<!\/)\bcomm\b/);
  });

  it("defines all that its short subcommands use before it runs them", () => {
    const end = OWN.indexOf("esac", OWN.indexOf('apart "$2"'));
    const [above, below] = [OWN.slice(0, end), OWN.slice(end)];
    const listed = /usage 'expected version, [^']*/.exec(above)?.[0].match(/\w+/g) ?? [];
    const onlyNamed = [...listed, "expire", "watch", "persist"];
    const defined = below.match(/^(?:\w+(?=\(\))|(?!PATH)[A-Z_]+(?==))/gm) ?? [];
    const used = new Set(
      above.replace(/'[^'\n]*'/g, "").match(/(?<![\w$/.:-])[a-z]\w*(?![\w=:-])|(?<=\$\{?)[A-Z_]+/g),
    );
    expect(defined).toEqual(expect.arrayContaining(["view", "FACTS"]));
    expect(defined.filter((name) => used.has(name) && !onlyNamed.includes(name))).toEqual([]);
  });

  it("starts no unit with a shell, which SELinux would take for an init script", () => {
    expect(new Set(CODE.match(/(?<="ExecStart=)\S+/g))).toEqual(new Set(["$UNIT_SHELL"]));
  });

  it("defines no function twice", () => {
    const names: readonly string[] = OWN.match(/^\w+(?=\(\))/gm) ?? [];
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it("is understood by the shell of this machine", () => {
    execFileSync("sh", ["-n"], { input: TEXT });
  });
});
