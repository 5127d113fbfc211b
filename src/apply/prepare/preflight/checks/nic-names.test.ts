import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hostId } from "#model/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { sessionsAnswering } from "../../../../../test/run/scripted-sessions.js";
import { findLosingNames } from "./nic-names.js";

/** null links to /dev/null. */
type Files = Readonly<Record<string, string | null>>;

const MAC = "52:54:00:00:00:01";
const OURS = "etc/systemd/network/00-pointsman-lan0.link";
const LATE = "etc/systemd/network/70-lan.link";
const PIN = "usr/local/lib/systemd/network/50-pmx-nic0.link";
const DEFAULT = "usr/lib/systemd/network/99-default.link";
const NETPLAN = "run/systemd/network/10-netplan-nic0.link";
const RULES = "usr/lib/udev/rules.d/70-board.rules";

const link = (lines: string, match = `MACAddress=${MAC}`): string => `[Match]\n${match}\n[Link]\n${lines}\n`;
const applied = (path: string): Files => ({ "run/udev/data/n2": `E:ID_NET_LINK_FILE=/${path}\n` });
const pinned = (text = link("Name=nic0")): Files => ({ [PIN]: text, ...applied(PIN) });

/** Runs the host's script on these files. Returns the waiver of each finding, or else its text. */
async function inspect(files: Files, path: string, text = link("Name=lan0")) {
  const root = mkdtempSync(join(tmpdir(), "nic-names-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const all: Files = {
    "sys/class/net/nic0/device": "",
    "sys/class/net/nic0/ifindex": "2\n",
    "sys/class/net/nic0/address": "52:54:00:00:00:99\n",
    "sys/class/net/nic0/bonding_slave/perm_hwaddr": `${MAC}\n`,
    [DEFAULT]: link("NamePolicy=keep path\nMACAddressPolicy=persistent", "OriginalName=*"),
    ...applied(DEFAULT),
    ...files,
  };
  for (const [at, content] of Object.entries(all)) {
    mkdirSync(dirname(join(root, at)), { recursive: true });
    if (content === null) symlinkSync("/dev/null", join(root, at));
    else writeFileSync(join(root, at), content);
  }
  const host = hostId("h1");
  const persist = [{ kind: "file", path: `/${path}`, before: null, text }] as const;
  const gate = { consecutive: 3, settleSeconds: 10, timeoutSeconds: 60 };
  const steps = [{ host, forward: [], revert: [], persist }];
  const findings = await findLosingNames({
    program: programWith({ phases: [{ number: 1, steps, gate, expected: [] }] }),
    fleet: null,
    guardedSteps: text.includes("Name=lan0") ? [{ host, renames: [{ from: "nic0", to: "lan0" }] }] : [],
    sessionOf: sessionsAnswering((_, script) =>
      execFileSync("sh", ["-c", script, "sh", root], { encoding: "utf8" }),
    ),
  });
  return findings.map(({ waiver, detail }) => waiver ?? detail);
}

it.each<readonly [string, Files, string]>([
  ["only the default file", {}, OURS],
  ["an installer's file that comes later", pinned(), OURS],
  ["an earlier file that is masked", { ...pinned(), "etc/systemd/network/50-pmx-nic0.link": null }, LATE],
  ["an earlier file for another NIC", { [PIN]: link("Name=nic1", "Path=pci-0000:05:00.0") }, LATE],
  [
    "netplan's file for an MTU",
    { [NETPLAN]: link("WakeOnLan=off\nMTUBytes=9000", "OriginalName=nic0"), ...applied(NETPLAN) },
    LATE,
  ],
  ["a rule for another NIC", { [RULES]: 'KERNELS=="0000:05:00.0", NAME="nic1"\n' }, OURS],
])("A new name passes beside %s", async (_, files, path) => {
  expect(await inspect(files, path)).toEqual([]);
});

it.each<readonly [string, Files, string, string]>([
  ["an installer's file that comes first", pinned(), LATE, PIN],
  ["one that only udev's record ties to the NIC", pinned(link("MTUBytes=9000", "Path=pci-*")), LATE, PIN],
  ["one that came after the last boot", { [PIN]: link("Name=nic0") }, LATE, PIN],
  ["a package's rule", { [RULES]: 'KERNELS=="0000:04:00.0", NAME="nic0"\n' }, OURS, RULES],
])("A new name that would lose to %s cannot be accepted", async (_, files, path, winner) => {
  expect(await inspect(files, path)).toEqual([expect.stringContaining(`udev applies \`/${winner}\``)]);
});

it("A new file may not take a NIC's other settings or its name away", async () => {
  const lost = ["nic-settings:h1:nic0"];
  const dropIn = { "etc/systemd/network/50-pmx-nic0.link.d/wake.conf": "[Link]\nWakeOnLan=magic\n" };
  expect(await inspect({ ...pinned(), ...dropIn }, OURS)).toEqual(lost);
  expect(await inspect(pinned(), OURS, link("WakeOnLan=magic"))).toEqual(lost);
  expect(await inspect(pinned(), OURS, link("Name=nic0\nWakeOnLan=magic"))).toEqual([]);
});
