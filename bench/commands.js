import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { labDown, labNetworkWords } from "#hosts/lab/index.js";
import { drawServers } from "./fleets/rack-servers.js";
import { serveRacks } from "./fleets/served-racks.js";
import { cpuMsOf, PROGRAM, printDocument, run } from "./parts/booted-lab.js";

/**
 * B19: times the commands around a change, and their functions in the library, over SSH. The hosts are bare namespaces that differ a
 * little. They have real kernels, files and OpenSSH servers, but no network daemon and no cluster. The change is a new route on each,
 * and is not written to their files.
 * `SIZES` and `COMMANDS` select the runs; what a selected command needs runs too. `PROGRAM` may name another build's `bin/pointsman`.
 * Each result goes to standard error as it comes, and a command that fails does not end the run. `KEEP=DIRECTORY` keeps the checkout of
 * each size with its snapshots, and a coarse CPU profile of each command.
 *
 * The hosts share this machine, so CPU time is counted by cgroup. `controllerCpuMs` includes the `ssh` processes, and `nodeCpuMs` does
 * not. The figures in `perHost` are means. Needs root.
 */
const SIZES = process.env["SIZES"]?.split(",").map(Number) ?? [5, 30, 300];
const CHOSEN = process.env["COMMANDS"]?.split(",");
const POINTSMAN = process.env["PROGRAM"] ?? PROGRAM;
const KEEP = process.env["KEEP"];
const LAB = `commands-${process.pid}`;
const PARTS = join(import.meta.dirname, "parts");

/** @typedef {{ folder: string, checkout: string, config: string, hosts: readonly string[] }} Site */
/** @typedef {{ name: string, words: readonly string[], isNeededBy?: readonly string[], exit?: number }} Job */

/**
 * In the order of a working day. `status` has an empty state directory, and so fetches the run from the hosts.
 *
 * @param {Site} site
 * @returns {readonly Job[]}
 */
function listJobs({ folder, config, hosts }) {
  const command = (/** @type {string} */ line) => ({
    name: line.split(" ")[0] ?? "",
    words: [POINTSMAN, ...line.split(" ")],
  });
  const call = (/** @type {string} */ name) => ({
    name: `${name}()`,
    words: [join(PARTS, "call-library.js"), name, config, folder, ...hosts],
  });
  return [
    command(`init ${hosts.join(" ")} --ssh-config ${config}`),
    call("initFleet"),
    command("collect"),
    call("collect"),
    command("check"),
    call("check"),
    command("verify"),
    call("verify"),
    { ...command("diagnose"), exit: 8 },
    command("review HEAD"),
    {
      ...command("apply --change route.yaml --yes --persist never --log-watch 0"),
      isNeededBy: ["status", "runStatus()", "rollback"],
    },
    command(`status --state ${folder}/elsewhere`),
    call("runStatus"),
    command("rollback --yes"),
  ];
}

/** @param {number} size */
async function measureSize(size) {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-"));
  const servers = drawServers(size, Number(process.env["SEED"] ?? 1));
  try {
    const config = await serveRacks(LAB, folder, servers);
    const site = {
      folder,
      config,
      checkout: join(folder, "site"),
      hosts: ["core", ...servers.map(({ name }) => name)],
    };
    mkdirSync(site.checkout);
    const results = [];
    for (const job of listJobs(site).filter(isChosen)) {
      results.push({ hosts: size, name: job.name, ...(await time(site, job)) });
      process.stderr.write(`${JSON.stringify(results.at(-1))}\n`);
      if (job.name === "init") await proposeRoute(site, servers);
    }
    return results;
  } finally {
    await labDown(LAB);
    if (KEEP !== undefined) cpSync(folder, resolve(KEEP, String(size)), { recursive: true, filter: isKept });
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {Error} error */
function describeFailure(error) {
  if (error.name === "AbortError") throw error;
  process.exitCode = 1;
  return { failure: error.message.slice(-2000) };
}

/** @param {string} path */
function isKept(path) {
  return !/\/(?:client|server|empty-\w+)$/.test(path);
}

/** @param {Job} job */
function isChosen({ name, isNeededBy = [] }) {
  return (
    CHOSEN === undefined || name === "init" || [name, ...isNeededBy].some((each) => CHOSEN.includes(each))
  );
}

/**
 * Commits what `init` wrote, and adds a change file.
 *
 * @param {Site} site
 * @param {ReturnType<typeof drawServers>} servers
 */
async function proposeRoute({ checkout }, servers) {
  const commit =
    "git init -q && git add . && git -c user.name=bench -c user.email=bench@example.org commit -qm init";
  await run(checkout, ["sh", "-c", commit]);
  const entries = [...Map.groupBy(servers, ({ rack }) => rack)].map(
    ([rack, own]) =>
      `  - { hosts: [${own.map(({ name }) => name).join(", ")}], routes: { add: [10.250.0.0/16 via 10.${rack}.0.254] } }\n`,
  );
  writeFileSync(join(checkout, "route.yaml"), `version: 1\nchanges:\n${entries.join("")}`);
}

/**
 * Runs a job on the operator's machine, which is the lab's first host.
 *
 * @param {Site} site
 * @param {Job} job
 */
async function time({ folder, checkout, hosts }, { name, words, exit = 0 }) {
  const usage = join(folder, "usage.json");
  const settings = [`BENCH_USAGE=${usage}`, `XDG_STATE_HOME=${folder}/state`];
  const profile = [
    "--cpu-prof",
    "--cpu-prof-interval=10000",
    `--cpu-prof-dir=${folder}`,
    `--cpu-prof-name=${name}.cpuprofile`,
  ];
  const node = [
    process.execPath,
    ...(KEEP === undefined ? [] : profile),
    "--import",
    join(PARTS, "count-requests.js"),
  ];
  const expecting = /** @type {const} */ (["sh", "-c", `"$@"; [ $? = ${exit} ]`, "sh"]);
  const [own, all, begun] = [cpuMsOf(LAB, "h1"), cpuMsOf(LAB, ""), Date.now()];
  const command = labNetworkWords(LAB, "desk", [...expecting, "env", ...settings, ...node, ...words]);
  const failure = await run(checkout, command).then(() => null, describeFailure);
  const [ms, controllerCpuMs] = [Date.now() - begun, cpuMsOf(LAB, "h1") - own];
  const { logins, requests, ...ofNode } = JSON.parse(readFileSync(usage, "utf8"));
  const mean = (/** @type {number} */ sum) => Number((sum / hosts.length).toFixed(1));
  const cpuMs = Math.round(mean(cpuMsOf(LAB, "") - all - controllerCpuMs));
  return {
    ms,
    controllerCpuMs,
    ...ofNode,
    perHost: { cpuMs, logins: mean(logins), requests: mean(requests) },
    ...failure,
  };
}

const results = [];
for (const size of process.env["BENCH_SMOKE"] === undefined ? SIZES : [])
  results.push(...(await measureSize(size)));
const workload = "The commands around a new route, over SSH: racks of bare namespaces that differ a little.";
printDocument({ id: "B19", bench: "commands", workload, results });
