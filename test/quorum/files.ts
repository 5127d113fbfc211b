import type { PlanResult } from "#commands/index.js";
import { type Files, planFiles } from "../builders/plan-files.js";

export const NODES = ["n1", "n2", "n3"] as const;

const ports = (link: string): string => NODES.map((host) => `{ host: ${host}, link: ${link} }`).join(", ");

/** Three Proxmox nodes with two NICs each. */
export const FLEET = `version: 1
name: small
operator: desk
hosts:
${NODES.map((host) => `  ${host}: { role: hypervisor, os: proxmox, ssh: root@${host}, configuration: [{ ifupdown: ${host}/interfaces }] }`).join("\n")}
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
segments:
  main: { ports: [${ports("eth0")}, { host: desk, link: eth0 }] }
  back: { mtu: 9000, ports: [${ports("eth1")}] }
`;

/** The stanza of an interface in 10.`subnet`.0.0/24. `@` stands for the node's host number. */
export function stanza(link: string, subnet: number, ...options: readonly string[]): string {
  return `auto ${link}\n${[`iface ${link} inet static`, `address 10.${subnet}.0.@/24`, ...options].join("\n  ")}\n`;
}

/** The network files of all hosts. `back` follows the stanza of `eth0`. */
export function networkFiles(back = stanza("eth1", 8)): Files {
  const front = stanza("eth0", 7);
  return {
    ...Object.fromEntries(
      NODES.map((host, at) => [`${host}/interfaces`, `${front}${back}`.replaceAll("@", `${11 + at}`)]),
    ),
    "desk/interfaces": front.replace("@", "90"),
  };
}

/** A `corosync.conf` with the subnet of each link by its number. It uses neither a watchdog nor realtime priority. */
export function corosyncConf(links: Readonly<Record<string, number>>, version = 1): string {
  const section = (name: string, ...lines: readonly string[]): string => `${name} {\n${lines.join("\n")}\n}`;
  const nodes = NODES.map((name, at) =>
    section(
      "node",
      `name: ${name}`,
      `nodeid: ${at + 1}`,
      ...Object.entries(links).map(([id, subnet]) => `ring${id}_addr: 10.${subnet}.0.${11 + at}`),
    ),
  );
  const interfaces = Object.keys(links).map((id) => section("interface", `linknumber: ${id}`));
  return `${[
    section("totem", "version: 2", "cluster_name: site", `config_version: ${version}`, ...interfaces),
    section("system", "sched_rr: no", "move_to_root_cgroup: no", "allow_knet_handle_fallback: yes"),
    section("resources", "watchdog_device: off"),
    section("quorum", "provider: corosync_votequorum"),
    section("nodelist", ...nodes),
  ].join("\n")}\n`;
}

/** Plans the edits of a site that has these further files. */
export function planSite(files: Files, edits: Files, fleet = FLEET): PlanResult {
  const side = (name: string, own: Files) =>
    Object.entries({ ...networkFiles(), ...files, ...own }).map(([path, text]) => [`${name}/${path}`, text]);
  return planFiles({
    "pointsman.yaml": fleet,
    ...Object.fromEntries([...side("before", {}), ...side("after", edits)]),
  });
}
