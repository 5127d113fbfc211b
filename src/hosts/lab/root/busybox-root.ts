import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { BUSYBOX_APPLETS, BUSYBOX_FILES, BUSYBOX_FOLDERS, NFT, SSHD } from "./recipe.js";
import { readOutput } from "./run-logged.js";

/** The programs that newer server versions start for each connection. */
const SSHD_PARTS = ["usr/lib/openssh/sshd-session", "usr/lib/openssh/sshd-auth"];

/** Builds the busybox root from a Debian root: busybox with OpenWrt's applets, nft, the OpenSSH server and their libraries. */
export async function makeBusyboxRoot(debian: string, root: string): Promise<void> {
  for (const folder of BUSYBOX_FOLDERS) mkdirSync(join(root, folder), { recursive: true });
  // OpenWrt keeps both in memory; a router's persistent data is in /etc.
  symlinkSync("tmp", join(root, "var"));
  for (const name of BUSYBOX_APPLETS) symlinkSync("/bin/busybox", join(root, "bin", name));
  symlinkSync("/bin/busybox", join(root, "sbin/init"));
  const parts = SSHD_PARTS.filter((part) => existsSync(join(debian, part)));
  for (const program of ["bin/busybox", NFT, SSHD, ...parts]) {
    for (const path of [program, ...(await librariesOf(debian, program))]) copyInto(debian, root, path);
  }
  for (const [path, text] of Object.entries(BUSYBOX_FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
}

async function librariesOf(debian: string, program: string): Promise<readonly string[]> {
  return librariesIn(await readOutput(["chroot", debian, "ldd", `/${program}`]));
}

/** The paths in what `ldd` prints, without the leading slash. */
export function librariesIn(text: string): readonly string[] {
  return [...text.matchAll(/(?:^|\s)\/(\S+)\s+\(0x/g)].map((match) => match[1] ?? "");
}

/** Copies a file from one root to another, as a program. */
export function copyInto(from: string, to: string, path: string): void {
  const target = join(to, path);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, readFileSync(join(from, path)), { mode: 0o755 });
}
