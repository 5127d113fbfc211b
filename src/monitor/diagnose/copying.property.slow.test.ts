import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { diagnosePaste } from "./diagnose.js";
import type { Diagnosis } from "./diagnosis.js";

const diagnose = (lines: readonly string[]): Diagnosis =>
  diagnosePaste([{ file: "-", text: lines.join("\n"), host: null }]);

/** Both readings of each fixture, as a terminal shows them. */
const PASTES = ["faults", "variants", "lookalikes", "healthy"]
  .flatMap((name) =>
    readFileSync(new URL(`fixtures/${name}.txt`, import.meta.url), "utf8")
      .split(/^=== .*\n/m)
      .slice(1),
  )
  .flatMap((text) => [...new Set(["$1", "$2"].map((side) => text.replace(/\{\{(.*?)\|(.*?)\}\}/g, side)))])
  .map((text) => text.replaceAll("\t", "    ").trimEnd().split("\n"));
const pastes = fc.constantFrom(...PASTES);

type Copy = (lines: readonly string[]) => readonly string[];

const padded = (lines: readonly string[]): readonly string[] => {
  const width = Math.max(40, ...lines.map(({ length }) => length + 2));
  return lines.map((line) => line.padEnd(width));
};
const between =
  (left: string, right: string): Copy =>
  (lines) =>
    padded(lines).map((line) => left + line + right);
const framed =
  (top: string, side: string, bottom: string): Copy =>
  (lines) => [top, ...between(side, [...side].reverse().join(""))(lines), bottom];
const prefixed =
  (prefix: string): Copy =>
  (lines) =>
    lines.map((line, at) => prefix.replace("SS", String(10 + (at % 50))) + line);
const BESIDE = ["top - up 3 days", "Tasks: 120 total", "1450 root 20 0 sshd"];

const COPIES: Readonly<Record<string, Copy>> = {
  "the left pane of tmux": between("", "│"),
  "the right pane of tmux": between(`${" ".repeat(50)}│`, ""),
  "a pane beside another": (lines) => padded(lines).map((line, at) => `${line}│${BESIDE[at % 3]}`),
  "a pane after another": (lines) => lines.map((line, at) => `${BESIDE[at % 3]?.padEnd(30)}│${line}`),
  screen: between("", "|"),
  zellij: framed("┌ Pane #1 ──────────┐", "│", "└───────────────────┘"),
  "a table": framed("╔══════╗", "║ ", "╚══════╝"),
  "a table in ASCII": framed("+------+", "| ", "+------+"),
  "a quotation": prefixed("> > "),
  "a quoted pane": between("> ", "│"),
  ts: prefixed("Jan 04 10:00:SS "),
  "a clock": prefixed("10:00:SS "),
  Jenkins: prefixed("[2027-01-04T10:00:SS.123Z] "),
  "GitHub Actions": prefixed("flannel\tCheck the MTU\t2027-01-04T10:00:SS.1450000Z "),
  GitLab: prefixed("2027-01-04T10:00:SS.123456Z 01O "),
  "a container's log file": prefixed("2027-01-04T10:00:SS.123456789+01:00 stdout F "),
  "kubectl logs": prefixed("[pod/kube-vip-flannel-1450/keepalived] 2027-01-04T10:00:SS.1Z "),
  "docker compose": prefixed("networkd-1  | "),
};
const JOURNALS = [
  "Jan 04 10:00:SS",
  "2027-01-04T10:00:SS+00:00",
  "[  812.0000SS]",
  "Mon 2027-01-04 10:00:SS UTC",
];

const causesOf = (lines: readonly string[]): readonly string[] =>
  diagnose(lines).causes.map((cause) => `${cause.class} ${cause.sure} ${cause.hosts.join()}`);

describe("A paste has the same causes", () => {
  it.each(Object.entries(COPIES))("if it is copied from %s", async (_, copy) => {
    await fc.assert(
      fc.property(pastes, (lines) => {
        expect(causesOf(copy(lines))).toEqual(causesOf(lines));
      }),
      { numRuns: runs(200) },
    );
  });

  it("if a script has written it to the journal", async () => {
    const prompted = pastes.filter((lines) => lines.some((line) => /^\w+\$ /.test(line)));
    await fc.assert(
      fc.property(prompted, fc.constantFrom(...JOURNALS), (lines, time) => {
        expect(causesOf(prefixed(`${time} flannel-1 collect.sh[1450]: `)(lines))).toEqual(causesOf(lines));
      }),
      { numRuns: runs(400) },
    );
  });
});

describe("`diagnose` does not ask", () => {
  const askedIn = (lines: readonly string[]) =>
    diagnose(lines).missing.flatMap((request) => {
      const [what = "", where = "`n1`"] = request.split(/ on (?=`)/);
      const quoted = (text: string): string[] => text.match(/(?<=`)[^` ,][^`]*(?=`)/g) ?? [];
      const commands = what.startsWith("the output of ")
        ? quoted(what).flatMap((each) => each.split("; "))
        : [];
      return commands.flatMap((command) => quoted(where).map((host) => `${host}$ ${command}`));
    });

  it("for a command that was typed, even if it printed nothing", async () => {
    await fc.assert(
      fc.property(pastes, (lines) => {
        const typed = askedIn(lines).filter((each) => !/ [A-Z]{3}/.test(each));
        const given = [...lines, ...typed];
        expect(askedIn(given).filter((each) => given.includes(each))).toEqual([]);
      }),
      { numRuns: runs(600) },
    );
  });

  it.each([
    ["journalctl -k", "[    5.100200] e1000e 0000:00:19.0 eth3: NIC Link is Up"],
    ["journalctl -k", "Jan 04 10:00:00 n1 kernel: eth0: renamed from veth1"],
    ["journalctl -k", "n1# dmesg -T"],
    ["journalctl -u 'k3s*'", 'Jan 04 10:00:00 n1 k3s[9]: level=info msg="Running"'],
    ["journalctl -u 'k3s*'", "n1$ journalctl -b"],
    ["journalctl -u 'k3s*'", "INFO[0002] Starting k3s"],
    ["tcpdump -ni any", "10:00:00.000001 IP 10.1.0.1.22 > 10.1.0.2.40112: Flags [.]"],
    ["ping", "64 bytes from 10.1.0.2: icmp_seq=1 ttl=64 time=0.4 ms"],
    ["ip neigh", "n1$ uptime && sudo ip n"],
  ])("for `%s` beside %j, however that is copied", async (command, line) => {
    expect(askedIn([])).toContain(`n1$ ${command}`);
    await fc.assert(
      fc.property(pastes, fc.constantFrom(...Object.values(COPIES)), (lines, copy) => {
        const asked = askedIn(copy([line, ...lines])).map((each) => each.replace(/^.*?\$ /, ""));
        expect(asked).not.toContain(command);
      }),
      { numRuns: runs(100) },
    );
  });
});
