import type { RuleFile } from "#formats/netfilter/index.js";
import { bootOperation } from "#formats/reading/index.js";
import {
  type BootStep,
  bareOperation,
  type DynamicLink,
  type HostConfiguration,
  type HostFacts,
  type Issue,
  type LinkName,
  type Operation,
  type RuleCommand,
} from "#model/index.js";
import { type Family, formatPrefix, prefix } from "#model/ip/index.js";

/** ifupdown stops an interface at the first command that fails; ifupdown2 logs it and goes on. */
export type Flavour = "ifupdown" | "ifupdown2";

/** A configuration under construction; owned by one call of a reader. */
export interface IfupdownDraft {
  readonly flavour: Flavour;
  readonly host: HostFacts | undefined;
  readonly steps: BootStep[];
  readonly dynamicLinks: DynamicLink[];
  readonly issues: Issue[];
  readonly rules: RuleCommand[];
  /** Maps a host path to a file in the config directory. */
  readonly open: (path: string) => RuleFile | null;
  /** The host paths of the files that may give names to routing tables. */
  readonly tableFiles: readonly string[];
  /** The lowest priority of a rule so far; the kernel gives the next one a lower one. */
  readonly rulePriority: Record<Family["name"], number>;
  /** The networks that a step has given a route to. */
  readonly destinations: Set<string>;
  /** Bridges whose forwarding behaviour is unknown. */
  readonly unknownBridges: Set<string>;
  readonly noArpLinks: Set<LinkName>;
  /** How many steps were replayed to find the state that a command runs in. */
  stepsBooted: number;
}

/** An empty draft that starts with the issues of a parser. */
export function newDraft(
  flavour: Flavour,
  issues: readonly Issue[],
  { open = () => null, host, tableFiles = [] }: Partial<Pick<IfupdownDraft, "open" | "host" | "tableFiles">>,
): IfupdownDraft {
  return {
    flavour,
    host,
    open,
    tableFiles,
    rules: [],
    steps: [],
    dynamicLinks: [],
    issues: [...issues],
    rulePriority: { IPv4: 32_766, IPv6: 32_766 },
    destinations: new Set(),
    unknownBridges: new Set(),
    noArpLinks: new Set(),
    stepsBooted: 0,
  };
}

/** Where a step comes from, and whether its unit goes on when the kernel refuses it. */
export interface StepPlace extends Pick<BootStep, "unit" | "source"> {
  readonly isTolerated?: boolean;
}

/** Adds a step whose refusal ends the unit under ifupdown, unless it is tolerated. */
export function addStep(draft: IfupdownDraft, given: Operation, place: StepPlace): void {
  const [whole, operation] = [bootOperation(given), bareOperation(given)];
  const family = whole.kind === "ipv6" ? "IPv6" : "IPv4";
  const goesOn = draft.flavour === "ifupdown2" || place.isTolerated === true;
  const { unit, source } = place;
  if (operation.kind === "rule-add" && operation.rule.priority > 0)
    draft.rulePriority[family] = Math.min(draft.rulePriority[family], operation.rule.priority);
  if (operation.kind === "address-add") {
    const { ip, peer, length } = operation.address;
    draft.destinations.add(formatPrefix(prefix(peer ?? ip, length)));
  } else if ("route" in operation) draft.destinations.add(formatPrefix(operation.route.destination));
  draft.steps.push({ operation: whole, source, unit, onRefusal: goesOn ? "continue" : "stop-unit" });
}

/** The links that have got an IPv4 address so far, or ask for one. */
export function addressedLinks({ steps, dynamicLinks }: IfupdownDraft): ReadonlySet<string> {
  const stated = steps.flatMap(({ operation }) =>
    operation.kind === "address-add" ? operation.address.link : [],
  );
  return new Set([...stated, ...dynamicLinks.map(({ link }) => link)]);
}

/** The finished configuration; interfaces(5) has no k3s settings or DHCP ranges. */
export function finishDraft(draft: IfupdownDraft): HostConfiguration {
  const { steps, dynamicLinks, issues, rules, noArpLinks } = draft;
  return {
    steps,
    dynamicLinks,
    issues,
    dhcpRanges: [],
    k3s: null,
    ...(rules.length === 0 ? {} : { rules }),
    ...(noArpLinks.size === 0 ? {} : { noArpLinks: [...noArpLinks] }),
  };
}
