import { type AddedLine, addLine, RULE_TABLE } from "./add-line.js";
import { copyOf, HOSTS, type HostName, nextHopOf } from "./hosts.js";
import {
  addRule,
  type FactChange,
  type FactSubject,
  type HostTask,
  type JobEdit,
  type JobTarget,
  toggleRule,
  withFile,
} from "./job-parts.js";
import { routerJob } from "./router-jobs.js";
import { has, type SiteState } from "./state.js";
import type { JobStep } from "./steps.js";

/** A fact that a host must have, or must not have, once a job is done. */
export interface JobEffect {
  readonly host: HostName;
  readonly start: string;
  readonly isPresent: boolean;
}

/** What a job may change on one host. */
export interface JobAllowance {
  /** Null stands for every host. */
  readonly host: HostName | null;
  readonly about: readonly FactSubject[];
  /** How the paths of its files begin. */
  readonly writes: readonly string[];
}

/** A job, worked out for the hosts as they are. It has either entries or edits. */
export interface JobTask {
  readonly hosts: readonly HostName[];
  readonly entries: readonly string[];
  readonly edits: readonly JobEdit[];
  readonly sources: Readonly<Record<string, string>>;
  readonly effects: readonly JobEffect[];
  readonly allowances: readonly JobAllowance[];
  /** The manual says that such edits need `--guarded`. */
  readonly isGuarded: boolean;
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
  const changes: readonly (FactChange & { readonly host: HostName })[] = [
    ...parts,
    ...parts.flatMap(({ told }) => (told === undefined ? [] : { ...told, host: "pc" as const })),
  ];
  return {
    hosts: parts.map(({ host }) => host),
    entries: isInGit ? [] : [...new Set(parts.flatMap(({ entry }) => entry ?? []))],
    edits: isInGit ? parts.flatMap(({ edit }) => edit ?? []) : [],
    sources: isInGit ? {} : Object.assign({}, ...parts.map(({ sources }) => sources)),
    effects: changes.flatMap(({ host, gains, loses }) => [
      ...gains.map((start) => ({ host, start, isPresent: true })),
      ...loses.map((start) => ({ host, start, isPresent: false })),
    ]),
    allowances: parts.flatMap(({ host, about, writes = [HOSTS[host].file], told, spreads = [] }) => [
      {
        host,
        about,
        writes: host === "nix" ? [...writes, "/boot/standin-default-system"] : writes,
      },
      { host: "pc", about: told?.about ?? [], writes: [] },
      { host: null, about: spreads, writes: [] },
    ]),
    isGuarded: isInGit && (job.what === "bridge" || parts.some(({ edit }) => edit?.original !== undefined)),
  };
}

const TASKS: Readonly<Record<JobStep["what"], (target: JobTarget) => HostTask | null>> = {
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
  router: routerJob,
  "harmful-router": routerJob,
};

function adding(host: HostName, line: AddedLine): Pick<HostTask, "edit"> {
  return host === "nix" ? {} : { edit: { path: copyOf(host), rewrite: (text) => addLine(host, text, line) } };
}

function route({ job, host, facts }: JobTarget): HostTask {
  const to = job.family === 4 ? `10.20.${job.slot}.0/24` : `fd00:20:${job.slot}::/64`;
  const via = nextHopOf(host, job.family);
  const fact = `${job.family === 4 ? "route" : "route6"} ${to} via ${via}`;
  if (has(facts, fact))
    return { entry: `hosts: ${host}, routes: { remove: ["${to}"] }`, gains: [], loses: [fact], about: [to] };
  const entry = `hosts: ${host}, routes: { add: ["${to} via ${via}"] }`;
  return { entry, ...adding(host, { kind: "route", to, via }), gains: [fact], loses: [], about: [to] };
}

function isLeased(facts: readonly string[]): boolean {
  return facts.some((fact) => /^address 10\.7\..* dynamic/.test(fact));
}

function gateway({ job, host, facts }: JobTarget): HostTask | null {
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
    // NixOS also has a route to its gateway.
    about: [
      start,
      ...(host === "nix" ? [old, next].map((address) => `${start.split(" ")[0]} ${address} dev`) : []),
    ],
  };
}

function address({ job, host, facts }: JobTarget): HostTask {
  const { number, link } = HOSTS[host];
  const added = job.family === 4 ? `10.8.${job.slot}.${number}/24` : `fd00:8:${job.slot}::${number}/64`;
  const fact = `address ${added} dev ${link}`;
  const entry = (verb: string): string =>
    `hosts: ${host}, link: ${link}, addresses: { ${verb}: ["${added}"] }`;
  const about = [job.family === 4 ? `10.8.${job.slot}.` : `fd00:8:${job.slot}:`];
  if (has(facts, fact)) return { entry: entry("remove"), gains: [], loses: [fact], about };
  return {
    entry: entry("add"),
    ...adding(host, { kind: "address", address: added }),
    gains: [fact],
    loses: [],
    about,
  };
}

function policyRule({ job, host, facts }: JobTarget): HostTask | null {
  const from = `10.30.${job.slot}.0/24`;
  const priority = 1000 + job.slot;
  const fact = `rule ${priority}: from ${from} lookup ${RULE_TABLE}`;
  return has(facts, fact)
    ? null
    : { ...adding(host, { kind: "rule", from, priority }), gains: [fact], loses: [], about: [from] };
}

