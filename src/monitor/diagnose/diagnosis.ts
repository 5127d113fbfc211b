/** The diagnosis of a fault, from pasted output or a fleet. */
export interface Diagnosis {
  /** The likeliest first. */
  readonly causes: readonly Cause[];
  /** What is needed to conclude, or to explain all symptoms. */
  readonly missing: readonly string[];
  /** For a paste: names that seem to cover the output of several hosts, if any. */
  readonly ambiguousHosts?: readonly string[];
  /** How many of each were read; only a paste has `lines`. */
  readonly read: Readonly<Record<"lines" | "addresses" | "routes" | "rules" | "neighbours", number>>;
  /** For a fleet: when it was measured; absent if it was not. */
  readonly at?: string;
  /** For a fleet: flows that should work but do not. For a paste: its lost pings; absent if there are none. */
  readonly symptoms?: readonly Symptom[];
  /** For a fleet: lost flows that a rule, route or setting blocks and that nothing requires; absent if there are none. */
  readonly intended?: readonly IntendedLoss[];
  /** The same two for IPv6; absent if there are none. */
  readonly ipv6Symptoms?: readonly Symptom[];
  readonly ipv6Intended?: readonly IntendedLoss[];
  /** The fix as a plan file, if one was saved. */
  readonly plan?: {
    readonly file: string;
    /** `proved` or `guarded`. */
    readonly result: string;
    /** The classes of the causes that it fixes. */
    readonly causes: readonly string[];
    /** The certain and likely causes that it leaves. */
    readonly remaining?: readonly Pick<Cause, "class" | "hosts">[];
    /** How many failing flows must work before it is confirmed. */
    readonly restores: number;
    /** The `apply` command. */
    readonly command: string;
  };
}

/** A lost flow that is not a symptom, and what blocks it. */
interface IntendedLoss extends Pick<Symptom, "from" | "to" | "address" | "probe"> {
  readonly rule: Quote;
}

/** One explanation. */
export interface Cause {
  readonly class: string;
  /** The human-readable name of the class. */
  readonly title?: string;
  /** The names under which `check` reports this class of fault, or the risk of it. */
  readonly checks?: readonly string[];
  readonly hosts: readonly string[];
  /** For a paste: the IPv4 addresses and networks in its evidence. */
  readonly addresses?: readonly string[];
  /** For a paste: the interfaces in its evidence. */
  readonly interfaces?: readonly string[];
  /** The cluster that the summary names. */
  readonly cluster?: string;
  readonly sure: (typeof SURE)[number];
  readonly summary: string;
  readonly evidence: readonly Quote[];
  /** `against` is null if there is no evidence against it. */
  readonly rival: { readonly summary: string; readonly against: string | null };
  /** How to confirm the cause. */
  readonly decide: {
    readonly command: string;
    /** The hosts to run the command on. It uses their interfaces. */
    readonly hosts?: readonly string[];
    /** What the command shows if this is the cause. */
    readonly shows: string;
    /** The commands whose output is already in the paste, if any. */
    readonly pasted?: readonly string[];
  };
  /** For a fleet: how many of the symptoms it explains. */
  readonly explains?: { readonly symptoms: number; readonly of: number };
  /** For a fleet: null if there is no fix, or the model knows that it does harm. */
  readonly wayOut?: WayOut | null;
  /** Why `wayOut` is null; absent if no fix was sought. */
  readonly whyNoWayOut?: string;
}

/** A line of the paste, without secrets; or a fact of a host, with the command that shows it as `file` and the line 0. */
export interface Quote {
  readonly file: string;
  readonly line: number;
  readonly host: string;
  readonly text: string;
}

/** A flow that should work, and does not. */
export interface Symptom {
  readonly from: string;
  /** The owner of the address, or the address itself if it has none. */
  readonly to: string;
  readonly address: string;
  /** A label: `ping`, `full-size ping`, `TCP 2380`; `simulated ...` if the loss is only predicted by the model. */
  readonly probe: string;
  readonly expected: "delivered";
  readonly observed: "lost";
}

/** A change file if the fault is also in the configuration; otherwise commands that restore the hosts. */
export interface WayOut {
  readonly summary: string;
  readonly change: string | null;
  readonly commands: readonly { readonly host: string; readonly command: string }[];
  /** `apply` cannot run these commands. */
  readonly isManual?: true;
}

/** Most certain first. */
export const SURE = ["certain", "likely", "possible"] as const;
