import { type RandomSource, randomSource } from "../lab/random-source.js";
import { DEBIAN, HOST_NAMES, type HostName, MAIN_HOSTS } from "./hosts.js";
import { listOptions } from "./options.js";
import type { RuntimeTool } from "./runtime-settings.js";
import {
  HARMLESS_DEEDS,
  type JobStep,
  MOMENTS,
  SERVICES,
  type Sequence,
  type SequenceStep,
  type UntidyStep,
  WAYS_IN,
} from "./steps.js";

interface Choice<What> {
  readonly what: What;
  readonly weight: number;
  /** Where it makes sense. */
  readonly hosts: readonly HostName[];
}

interface JobChoice extends Choice<JobStep["what"]> {
  readonly forms: readonly JobStep["form"][];
  readonly count: "one" | "some" | "all";
  readonly hasIpv6?: true;
  readonly hasTrialBoot?: true;
  /** What another tool does to the change, on one of these hosts. */
  readonly opposed?: {
    readonly what: NonNullable<JobStep["otherTool"]>["what"];
    readonly hosts: readonly HostName[];
  };
}

const BOTH = ["change", "git"] as const;
const IN_LAN = [...MAIN_HOSTS, "gw"] as const;
const WITH_TOOLS = [...DEBIAN, "gw", "pc"] as const;
const WITH_FILE = [...DEBIAN, "wrt"] as const;
const WITH_FIREWALL = ["a1", "deb", "hv"] as const;
const WITH_UFW = ["a1", "a2"] as const;
const WITH_IPV6_GATEWAY: readonly HostName[] = ["s1", "a1", "a2", "deb", "nix"];

const JOBS: readonly JobChoice[] = [
  { what: "route", weight: 9, hosts: HOST_NAMES, forms: BOTH, count: "some", hasIpv6: true },
  { what: "gateway", weight: 5, hosts: [...DEBIAN, "nix"], forms: BOTH, count: "some", hasIpv6: true },
  { what: "address", weight: 5, hosts: MAIN_HOSTS, forms: BOTH, count: "one", hasIpv6: true },
  { what: "route", weight: 3, hosts: ["a2"], forms: BOTH, count: "one", hasTrialBoot: true },
  { what: "policy-rule", weight: 3, hosts: DEBIAN, forms: ["git"], count: "some" },
  { what: "dns", weight: 2, hosts: DEBIAN, forms: ["change"], count: "some" },
  { what: "sysctl", weight: 2, hosts: DEBIAN, forms: ["change"], count: "some" },
  { what: "firewall", weight: 3, hosts: WITH_FIREWALL, forms: BOTH, count: "some" },
  { what: "bridge", weight: 1, hosts: ["hv"], forms: ["git"], count: "one" },
  { what: "dhcp", weight: 1, hosts: ["a2"], forms: ["change"], count: "one" },
  { what: "prefix", weight: 1, hosts: IN_LAN, forms: ["change"], count: "all" },
  { what: "renumber", weight: 2, hosts: ["a1", "deb", "nix"], forms: ["change"], count: "one" },
  { what: "mtu", weight: 1, hosts: IN_LAN, forms: ["change"], count: "all" },
  { what: "harmful-firewall", weight: 1, hosts: WITH_FIREWALL, forms: ["change"], count: "one" },
  { what: "ufw", weight: 2, hosts: WITH_UFW, forms: ["change"], count: "some" },
  { what: "harmful-ufw", weight: 3, hosts: WITH_UFW, forms: ["change"], count: "one" },
  { what: "route", weight: 2, hosts: ["pc"], forms: BOTH, count: "one" },
  { what: "router", weight: 8, hosts: ["gw"], forms: BOTH, count: "one" },
  { what: "harmful-router", weight: 8, hosts: ["gw"], forms: BOTH, count: "one" },
  ...[opposed("route", "restores-file", DEBIAN), opposed("route", "deletes-route", DEBIAN)].map((choice) => ({
    ...choice,
    weight: 2,
  })),
  opposed("route", "overrides", ["a1"]),
  opposed("sysctl", "overrides", DEBIAN),
  { ...opposed("mtu", "overrides", ["s1", "a1"]), hosts: IN_LAN, count: "all" },
];

function opposed(
  job: JobStep["what"],
  what: NonNullable<JobChoice["opposed"]>["what"],
  hosts: readonly HostName[],
): JobChoice {
  return { what: job, weight: 1, hosts, forms: ["change"], count: "some", opposed: { what, hosts } };
}

/** The hosts on which each tool has something to set. */
const RUNTIME: readonly Choice<RuntimeTool>[] = [
  { what: "sysctl", weight: 6, hosts: WITH_TOOLS },
  { what: "resolvectl", weight: 4, hosts: ["s1", "a1", "a2"] },
  { what: "nmcli", weight: 2, hosts: ["a2"] },
  { what: "networkctl", weight: 1, hosts: ["s1", "a1", "pc"] },
  { what: "ip", weight: 2, hosts: DEBIAN },
];

/** The only server, the router and the hypervisor stay on, because every job needs them. */
const UNTIDY: readonly Choice<UntidyStep["what"]>[] = [
  { what: "unloaded-lock-out", weight: 2, hosts: WITH_FILE },
  // Again where every change makes a daemon load the whole file.
  { what: "unloaded-lock-out", weight: 3, hosts: ["s1", "a1", "wrt"] },
  { what: "unloaded-route", weight: 1, hosts: WITH_FILE },
  { what: "unloaded-address", weight: 1, hosts: WITH_FILE },
  { what: "unloaded-option", weight: 4, hosts: DEBIAN },
  { what: "unloaded-option", weight: 3, hosts: ["s1", "a1"] },
  { what: "client-connects", weight: 4, hosts: DEBIAN },
  { what: "server-is-used", weight: 2, hosts: DEBIAN },
  { what: "touched-file", weight: 2, hosts: WITH_FILE },
  { what: "route-by-hand", weight: 4, hosts: MAIN_HOSTS },
  { what: "edited-file", weight: 2, hosts: WITH_FILE },
  { what: "runtime-rule", weight: 3, hosts: DEBIAN },
  { what: "restarted-daemon", weight: 3, hosts: WITH_FILE },
  { what: "switched-off", weight: 2, hosts: ["a1", "a2", "deb"] },
];