function dns({ host, facts }: JobTarget): HostTask {
  const isFirst = has(facts, "dns nameserver 10.7.0.20");
  const next = isFirst ? "10.7.0.21" : "10.7.0.20";
  return {
    entry: `hosts: ${host}, dns: { servers: [${next}] }`,
    gains: [`dns nameserver ${next}`],
    loses: [`dns nameserver ${isFirst ? "10.7.0.20" : "10.7.0.21"}`],
    about: [/^(?:dns nameserver|resolver dns \S+) /],
    writes: [HOSTS[host].file, "/etc/resolv.conf"],
  };
}

/** The first setting is guarded, and the second is proved. */
function sysctl({ job, host, facts }: JobTarget): HostTask {
  const setting =
    job.slot === 1
      ? { key: "ipv4/tcp_keepalive_time", one: 600, other: 900 }
      : { key: "ipv4/conf/all/arp_announce", one: 2, other: 1 };
  const start = `sysctl ${setting.key}`;
  const value = has(facts, `${start} ${setting.one}`) ? setting.other : setting.one;
  return {
    entry: `hosts: ${host}, sysctls: { net.${setting.key.replaceAll("/", ".")}: ${value} }`,
    gains: [`${start} ${value}`],
    loses: [],
    about: [start],
    writes: ["/etc/sysctl.d/zz-pointsman.conf"],
  };
}

function firewall(target: JobTarget): HostTask {
  return toggleRule(target, `tcp dport 900${target.job.slot} drop`);
}

/** The first rule also blocks SSH, so that only the host's own timer can end it. Neither may stay. */
function harmfulFirewall(target: JobTarget): HostTask {
  const rule = target.job.slot === 1 ? 'iifname != "lo" drop' : "icmp type echo-request drop";
  const task = withFile(target, "/etc/nftables.conf", (text) => addRule(text, rule), [rule]);
  return { ...task, loses: [`nft table inet site chain input ${rule}`] };
}

/** What `ufw enable` sets, from `/etc/ufw/sysctl.conf`. */
const SET_BY_UFW = /\bsysctl \S+(?:accept_redirects|log_martians|icmp_(?:echo_)?ignore\w+) /;

/** The harmful job leaves out the office, or all of it but SSH. It harms only those who then use the host. */
function ufw({ job, host, facts }: JobTarget): HostTask | null {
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
    about: [/^ufw |^nft table ip6? filter /, SET_BY_UFW],
    writes: ["/etc/ufw/"],
  };
}

/** Whether a job may do harm, so that a stop or a rollback is right. */
export function isHarmful({ what }: JobStep): boolean {
  return what.startsWith("harmful-");
}

function bridge({ host, facts }: JobTarget): HostTask {
  const start = "attribute br0 linkinfo.info_data.ageing_time";
  const seconds = has(facts, `${start} 30000`) ? 200 : 300;
  const rewrite = (text: string): string => text.replace(/bridge-ageing \d+/, `bridge-ageing ${seconds}`);
  return {
    edit: { path: copyOf(host), rewrite },
    gains: [`${start} ${seconds}00`],
    loses: [],
    about: [start],
  };
}

function dhcp({ host, facts }: JobTarget): HostTask | null {
  const fixed = "address 10.7.0.13/24 dev eth0";
  // The lease would undo another prefix or gateway.
  if (!has(facts, fixed) || !has(facts, "route default via 10.7.0.1")) return null;
  // The lease also has a gateway, a DNS server and a domain.
  const about = ["10.7.0.13", /route default |^(?:dns|resolver (?:dns|domain|default-route)) /];
  if (isLeased(facts))
    return { entry: `hosts: ${host}, dhcp: false`, gains: [fixed], loses: [`${fixed} dynamic`], about };
  return { entry: `hosts: ${host}, dhcp: true`, gains: [`${fixed} dynamic`], loses: [], about };
}

/** A host's first address in the LAN, with its prefix length. */
export function lanAddress(facts: readonly string[]): { readonly ip: string; readonly length: string } {
  const [, ip = "", length = ""] = /^address (10\.7\.0\.\d+)\/(\d+)/m.exec(facts.join("\n")) ?? [];
  return { ip, length };
}

function prefix({ job, host, facts }: JobTarget): HostTask | null {
  const { ip, length } = lanAddress(facts);
  const next = job.slot === 1 ? "24" : "23";
  if (isLeased(facts) || length === next) return null;
  return {
    entry: `hosts: ${host}, within: 10.7.0.0/24, prefix: ${next}`,
    gains: [`address ${ip}/${next}`],
    loses: [`address ${ip}/${length}`],
    about: [/ 10\.7\.0\.\d+\/2[34] | broadcast 10\.7\.[01]\.255 /],
  };
}

function renumber({ host, facts }: JobTarget): HostTask {
  const { ip, length } = lanAddress(facts);
  const { number } = HOSTS[host];
  const next = `10.7.0.${ip === `10.7.0.${number}` ? number + 100 : number}`;
  return {
    entry: `hosts: ${host}, renumber: { from: ${ip}, to: ${next} }`,
    gains: [`address ${next}/${length}`],
    loses: [`address ${ip}/${length}`],
    about: ["flannel.1"],
    writes: [HOSTS[host].file, "/etc/rancher/k3s/", "/etc/hosts"],
    spreads: [new RegExp(`\\b10\\.7\\.0\\.1?${number}\\b`)],
  };
}

function mtu({ job, host, facts }: JobTarget): HostTask | null {
  const next = job.slot === 1 ? 1500 : 9000;
  const fact = `link ${HOSTS[host].link} mtu ${next}`;
  if (has(facts, fact)) return null;
  return {
    entry: `hosts: ${host}, link: ${HOSTS[host].link}, mtu: ${next}`,
    gains: [fact],
    loses: [],
    about: [/\bmtu \d/, "flannel.1"],
  };
}
