import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildRunProgram, type ReadyPlan, readReadyPlan } from "#apply/prepare/index.js";
import { operationCommands } from "#formats/iproute2/index.js";
import { findDifference } from "#model/difference/index.js";
import {
  bootHost,
  describeHostDifference,
  diffHosts,
  emptyConfiguration,
  fixedIpv6,
  type Host,
  hostId,
  ok,
  startIpv6,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { loadSnapshot } from "#workspace/index.js";
import { CARDS, LINK_CHANGES, planLinkChange } from "../builders/link-changes.js";
import { makeScratch, writePlan } from "../run/incident-plan.js";

const NODE = hostId("node");
const NAMES = Object.keys(LINK_CHANGES) as (keyof typeof LINK_CHANGES)[];
const scratch = makeScratch();
const plans = new Map<string, ReadyPlan>();

/** One boot of a kernel with bonds and VLANs runs all plans, each in a namespace of its own, and records the host at each end. */
beforeAll(() => {
  for (const [place, name] of NAMES.entries()) {
    const { file, outcome } = planLinkChange(name);
    if (file === null) throw new Error(`${name}: ${JSON.stringify(outcome).slice(0, 400)}`);
    const ready = readReadyPlan(writePlan(scratch.path, file));
    if (!ready.ok) throw new Error(`${name}: ${ready.error.message}`);
    plans.set(name, ready.value);
    for (const end of ["start", "end", "back"]) {
      mkdirSync(folderOf(place, end), { recursive: true });
      writeFileSync(join(scratch.path, `${place}-${end}`, "wiring.json"), '{"segments": {}}');
    }
    writeFileSync(join(scratch.path, `${place}.sh`), scriptOf(ready.value, place));
  }
  const all = NAMES.map((_, place) => `unshare -n sh -e ${place}.sh >${place}.log 2>&1`).join("; ");
  execFileSync(join(process.cwd(), "tools/full-kernel.sh"), ["sh", "-c", `${all}; true`], {
    cwd: scratch.path,
  });
}, 300_000);

afterAll(() => scratch.remove());

it.each(NAMES.map((name, place) => [name, place] as const))(
  "The kernel ends where the plan does, and its rollback restores all, when %s.",
  (name, place) => {
    expect(readFileSync(join(scratch.path, `${place}.log`), "utf8")).toBe("");
    const { ends } = plans.get(name) ?? expect.unreachable();
    const [start, end, back] = [recorded(place, "start"), recorded(place, "end"), recorded(place, "back")];
    expect(differences(start, ends.before.hosts.get(NODE))).toEqual([]);
    expect(differences(end, ends.after.hosts.get(NODE))).toEqual([]);
    expect(differences(back, start, [])).toEqual([]);
    const wanted = fixedIpv6(ends.after.hosts.get(NODE)).map(({ link, ip }) => `${link} ${formatIp(ip)}`);
    expect(ipv6Of(place, "end")).toEqual(wanted.sort());
    expect(ipv6Of(place, "back")).toEqual(ipv6Of(place, "start"));
  },
);

function folderOf(place: number, end: string): string {
  return join(scratch.path, `${place}-${end}`, "hosts", NODE);
}

function scriptOf(ready: ReadyPlan, place: number): string {
  const program = buildRunProgram(ready, {
    runId: "20261123T031500Z-3f2a",
    fleet: null,
    policy: { persist: "never" },
    openTree: () => ok({ read: () => null, list: () => [] }),
    systems: new Map(),
  });
  if (!program.ok) throw new Error(program.error.message);
  const steps = program.value.phases.flatMap((phase) => phase.steps);
  const record = (end: string): string =>
    `cd ${folderOf(place, end)}; ip -d -j addr >addr.json; ip -d -j route show table all >route.json; bridge -j vlan >vlan.json`;
  const cards = Object.entries(CARDS).flatMap(([name, mac]) => [
    ["ip", "link", "add", name, "address", mac, "type", "veth", "peer", "name", `far-${name}`],
    ["ip", "link", "set", `far-${name}`, "up"],
  ]);
  return [
    inBatches([["ip", "link", "set", "lo", "up"], ...cards, ...bootOf(ready)]),
    record("start"),
    inBatches(steps.flatMap(({ forward }) => forward)),
    record("end"),
    inBatches(steps.toReversed().flatMap(({ revert }) => revert)),
    record("back"),
  ].join("\n");
}

type Words = readonly string[];

/** From NICs that are down to the plan's initial state. */
function bootOf({ ends: { before } }: ReadyPlan): readonly Words[] {
  const host = before.hosts.get(NODE) ?? expect.unreachable();
  const hardware = host.links
    .filter(({ name }) => name in CARDS)
    .map(({ attributes: _, bridgeVlans: _vlans, ...card }) => ({
      ...card,
      mtu: 1500,
      isUp: false,
      master: null,
    }));
  const bare = bootHost({ id: NODE, configuration: emptyConfiguration(), hardware, sysctls: new Map() }).host;
  const way = findDifference(startIpv6(bare), host);
  if (way.kind !== "found") throw new Error(way.remaining.join());
  return way.operations.flatMap(operationCommands);
}

/** A process costs 50 ms there. */
function inBatches(lines: readonly Words[]): string {
  const commands = lines.filter(([program]) => !program?.startsWith("cutover-"));
  const isPlain = (words: Words | undefined): boolean => words?.[0] === "ip" && words[1] !== "-6";
  return commands
    .map((words, at) => {
      if (!isPlain(words)) return `${shellCommand(words)} >/dev/null`;
      const [open, close] = [
        isPlain(commands[at - 1]) ? "" : "ip -batch - <<END\n",
        isPlain(commands[at + 1]) ? "" : "\nEND",
      ];
      return `${open}${words.slice(1).join(" ")}${close}`;
    })
    .join("\n");
}

function recorded(place: number, end: string): Host {
  const read = loadSnapshot(join(scratch.path, `${place}-${end}`));
  if (!read.ok) throw new Error(read.error.message);
  const host = read.value.snapshot.hosts.get(NODE) ?? expect.unreachable();
  return { ...host, links: host.links.filter(({ name }) => !name.startsWith("far-")) };
}

/** In the model the port of a bond keeps its own MAC address. LACP has no partner here, so carriers say nothing. */
function differences(
  real: Host,
  other: Host | undefined,
  ports = real.links.filter(({ permanentMac }) => permanentMac),
): readonly string[] {
  const links = real.links.map((link) =>
    ports.includes(link) ? { ...link, mac: link.permanentMac ?? null } : link,
  );
  return diffHosts({ ...real, links }, other ?? expect.unreachable(), {
    kinds: ["order", "sysctl", "rule", "cluster"],
    fields: { link: ["hasCarrier", "permanentMac", "bondState"], route: ["isDead"] },
  }).map(describeHostDifference);
}

function ipv6Of(place: number, end: string): readonly string[] {
  type Printed = { ifname: string; addr_info: { family: string; scope: string; local: string }[] };
  const links: Printed[] = JSON.parse(readFileSync(join(folderOf(place, end), "addr.json"), "utf8"));
  return links
    .flatMap(({ ifname, addr_info: all }) =>
      all.flatMap(({ family, scope, local }) =>
        family === "inet6" && scope === "global" ? `${ifname} ${local}` : [],
      ),
    )
    .sort();
}
