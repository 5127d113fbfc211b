import { grouped, type HostId, hostId, mapHosts, type Snapshot, viewOf } from "#model/index.js";
import { familyOf, formatIp, parseIp } from "#model/ip/index.js";
import { type FollowedConnection, followConnections } from "#plan/differential/index.js";
import type { ClientInUse, PlanFile } from "#plan/file/index.js";
import { invariantOfName, withoutAccepted } from "#plan/planner/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import { type FlowUse, nameOfFlow, nameOfLogin, type Use } from "#plan/uses/index.js";
import { reopenChange } from "./check-connections.js";

/** The real state around a guarded step, and what the operator allows it to close. */
export interface ClientScene {
  readonly plan: PlanFile;
  readonly before: Snapshot;
  /** Only the hosts in `changed` count: what happens to others meanwhile is not the step's doing. */
  readonly after: Snapshot;
  readonly changed: readonly HostId[];
  /** The changed hosts could not be read, so `after` shows nothing. */
  readonly isUnread?: true;
  readonly accepted: readonly string[];
}

/** A client that cannot connect after a step, or of which the model cannot tell. */
export interface HarmedClient extends ClientInUse {
  readonly isClosed: boolean;
  /** The end of a sentence. */
  readonly why: string;
  /** For `--accept`. */
  readonly name: string;
}

/** The connections among these uses that others have opened to a host. */
export function listClients(uses: readonly Use[]): readonly ClientInUse[] {
  return uses.flatMap((use) => {
    if (use.kind !== "flow" || use.evidence.kind !== "connection" || use.evidence.direction !== "in")
      return [];
    const { host, from, to, port, wayIn } = use;
    if (host === null || port === undefined || from.kind !== "address" || to.kind !== "address") return [];
    return { host, client: formatIp(from.ip), server: formatIp(to.ip), port, ...(wayIn && { wayIn }) };
  });
}

/** Simulates a new connection of each client before and after a step. Returns those that are neither kept nor allowed to be lost. */
export function checkClients(scene: ClientScene, clients: readonly ClientInUse[]): readonly HarmedClient[] {
  const { before, changed, accepted } = scene;
  const after = {
    ...mapHosts(before, (host) => (changed.includes(host.id) && scene.after.hosts.get(host.id)) || host),
    segments: scene.after.segments,
  };
  const uses = new Map(clients.flatMap((client) => asUse(client).map((use) => [use, client] as const)));
  const found = new Map(follow({ ...scene, after }, [...uses.keys()]));
  // A device whose routes are not known must not hide what the changed host itself does to a client.
  const open = [...uses.keys()].filter(
    (use) =>
      changed.some((id) => id === use.host) && (found.get(use)?.result ?? "unexplained") === "unexplained",
  );
  for (const own of grouped(open, ({ host }) => host)) {
    const { host } = own[0];
    const alone = { ...scene, before: isolate(before, host), after: isolate(after, host) };
    for (const [use, followed] of follow(alone, own)) found.set(use, followed);
  }
  const findStated = readInvariants(withoutAccepted(reopen(scene).intent.invariants), before);
  return [...uses].flatMap(([use, client]) => {
    if (!found.has(use) && mayStop(findStated(hostId(client.host), client.client))) return [];
    const harmed = judge({ ...scene, after }, client, found.get(use));
    return harmed === null || accepted.includes(harmed.name) ? [] : harmed;
  });
}

function asUse({ host, client, server, port, wayIn }: ClientInUse): readonly FlowUse[] {
  const [from, to] = [parseIp(client), parseIp(server)];
  if (from === null || to === null) return [];
  const ends = { from: { kind: "address", ip: from }, to: { kind: "address", ip: to } } as const;
  const evidence = { kind: "connection", direction: "in", count: 1 } as const;
  return [{ kind: "flow", host: hostId(host), ...ends, port, evidence, ...(wayIn && { wayIn }) }];
}

function follow(scene: ClientScene, uses: readonly FlowUse[]): ReadonlyMap<FlowUse, FollowedConnection> {
  if (uses.length === 0) return new Map();
  const { after, accepted } = scene;
  const { intent, before: start } = reopen(scene);
  const invariants = [...accepted.flatMap((name) => invariantOfName(name) ?? []), ...intent.invariants];
  const ends = { before: start, after: { ...start, snapshot: after } };
  return followConnections(ends, { ...intent, invariants }, uses);
}

function reopen({ plan, before }: ClientScene): ReturnType<typeof reopenChange> {
  return reopenChange({ plan, ends: { before, after: before } });
}

/** One host, to which everything else is outside the fleet. */
function isolate({ hosts, segments }: Snapshot, id: HostId | null): Snapshot {
  return {
    hosts: new Map([...hosts].filter(([each]) => each === id)),
    segments: segments
      .map((segment) => ({ ...segment, ports: segment.ports.filter(({ host }) => host === id) }))
      .filter(({ ports }) => ports.length > 0),
  };
}

function judge(
  { after, changed, isUnread }: ClientScene,
  client: ClientInUse,
  followed: FollowedConnection | undefined,
): HarmedClient | null {
  const [id, ip] = [hostId(client.host), parseIp(client.client)];
  const host = after.hosts.get(id);
  if (ip === null || host === undefined || followed?.allowedBy) return null;
  const name = followed?.name ?? (client.wayIn ? nameOfLogin : nameOfFlow)(id, ip);
  const harmed = (isClosed: boolean, why: string): HarmedClient => ({ ...client, isClosed, why, name });
  if (followed?.result === "closed") return harmed(true, followed.why);
  if (followed?.result === "unknown") return harmed(false, followed.why);
  if (!changed.includes(id)) return null;
  // Rules that were not read look the same on both sides, whatever the step has done to them.
  const { filter } = viewOf(host, familyOf(ip));
  if (isUnread || filter !== undefined)
    return harmed(false, `the firewall of \`${id}\` could not be read in full`);
  return followed?.result === "unexplained"
    ? harmed(false, `the model does not let it pass before the change either (${followed.why})`)
    : null;
}
