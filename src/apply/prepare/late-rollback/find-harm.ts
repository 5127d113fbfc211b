import type { Finding } from "#checks/index.js";
import {
  changeViews,
  type Host,
  type HostId,
  type Invariant,
  isCniLink,
  type LinkName,
  linkOf,
  mapHosts,
  type OwnedPart,
  type Snapshot,
  tryOperation,
  withOwnedPart,
} from "#model/index.js";
import { findCutGuests } from "#plan/planner/index.js";
import { checkChange, evaluateNetwork } from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";
import { listFacts, withoutFacts } from "./host-facts.js";
import type { RollbackStates } from "./predict-rollback.js";

/** Describes the losses of guests that have started since the run. A guest whose bridge goes is named as its port. */
export function findHarmedGuests(
  states: RollbackStates,
  invariants: readonly Invariant[],
): readonly string[] {
  const changes = states.hosts
    .filter(({ isExact }) => isExact)
    .map(({ today, rolledBack }) => ({ host: today.id, operations: [], stages: [today, rolledBack] }));
  const masterIn = ({ hosts }: Snapshot, id: HostId, port: LinkName): string | null => {
    const host = hosts.get(id);
    return (host && linkOf(host, port)?.master) ?? null;
  };
  return findCutGuests({ before: states.today, changes }, invariants).flatMap(({ from, guest, to, why }) => {
    const master = guest && masterIn(states.rolledBack, from, guest);
    if (!guest || !master || masterIn(states.afterRun, from, guest) === master) return [];
    return `On \`${from}\`, the guest at \`${guest}\` would lose ${to}: ${why}.`;
  });
}

/** The errors of `check` that the rollback would bring, and that the network did not have before the run. */
export function findNewErrors(states: RollbackStates): readonly Finding[] {
  if (!states.hosts.every(({ isExact }) => isExact) || !hasChanged(states)) return [];
  const { beforeRun, today, rolledBack } = comparable(states);
  const { newErrors } = checkChange(networkOf(today), networkOf(rolledBack));
  if (newErrors.length === 0) return [];
  const known = [beforeRun, today].flatMap((state) => evaluateNetwork(networkOf(state)));
  return newErrors.filter(({ rule, host }) => !known.some((old) => old.rule === rule && old.host === host));
}

function hasChanged({ afterRun, today }: RollbackStates): boolean {
  return [...today.hosts.values()].some((host) => {
    const after = afterRun.hosts.get(host.id) ?? host;
    const now = listFacts(host);
    const then = listFacts(after);
    const isResized = host.links.some(({ name, mtu }) => mtu !== linkOf(after, name)?.mtu);
    return isResized || now.length !== then.length || withoutFacts(now, then).length > 0;
  });
}

const NOTHING: OwnedPart = { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [] };

/** The states without what the prediction leaves out of date: learnt neighbours, and the pod network if it follows the nodes. */
export function comparable(
  states: RollbackStates,
): Pick<RollbackStates, "beforeRun" | "today" | "rolledBack"> {
  const hasPods = states.hosts.every(({ podNetwork }) => podNetwork === "stays");
  const strip = (host: Host): Host => changeViews(hasPods ? host : withoutPodNetwork(host), withoutLearnt);
  const stripAll = (snapshot: Snapshot): Snapshot => mapHosts(snapshot, strip);
  return {
    beforeRun: stripAll(states.beforeRun),
    today: stripAll(states.today),
    rolledBack: stripAll(states.rolledBack),
  };
}

function withoutPodNetwork(host: Host): Host {
  const own = changeViews(host, (view) => withOwnedPart(view, NOTHING));
  return own.links
    .filter(({ name }) => isCniLink(name))
    .reduce((left, { name }) => tryOperation(left, { kind: "link-delete", link: name }), own);
}

function withoutLearnt(view: Host): Host {
  return {
    ...view,
    neighbours: view.neighbours.filter(({ state, isProxy }) => isProxy || state === "permanent"),
  };
}

function networkOf(snapshot: Snapshot): Network {
  const unread = {
    fleet: null,
    configurations: new Map(),
    tree: null,
    issues: [],
    damage: [],
    assumptions: [],
  };
  return { ...unread, snapshot, placeOf: (source) => source };
}
