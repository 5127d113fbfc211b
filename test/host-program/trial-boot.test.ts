import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { ROOT } from "../repository/root.js";

/** A script of host/, without the files that it names, that takes `boot` in the working directory for /boot. */
const read = (path: string): string =>
  readFileSync(join(ROOT, "host", path), "utf8")
    .replaceAll(/^\. .*/gm, "")
    .replaceAll(/(?<![\w}])\/boot\b/g, "boot");

function run(script: string, files: Readonly<Record<string, string>>): string {
  const cwd = mkdtempSync(join(tmpdir(), "trial-boot-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  return execFileSync("sh", ["-c", script], { cwd, encoding: "utf8" });
}

it.each([
  ["6.12.25+rpt-rpi-2712", ["6.12.25+rpt-rpi-v8"], undefined],
  ["6.12.25+rpt-rpi-2712", ["6.12.34+rpt-rpi-v8", "6.12.34+rpt-rpi-2712"], "6.12.34+rpt-rpi-2712"],
  ["6.1.0-9-amd64", ["6.1.0-10-cloud-amd64"], "6.1.0-10-cloud-amd64"],
])("A host that runs %s beside %j may boot the other kernel %s", (running, others, next) => {
  const files = Object.fromEntries([running, ...others].map((name) => [`boot/vmlinuz-${name}`, ""]));
  const risks = run(`uname() { echo ${running}; }\n${read("read/boot-risks.sh")}`, files);
  expect(/^kernel (.*)/m.exec(risks)?.[1]).toBe(next);
});

it("A rollback also restores the firmware's copy of the initramfs, and no other", () => {
  const script = `${read("lib/initramfs.sh")}
R=.
names() { ls "$1" | sed -n "s/^$2//p"; }
same_text() { cmp -s "$1" "$2"; }
write_out() { :; }
restore_initramfs
cat boot/initrd.img-6 boot/firmware/initramfs_2712 boot/firmware/initramfs8`;
  const restored = run(script, {
    "initramfs/initrd.img-6": "old\n",
    "boot/initrd.img-6": "new\n",
    "boot/firmware/initramfs_2712": "new\n",
    "boot/firmware/initramfs8": "other\n",
  });
  expect(restored).toBe("old\nold\nother\n");
});

describe("The facts that a boot must keep", () => {
  const factsOf = (addresses: readonly string[], routes: readonly string[] = []): readonly string[] => {
    const input = [
      "\u0001links",
      "2: eth0: <UP> mtu 1500",
      "\u0001addresses",
      ...addresses.map((each) => `2: eth0 inet6 ${each} valid_lft 600sec`),
      "\u0001routes",
      ...routes,
    ].join("\n");
    return run(`${read("lib/boot-facts.sh")}\nOTHERS=^lo awk "$BOOT_FACTS" input | sort -u`, { input }).split(
      "\n",
    );
  };
  const leased = (net: string): string => `${net}::5/64 scope global dynamic noprefixroute`;
  const onLink = (net: string): string => `${net}::/64 dev eth0 proto kernel metric 256 expires 600sec`;

  it("are the same without the provider's old prefix", () => {
    const [old, next] = ["2001:db8:1", "2001:db8:2"];
    expect(factsOf([leased(old), leased(next)], [onLink(old), onLink(next)])).toEqual(
      factsOf([leased(next)], [onLink(next)]),
    );
    expect(factsOf(["fd00::5/64 scope global deprecated dynamic"])).toEqual(factsOf([]));
  });

  it("differ if nothing is leased any more, or a static or private address has changed", () => {
    expect(factsOf([leased("2001:db8:1")])).not.toEqual(factsOf([]));
    expect(factsOf([], [onLink("2001:db8:1")])).not.toEqual(factsOf([]));
    expect(factsOf([leased("fd00:1")])).not.toEqual(factsOf([leased("fd00:2")]));
    expect(factsOf(["2001:db8::5/64 scope global"])).not.toEqual(factsOf(["2001:db8::6/64 scope global"]));
  });
});
