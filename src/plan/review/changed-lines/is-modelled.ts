import { isFollowedSysctl, WHOLE_LINE } from "#formats/reading/index.js";
import { type BootStep, type HostConfiguration, isOfIpv4, isSameButSource } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";

/** A changed statement, and a way to read its configuration again. */
export interface LineTrial {
  readonly key: string;
  readonly value: string;
  /** The values that the other side has in its place. */
  readonly others: readonly string[];
  readonly read: (value: string | null) => HostConfiguration;
  /** The host's configuration in the plan. If nix was evaluated, it contains more than `read` returns. */
  readonly planned: HostConfiguration;
  /** Whether either side of the change uses IPv6. If not, no plan follows a line about it. */
  readonly hasIpv6: boolean;
}

/** The effect of a different value on a reading. `reported`: only an issue differs. `refused`: the platform would reject it. */
type Answer = "differs" | "same" | "reported" | "refused";

/**
 * Whether the model covers a statement. The reader is run without the statement and with other values, and the resulting facts must
 * differ. So no list of modelled keys is needed, and a key that no reader knows is unmodelled.
 */
export function isModelled(trial: LineTrial): boolean {
  const { value, others } = trial;
  const [replaced] = others.length === 1 && others[0] !== value ? others : [];
  const base = modelledFacts(trial.read(value), trial);
  const ask: Ask = (other) => answerOf(base, modelledFacts(trial.read(other), trial), trial);
  return isRead(value, replaced, ask) && newWordsOf(trial).every((other) => ask(other) !== "same");
}

type Ask = (other: string | null) => Answer;

function answerOf(base: ModelledFacts, other: ModelledFacts, { planned }: LineTrial): Answer {
  if (other.errors > base.errors) return "refused";
  if (!isSameButSource(other.facts, base.facts)) return "differs";
  if (other.codes.join() === base.codes.join()) return "same";
  // The reader needs this value and cannot compute it, but nix has computed it.
  const count = ({ codes }: ModelledFacts): number => codes.filter((code) => code === UNKNOWN_VALUE).length;
  const isEvaluated =
    count(other) < count(base) && !planned.issues.some(({ code }) => code === UNKNOWN_VALUE);
  return isEvaluated ? "differs" : "reported";
}

const UNKNOWN_VALUE = "nixos/unknown-value";

function isRead(value: string, replaced: string | undefined, ask: Ask): boolean {
  const swapped = replaced === undefined ? "refused" : ask(replaced);
  if (swapped === "differs") return true;
  // The change itself does not reach the model. That is correct only for a change of notation, such as `/24` for a netmask.
  if (swapped !== "refused")
    return /\d/.test(value) && variantsOf(value).some((each) => ask(each) === "differs");
  let isNeeded = !/^(?:\d+|true|false|yes|no|on|off)$/i.test(value);
  for (const other of [null, ...variantsOf(value)]) {
    const answer = ask(other);
    if (answer === "differs") return true;
    isNeeded &&= answer === "refused";
  }
  // A name that other statements refer to can be neither removed nor changed alone.
  return isNeeded;
}

/** A valid alternative for each default word, because removing a default does not change the reading. */
const OTHER_WORDS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    ...{
      true: ["false"],
      false: ["true"],
      yes: ["no"],
      no: ["yes"],
      on: ["off"],
      off: ["on"],
      1: ["0", "2"],
    },
    ...{ default: ["192.0.2.0/24"], unicast: ["blackhole"], global: ["host"], link: ["host"], main: ["100"] },
    ...{ static: ["dhcp"], auto: ["disabled"], accept: ["drop"], "balance-rr": ["active-backup"] },
    ...{ "255.255.255.0": ["255.255.0.0"], "255.255.0.0": ["255.0.0.0"], "255.0.0.0": ["255.255.0.0"] },
  }),
);

function variantsOf(value: string): readonly string[] {
  // The address of a network may be masked, so that its last digit does not count.
  const far = value.replace(/^\d+(?=(?:\.\d+){3})/, (first) => String(Number(first) ^ 1));
  const less = /^[1-9]\d*$/.test(value) ? String(Number(value) - 1) : value;
  return (
    OTHER_WORDS.get(value.toLowerCase()) ??
    [...new Set([alter(value), far, less])].filter((each) => each !== value)
  );
}

/** The text with another last digit, or else with one more letter. */
function alter(text: string): string {
  return /\d/.test(text) ? text.replace(/\d(?=\D*$)/, (digit) => String(Number(digit) ^ 1)) : `${text}x`;
}

/** A line has fewer words; a list of ports or addresses may have more, which are all alike. */
const MAX_WORDS = 40;

/**
 * One variant of the value for each new word, with that word altered: a reader may take a route from a command and ignore its `initcwnd
 * 10`. A route's protocol is only a label.
 */
function newWordsOf({ key, value, others }: LineTrial): readonly string[] {
  const words = [...value.matchAll(/[^\s,;]+/g)];
  if (words.length < 2 || key.endsWith(WHOLE_LINE)) return [];
  const known = new Set(others.length === 1 ? others[0]?.split(/[\s,;]+/) : []);
  return words
    .filter(
      ([word], place) => !known.has(word) && /^[\w.:/=-]+$/.test(word) && words[place - 1]?.[0] !== "proto",
    )
    .slice(0, MAX_WORDS)
    .map(({ 0: word, index }) => value.slice(0, index) + alter(word) + value.slice(index + word.length));
}

/** What a reading gives to the model. */
interface ModelledFacts {
  /** All that plans carry out, prove or check. */
  readonly facts: object;
  /** The platform would refuse this reading, or a part of it. */
  readonly errors: number;
  /** The code of each issue. */
  readonly codes: readonly string[];
}

/** Omits anything that is read but neither proved nor applied. */
function modelledFacts(configuration: HostConfiguration, { hasIpv6 }: LineTrial): ModelledFacts {
  const { steps, dynamicLinks, issues, k3s: _k3s, loadedFiles: _files, ...rest } = configuration;
  const held = {
    ...rest,
    // No step switches ARP on or off.
    noArpLinks: undefined,
    steps: steps.filter((step) => isHeld(step, hasIpv6)).map((step) => ({ ...step, unit: "" })),
    // No plan starts or stops what sends or takes router advertisements, or knows the MTU of a lease.
    dynamicLinks: dynamicLinks.filter(isOfIpv4).map(({ ignoresMtu: _, ...client }) => client),
    ipv6Daemons: undefined,
    identities: undefined,
    // No proof covers name resolution, or a sysctl that is not also a step.
    dns: undefined,
    answers: undefined,
    dnsmasq: undefined,
    statedSysctls: undefined,
  };
  return {
    facts: held,
    errors: issues.filter(({ severity }) => severity === "error").length,
    codes: issues.map(({ code }) => code),
  };
}

/** Only NetworkManager's implicit IPv6 sysctls are the whole effect of their line. */
function isHeld({ operation, habitOf = "NetworkManager" }: BootStep, hasIpv6: boolean): boolean {
  if (operation.kind !== "ipv6") return operation.kind !== "sysctl" || isFollowedSysctl(IPV4, operation.key);
  const bare = operation.operation;
  return (
    hasIpv6 && (bare.kind !== "sysctl" || (habitOf === "NetworkManager" && isFollowedSysctl(IPV6, bare.key)))
  );
}
