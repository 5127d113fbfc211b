import type {
  ComparedFiles,
  Fleet,
  HostConfiguration,
  HostId,
  Issue,
  Operation,
  Snapshot,
  Source,
} from "#model/index.js";
import { isIpv6Read } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import type { Balancers, VrrpInstance } from "#model/pools/index.js";
import type { Measurement } from "#model/probes/index.js";
import type { FlowResult } from "#simulate/dataplane/index.js";

/** `error`: it breaks traffic, or will at the next boot. `warning`: a risk. `note`: good to know. */
export type FindingSeverity = "error" | "warning" | "note";

/** Something that a rule reports about a network. */
export interface Finding {
  /** The name of the rule. */
  readonly rule: string;
  readonly severity: FindingSeverity;
  /** One sentence in sentence case, values in backticks. */
  readonly message: string;
  /** The affected host, or null if the finding concerns the fleet. */
  readonly host: HostId | null;
  /** The location in the configuration, or null for live state. */
  readonly source: Source | null;
  /** The facts that support the message, one per line. */
  readonly evidence: readonly string[];
  /** The fix, in sentence case. It is printed untested, so it must not suggest a change that could cause an outage. */
  readonly wayOut: string;
  /** Testable fixes, best first. The first that passes the checks and the planner is printed instead of `wayOut`. */
  readonly advice?: readonly Advice[];
  /** The code of the issue that this finding reports. Not in JSON output. */
  readonly code?: string;
  /** Identifies the fault on its host if the message counts or lists other hosts, and so changes with the fleet. Not in JSON output. */
  readonly subject?: string;
  /** Its name as an objection, if other parts of a plan find the same loss. Not in JSON output. */
  readonly objection?: string;
  /** One key for each flow or host that it sums up. A finding is not new if all of them were faulty before. Not in JSON output. */
  readonly parts?: readonly string[];
  /** The finding as one row of a table, for faults that many hosts tend to share. Not in JSON output. */
  readonly shared?: {
    /** The fault, without anything that is specific to this host. */
    readonly fault: string;
    /** What is specific to this host. */
    readonly cells: readonly string[];
    /** A fix for all rows, if `wayOut` is specific to this host. */
    readonly fix?: string;
  };
}

/** What a fault does to traffic, worst first. `breaks` is a cause of lost traffic, `drops` is its symptom, and `latent` may do harm later. */
export const HARMS = ["loops", "breaks", "drops", "latent"] as const;

/** A fix as data: its text, and the steps that hosts would run. This lets the resulting network be checked. */
export interface Advice {
  /** One sentence in sentence case. */
  readonly words: string;
  readonly steps: readonly { readonly host: HostId; readonly operations: readonly Operation[] }[];
  /** In addition to these steps, a cluster gets this virtual address, as if from a change file. */
  readonly virtualAddress?: { readonly cluster: string; readonly ip: Ip };
}

/** Everything that rules may inspect; built by `buildCheckInput`. */
export interface CheckInput {
  /** The family whose addresses and routes the snapshots list. */
  readonly family: Family;
  /** The same input as IPv6 sees it, built on first use; missing if the fleet does not use IPv6. */
  readonly ipv6?: () => CheckInput;
  readonly snapshot: Snapshot;
  readonly fleet: Fleet | null;
  /** Empty for a live snapshot. */
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
  /** From reading files and from booting; a kernel refusal has a code that starts with `boot/`. */
  readonly issues: readonly Issue[];
  /** The result of a cold boot, if the snapshot is live and the configuration is known. */
  readonly booted: Snapshot | null;
  /** The current network, if `snapshot` is the target of a change. */
  readonly today?: Snapshot;
  /** Measured connectivity between the hosts in this state; missing if nothing was measured. */
  readonly measurement?: Measurement;
  /** Missing if there are none, or if they were not looked for. */
  readonly balancers?: Balancers | undefined;
  /** Missing if there are none, or if they were not looked for. */
  readonly vrrp?: readonly VrrpInstance[] | undefined;
  /** How the hosts' own config files compare; missing if that is not known. */
  readonly heldFiles?: ComparedFiles | undefined;
  /** Whether a firewall is meant to block traffic from a host to an address; missing: never. */
  readonly isExempt?: (from: HostId, to: string) => boolean;
  /** Every host to every address owned in the snapshot, in large fleets one pair of each kind; computed on first use and then shared. */
  readonly flows: () => readonly FlowResult[];
  /** The senders that one of `flows` stands for, itself included; missing if all pairs are evaluated. */
  readonly alikeOf?: (sender: string) => readonly string[];
  /** The same with one pair of each kind: a rule that finds nothing there finds nothing among all pairs. */
  readonly sample?: CheckInput;
}

/** One check: a pure function with its explanation. */
export interface CheckRule {
  /** Kebab-case; also its heading in docs/checks.md, which is generated from the `@check` in each rule's TSDoc. */
  readonly name: string;
  readonly title: string;
  /** For SARIF: what it detects and why that matters, with the kernel's rule. */
  readonly explanation: string;
  /** Orders findings of the same severity in text output. The default is `latent`. */
  readonly harm?: (typeof HARMS)[number];
  readonly check: (input: CheckInput) => readonly Finding[];
}

/** A finding as its rule writes it: `defineRule` adds the rule's name. */
export interface Found extends Omit<Finding, "rule"> {
  /** Names a fault that can show in both families, such as a dead link. It is then reported only for IPv4. */
  readonly cause?: string;
}

interface RuleDefinition extends Omit<CheckRule, "check"> {
  /** `check` runs once for each of these, on its view of the network. The default is IPv4, whose input has the whole hosts. */
  readonly families?: readonly Family[];
  readonly check: (input: CheckInput) => readonly Found[];
}

/** Makes a rule whose findings carry its name. */
export function defineRule({ families = [IPV4], check, ...rule }: RuleDefinition): CheckRule {
  return {
    ...rule,
    check: (input) => {
      const ofIpv4 = families.includes(IPV4) ? check(input) : [];
      const view = families.includes(IPV6) ? input.ipv6?.() : undefined;
      const ofIpv6 = view === undefined ? [] : keepNew(view, check(view), ofIpv4);
      return [...ofIpv4, ...ofIpv6].map(({ cause: _, ...found }) => ({ rule: rule.name, ...found }));
    },
  };
}

/** Leaves out what IPv4 has reported, and hosts whose IPv6 was not read. */
function keepNew(
  { snapshot }: CheckInput,
  ofIpv6: readonly Found[],
  ofIpv4: readonly Found[],
): readonly Found[] {
  const keyOf = ({ severity, host, message, cause = `${host} ${message}` }: Found): string =>
    `${severity} ${cause}`;
  const reported = new Set(ofIpv4.map(keyOf));
  return ofIpv6.filter((found) => {
    const host = found.host === null ? undefined : snapshot.hosts.get(found.host);
    return !reported.has(keyOf(found)) && (host === undefined || isIpv6Read(host));
  });
}

/** Converts an issue from a reader or a boot into a finding. */
export function foundOfIssue(issue: Issue, severity: FindingSeverity, host: HostId | null): Found {
  const { code, message, source, hint } = issue;
  return { severity, message, host, source, evidence: [`\`${code}\``], wayOut: hint, code };
}

/** The name by which `--accept` waives a new error. */
export function nameOfFinding({ objection, rule, host }: Finding): string {
  return objection ?? (host === null ? rule : `${rule}:${host}`);
}
