import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandWords } from "#model/index.js";
import { ControlGroups } from "./control-groups.js";
import type { LabPort } from "./lab.js";
import { type OpenedHost, openHost } from "./lab-exec.js";
import { hasPower } from "./lab-list.js";
import { readRecord } from "./lab-record.js";
import { say } from "./messages.js";
import type { LabPaths, LabPlaces } from "./places.js";
import { legNames } from "./plug.js";
import { portOf, readSegments } from "./rewire.js";
import { requireSuccess, runWords } from "./run-words.js";
import { planSwitch } from "./switch-plan.js";

/** Which frames on a cable are affected: those the host receives, those it sends, or both, as when the cable is pulled. */
export type Direction = "both" | "in" | "out";

/** Names one cable of a lab. */
export interface LabCable {
  readonly lab: string;
  readonly host: string;
  readonly link: string;
  readonly places?: LabPlaces;
}

/** One table in the switch's namespace. Each port's impairment is one element of a map in it. */
const TABLE = "pointsman";

/** Creates the rules for impairing individual ports, with no port impaired yet. */
export async function switchRules(paths: LabPaths): Promise<void> {
  const hooks = [
    { map: "out", hook: "prerouting", name: "iifname" },
    { map: "in", hook: "postrouting", name: "oifname" },
  ];
  const lines = hooks.flatMap(({ map, hook, name }) => [
    `add map bridge ${TABLE} ${map} { type ifname : verdict; }`,
    `add chain bridge ${TABLE} ${hook} { type filter hook ${hook} priority 0; }`,
    `add rule bridge ${TABLE} ${hook} ${name} vmap @${map}`,
  ]);
  await nft(paths, [`add table bridge ${TABLE}`, ...lines]);
}

/**
 * Cuts a cable. `both` pulls it: the link has no carrier until `labHeal`, even across reboots. A one-way cut is silent: the carrier
 * stays but frames are lost.
 */
export async function labCut(cable: LabCable, direction: Direction): Promise<void> {
  const found = find(cable);
  if (direction === "both") return plug(found, false);
  await setVerdict(found, direction, "drop");
}

/** Randomly drops the given percentage of frames in both directions, until `labHeal`. */
export async function labLoss(cable: LabCable, percent: number): Promise<void> {
  checkPercent(percent);
  const found = find(cable);
  // nft refuses a comparison that is always true.
  if (percent === 100) {
    for (const direction of ["in", "out"] as const) await setVerdict(found, direction, "drop");
    return;
  }
  await dropMatching(found, `loss${percent}`, `numgen random mod 100 < ${percent}`);
}

/** Takes a tagged VLAN off a cable's switch port, until `labHeal`. */
export async function labCutVlan(cable: LabCable, vlan: number): Promise<void> {
  await dropMatching(find(cable), `vlan${vlan}`, `vlan id ${vlan}`);
}

async function dropMatching(found: FoundCable, chain: string, match: string): Promise<void> {
  await nft(found.paths, [
    `add chain bridge ${TABLE} ${chain}`,
    `flush chain bridge ${TABLE} ${chain}`,
    `add rule bridge ${TABLE} ${chain} ${match} drop`,
  ]);
  for (const direction of ["in", "out"] as const) await setVerdict(found, direction, `jump ${chain}`);
}

/** Restores a cable: plugged in, both directions, no loss. Has no effect on a healthy cable. */
export async function labHeal(cable: LabCable): Promise<void> {
  const found = find(cable);
  for (const direction of ["in", "out"] as const) await clearVerdict(found, direction);
  await plug(found, true);
}

/** Limits a host to the given percentage of one CPU; null removes the limit. */
export async function labSlow(
  name: string,
  host: string,
  percent: number | null,
  places?: LabPlaces,
): Promise<void> {
  if (percent !== null) checkPercent(percent);
  const { paths, record } = openHost(name, host, places);
  const isLimited = new ControlGroups(paths.group).limit(record.number, percent);
  if (!isLimited) throw say.refused("a CPU limit", "no cpu cgroup", "Nothing was changed.");
}

/** Rules see a frame only on its `legs`, so they treat the cables of a channel alike. */
type FoundCable = OpenedHost & LabPort & { readonly legs: readonly string[] };

function find({ lab, host, link, places }: LabCable): FoundCable {
  const opened = openHost(lab, host, places);
  const port = portOf(opened.record, link);
  const own = planSwitch(readSegments(opened.paths), readRecord(opened.paths).hosts).plugs.get(port.port);
  return { ...opened, ...port, legs: [...new Set([port.port, ...(own ? legNames(own) : [])])] };
}

/** The state is stored in a file, because the port is recreated each time the host boots. */
async function plug({ paths, record, port, isPlugged }: FoundCable, wanted: boolean): Promise<void> {
  const mark = join(paths.folderOf(record.number), "unplugged", port);
  if (wanted && !existsSync(mark)) return;
  if (wanted) rmSync(mark);
  else writeFileSync(mark, "");
  if (!isPlugged || !hasPower(paths, record.number)) return;
  const set = await runWords(["ip", "-n", paths.switch, "link", "set", "dev", port, wanted ? "up" : "down"]);
  requireSuccess(`the port of \`${record.id}\``, set);
}

async function setVerdict(found: FoundCable, direction: "in" | "out", verdict: string): Promise<void> {
  await clearVerdict(found, direction);
  await nft(
    found.paths,
    found.legs.map((leg) => `add element bridge ${TABLE} ${direction} { "${leg}" : ${verdict} }`),
  );
}

async function clearVerdict({ paths, legs }: FoundCable, direction: "in" | "out"): Promise<void> {
  // This fails if there is nothing to delete, which is fine.
  for (const leg of legs)
    await runWords(nftWords(paths), { input: `delete element bridge ${TABLE} ${direction} { "${leg}" }\n` });
}

async function nft(paths: LabPaths, lines: readonly string[]): Promise<void> {
  const done = await runWords(nftWords(paths), { input: `${lines.join("\n")}\n` });
  requireSuccess("the rules for the switch ports", done);
}

function nftWords(paths: LabPaths): CommandWords {
  return ["nsenter", `--net=/run/netns/${paths.switch}`, "nft", "-f", "-"];
}

function checkPercent(percent: number): void {
  if (!Number.isInteger(percent) || percent < 1 || percent > 100) throw say.badPercent(percent);
}
