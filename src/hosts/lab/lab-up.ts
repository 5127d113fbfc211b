import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import pLimit from "p-limit";
import { errorCode } from "#model/index.js";
import { bootFirst } from "./boot.js";
import { commandScript } from "./command-script.js";
import { ControlGroups } from "./control-groups.js";
import { HOST_SCRIPT } from "./host-script.js";
import { switchRules } from "./impair.js";
import { type SetUpStep, setUpSteps } from "./kubeadm/index.js";
import type { Lab } from "./lab.js";
import { labDown } from "./lab-down.js";
import { labExec } from "./lab-exec.js";
import { checkFolder, isLabName, ownFolder, register, writeRecord } from "./lab-record.js";
import { raiseLimits } from "./limits.js";
import { requireMachine } from "./machine.js";
import { say } from "./messages.js";
import { checkPlaces, defaultPlaces, type LabPaths, type LabPlaces, labPaths } from "./places.js";
import { prepareHost } from "./prepare-host.js";
import { awaitChannels, writeSegments } from "./rewire.js";
import { requireSuccess, runWords } from "./run-words.js";
import type { LabSpecification } from "./specification.js";
import { makeKeys } from "./ssh-files.js";
import { cableKey, numberPorts, planSwitch, type SwitchPlan } from "./switch-plan.js";
import { unlessAborted } from "./wait.js";

/** Hosts made at once: more would only wait for one another on a small machine. */
const AT_ONCE = 4;

/**
 * Builds a lab that outlives this process. Resolves once all hosts with an SSH server respond on it, and its clusters run. On any
 * failure, removes everything before rejecting.
 *
 * @param signal Aborting it is treated like a failure.
 */
export async function labUp(
  specification: LabSpecification,
  places: LabPlaces = defaultPlaces(),
  signal: AbortSignal = new AbortController().signal,
): Promise<Lab> {
  checkPlaces(places);
  requireMachine({ hasSystemd: specification.hosts.some(({ kind }) => kind === "systemd") });
  checkSpecification(specification);
  const paths = labPaths(places, specification.name);
  checkFolder(paths);
  register(places, paths);
  try {
    const lab = await build(specification, paths, places, signal);
    await awaitChannels(paths);
    await startClusters(specification, places, signal);
    signal.throwIfAborted();
    return lab;
  } catch (error) {
    await labDown(specification.name, places);
    // Ctrl-C also kills the running programs, so their errors are not worth reporting.
    throw signal.aborted ? say.interrupted(specification.name) : error;
  }
}

async function build(
  specification: LabSpecification,
  paths: LabPaths,
  places: LabPlaces,
  signal: AbortSignal,
): Promise<Lab> {
  mkdirSync(join(paths.folder, ".."), { recursive: true });
  makeFolder(paths);
  raiseLimits(specification, places);
  const hosts = numberPorts(specification);
  const groups = new ControlGroups(paths.group);
  const plan = planSwitch(specification.segments, hosts);
  const keys = await makeKeys(specification, join(paths.folder, "ssh"));
  const lab: Lab = {
    name: specification.name,
    folder: paths.folder,
    hosts,
    operator: specification.operator,
    sshConfig: keys.configuration,
  };
  writeFileSync(join(paths.folder, "lab-host"), HOST_SCRIPT, { mode: 0o700 });
  writeRecord(paths, lab);
  writeSegments(paths, specification.segments);
  await makeRooms(paths);
  groups.makeFirst(hosts.length);
  await makeSwitch(paths, plan, groups.supervisors);
  const pairs = specification.hosts.flatMap((host, index) => {
    const record = hosts[index];
    return record === undefined ? [] : [{ host, record }];
  });
  const nodes = (specification.clusters ?? []).flatMap((cluster) => cluster.nodes.map(({ host }) => host));
  await allOf(pairs, AT_ONCE, async ({ host, record }) => {
    signal.throwIfAborted();
    const runsPods = nodes.includes(host.id);
    groups.make(record.number, runsPods);
    prepareHost({
      paths,
      host,
      record,
      plan,
      groups,
      runsPods,
      moreFiles: keys.filesOf.get(host.id) ?? [],
    });
    await bootFirst(paths, record);
  });
  return lab;
}

/** Longer than kubeadm's own limits, so that it can tell the cause. */
const SET_UP_MS = 600_000;

