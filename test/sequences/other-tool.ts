import { HOSTS, type HostName, nextHopOf, type SiteFormat } from "./hosts.js";
import type { JobTask } from "./jobs.js";
import type { Facts } from "./state.js";
import type { JobStep } from "./steps.js";

/** What another tool does on one host while `apply` runs. */
export interface ToolAction {
  readonly host: HostName;
  /** Before a phase, while its gate measures, or after it. */
  readonly moment: "before" | "gate" | "after";
  /** It undoes or overrides the change. */
  readonly isOpposed: boolean;
  /** Runs at the console before `apply`. */
  readonly prepare: string;
  /** Runs at each such moment until it exits 0. */
  readonly act: string;
  /** Each fact that it adds has this text, and the run must name it. Null if it adds none. */
  readonly marker: string | null;
  /** A file that it adds, and that is removed once the run has been judged. */
  readonly file: string | null;
}

type Deed = Pick<ToolAction, "act"> & Partial<Pick<ToolAction, "prepare" | "marker" | "file">>;

/** Makes a daemon load its file. For ifupdown, the tool only deletes the route. */
const LOAD: Readonly<Partial<Record<SiteFormat, string>>> = {
  netplan: "netplan generate; networkctl reload",
  networkd: "networkctl reload",
  networkmanager: "nmcli connection reload; nmcli device reapply eth0",
};

/** Works out the job's other tool; null if it has none, or the job gives it nothing to undo. `number` is new for each call. */
export function buildToolAction(
  job: JobStep,
  task: JobTask,
  facts: Facts,
  number: number,
): ToolAction | null {
  if (job.otherTool === undefined || !task.hosts.includes(job.otherTool.host)) return null;
  const { what, host, moment } = job.otherTool;
  const gain = task.effects.find((effect) => effect.host === host && effect.isPresent)?.start ?? "";
  const isOpposed = !what.startsWith("adds-");
  const deed = isOpposed ? opposedDeed(what, host, gain, facts) : harmlessDeed(what, host, number);
  if (deed === null) return null;
  // Only a confirmed host has a change that can be undone behind the run's back.
  return {
    host,
    moment: isOpposed ? "after" : moment,
    isOpposed,
    prepare: ":",
    marker: null,
    file: null,
    ...deed,
  };
}

type What = NonNullable<JobStep["otherTool"]>["what"];

function harmlessDeed(what: What, host: HostName, number: number): Deed {
  const name = `other${number}x`;
  const to = `10.93.${number % 250}.0/24`;
  if (what === "adds-route") return { act: `ip route add ${to} via ${nextHopOf(host, 4)}`, marker: to };
  if (what === "adds-interface") return { act: `ip link add ${name} type bridge`, marker: name };
  if (what === "adds-file")
    return writing(`/etc/sysctl.d/70-${name}.conf`, "-net.ipv4.conf.spare0.log_martians = 1");
  const chain = "chain input { type filter hook input priority 7; tcp dport 7778 drop; }";
  return { act: `nft 'table inet ${name} { ${chain}; }'`, marker: name };
}

/** `gain` is the fact that the job gives the host. */
function opposedDeed(what: What, host: HostName, gain: string, facts: Facts): Deed | null {
  const { file, format } = HOSTS[host];
  if (what === "overrides") return overridingDeed(host, gain, facts);
  const [, family, to] = /^route(6?) (\S+\/\d+) /.exec(gain) ?? [];
  if (to === undefined) return null;
  const isWritten = `grep -qF ${to} ${file}`;
  const remove = `ip -${family || 4} route del ${to}`;
  if (what === "deletes-route") return { act: `${isWritten} && ${remove}` };
  return {
    prepare: `cp ${file} /run/old-file`,
    act: `${isWritten} && { cat /run/old-file >${file}; ${LOAD[format] ?? ":"}; ${remove}; true; }`,
  };
}

/** A new file that wins over the changed one at the next boot. Nothing loads it. */
function overridingDeed(host: HostName, gain: string, facts: Facts): Deed | null {
  const { file, format } = HOSTS[host];
  const [, key] = /^sysctl (\S+)/.exec(gain) ?? [];
  if (key !== undefined) {
    const old = facts.find((fact) => fact.startsWith(`sysctl ${key} `))?.split(" ")[2];
    const line = `net.${key.replaceAll("/", ".")} = ${old}`;
    return writing("/etc/sysctl.d/zzz-other.conf", line, `! grep -qx ${old} /proc/sys/net/${key}`);
  }
  const isWritten = `! cmp -s ${file} /run/old-file`;
  const prepare = `cp ${file} /run/old-file`;
  const [, mtu] = /^link \S+ mtu (\d+)/.exec(gain) ?? [];
  const other = mtu === "1500" ? 9000 : 1500;
  if (mtu !== undefined && format === "netplan") {
    const text = `network: { version: 2, ethernets: { eth0: { mtu: ${other} } } }`;
    return { prepare, ...writing("/etc/netplan/90-other.yaml", text, isWritten) };
  }
  if (format !== "networkd" || gain === "") return null;
  if (mtu !== undefined)
    return { prepare, ...writing(`${file}.d/90-other.conf`, `[Link]\nMTUBytes=${other}`, isWritten) };
  // networkd takes the first file that matches a link.
  const first = "/etc/systemd/network/05-other.network";
  return {
    prepare,
    act: `${isWritten} && cp /run/old-file ${first}`,
    marker: "05-other.network",
    file: first,
  };
}

function writing(file: string, text: string, condition = "true"): Deed {
  const marker = file.slice(file.lastIndexOf("/") + 1);
  return { act: `${condition} && mkdir -p "$(dirname ${file})" && echo '${text}' >${file}`, marker, file };
}
