import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packagePath } from "#disk/index.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { parseTables } from "./parse-tables.js";

const ENTRY =
  "udp 17 25 src=10.0.0.1 dst=10.0.0.5 sport=4 dport=123 src=10.0.0.5 dst=10.0.0.1 sport=123 dport=4";

it.each([
  ["lists it with `conntrack`", `case $* in *ipv4) echo '${ENTRY}' ;; esac`, { tracked: 1, unread: 0 }],
  ["counts it as unread if `conntrack` fails", "return 127", { tracked: 0, unread: 1 }],
])("A host that tracks a connection, and has no file for it, %s", (_, conntrack, expected) => {
  const printed = withFiles({ count: "1\n" }, (folder) => {
    const script = readFileSync(packagePath("host/read/traffic.sh"), "utf8")
      .replaceAll("/proc/net/nf_conntrack", join(folder, "missing"))
      .replace("/proc/sys/net/netfilter/nf_conntrack_count", join(folder, "count"));
    const tools = `timeout() { return 1; }\nconntrack() { ${conntrack}; }\n`;
    return execFileSync("sh", ["-s", "100"], { input: tools + script, encoding: "utf8" });
  });
  const tables = parseTables(printed);
  expect({ tracked: tables?.tracked.length, unread: tables?.unread }).toEqual(expected);
});

it.each([
  [2, []],
  [5, ["more 3"]],
  [50, ["more 18"]],
])("Of a table with %i rows, a limit of two prints two, and counts up to twenty", (rows, more) => {
  const printed = withFiles({ table: `ipv4 2 ${ENTRY}\n`.repeat(rows) }, (folder) => {
    const script = readFileSync(packagePath("host/read/traffic.sh"), "utf8")
      .replaceAll("/proc/net/nf_conntrack", join(folder, "table"))
      .replace("/proc/net/$table", "/dev/null");
    return execFileSync("sh", ["-s", "2"], { input: script, encoding: "utf8" });
  });
  expect(printed.match(/^(tracked|more) .*/gm)).toEqual([`tracked ${ENTRY}`, `tracked ${ENTRY}`, ...more]);
});
