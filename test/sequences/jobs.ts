import { type AddedLine, addLine, RULE_TABLE } from "./add-line.js";
import { copyOf, HOSTS, type HostName, nextHopOf } from "./hosts.js";
import { has, type SiteState } from "./state.js";
import type { JobStep } from "./steps.js";

/** A fact that a host must have, or must not have, once a job is done. */
export interface JobEffect {
  readonly host: HostName;
  readonly start: string;
  readonly isPresent: boolean;
}

/** An edit of a file in the operator's directory. */
export interface JobEdit {
  readonly path: string;
  readonly rewrite: (text: string) => string;
  /** The text on the host, for a file that `init` does not copy. */
  readonly original?: string;
}

/** What a job asks of one host: an entry of a change file, an edit in git, or a choice of both. */
interface HostTask {
  readonly entry?: string;
  readonly edit?: JobEdit;
  /** The starts of the facts that appear and disappear. */
  readonly gains: readonly string[];
  readonly loses: readonly string[];
  /** Files for the change file to copy, by their names beside it. */
  readonly sources?: Readonly<Record<string, string>>;
}

/** A job, worked out for the hosts as they are. It has either entries or edits. */
export interface JobTask {
  readonly hosts: readonly HostName[];
  readonly entries: readonly string[];
  readonly edits: readonly JobEdit[];
  readonly sources: Readonly<Record<string, string>>;
  readonly effects: readonly JobEffect[];
  /** The manual says that such edits need `--guarded`. */
  readonly isGuarded: boolean;
}

interface Target {
  readonly job: JobStep;
  readonly host: HostName;
  readonly facts: readonly string[];
}

/** Works out a job from the last known state of each host; null if there is nothing to do. */
export function buildTask(job: JobStep, known: SiteState): JobTask | null {
  const parts = job.hosts.flatMap((host) => {
    const task = TASKS[job.what]({ job, host, facts: known.get(host) ?? [] });
    return task === null ? [] : [{ ...task, host }];
  });
  if (parts.length === 0) return null;
  const canEdit = parts.every(({ edit }) => edit !== undefined);
  const isInGit = canEdit && (job.form === "git" || parts.some(({ entry }) => entry === undefined));
  return {
    hosts: parts.map(({ host }) => host),
    entries: isInGit ? [] : [...new Set(parts.flatMap(({ entry }) => entry ?? []))],
    edits: isInGit ? parts.flatMap(({ edit }) => edit ?? []) : [],
    sources: isInGit ? {} : Object.assign({}, ...parts.map(({ sources }) => sources)),
    effects: parts.flatMap(({ host, gains, loses }) => [
      ...gains.map((start) => ({ host, start, isPresent: true })),
      ...loses.map((start) => ({ host, start, isPresent: false })),
    ]),
    isGuarded: isInGit && (job.what === "firewall" || job.what === "bridge"),
  };
}

const TASKS: Readonly<Record<JobStep["what"], (target: Target) => HostTask | null>> = {
  route,
  gateway,
  address,
  "policy-rule": policyRule,
  dns,
  sysctl,
  firewall,
  bridge,
  dhcp,
  prefix,
  renumber,
  mtu,
  "harmful-firewall": harmfulFirewall,
  ufw,
  "harmful-ufw": ufw,
};

function adding(host: HostName, line: AddedLine): Pick<HostTask, "edit"> {
  return host === "nix" ? {} : { edit: { path: copyOf(host), rewrite: (text) => addLine(host, text, line) } };
}

function route({ job, host, facts }: Target): HostTask {
  const to = job.family === 4 ? `10.20.${job.slot}.0/24` : `fd00:20:${job.slot}::/64`;
  const via = nextHopOf(host, job.family);
  const fact = `${job.family === 4 ? "route" : "route6"} ${to} via ${via}`;
  if (has(facts, fact))
    return { entry: `hosts: ${host}, routes: { remove: ["${to}"] }`, gains: [], loses: [fact] };
  const entry = `hosts: ${host}, routes: { add: ["${to} via ${via}"] }`;
  return { entry, ...adding(host, { kind: "route", to, via }), gains: [fact], loses: [] };
}

function isLeased(facts: readonly string[]): boolean {
  return facts.some((fact) => /^address 10\.7\..* dynamic/.test(fact));
}