async function startClusters(
  { name, clusters = [] }: LabSpecification,
  places: LabPlaces,
  signal: AbortSignal,
): Promise<void> {
  const run = async ({ host, title, script, input }: SetUpStep): Promise<void> => {
    signal.throwIfAborted();
    const ended = labExec(name, host, ["sh", "-ec", script], { places, input, timeoutMs: SET_UP_MS });
    const { code, stderr } = await unlessAborted(ended, signal);
    if (code !== 0) throw say.noCluster(host, title, stderr.trim().split("\n").slice(-5).join("\n"));
  };
  for (const round of clusters.flatMap(setUpSteps)) await allOf(round, AT_ONCE, run);
}

/** An existing directory has another owner, so it is never reused. */
function makeFolder(paths: LabPaths): void {
  try {
    mkdirSync(paths.folder, { mode: 0o700 });
  } catch (cause) {
    if (errorCode(cause) === "EEXIST") throw say.exists(paths.name);
    throw cause;
  }
  ownFolder(paths);
  mkdirSync(paths.rooms, { mode: 0o700 });
}

/** Mount namespaces can be made persistent only on a private mount. */
async function makeRooms({ rooms }: LabPaths): Promise<void> {
  const options = "size=1m,nr_inodes=8192,mode=700";
  const mounted = await runWords(["mount", "-t", "tmpfs", "-o", options, "pointsman-lab", rooms]);
  requireSuccess("the mount directory", mounted);
  requireSuccess("the mount directory", await runWords(["mount", "--make-private", rooms]));
}

async function makeSwitch(paths: LabPaths, plan: SwitchPlan, supervisors: string): Promise<void> {
  const text = `echo $$ >${supervisors}/cgroup.procs || return 1\nip netns add ${paths.switch} || return 1\n${commandScript(
    [["ip", "link", "set", "dev", "lo", "up"], ...plan.commands],
    paths.switch,
  )}`;
  const script = join(paths.folder, "switch");
  writeFileSync(script, text, { mode: 0o600 });
  requireSuccess("the switch of the lab", await runWords(["sh", "-c", '. "$1"', "sh", script]));
  await switchRules(paths);
}

/** Processes all items, a few at a time. Waits for all to settle, then rejects with the first error, if any. */
async function allOf<T>(
  items: readonly T[],
  atOnce: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  await pLimit(atOnce).map(items, async (item) => {
    try {
      if (failures.length === 0) await work(item);
    } catch (error) {
      failures.push(error);
    }
  });
  if (failures.length > 0) throw failures[0];
}

/** The kernel's IFNAMSIZ without the terminating NUL. */
const LONGEST_LINK_NAME = 15;

/** Throws if a specification is inconsistent, before anything is created. */
function checkSpecification(specification: LabSpecification): void {
  const { name, hosts, segments, operator } = specification;
  if (!isLabName(name)) throw say.badName(name);
  if (hosts.length === 0) throw say.badSpecification("A lab needs at least one host.");
  const ids = new Set(hosts.map(({ id }) => id));
  if (ids.size < hosts.length) throw say.badSpecification("Two hosts have the same name.");
  if (operator !== null && !ids.has(operator))
    throw say.badSpecification(`The operator \`${operator}\` is not a host of the lab.`);
  const cables = checkCables(specification);
  const used = new Set<string>();
  for (const { id, ports } of segments) {
    for (const { host, link, tag } of ports) {
      const key = cableKey(host, link);
      if (used.has(`${key} ${tag}`))
        throw say.badSpecification(`\`${link}\` on \`${host}\` is connected to a second segment, \`${id}\`.`);
      if (!cables.has(key))
        throw say.badSpecification(
          `\`${link}\` on \`${host}\` is listed in segment \`${id}\`, but is not a physical interface.`,
        );
      used.add(`${key} ${tag}`);
    }
  }
}

function checkCables({ hosts }: LabSpecification): ReadonlySet<string> {
  const cables = new Set<string>();
  for (const { id, links } of hosts) {
    for (const { name } of links) {
      const key = cableKey(id, name);
      if (cables.has(key)) throw say.badSpecification(`\`${id}\` has two interfaces named \`${name}\`.`);
      if (!isLinkName(name))
        throw say.badSpecification(`\`${name}\` on \`${id}\` is not a valid interface name.`);
      cables.add(key);
    }
  }
  return cables;
}

/** net/core/dev.c, dev_valid_name. */
function isLinkName(name: string): boolean {
  const length = Buffer.byteLength(name);
  return length > 0 && length <= LONGEST_LINK_NAME && name !== "." && name !== ".." && !/[/:\s\0]/.test(name);
}
