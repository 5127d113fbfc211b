import { type Host, type HostId, type Operation, type Snapshot, tryOperation } from "#model/index.js";
import { IPV4, IPV6, type Ip, type Mac } from "#model/ip/index.js";
import { quoted, quotedAnd, shellQuote } from "#model/text/index.js";
import { FAULTS, type FaultClass, faultIn } from "../catalog/faults.js";
import type { FaultDescription } from "../catalog/terms.js";
import type { SceneFact } from "../scene/fact.js";
import type { SceneFlow } from "../scene/flows.js";
import type { Scene } from "../scene/scene.js";
import type { Observed } from "../scene/symptoms.js";

/** A possible cause, in a form that the simulator can evaluate. */
export interface Hypothesis {
  readonly class: FaultClass;
  readonly hosts: readonly HostId[];
  /** It was found only in the IPv6 of the hosts. */
  readonly isOfIpv6?: true;
  /**
   * `fault`: observed, and wrong even if everything works. `drift`: observed, and differs from the host's files. `oddity`: observed,
   * but matters only if it causes symptoms. `guess`: not observed.
   */
  readonly standing: "fault" | "drift" | "oddity" | "guess";
  readonly summary: string;
  /** The cluster that the summary names. */
  readonly cluster?: string;
  readonly evidence: readonly SceneFact[];
  /** These replace the catalogue's, if the collected state already answers those or calls for more specific ones. */
  readonly rival?: FaultDescription["rival"];
  readonly decide?: FaultDescription["decide"];
  /** The hosts to run the confirming command on. Defaults to `hosts`. */
  readonly runOn?: readonly HostId[];
  /** Hypotheses with the same class and subject are one fault on several hosts. Without a subject, a hypothesis stands alone. */
  readonly subject?: string;
  /** The hypotheses that were merged into this one. */
  readonly parts?: readonly Hypothesis[];
  /** Values for the placeholders in the catalogue's texts. */
  readonly values?: Readonly<Record<string, string>>;
  /** Set if the confirming command was run and showed the fault. The text is the evidence against the alternative cause. */
  readonly shown?: string | undefined;
  /** Hosts disagree, and nothing shows which side is right. Such a cause is never certain. */
  readonly isContested?: boolean;
  /** For a fault visible in the state: the steps that fix it. */
  readonly mend?: readonly FixStep[];
  /** A unit that must stop before those steps. */
  readonly stop?: UnitStop;
  /** A fix that no plan can hold, because it changes what other software owns. */
  readonly manual?: {
    readonly summary: string;
    readonly commands: readonly { readonly host: HostId; readonly command: string }[];
  };
  /** What to do instead, if there are no steps. */
  readonly advice?: string;
  /** An address whose traffic goes to the wrong host. Restoring it causes a brief loss. */
  readonly disputed?: Ip;
  /** Removes the fault if no kernel operation can. */
  readonly takeOut?: (snapshot: Snapshot) => Snapshot;
  /** For a fault not visible in the state: adds it to the state. */
  readonly putIn?: (snapshot: Snapshot) => Snapshot;
  /** For a fault that the model cannot express: the flows that it breaks, and those that it may break. */
  readonly loses?: (flow: SceneFlow) => boolean;
  readonly mayLose?: (flow: SceneFlow) => boolean;
  /** The change file entries that fix it, if the fault is in the config files. */
  readonly changes?: readonly Readonly<Record<string, unknown>>[];
}

/** What one host does. */
export interface FixStep {
  readonly host: HostId;
  readonly operations: readonly Operation[];
}

/** A systemd unit that answers ARP for other hosts, with this MAC address. */
export interface UnitStop {
  readonly host: HostId;
  readonly unit: string;
  readonly startsAtBoot: boolean;
  readonly mac: Mac;
  /** A host that received such a reply for `ip`. */
  readonly observer: {
    readonly host: HostId;
    readonly link: string;
    readonly ip: Ip;
    readonly hasArping: boolean;
  };
}

/** Finds the hypotheses of one subject. */
export type Suspect = (scene: Scene, observed: Observed) => readonly Hypothesis[];

/** The catalogue's entry for a hypothesis, with its values filled in. */
export function faultOf(hypothesis: Hypothesis): Required<FaultDescription> {
  const entry = faultIn(FAULTS[hypothesis.class], hypothesis.isOfIpv6 ? IPV6 : IPV4);
  const { title, checks = [], rival, decide, values } = { ...entry, ...hypothesis };
  const fill = (text: string): string =>
    text.replace(/\b[A-Z]+\b/g, (name) => shellQuote(values?.[name] ?? name));
  return { title, checks, rival: fill(rival), decide: [fill(decide[0]), fill(decide[1])] };
}

/** The state with one host changed. */
export function withHost(snapshot: Snapshot, id: HostId, change: (host: Host) => Host): Snapshot {
  const host = snapshot.hosts.get(id);
  return host === undefined
    ? snapshot
    : { ...snapshot, hosts: new Map(snapshot.hosts).set(id, change(host)) };
}

/** The state with the observed faults fixed. Operations that the kernel refuses are skipped, since another fix may have applied them. */
export function fixed(
  snapshot: Snapshot,
  { mend = [], takeOut }: Pick<Hypothesis, "mend" | "takeOut">,
): Snapshot {
  const hosts = new Map(snapshot.hosts);
  for (const { host: id, operations } of mend) {
    const host = hosts.get(id);
    if (host !== undefined) hosts.set(id, operations.reduce(tryOperation, host));
  }
  const state = mend.length === 0 ? snapshot : { ...snapshot, hosts };
  return takeOut?.(state) ?? state;
}

/** The first few in backticks, each once. */
export function some(names: readonly string[]): string {
  const all = [...new Set(names)];
  return all.length <= 4 ? quotedAnd(all) : quoted(all, 3);
}
