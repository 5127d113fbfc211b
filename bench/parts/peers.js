import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * @typedef {object} Task One `fping` on each host, to all of them.
 * @property {readonly string[]} prefix The words that start a program on the operator's machine.
 * @property {readonly string[]} addresses
 * @property {string} hosts A file with one address on each line.
 * @property {string} config Of ssh.
 */

/** @type {Record<string, (task: Task, ping: string) => readonly [string, ...string[]]>} */
const COMMANDS = {
  pssh: ({ hosts, addresses, config }, ping) => {
    const atOnce = ["-p", `${addresses.length}`, "-t", "60"];
    return ["parallel-ssh", "-h", hosts, ...atOnce, "-x", `-F ${config}`, "-i", ping];
  },
  // Ansible's fastest mode: no Python on the hosts.
  ansible: ({ hosts, addresses }, ping) => {
    return ["ansible", "all", "-i", hosts, "-f", `${addresses.length}`, "-m", "raw", "-a", ping];
  },
  loop: ({ addresses, config }, ping) => {
    return [
      "sh",
      "-c",
      `for host in ${addresses.join(" ")}; do ssh -n -F ${config} $host ${ping} 2>&1; done`,
    ];
  },
};

/** The alternatives to Pointsman that are installed. */
export const PEERS = Object.entries({ pssh: "parallel-ssh", ansible: "ansible", loop: "sh" })
  .filter(([, program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0)
  .map(([name]) => name);

/**
 * Throws unless every host got a reply from every host.
 *
 * @param {string} peer
 * @param {Task} task
 */
export function runPeer(peer, task) {
  const ping = `fping -C 1 -q -i 1 ${task.addresses.join(" ")}`;
  const [program = "", ...words] = [...task.prefix, ...(COMMANDS[peer]?.(task, ping) ?? [])];
  const ofAnsible = {
    ANSIBLE_SSH_ARGS: `-F ${task.config}`,
    ANSIBLE_HOME: dirname(task.hosts),
    LC_ALL: "C.UTF-8",
  };
  const env = { ...process.env, ...ofAnsible };
  const done = spawnSync(program, words, { encoding: "utf8", maxBuffer: 2 ** 26, env });
  const answers = done.stdout.match(/ : [\d.]+$/gm)?.length ?? 0;
  if (answers !== task.addresses.length ** 2)
    throw new Error(`${peer}: ${answers} answers\n${done.stdout.slice(0, 500)}${done.stderr.slice(0, 500)}`);
}

/**
 * @typedef {object} Change Each host gets its own netplan file, and applies it.
 * @property {string} folder For the peer's own files.
 * @property {string} config Of ssh.
 * @property {readonly string[]} hosts
 * @property {string} tree Has a directory for each host.
 * @property {string} file Below that directory, and below /etc.
 */

/**
 * Writes what Ansible or pssh needs for a change, and returns its command. Both work on up to 50 hosts at a time, with one login each.
 * Ansible uses pipelining, gathers no facts and lets no host wait for another.
 *
 * @param {string} peer
 * @param {Change} change
 * @returns {readonly [string, ...string[]]}
 */
export function changeWords(peer, { folder, config, hosts, tree, file }) {
  const [list, playbook] = [join(folder, "hosts"), join(folder, "play.json")];
  const forks = process.env["FORKS"] ?? "50";
  writeFileSync(list, `${hosts.join("\n")}\n`);
  if (peer === "pssh") {
    // pssh sends the same input to all, so each host takes its file from an archive.
    const remote = `tar -xzO "./$(hostname)/${file}" >/etc/${file} && netplan apply`;
    const script = `tar -czC "$1" . | parallel-ssh -h "$2" -p ${forks} -t 0 -x "-F $3 -S none" -i -I "$4"`;
    return ["sh", "-c", script, "sh", tree, list, config, remote];
  }
  const copy = { src: `${tree}/{{ inventory_hostname }}/${file}`, dest: `/etc/${file}`, mode: "0600" };
  writeFileSync(
    playbook,
    JSON.stringify([{ hosts: "all", tasks: [{ copy }, { command: "netplan apply" }] }]),
  );
  const settings = [
    `HOME=${folder}`,
    `SSH_ARGS=-F ${config}`,
    "PIPELINING=1",
    "GATHERING=explicit",
    "STRATEGY=free",
    "PYTHON_INTERPRETER=/usr/bin/python3",
    "SSH_TRANSFER_METHOD=piped",
    "TIMEOUT=120",
  ].map((setting) => `ANSIBLE_${setting}`);
  return ["env", "LC_ALL=C.UTF-8", ...settings, "ansible-playbook", "-i", list, "-f", forks, playbook];
}
