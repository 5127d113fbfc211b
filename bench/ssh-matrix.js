import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { PEERS, runPeer } from "./parts/peers.js";
import "./typescript/register.js";

/**
 * B5 and B6: measures a fleet's pairs over SSH as `verify` does. Each host is a network namespace with its own OpenSSH server. `cold`
 * opens all sessions and measures; `warm` reuses open sessions. `pssh`, `ansible` and a shell `loop` do the same with `fping`, using
 * persistent OpenSSH connections when warm. The runs are interleaved, so that a busy machine affects all equally. `all` uses every
 * probe type: small and full-size packets, and the TCP ports between the nodes of a three-server cluster. `oneDead` is the first matrix
 * after a host is unplugged. Needs root; servers and clients share this machine.
 */
const SIZES = process.env["SIZES"]?.split(",").map(Number) ?? [16, 32, 100];
const ROUNDS = Number(process.env["ROUNDS"] ?? 5);
/** The key exchange for all clients, such as `curve25519-sha256`. Defaults to OpenSSH's preference. */
const KEX = process.env["KEX"];
const PORTS = [6443, 10250, 2379, 2380];
/** All probe types are measured only up to this size, because each listener and connection is a process on this machine. */
const EVERY_WAY_UP_TO = 16;
/** The first hosts are the servers of the cluster. */
const SERVERS = 3;
const isSmoke = process.env["BENCH_SMOKE"] !== undefined;
const { SshFleet } = await import("../test/transport/ssh-fleet.js");
const { measurePairs } = await import("#hosts/probe/index.js");
const { ipv4, parseIPv4 } = await import("#model/ip/index.js");

/** @typedef {Awaited<ReturnType<typeof SshFleet.start>>} Fleet */
/** @typedef {import("#model/probes/index.js").Probe} Probe */

/**
 * @param {Fleet} fleet
 * @param {readonly Probe[]} probes
 */
const pairsOf = (fleet, probes) =>
  fleet.cells.flatMap(({ from, to }) =>
    probes.map((probe) => ({ from, to: parseIPv4(to) ?? ipv4(0), probe })),
  );

/** @param {ReturnType<Fleet["reach"]>} reach */
const sessionsOf = (reach) => async (/** @type {import("#model/index.js").HostId} */ host) => {
  const opened = await reach.open(host, "probe");
  return opened.ok ? opened : { ok: /** @type {const} */ (false), error: { why: opened.error.why } };
};

/**
 * @template T
 * @param {() => T | Promise<T>} work
 * @returns {Promise<number>}
 */
async function timed(work) {
  const begun = performance.now();
  await work();
  return Math.round(performance.now() - begun);
}

/** @param {readonly number[]} all */
function spread(all) {
  const sorted = [...all].sort((one, other) => one - other);
  return { median: sorted[Math.floor(sorted.length / 2)], min: sorted[0], max: sorted.at(-1) };
}

/**
 * Measures, and requires every probe to be delivered: lost probes are retried, which would distort the measurement.
 *
 * @param {ReturnType<Fleet["reach"]>} reach
 * @param {ReturnType<typeof pairsOf>} pairs
 */
async function measureAll(reach, pairs) {
  const measured = await measurePairs(sessionsOf(reach), pairs);
  const [bad] = measured.filter(({ observed }) => observed !== "delivered");
  if (bad !== undefined) throw new Error(`${bad.from} ${JSON.stringify(bad.probe)}: ${bad.why}`);
}

/**
 * Makes every host listen on the cluster ports. Returns a function that stops the listeners.
 *
 * @param {Fleet} fleet
 * @param {ReturnType<Fleet["reach"]>} reach
 */
async function listen(fleet, reach) {
  const script = `for port in ${PORTS.join(" ")}; do setsid busybox nc -ll -p $port -e true >/dev/null 2>&1 </dev/null & echo $!; done`;
  /** @type {number[]} */
  const all = [];
  for (const host of new Set(fleet.cells.map(({ from }) => from))) {
    const session = await sessionsOf(reach)(host);
    if (!session.ok) throw new Error(session.error.why);
    const said = await session.value.run({ words: ["sh", "-c", script], timeoutMs: 20_000 });
    if (said.kind === "ended") all.push(...said.stdout.trim().split("\n").map(Number));
  }
  return () => {
    for (const id of all) process.kill(id, "SIGKILL");
  };
}

