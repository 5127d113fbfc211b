import { execSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import { runHere } from "../cli/in-process.js";
import { makeScratch } from "../run/incident-plan.js";

/** Replaces `old` in a file below hosts/. Without `old`, it appends to the file or creates it. */
interface Edit {
  readonly file: string;
  readonly old?: string;
  readonly new: string;
}

interface Case {
  readonly change?: unknown;
  readonly routers?: unknown;
  readonly edit?: Edit;
  readonly options?: readonly string[];
  /** The exit code, and keys of the JSON that `plan` prints. */
  readonly expect: { readonly code: number; readonly result?: string; readonly notCovered?: readonly [] };
  /** Why there is no plan: a part of what `plan` prints. */
  readonly says?: string;
}

const CASES: Readonly<Record<"harmless" | "harmful", Readonly<Record<string, Case>>>> = parse(
  readFileSync(join(import.meta.dirname, "changes.yaml"), "utf8"),
);

/** A new checkout of what `init` wrote, with everything but the snapshot committed. */
function checkOut(): string {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  cpSync(join(import.meta.dirname, "fixtures"), path, { recursive: true });
  writeFileSync(join(path, ".gitignore"), "snapshots/\n");
  execSync("git init -q && git add . && git -c user.name=me -c user.email=me@example.com commit -qm init", {
    cwd: path,
    env: { PATH: process.env["PATH"] },
  });
  return path;
}

function editCopy(home: string, edit: Edit): void {
  const path = join(home, "hosts", edit.file);
  const before = existsSync(path) ? readFileSync(path, "utf8") : "";
  const after = edit.old === undefined ? before + edit.new : before.replace(edit.old, edit.new);
  expect(after).not.toBe(before);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, after);
}

async function expectVerdict(item: Case): Promise<void> {
  const home = checkOut();
  const words = ["plan", "--json", ...(item.options ?? [])];
  if (item.edit) {
    editCopy(home, item.edit);
  } else {
    const file = { version: 1, changes: [item.change], routers: item.routers };
    writeFileSync(join(home, "change.yaml"), stringify(file));
    words.push("--change", "change.yaml");
  }
  const { code, stdout, stderr } = await runHere(home, words);
  const { result, notCovered = [] } = stdout === "" ? {} : JSON.parse(stdout);
  expect({ code, result, notCovered }, stderr).toMatchObject(item.expect);
  if (item.says !== undefined) expect(stdout + stderr).toContain(item.says);
}

describe("`plan` on a home lab, as `init` found it", () => {
  const harmless = Object.entries(CASES.harmless);

  it.each(harmless.filter(([, item]) => item.expect.code === 0))("has a plan to %s", (_, item) =>
    expectVerdict(item),
  );

  it.each(harmless.filter(([, item]) => item.expect.code !== 0))("has no plan yet to %s", (_, item) =>
    expectVerdict(item),
  );

  it.each(Object.entries(CASES.harmful))("refuses to %s", (_, item) => expectVerdict(item));

  const planEdit = async (edit: Edit, ...options: readonly string[]): Promise<string> => {
    const home = checkOut();
    editCopy(home, edit);
    return (await runHere(home, ["plan", ...options])).stdout;
  };

  it.each([
    [
      { file: "pihole/etc/systemd/network/10-eth0.network", new: "IPv6AcceptRA=no\n" },
      /^Unknown: .*\nNot covered: 2001:db8:1:0:70:6dff:fe15:3509\s/s,
    ],
    [
      { file: "apps/etc/netplan/00-installer-config.yaml", new: "      accept-ra: false\n" },
      /^Unknown: (?!.*(?:No longer reachable|cut off))/s,
    ],
  ])("names an advertised address that ends only if it is in use: %j", async (edit, verdict) => {
    expect(await planEdit(edit)).toMatch(verdict);
  });

  it.each([
    [
      { file: "pve/etc/resolv.conf", new: "nameserver 9.9.9.9\n" },
      "pve\n  ~ DNS servers  192.168.1.1 -> 192.168.1.1, 9.9.9.9\n\n",
    ],
    [
      { file: "backup/etc/sysctl.d/90-bbr.conf", new: "net.core.default_qdisc=fq\n" },
      "backup\n  + sysctl  net.core.default_qdisc fq\n\n",
    ],
  ])(
    "shows the value that a guarded step changes, and nothing that does not apply: %j",
    async (edit, values) => {
      const text = await planEdit(edit, "--guarded");
      expect(text).toContain(values);
      expect(text).not.toMatch(/One host goes first|reload nothing|Planned at commit|^Stage/m);
    },
  );

  it("names a tunnel that is not covered once, and gives the reason on request", async () => {
    const edit = {
      file: "backup/etc/network/interfaces",
      new: "    up ip route add default via 192.168.1.254 metric 200\n",
    };
    expect((await planEdit(edit)).match(/^.*tailscale0/gm)).toEqual(["Not covered: the tunnel tailscale0"]);
    expect(await planEdit(edit, "--verbose")).toContain("Traffic through tailscale0");
  });

  it("names the listener behind a port that ufw closes, and no peer that Tailscale admits itself", async () => {
    const old = "-A ufw-user-input -p tcp --dport 80 -j ACCEPT\n";
    const edit = { file: "pihole/etc/ufw/user.rules", old, new: "" };
    const { lostUses, caveats } = JSON.parse(await planEdit(edit, "--guarded", "--json"));
    expect(lostUses).toMatchObject([{ name: "pihole-tcp-80" }]);
    expect(JSON.stringify(caveats)).toContain("192.168.1.0/24");
    expect(JSON.stringify(caveats)).not.toContain("100.70.9.9");
  });
});
