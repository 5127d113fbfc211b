import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { labDown, labNetworkWords, labWords, openLab } from "#hosts/lab/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { NETPLAN, ROUTING_CHANGES, routesOf, writeSite } from "./fleets/booted-site.js";
import { cpuMsOf, PROGRAM, printDocument, readJournal, run } from "./parts/booted-lab.js";
import { changeWords, PEERS } from "./parts/peers.js";

/**
 * B17: times a new route and a new gateway on every host, from the command to its exit. The hosts are booted containers with systemd,
 * netplan and OpenSSH, and the first `SERVERS` run etcd under the stand-in for k3s. `apply` has its default options. Ansible and pssh
 * copy each host's file and run `netplan apply`. Each run starts without a session, and afterwards every host must have the file and
 * exactly its routes. `SIZES`, `KINDS` and `TOOLS` select the runs; a tool may be the path of another build's `bin/pointsman`.
 * The tools take turns, three times up to 50 hosts and once above that, or `ROUNDS` times. The result is the median of each tool's times,
 * and of its ratios to Ansible's time in the same round.
 *
 * The hosts share this machine, so CPU time is counted by cgroup: the controller with its `ssh` processes, and all hosts. Needs root.
 */
const SIZES = process.env["SIZES"]?.split(",").map(Number) ?? [5, 50, 200];
const KINDS = process.env["KINDS"]?.split(",") ?? Object.keys(ROUTING_CHANGES);
const TOOLS = process.env["TOOLS"]?.split(",") ?? [...PEERS.filter((peer) => peer !== "loop"), "pointsman"];
const SERVERS = Number(process.env["SERVERS"] ?? 3);
const LAB = `apply-${process.pid}`;

/** @typedef {import("./fleets/booted-site.js").Site} Site */
/** @typedef {import("./fleets/booted-site.js").Routing} Routing */

/** @param {number} size */
async function measureSize(size) {
  const hosts = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  const site = { folder: mkdtempSync(join(tmpdir(), "pointsman-")), hosts, servers: hosts.slice(0, SERVERS) };
  const rounds = Number(process.env["ROUNDS"] ?? (size <= 50 ? 3 : 1));
  const turns = Array.from({ length: rounds }, () => TOOLS).flat();
  const results = [];
  try {
    let routing = { gateway: 1, routes: 0 };
    await boot(site, routing);
    for (const [kind, change] of Object.entries(ROUTING_CHANGES).filter(([name]) => KINDS.includes(name))) {
      const runs = [];
      for (const tool of turns) {
        writeSite(site, "old", routing);
        routing = change(routing);
        writeSite(site, "new", routing);
        const measured = await (PEERS.includes(tool) ? measurePeer(site, tool) : measureApply(site, tool));
        await requireChange(site, routing);
        runs.push({ tool, ...measured });
        process.stderr.write(`${JSON.stringify({ hosts: size, kind, ...runs.at(-1) })}\n`);
      }
      results.push({ hosts: size, kind, medians: mediansOf(runs), runs });
    }
    return results;
  } finally {
    await labDown(LAB);
    rmSync(site.folder, { recursive: true, force: true });
  }
}

/** @param {readonly { tool: string, ms: number }[]} runs */
function mediansOf(runs) {
  const timesOf = (/** @type {string} */ name) =>
    runs.filter(({ tool }) => tool === name).map(({ ms }) => ms);
  const ofAnsible = timesOf("ansible");
  return TOOLS.map((tool) => {
    const ratios = timesOf(tool).map((ms, round) => ms / (ofAnsible[round] ?? Number.NaN));
    return { tool, ms: median(timesOf(tool)), ratio: Number(median(ratios).toFixed(2)) };
  });
}

/** @param {readonly number[]} values */
function median(values) {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? Number.NaN;
}

/**
 * @param {Site} site
 * @param {Routing} routing
 */
async function boot(site, routing) {
  writeSite(site, ".", routing);
  await run(site.folder, [PROGRAM, "lab", "up", "--fleet", "pointsman.yaml", "--systemd", "--name", LAB]);
  await Promise.all(
    site.servers.map((host) => run(site.folder, labWords(LAB, host, ["systemctl", "start", "k3s"]))),
  );
}

/**
 * @param {Site} site
 * @param {string} peer
 */