/** @param {number} size */
async function measure(size) {
  const fleet = await SshFleet.start(size);
  if (KEX !== undefined) appendFileSync(fleet.configFile, `  KexAlgorithms ${KEX}\n`);
  const folder = mkdtempSync(join(tmpdir(), "pointsman-pssh-"));
  const hosts = join(folder, "hosts");
  const warmConfig = join(folder, "config");
  const addresses = [...new Set(fleet.cells.map(({ to }) => to))];
  writeFileSync(hosts, addresses.map((address) => `${address}\n`).join(""));
  const keep = `Host *\n  ControlMaster auto\n  ControlPath ${folder}/%h\n  ControlPersist 120\n`;
  writeFileSync(warmConfig, `${keep}Include ${fleet.configFile}\n`);
  const task = { prefix: fleet.prefix, addresses, hosts };
  const small = pairsOf(fleet, [{ kind: "echo" }]);
  /** @type {Record<string, number[]>} */
  const times = {};
  const note = async (/** @type {string} */ name, /** @type {() => unknown} */ work) => {
    times[name] = [...(times[name] ?? []), await timed(work)];
  };
  const warm = fleet.reach();
  let endListeners = () => {};
  try {
    await measureAll(warm, small);
    runPeer("loop", { ...task, config: warmConfig });
    for (let round = 0; round < ROUNDS; round++) {
      await note("warmMs", () => measureAll(warm, small));
      for (const peer of PEERS)
        await note(`${peer}WarmMs`, () => runPeer(peer, { ...task, config: warmConfig }));
      const cold = fleet.reach();
      await note("coldMs", () => measureAll(cold, small));
      await cold.close();
      for (const peer of PEERS)
        await note(`${peer}ColdMs`, () => runPeer(peer, { ...task, config: fleet.configFile }));
    }
    const hasEveryWay = size <= EVERY_WAY_UP_TO;
    if (hasEveryWay) endListeners = await listen(fleet, warm);
    const all = hasEveryWay ? await measureEveryWay(fleet, warm) : null;
    await fleet.cut(size);
    const oneDeadMs = await timed(() => measurePairs(sessionsOf(warm), small));
    const spreads = Object.entries(times);
    return {
      hosts: size,
      cells: small.length,
      ...Object.fromEntries(spreads.map(([name, own]) => [name, spread(own)])),
      all,
      oneDeadMs,
    };
  } finally {
    endListeners();
    for (const to of addresses) spawnSync("ssh", ["-F", warmConfig, "-O", "exit", to]);
    await warm.close();
    await fleet.remove();
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * All nodes need every kubelet and the servers' API. Only servers need etcd.
 *
 * @param {ReturnType<typeof pairsOf>[number]} pair
 */
function isNeeded({ from, to, probe }) {
  const isServer = (/** @type {number} */ number) => number <= SERVERS;
  if (probe.kind !== "tcp" || probe.port === 10250) return true;
  return isServer(Number(to) & 255) && (probe.port === 6443 || isServer(Number(from.slice(1))));
}

/**
 * @param {Fleet} fleet
 * @param {ReturnType<Fleet["reach"]>} warm
 */
async function measureEveryWay(fleet, warm) {
  const packets = pairsOf(fleet, [{ kind: "echo" }, { kind: "full-size", bytes: 1500 }]);
  const ports = PORTS.map((port) => /** @type {Probe} */ ({ kind: "tcp", port }));
  const pairs = [...packets, ...pairsOf(fleet, ports).filter(isNeeded)];
  const warmMs = [];
  const coldMs = [];
  for (let round = 0; round < ROUNDS; round++) {
    warmMs.push(await timed(() => measureAll(warm, pairs)));
    const cold = fleet.reach();
    coldMs.push(await timed(() => measureAll(cold, pairs)));
    await cold.close();
  }
  return { probes: pairs.length, warmMs: spread(warmMs), coldMs: spread(coldMs) };
}

const results = [];
for (const size of isSmoke ? [] : SIZES) results.push(await measure(size));
const machine = { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version };
const keys = KEX === undefined ? "" : ` Key exchange: ${KEX}.`;
const workload = `A flat fleet; every host to the address of every other one, over sessions of OpenSSH.${keys}`;
process.stdout.write(
  `${JSON.stringify({ id: "B5", bench: "ssh-matrix", workload, machine, results }, null, 2)}\n`,
);
