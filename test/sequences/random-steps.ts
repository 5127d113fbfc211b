import { type RandomSource, randomSource } from "../lab/random-source.js";
import { DEBIAN, HOST_NAMES, type HostName } from "./hosts.js";
import { listOptions } from "./options.js";
import { type JobStep, type Sequence, type SequenceStep, type UntidyStep, WAYS_IN } from "./steps.js";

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
}

const BOTH = ["change", "git"] as const;
const WITH_FILE = [...DEBIAN, "wrt"] as const;
const WITH_FIREWALL = ["a1", "deb", "hv"] as const;
const WITH_UFW = ["a1", "a2"] as const;
const WITH_IPV6_GATEWAY: readonly HostName[] = ["s1", "a1", "a2", "deb", "nix"];

const JOBS: readonly JobChoice[] = [
  { what: "route", weight: 9, hosts: HOST_NAMES, forms: BOTH, count: "some", hasIpv6: true },
  { what: "gateway", weight: 5, hosts: [...DEBIAN, "nix"], forms: BOTH, count: "some", hasIpv6: true },
  { what: "address", weight: 5, hosts: HOST_NAMES, forms: BOTH, count: "one", hasIpv6: true },
  { what: "route", weight: 3, hosts: ["a2"], forms: BOTH, count: "one", hasTrialBoot: true },
  { what: "policy-rule", weight: 3, hosts: DEBIAN, forms: ["git"], count: "some" },
  { what: "dns", weight: 2, hosts: DEBIAN, forms: ["change"], count: "some" },
  { what: "sysctl", weight: 2, hosts: DEBIAN, forms: ["change"], count: "some" },
  { what: "firewall", weight: 3, hosts: WITH_FIREWALL, forms: BOTH, count: "some" },
  { what: "bridge", weight: 1, hosts: ["hv"], forms: ["git"], count: "one" },
  { what: "dhcp", weight: 1, hosts: ["a2"], forms: ["change"], count: "one" },
  { what: "prefix", weight: 1, hosts: HOST_NAMES, forms: ["change"], count: "all" },
  { what: "renumber", weight: 2, hosts: ["a1", "deb", "nix"], forms: ["change"], count: "one" },
  { what: "mtu", weight: 1, hosts: HOST_NAMES, forms: ["change"], count: "all" },
  { what: "harmful-firewall", weight: 1, hosts: WITH_FIREWALL, forms: ["change"], count: "one" },
  { what: "ufw", weight: 2, hosts: WITH_UFW, forms: ["change"], count: "some" },
  { what: "harmful-ufw", weight: 3, hosts: WITH_UFW, forms: ["change"], count: "one" },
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
  { what: "route-by-hand", weight: 4, hosts: HOST_NAMES },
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
    steps.push(isRollback ? { kind: "rollback", age: random.pick([0, 0, 1, 2, 3]) } : job);
  }
  return steps;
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
  };
  if (!random.chance(0.15)) return job;
  return {
    ...job,
    kill: { after: random.between(1, 5), recovery: random.pick(["resume", "rollback"] as const) },
  };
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