/** Three seeds in a row have all ways in. */
export function wayInOf(seed: number): Sequence["wayIn"] {
  return WAYS_IN[seed % WAYS_IN.length] ?? "direct";
}

/** The steps of a seed: this many jobs and rollbacks, with untidiness between them. More jobs only add steps at the end. */
export function randomSteps(seed: number, jobs: number): readonly SequenceStep[] {
  const random = randomSource(seed);
  const steps: SequenceStep[] = [];
  let off: { readonly host: HostName; readonly until: number } | null = null;
  for (let index = 0; index < jobs; index += 1) {
    if (off !== null && off.until === index) {
      steps.push({ kind: "untidy", what: "switched-on", host: off.host });
      off = null;
    }
    const isRollback = index > 1 && random.chance(0.2);
    const job = randomJob(random);
    const untidy = randomUntidy(random, job.hosts);
    if (random.chance(0.75) && (untidy.what !== "switched-off" || off === null)) {
      steps.push(untidy);
      if (untidy.what === "switched-off") off = { host: untidy.host, until: index + random.between(1, 3) };
    }
    if (random.chance(0.5)) steps.push(...randomSettings(random, job.hosts));
    steps.push(isRollback ? { kind: "rollback", age: random.pick([0, 0, 1, 2, 3]) } : job);
  }
  return steps;
}

/** One of several parts with about as many jobs each, counted from 1. Each job keeps the untidiness before it. */
export function partOf(steps: readonly SequenceStep[], part: number, parts: number): readonly SequenceStep[] {
  const ends = [0, ...steps.flatMap(({ kind }, index) => (kind === "untidy" ? [] : index + 1))];
  const endOf = (count: number) => ends[Math.round((count * (ends.length - 1)) / parts)];
  return steps.slice(endOf(part - 1), endOf(part));
}

function randomJob(random: RandomSource): JobStep {
  const choice = weighted(random, JOBS);
  const family = choice.hasIpv6 === true && random.chance(0.35) ? 6 : 4;
  const possible = family === 6 ? WITH_IPV6_GATEWAY : choice.hosts;
  const count = { one: 1, some: random.between(1, 3), all: possible.length }[choice.count];
  const chosen = random.shuffled(possible).slice(0, count);
  const job: JobStep = {
    kind: "job",
    what: choice.what,
    hosts: HOST_NAMES.filter((host) => chosen.includes(host)),
    family,
    slot: random.between(1, 3),
    form: random.pick(choice.forms),
    first: random.pick(["nothing", "collect", "collect", "init"] as const),
    syncsAtOnce: random.chance(0.7),
    reboot: random.between(0, 11),
    ...(choice.hasTrialBoot && { hasTrialBoot: true }),
    ...(choice.what.endsWith("router") && { service: random.pick(SERVICES) }),
  };
  const places = (choice.opposed?.hosts ?? WITH_TOOLS).filter((host) => chosen.includes(host));
  if (choice.opposed !== undefined)
    return { ...job, otherTool: { what: choice.opposed.what, host: random.pick(places), moment: "after" } };
  if (places.length > 0 && !choice.hasTrialBoot && random.chance(0.25))
    return {
      ...job,
      otherTool: {
        what: random.pick(HARMLESS_DEEDS),
        host: random.pick(places),
        moment: random.pick(MOMENTS),
      },
    };
  if (!random.chance(0.15)) return job;
  return {
    ...job,
    kill: { after: random.between(1, 5), recovery: random.pick(["resume", "rollback"] as const) },
  };
}

/** Settings at run time on a host that the next job changes; none if no tool runs there. */
function randomSettings(random: RandomSource, next: readonly HostName[]): readonly UntidyStep[] {
  const near = RUNTIME.map((choice) => ({
    ...choice,
    hosts: choice.hosts.filter((host) => next.includes(host)),
  }));
  const possible = near.filter(({ hosts }) => hosts.length > 0);
  if (possible.length === 0) return [];
  const { what: tool, hosts } = weighted(random, possible);
  return [
    {
      kind: "untidy",
      what: "runtime-settings",
      host: random.pick(hosts),
      tool,
      draw: random.between(0, 999_999),
    },
  ];
}

/** Mostly on a host that the next job changes. */
function randomUntidy(random: RandomSource, next: readonly HostName[]): UntidyStep {
  const { what, hosts } = weighted(random, UNTIDY);
  const near = hosts.filter((host) => next.includes(host));
  const host = random.pick(near.length > 0 && random.chance(0.7) ? near : hosts);
  if (what !== "unloaded-option") return { kind: "untidy", what, host };
  // Most options of networkd are for queues and servers, so half are drawn from the sections that people use.
  const all = listOptions(host);
  const common = all.filter((option) => /^(?:Link|Network|Neighbor) /.test(option));
  const option = random.pick(common.length > 0 && random.chance(0.5) ? common : all);
  return { kind: "untidy", what, host, option };
}

function weighted<T extends { readonly weight: number }>(random: RandomSource, choices: readonly T[]): T {
  return random.pick(choices.flatMap((choice) => Array.from({ length: choice.weight }, () => choice)));
}
