import { type Case, type Link, managedHosts } from "./case.js";
import { describeFlow, subjectOf } from "./flows.js";
import { compareStates, type Difference, type HostState } from "./host-state.js";
import type { Played } from "./kernel.js";
import type { Plan } from "./plan-file.js";
import { type Action, EXPECTED, type Script } from "./script.js";

/** A promise of a plan that the kernel did not keep. Those of one `kind` are counted together. */
export interface Violation {
  readonly kind: string;
  readonly message: string;
  /** The site may not be as it was, so the next change needs a cold start. */
  readonly spoilsSite: boolean;
}

/** The states of all hosts after cold starts, and the files of the target. */
interface Ends {
  readonly before: Readonly<Record<string, HostState>>;
  readonly after: Readonly<Record<string, HostState>>;
  readonly target: Readonly<Record<string, string>>;
}

/** The first violation of each kind, in the order of time. */
export function findViolations(script: Script, { outcomes }: Played, ends: Ends): readonly Violation[] {
  const all = outcomes.flatMap((outcome, place) => {
    const action = script.actions[place];
    if (action === undefined) return [];
    const isRollback = place >= script.rollbackAt;
    return [
      ...ofCommand(action, outcome),
      ...ofFlows(action, outcome, script),
      ...ofStates(outcome, isRollback, ends),
    ].map(({ kind, message }) => ({
      kind: isRollback ? `rollback: ${kind}` : kind,
      message: `${action.when}: ${message}`,
      spoilsSite: Boolean(outcome.refusal) || place >= script.actions.length - 2,
    }));
  });
  const spoilsSite = all.some((each) => each.spoilsSite);
  return all
    .filter((each) => all.find(({ kind }) => kind === each.kind) === each)
    .map((each) => ({ ...each, spoilsSite }));
}

/** What the change did not ask for: a cutover although there is a safe order, or edited files that start as something else. */
export function findUnasked(change: Case, { gaps }: Plan, after: Ends["after"]): readonly Violation[] {
  const needless = gaps
    .filter(({ cause }) => cause === "cutover" && change.safety === "safe")
    .map(({ hosts }) => ({ kind: "needless gap", message: `a cutover of ${hosts.join(", ")}` }));
  const edits = (change.entries === undefined ? [] : managedHosts(change.after)).flatMap(({ name, links }) =>
    links
      .filter((link) => !isBuilt(link, after[name]?.links ?? []))
      .map((link) => ({ kind: "wrong edit", message: `${name} starts without ${JSON.stringify(link)}` })),
  );
  return [...needless, ...edits].map((each) => ({ ...each, spoilsSite: false }));
}

/** A VLAN may have any name. */
function isBuilt({ name, vlan, lower, addresses, mtu, options }: Link, links: HostState["links"]): boolean {
  const found = links.find((link) =>
    vlan === undefined
      ? link.ifname === name
      : link["link"] === lower[0] && link.linkinfo?.info_data?.["id"] === vlan,
  );
  if (found === undefined) return false;
  const held = found.addr_info.flatMap(({ local, prefixlen, scope }) =>
    scope === "global" ? `${local}/${prefixlen}` : [],
  );
  const ports = links.flatMap((link) => (link["master"] === name ? link.ifname : []));
  return (
    held.sort().join() === addresses.toSorted().join() &&
    (mtu === undefined || found["mtu"] === mtu) &&
    (vlan !== undefined || lower.every((port) => ports.includes(port))) &&
    Boolean(found.linkinfo?.info_data?.["vlan_filtering"]) === (options?.["vlan-aware"] === "yes")
  );
}

type Outcome = Played["outcomes"][number];
type Found = readonly Pick<Violation, "kind" | "message">[];

function ofCommand(action: Action, { refusal }: Outcome): Found {
  if (!refusal || !("text" in action)) return [];
  const verb = action.kind === "restart" ? "restart" : action.text.split(" ").slice(0, 3).join(" ");
  return [
    { kind: `command fails: ${verb}`, message: `\`${action.text}\` fails on ${action.host}: ${refusal}` },
  ];
}

function ofFlows(action: Action, { lost, answering }: Outcome, { flows }: Script): Found {
  const named = (places: readonly number[]) => places.flatMap((place) => flows[place] ?? []);
  return [
    ...named(lost).map((flow) => ({
      kind:
        flow.to === EXPECTED
          ? "gate fails"
          : `lost${action.kind === "gate" ? " at a gate" : ""}: ${subjectOf(flow)}`,
      message: `no answer for ${describeFlow(flow)}`,
    })),
    ...named(answering).map((flow) => ({
      kind: "gate fails",
      message: `an answer for ${describeFlow(flow)}, which it expects to be lost`,
    })),
  ];
}

function ofStates({ states }: Outcome, isRollback: boolean, ends: Ends): Found {
  return Object.entries(states).flatMap(([host, state]) => {
    const wanted = (isRollback ? ends.before : ends.after)[host] ?? state;
    return compareStates(state, wanted)
      .filter((difference) => isRollback || !isNotOfFiles(difference, ends.target))
      .map(({ fact, found = "missing", wanted = "missing" }) => {
        const words = fact.split(" ");
        const attribute = [found, wanted].includes("there") ? "" : ` ${words.at(-1)}`;
        return {
          kind: `differs: ${words[0]}${attribute}`,
          message: `${host}: ${fact} is ${found}, and ${isRollback ? "was" : "after a cold start"} ${wanted}`,
        };
      });
  });
}

const ALL_TAGS = ',{"vlan":2,"vlanEnd":4094,"flags":[]}';

/**
 * A MAC address that no file states is chosen by the kernel or the tool. The port of a running guest keeps a larger MTU, and all tags
 * when its bridge starts to filter.
 */
function isNotOfFiles({ fact, found, wanted = "" }: Difference, target: Ends["target"]): boolean {
  if (/^link (tap|veth)\d+i0 mtu$/.test(fact)) return Number(found) > Number(wanted);
  if (/^link (tap|veth)\d+i0 vlans$/.test(fact)) return found?.replace(ALL_TAGS, "") === wanted;
  return /^link \S+ address$/.test(fact) && !Object.values(target).some((text) => text.includes(wanted));
}