async function measurePeer(site, peer) {
  const folder = mkdtempSync(join(site.folder, "peer-"));
  const config = join(folder, "config");
  const shared = `ControlMaster auto\nControlPath ${folder}/%n\nControlPersist 600\n`;
  writeFileSync(config, `${shared}Include ${openLab(LAB).sshConfig}\n`);
  const task = { folder, config, hosts: site.hosts, tree: join(site.folder, "new"), file: NETPLAN };
  const { figures } = await time(site, changeWords(peer, task));
  for (const host of site.hosts.filter((name) => existsSync(join(folder, name))))
    await run(site.folder, ["ssh", "-F", config, "-O", "exit", host]);
  return figures;
}

/**
 * @param {Site} site
 * @param {string} tool
 */
async function measureApply(site, tool) {
  const program = tool === "pointsman" ? PROGRAM : resolve(tool);
  const fleet = ["--fleet", "pointsman.yaml"];
  const plan = await time(site, [
    program,
    "plan",
    ...fleet,
    "--from",
    "old",
    "--to",
    "new",
    "-o",
    "plan.json",
  ]);
  const places = [...fleet, "--ssh-config", `${openLab(LAB).sshConfig}`];
  const { figures, stdout, begun } = await time(site, [
    program,
    "apply",
    "plan.json",
    "--yes",
    "--json",
    "--state",
    "state",
    ...places,
  ]);
  // Otherwise networkd would keep routes that the next `netplan apply` should remove.
  await run(site.folder, labNetworkWords(LAB, "operator", [program, "uninstall", "--yes", ...places]));
  const entries = readJournal(site.folder, stdout);
  const logs = entries.find(({ kind, what }) => kind === "note" && what.startsWith("logs-"))?.detail;
  return { ...figures, planMs: plan.figures.ms, stagesMs: stagesOf(entries, begun), logs };
}

/**
 * Gives the time before each entry of a journal to the stage that it ends. `checks` is everything between the rounds and gates.
 *
 * @param {ReturnType<typeof readJournal>} entries
 * @param {number} begun
 */
function stagesOf(entries, begun) {
  /** @type {Record<string, number>} */
  const stages = {};
  let last = begun;
  for (const { kind, verb, phase, time } of entries) {
    /** @type {Record<string, string>} */
    const names = { begin: "preflight", result: verb, gate: phase ? "gate" : "baseline", decision: "login" };
    const name = names[kind] ?? ("confirm" in stages ? "finish" : "checks");
    stages[name] = (stages[name] ?? 0) + Date.parse(time) - last;
    last = Date.parse(time);
  }
  return stages;
}

/**
 * @param {Site} site
 * @param {Routing} routing
 */
function requireChange(site, routing) {
  const script = `cat /etc/${NETPLAN}; ip route show dev eth0 | grep -o '^.* via [^ ]*'`;
  return inParallel(site.hosts, 4, async (host) => {
    const wanted = `${readFileSync(join(site.folder, "new", host, NETPLAN), "utf8")}${routesOf(routing).join("\n")}\n`;
    // `netplan apply` returns before networkd has finished.
    const waiting = `for _ in 1 2 3 4 5; do [ "$(${script})" != "$1" ] || exit 0; sleep 1; done; ${script}; exit 1`;
    await run(site.folder, labWords(LAB, host, ["sh", "-c", waiting, "sh", wanted.trimEnd()]));
  });
}

/**
 * Runs a command on the operator's machine.
 *
 * @param {Site} site
 * @param {readonly [string, ...string[]]} words
 */
async function time(site, words) {
  const operator = `h${openLab(LAB).hosts.find(({ id }) => id === "operator")?.number}`;
  const [own, all, begun] = [cpuMsOf(LAB, operator), cpuMsOf(LAB, ""), Date.now()];
  const stdout = await run(site.folder, labNetworkWords(LAB, "operator", words));
  const [ms, controllerCpuMs] = [Date.now() - begun, cpuMsOf(LAB, operator) - own];
  return {
    stdout,
    begun,
    figures: { ms, controllerCpuMs, hostsCpuMs: cpuMsOf(LAB, "") - all - controllerCpuMs },
  };
}

const results = [];
for (const size of process.env["BENCH_SMOKE"] === undefined ? SIZES : [])
  results.push(...(await measureSize(size)));
const workload = `A change on every host over SSH: booted containers with netplan, ${SERVERS} of them with etcd.`;
printDocument({ id: "B17", bench: "apply", workload, results });