function gateway({ job, host, facts }: Target): HostTask | null {
  if (job.family === 4 && isLeased(facts)) return null;
  const start = job.family === 4 ? "route default via" : "route6 default via";
  const network = job.family === 4 ? "10.7.0." : "fd00:7::";
  const isFirst = has(facts, `${start} ${network}1`);
  const old = `${network}${isFirst ? 1 : 2}`;
  const next = `${network}${isFirst ? 2 : 1}`;
  // Static routes use the second router too, so only the first is replaced with an editor.
  const rewrite = (text: string): string =>
    text.replace(new RegExp(`${old.replaceAll(".", "\\.")}\\b`), next);
  return {
    entry: `hosts: ${host}, gateway: "${next}"`,
    ...(isFirst ? { edit: { path: copyOf(host), rewrite } } : {}),
    gains: [`${start} ${next}`],
    loses: [`${start} ${old}`],
  };
}

function address({ job, host, facts }: Target): HostTask {
  const { number, link } = HOSTS[host];
  const added = job.family === 4 ? `10.8.${job.slot}.${number}/24` : `fd00:8:${job.slot}::${number}/64`;
  const fact = `address ${added} dev ${link}`;
  const entry = (verb: string): string =>
    `hosts: ${host}, link: ${link}, addresses: { ${verb}: ["${added}"] }`;
  if (has(facts, fact)) return { entry: entry("remove"), gains: [], loses: [fact] };
  return {
    entry: entry("add"),
    ...adding(host, { kind: "address", address: added }),
    gains: [fact],
    loses: [],
  };
}

function policyRule({ job, host, facts }: Target): HostTask | null {
  const from = `10.30.${job.slot}.0/24`;
  const priority = 1000 + job.slot;
  const fact = `rule ${priority}: from ${from} lookup ${RULE_TABLE}`;
  return has(facts, fact)
    ? null
    : { ...adding(host, { kind: "rule", from, priority }), gains: [fact], loses: [] };
}

function dns({ host, facts }: Target): HostTask {
  const isFirst = has(facts, "dns nameserver 10.7.0.20");
  const next = isFirst ? "10.7.0.21" : "10.7.0.20";
  return {
    entry: `hosts: ${host}, dns: { servers: [${next}] }`,
    gains: [`dns nameserver ${next}`],
    loses: [`dns nameserver ${isFirst ? "10.7.0.20" : "10.7.0.21"}`],
  };
}

/** The first setting is guarded, and the second is proved. */
function sysctl({ job, host, facts }: Target): HostTask {
  const setting =
    job.slot === 1
      ? { path: "net.ipv4", key: "tcp_keepalive_time", one: 600, other: 900 }
      : { path: "net.ipv4.conf.all", key: "arp_announce", one: 2, other: 1 };
  const value = has(facts, `setting ${setting.key} ${setting.one}`) ? setting.other : setting.one;
  const entry = `hosts: ${host}, sysctls: { ${setting.path}.${setting.key}: ${value} }`;
  return { entry, gains: [`setting ${setting.key} ${value}`], loses: [] };
}

const CHAIN = "nft table inet site chain input";

function firewall(target: Target): HostTask {
  const rule = `tcp dport 900${target.job.slot} drop`;
  const fact = `${CHAIN} ${rule}`;
  if (has(target.facts, fact))
    return { ...withFirewall(target, (text) => text.replace(`    ${rule}\n`, "")), loses: [fact] };
  return { ...withFirewall(target, (text) => addRule(text, rule)), gains: [fact] };
}

/** The first rule also blocks SSH, so that only the host's own timer can end it. Neither may stay. */
function harmfulFirewall(target: Target): HostTask {
  const rule = target.job.slot === 1 ? 'iifname != "lo" drop' : "icmp type echo-request drop";
  return { ...withFirewall(target, (text) => addRule(text, rule)), loses: [`${CHAIN} ${rule}`] };
}

