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
async function inspect(files: Files, path: string, text = link("Name=lan0"), isUsed = true) {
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
    guardedSteps: isUsed && text.includes("lan0") ? [{ host, renames: [{ from: "nic0", to: "lan0" }] }] : [],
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

const computing = (name: string, match = 'DRIVERS=="igb"'): Files => ({
  [RULES]: `SUBSYSTEM=="net", ${match}, PROGRAM="/lib/udev/slot %k", NAME="${name}"\n`,
  "usr/lib/udev/rules.d/80-net-setup-link.rules":
    'NAME=="", ENV{ID_NET_NAME}!="", NAME="$env{ID_NET_NAME}"\n',
  "sys/class/net/nic0/name_assign_type": "4\n",
});
const recorded = (...names: readonly string[]): Files => ({
  "run/udev/data/n2": [`LINK_FILE=/${DEFAULT}`, ...names].map((each) => `E:ID_NET_${each}\n`).join(""),
});

it.each<readonly [string, Files, boolean]>([
  ["no other file gives the name", computing("nic%c"), true],
  [
    "the policy gives another",
    { ...computing("%c"), ...recorded("NAME_PATH=enp4s0", "NAME_MAC=nic0") },
    true,
  ],
  ["it has the NIC's address", { ...computing("%c", `ATTR{address}=="${MAC}"`), ...pinned() }, true],
  ["the policy gives the name", { ...computing("%c"), ...recorded("NAME_PATH=nic0") }, false],
  ["an installer's file gives it", { ...computing("%c"), ...pinned() }, false],
  ["the kernel gives it", { ...computing("%c"), "sys/class/net/nic0/name_assign_type": "1\n" }, false],
  ["its names start differently", computing("ibmveth$result"), false],
  ["it has another address", computing("%c", 'ATTR{address}=="52:54:00:00:00:02"'), false],
])("Whether a rule that computes names stops a new name, if %s", async (_, files, stops) => {
  expect(await inspect(files, OURS)).toEqual(stops ? ["nic-rule:h1:nic0"] : []);
});

it("A later rule gives a new name in spite of one that computes names", async () => {
  const later = `SUBSYSTEM=="net", ATTR{address}=="${MAC}", NAME="lan0"`;
  expect(await inspect(computing("%c"), "etc/udev/rules.d/99-nic0.rules", later)).toEqual([]);
});

it("The new name of a NIC that no other file uses is checked too", async () => {
  const text = link("Name=lan0");
  expect(await inspect(computing("%c"), OURS, text, false)).toEqual(["nic-rule:h1:nic0"]);
  expect(await inspect(pinned(), LATE, text, false)).toEqual([expect.stringContaining(PIN)]);
  expect(await inspect(pinned(), OURS, text, false)).toEqual([]);
});
