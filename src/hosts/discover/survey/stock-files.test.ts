import { expect, it } from "vitest";
import { findStockFiles } from "./stock-files.js";

const SUMS = [
  "aa  /etc/default/ufw",
  "b1  /etc/ufw/before.rules",
  "b0  /usr/share/ufw/before.rules",
  "cc  /etc/ufw/user.rules",
  "cc  /usr/share/ufw/user.rules",
  "d1  /etc/sysctl.conf",
  "ee  /etc/sysctl.d/90-own.conf",
];
const CONFFILES = ["/etc/default/ufw aa", "/etc/sysctl.conf d0 obsolete"];

function find(enabled: string) {
  const paths = SUMS.map((line) => line.slice(4)).filter((path) => path.startsWith("/etc/"));
  const files = new Map([...paths.map((path) => [path, ""] as const), ["/etc/ufw/ufw.conf", enabled]]);
  return Object.fromEntries(findStockFiles(files, SUMS, CONFFILES));
}

it("A file is compared with its package's sum or with ufw's template, and one of no package with nothing", () => {
  expect(find("ENABLED=no\n")).toEqual({
    "/etc/default/ufw": "unchanged",
    "/etc/ufw/before.rules": "changed",
    "/etc/ufw/user.rules": "unchanged",
    "/etc/sysctl.conf": "changed",
  });
});

it("The user's rules are needed while ufw is on", () => {
  expect(find("ENABLED=yes\n")).toMatchObject({
    "/etc/default/ufw": "unchanged",
    "/etc/ufw/user.rules": "changed",
  });
});