/** The harmful job leaves out the office, or all of it but SSH. It harms only those who then use the host. */
function ufw({ job, host, facts }: Target): HostTask | null {
  const fact = "ufw Status: active";
  if (has(facts, fact)) return null;
  const ofOffice = job.what === "ufw" ? ["allow from 10.9.0.0/24"] : job.slot === 1 ? [] : ["allow 22/tcp"];
  const ofSite = ["10.7.0.0/23", "10.8.0.0/16", "10.42.0.0/15", "fd00::/16"].map(
    (net) => `allow from ${net}`,
  );
  const commands = [...ofSite, "route allow from 10.42.0.0/16", ...ofOffice, "--force enable"];
  const activate = commands.map((command) => `ufw ${command}`).join(" && ");
  return {
    entry: `hosts: ${host}, activate: "${activate}", undo: ufw --force reset`,
    gains: [fact],
    loses: [],
  };
}

/** Whether a job may do harm, so that a stop or a rollback is right. */
export function isHarmful({ what }: JobStep): boolean {
  return what === "harmful-firewall" || what === "harmful-ufw";
}

function addRule(text: string, rule: string): string {
  return text.replace("policy accept;\n", `$&    ${rule}\n`);
}

const NFTABLES = "/etc/nftables.conf";

function withFirewall({ host, facts }: Target, rewrite: JobEdit["rewrite"]): HostTask {
  const source = `${host}.nft`;
  return {
    entry: `hosts: ${host}, files: [{ from: ${source}, to: ${NFTABLES} }]`,
    edit: { path: copyOf(host, NFTABLES), rewrite, original: textOf(facts, NFTABLES) },
    sources: { [source]: rewrite(textOf(facts, NFTABLES)) },
    gains: [],
    loses: [],
  };
}

function textOf(facts: readonly string[], path: string): string {
  const start = `file ${path} `;
  return facts.flatMap((fact) => (fact.startsWith(start) ? `${fact.slice(start.length)}\n` : [])).join("");
}

function bridge({ host, facts }: Target): HostTask {
  const seconds = has(facts, "setting ageing_time 30000") ? 200 : 300;
  const rewrite = (text: string): string => text.replace(/bridge-ageing \d+/, `bridge-ageing ${seconds}`);
  return { edit: { path: copyOf(host), rewrite }, gains: [`setting ageing_time ${seconds}00`], loses: [] };
}

function dhcp({ host, facts }: Target): HostTask | null {
  const fixed = "address 10.7.0.13/24 dev eth0";
  // The lease would undo another prefix or gateway.
  if (!has(facts, fixed) || !has(facts, "route default via 10.7.0.1")) return null;
  if (isLeased(facts))
    return { entry: `hosts: ${host}, dhcp: false`, gains: [fixed], loses: [`${fixed} dynamic`] };
  return { entry: `hosts: ${host}, dhcp: true`, gains: [`${fixed} dynamic`], loses: [] };
}

/** A host's first address in the LAN, with its prefix length. */
export function lanAddress(facts: readonly string[]): { readonly ip: string; readonly length: string } {
  const [, ip = "", length = ""] = /^address (10\.7\.0\.\d+)\/(\d+)/m.exec(facts.join("\n")) ?? [];
  return { ip, length };
}

function prefix({ job, host, facts }: Target): HostTask | null {
  const { ip, length } = lanAddress(facts);
  const next = job.slot === 1 ? "24" : "23";
  if (isLeased(facts) || length === next) return null;
  return {
    entry: `hosts: ${host}, within: 10.7.0.0/24, prefix: ${next}`,
    gains: [`address ${ip}/${next}`],
    loses: [`address ${ip}/${length}`],
  };
}

function renumber({ host, facts }: Target): HostTask {
  const { ip, length } = lanAddress(facts);
  const { number } = HOSTS[host];
  const next = `10.7.0.${ip === `10.7.0.${number}` ? number + 100 : number}`;
  return {
    entry: `hosts: ${host}, renumber: { from: ${ip}, to: ${next} }`,
    gains: [`address ${next}/${length}`],
    loses: [`address ${ip}/${length}`],
  };
}

function mtu({ job, host, facts }: Target): HostTask | null {
  const next = job.slot === 1 ? 1500 : 9000;
  const fact = `link ${HOSTS[host].link} mtu ${next}`;
  if (has(facts, fact)) return null;
  return { entry: `hosts: ${host}, link: ${HOSTS[host].link}, mtu: ${next}`, gains: [fact], loses: [] };
}
