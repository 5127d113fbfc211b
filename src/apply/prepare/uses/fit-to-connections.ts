import { distinctBy, grouped, type HostId, holdsIp, hostId, type Snapshot } from "#model/index.js";
import { findUnlistedConnections, NOT_READ } from "#model/inputs/index.js";
import { formatIp, parseIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type ClientInUse, guardedStepsOf, MAX_PEERS_IN_USE, type PeerInUse } from "#plan/file/index.js";
import { invariantOfName } from "#plan/planner/index.js";
import { findNeededInputs } from "#plan/review/index.js";
import { checkConnections, choosePeersInUse, type ReplayedPlan, reopenChange } from "#plan/safety/index.js";
import { type FlowUse, isNameOfLogin, nameOfFlow, type Use } from "#plan/uses/index.js";
import { listLiveClients } from "../guarded/list-live-clients.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed, fine, warning } from "../preflight/checks/finding.js";
import type { ReadyPlan, RunPeer } from "../program/ready-plan.js";
import { findBlindLogins } from "./find-blind-logins.js";
import { listLiveUses } from "./list-live-uses.js";
import type { LiveTraffic } from "./read-connections.js";

/** The hosts as pre-flight has read them, and the names that the operator accepts. */
interface LiveReading {
  readonly live: Snapshot;
  readonly traffic: LiveTraffic;
  readonly accepted: readonly string[];
  /** The host that this program runs on, if any. */
  readonly thisMachine?: HostId | null | undefined;
}

/** A plan whose gates watch the peers in use now, with the findings for the pre-flight check. */
interface FittedPlan {
  readonly ready: ReadyPlan;
  readonly findings: readonly PreflightFinding[];
}

const CUT_HINTS = {
  plan: "If it is still needed, run `pointsman collect`, then `pointsman plan`, which keeps it or says how to.",
  rollback: "",
} as const;

/** Compares a plan with the connections that the hosts have now. Some may have been opened while it waited for approval. */
export function fitToConnections(ready: ReadyPlan, reading: LiveReading): FittedPlan {
  const { live, traffic, accepted, thisMachine } = reading;
  const uses = listLiveUses(ready, live, traffic);
  const clients = ready.plan.guarded === undefined ? [] : listLiveClients(ready.plan, live, traffic);
  const judged = [...findCutConnections(ready, uses, "plan"), ...findBlindLogins(ready, live, clients)];
  const peers = joinPeers(ready, uses);
  const untested = [...new Set(accepted)].filter(
    (name) =>
      (peers.some((peer) => nameOf(peer) === name) || namesClient(ready, clients, name)) &&
      !judged.some(({ waiver }) => waiver === name),
  );
  const findings = [
    ...judged,
    ...findHangingSessions(ready, uses, thisMachine),
    ...untested.map((name) => ({
      ...warning(`The gates do not test the peer of \`--accept ${name}\`.`, ""),
      waiver: name,
    })),
    ...findUnlisted(ready, { live, traffic }, "plan"),
  ];
  return {
    ready: { ...ready, peers: peers.filter((peer) => !accepted.includes(nameOf(peer))) },
    findings:
      findings.length > 0 ? findings : [fine("The proved phases cut none of the hosts' connections.")],
  };
}

/** A failure for each connection that the steps would cut, and a warning for each that the model cannot follow. */
export function findCutConnections(
  replayed: ReplayedPlan,
  uses: readonly Use[],
  subject: keyof typeof CUT_HINTS,
): readonly PreflightFinding[] {
  const { cut, doubts } = checkConnections(replayed, uses);
  const failures = cut.map(({ waiver = null, why = "" }) =>
    failed(`The ${subject} would cut a connection. ${why}.`, CUT_HINTS[subject], waiver),
  );
  return [...failures, ...doubts.map((doubt) => warning(doubt, ""))];
}

/**
 * A failure for each host whose connections are not all known, if the proved phases can affect them.
 *
 * @accept `not-read:connections:HOST`: The host's connections cannot all be read, and the run may cut some.
 */
export function findUnlisted(
  ready: Pick<ReplayedPlan, "plan" | "ends">,
  { live, traffic }: Omit<LiveReading, "accepted">,
  what: keyof typeof CUT_HINTS,
): readonly PreflightFinding[] {
  const issues = [...live.hosts.keys()].flatMap((id) => findUnlistedConnections(id, traffic.get(id)) ?? []);
  return findNeededInputs(reopenChange(ready), issues).map(({ subject, issue }) =>
    failed(`${issue.message} The ${what} may cut some of them.`, issue.hint, `${NOT_READ}:${subject}`),
  );
}

/** Under sudo, the operator's session is one of those that this machine has. */
function findHangingSessions(
  { ends }: ReadyPlan,
  uses: readonly FlowUse[],
  thisMachine: LiveReading["thisMachine"],
): readonly PreflightFinding[] {
  const removed = uses.flatMap(({ host, to, wayIn }) => {
    const isOwn = wayIn === "session" || (wayIn === "recorded" && host === thisMachine);
    const later = isOwn && host !== null ? ends.after.hosts.get(host) : undefined;
    return later && to.kind === "address" && !holdsIp(later, to.ip) ? formatIp(to.ip) : [];
  });
  if (removed.length === 0) return [];
  return [
    warning(
      `SSH sessions to this machine at ${fewQuoted([...new Set(removed)])} will hang when the run removes that address.`,
      "Run `apply` in `tmux`, and log in again at the new address. If its terminal closes, the run stops after a phase, and `pointsman resume` continues it.",
    ),
  ];
}

function nameOf({ host, address }: Omit<PeerInUse, "port">): string {
  const ip = parseIp(address);
  return ip === null ? address : nameOfFlow(hostId(host), ip);
}

/** Whether a guarded gate may come to print this name. Someone may log in before it. */
function namesClient({ plan }: ReadyPlan, clients: readonly ClientInUse[], name: string): boolean {
  if (isNameOfLogin(name)) return plan.guarded !== undefined;
  const peer = invariantOfName(name)?.to;
  return (
    peer?.kind === "prefix" &&
    clients.some(({ client, server }) => [client, server].includes(formatIp(peer.prefix.address)))
  );
}

/** The plan's peers come first, because it has promised to test them. */
function joinPeers(ready: ReadyPlan, uses: readonly Use[]): readonly RunPeer[] {
  const { plan, ends } = ready;
  const current = choosePeersInUse({
    ...ends,
    uses,
    fleet: reopenChange(ready).intent,
    stopsNodes: (plan.strategy ?? "live") !== "live",
    guarded: guardedStepsOf(plan),
    gaps: plan.gaps ?? [],
    down: plan.down ?? [],
    quorums: plan.quorums,
    start: {},
  });
  const all = distinctBy<RunPeer>(
    [...(plan.peersInUse ?? []), ...current.map((peer) => ({ ...peer, isNew: true }) as const)],
    ({ host, address, port }) => `${host} ${address} ${port}`,
  );
  return grouped(all, ({ host }) => host).flatMap((own) => own.slice(0, MAX_PEERS_IN_USE));
}
