import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { packagePath } from "#disk/index.js";
import { parseNeeds } from "./ask-needs.js";
import { NAME_SEARCH } from "./held-names.js";

/** Runs the real search on one file. */
function search(name: string, text: string) {
  const folder = mkdtempSync(join(tmpdir(), "names-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, name);
  writeFileSync(path, text);
  const pattern = NAME_SEARCH[/fstab|auto|mount/.test(name) ? 1 : 3] ?? "";
  const stdout = execFileSync("sh", [packagePath("host/read/needs.sh"), path, pattern], { encoding: "utf8" });
  return { stdout, names: parseNeeds(stdout).names.map((held) => `${held.name} ${held.port}`) };
}

it.each([
  [
    "fstab",
    "UUID=1 / ext4 defaults\nNAS:/a /a nfs\n#old:/b /b nfs\n//store/c /c cifs\nme@box:/d /d sshfs\n10.0.0.5:/e /e nfs\n",
    ["nas 2049", "store 445", "box 22"],
  ],
  ["auto.home", "* -rw homes.lan:/home/&\n", ["homes.lan 2049"]],
  ["data.mount", "[Mount]\nWhat=nas:/data\nWhere=/data\n", ["nas 2049"]],
  ["config.yaml", 'server: "https://api.lan:6443"\ntoken: abc\n', ["api.lan 6443"]],
  ["ceph.conf", "mon host = m1, m2 10.0.0.3\n", ["m1 null", "m2 null"]],
  ["chrony.conf", "server ntp.lan iburst\n", ["ntp.lan null"]],
  ["wireguard.conf", "Endpoint = vpn.example.org:51820\n", ["vpn.example.org null"]],
  ["site.conf", "server {\n  server_name www;\n  proxy_pass http://app/x;\n}\n", ["app 80"]],
])("The servers in %s are found", (name, text, expected) => {
  expect(search(name, text).names).toEqual(expected);
});

it.each([
  ["fstab", "//store/c /c cifs password=hunter2\n"],
  ["config.yaml", "server: https://api.lan/hunter2\ntoken: hunter2\n"],
  ["config.yaml", "server: https://me:hunter2@api.lan\n"],
  ["config.yaml", "server: https://hunter2+x@api.lan\n"],
  ["config.yaml", "server: https://hunter2#x@api.lan\n"],
])("A secret in %s does not leave the host", (name, text) => {
  expect(search(name, text).stdout).not.toContain("hunter2");
});

it("The user and password of a URL are not taken for a server", () => {
  expect(
    search("config.yaml", "server: https://me:123@api.lan\nendpoint: http://me:pass!word@b\n").names,
  ).toEqual(["api.lan 443", "b 80"]);
});
