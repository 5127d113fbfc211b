import { distinctBy, fixedAddresses, type HostId, leasesOf, type Snapshot, viewOf } from "#model/index.js";
import {
  contains,
  covers,
  familyOf,
  formatIp,
  formatPrefix,
  type Ip,
  type Prefix,
  samePrefix,
} from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type Caveat, describePlace, type LostUse, nameLostUse } from "#plan/file/index.js";
import { findInvariant, type NetworkEnds, type PlanIntent } from "#plan/planner/index.js";
import type { Use } from "#plan/uses/index.js";
import { nodeAddressesIn } from "#simulate/boot/index.js";
import { buildLosesVlan } from "./compare-frames.js";
import type { PacketLoss } from "./packet-class.js";
import { HARMS, storeEvidence } from "./word-harms.js";

/** A change, with what it does to packets. */
interface JudgedChange extends NetworkEnds {
  readonly intent: PlanIntent;
  readonly losses: readonly PacketLoss[];
}

/** What a change does to a use that it does not keep. `why` is a sentence. */
interface Harmed extends Pick<LostUse, "name" | "effect" | "what" | "test"> {
  readonly why: string;
}

type Judge<Kind extends Use["kind"]> = (use: Extract<Use, { kind: Kind }>) => Harmed | null;

/**
 * One caveat for each address, network, VLAN and name in use that the change harms, and for each client that a list no longer admits.
 * What becomes of the packets of flows is described with all other packets.
 */
export function describeHarmedUses(change: JudgedChange, uses: readonly Use[]): readonly Caveat[] {
  const judge = buildJudge(change, uses);
  const harmed = uses.flatMap((use) => {
    const harm = judge(use);
    const { host, evidence } = use;
    return harm && (evidence.kind === "file" || evidence.kind === "bridge")
      ? { harm, use: { host, evidence } }
      : [];
  });
  return distinctBy(harmed, ({ harm }) => harm.name).map(
    ({ harm: { why, ...harm }, use: { host, evidence } }) => {
      const place =
        evidence.kind === "file"
          ? storeEvidence(evidence)
          : { place: evidence.link, hosts: host === null ? [] : [host] };
      const source = evidence.kind === "file" ? ` It is named in ${describePlace(place, fewQuoted)}.` : "";
      return {
        kind: "loss",
        message: why + source,
        notCovered: nameLostUse(harm),
        uses: [{ ...harm, ...place }],
      };
    },
  );
}

function buildJudge(change: JudgedChange, uses: readonly Use[]): (use: Use) => Harmed | null {
  const [client, address, vlan] = [judgeClients(change, uses), judgeAddresses(change), judgeVlans(change)];
  return (use) => {
    switch (use.kind) {
      case "flow":
        return client(use);
      case "address":
        return address(use);
      case "network":
        return judgeNetwork(change, use);
      case "vlan":
        return vlan(use);
      case "name":
        return judgeName(change, use);
    }
  };
}

/** An export or allow-list admits a host by an address from which that host no longer sends. */
function judgeClients({ losses }: JudgedChange, uses: readonly Use[]): Judge<"flow"> {
  const sources = losses.flatMap(({ harm, host, owner, allowedBy }) =>
    "was" in harm && allowedBy === null ? { ...harm, host, owner } : [],
  );
  const admits = (use: Use, ip: Ip): boolean =>
    use.kind === "flow" && use.from.kind === "address" && use.from.ip === ip && use.evidence.kind === "file";
  return (use) => {
    const moved = sources.find(({ was, owner }) => owner === use.host && admits(use, was));
    if (moved === undefined || uses.some((other) => other.host === use.host && admits(other, moved.is)))
      return null;
    const what = formatIp(moved.was);
    const why = `\`${use.host}\` admits \`${what}\`, but \`${moved.host}\` will connect from \`${formatIp(moved.is)}\`. Add that address first.`;
    return { name: what, effect: "cuts-off", what, why };
  };
}

/** A host whose lease is not known may have the address already. A host that moves is meant to get a reservation beforehand. */
function judgeAddresses({ before, after, intent }: JudgedChange): Judge<"address"> {
  const [had, has] = [indexOwners(before.snapshot), indexOwners(after.snapshot)];
  const moving = new Set([...had].flatMap(([ip, host]) => (has.has(ip) ? [] : host)));
  return ({ host, ip, evidence }) => {
    const taker = had.has(ip) ? undefined : has.get(ip);
    const old = taker && before.snapshot.hosts.get(taker);
    if (!old || leasesOf(viewOf(old, familyOf(ip))).length > 0 || isFreed(intent, old.id, ip)) return null;
    if (evidence.purpose === "dhcp" ? moving.has(old.id) : evidence.purpose === "other" && host === old.id)
      return null;
    const what = formatIp(ip);
    const why = `\`${old.id}\` takes \`${what}\`, which another machine may have. Both would then answer for it.`;
    return { name: what, effect: "takes-over", what, why, test: { host: host ?? old.id, address: what } };
  };
}

function indexOwners({ hosts }: Snapshot): ReadonlyMap<Ip, HostId> {
  return new Map([...hosts.values()].flatMap((host) => fixedAddresses(host).map(({ ip }) => [ip, host.id])));
}

function isFreed({ invariants }: PlanIntent, from: HostId, to: Ip): boolean {
  const stated = findInvariant(invariants, { from, to }, new Map());
  return stated !== null && stated.expect !== "delivered";
}

type NetworkUse = Extract<Use, { kind: "network" }>;

function judgeNetwork(change: JudgedChange, use: NetworkUse): Harmed | null {
  const { host, network, evidence } = use;
  const what = formatPrefix(network);
  const name = `${host}-${what}`;
  const cover = findCover(change, use);
  if (cover !== undefined) {
    const why = `The new route of \`${host}\` to \`${formatPrefix(cover)}\` covers addresses of its containers, guests or tunnel in \`${what}\`.`;
    return { name, effect: "cuts-off", what, why };
  }
  const effects = listOwnLosses(change, use).map(({ harm }) => HARMS[harm.kind].effect);
  if (effects.length === 0) return null;
  const subject = `The containers or guests of \`${host}\` in \`${what}\``;
  if (!effects.includes("lost"))
    return { name, effect: "may-cut-off", what, why: `${subject} may lose traffic that their host keeps.` };
  const test = evidence.kind === "bridge" && { test: { host, link: evidence.link } };
  return {
    name,
    effect: "cuts-off",
    what,
    why: `${subject} lose their host, or traffic that it keeps.`,
    ...test,
  };
}

/** Config files show neither the bridge that a container runtime makes nor the routes of a tunnel, so no simulated packet meets them. */
function findCover(
  { before, after, intent }: JudgedChange,
  { host, network, evidence }: NetworkUse,
): Prefix | undefined {
  if (evidence.kind !== "file") return undefined;
  const [old = [], next = []] = [before, after].map(({ snapshot }) => {
    const state = snapshot.hosts.get(host);
    return state && viewOf(state, familyOf(network.address)).routes;
  });
  return next
    .filter(
      ({ type, destination }) => type !== "local" && type !== "broadcast" && covers(network, destination),
    )
    .filter(({ link }) => !evidence.place.endsWith(`/wireguard/${link}.conf`))
    .map(({ destination }) => destination)
    .find(
      (to) =>
        !old.some(({ destination }) => samePrefix(destination, to)) && !isFreed(intent, host, to.address),
    );
}

/** Whatever their host loses itself is lost to them too, and is no harm to their network as such. */
function listOwnLosses({ losses }: JudgedChange, { host, network }: NetworkUse): readonly PacketLoss[] {
  const whole = losses.filter(
    ({ harm, hosts, ports, allowedBy, use }) =>
      harm.kind !== "unmodelled" &&
      HARMS[harm.kind].effect !== "interrupted" &&
      ports === null &&
      allowedBy === null &&
      use === undefined &&
      hosts.includes(host),
  );
  const ofHost = new Set(whole.flatMap(({ from, to }) => (from === null ? to.sample : [])));
  return whole.filter(({ from, to }) =>
    from === null ? contains(network, to.sample) : contains(network, from.sample) && !ofHost.has(to.sample),
  );
}

function judgeVlans(change: JudgedChange): Judge<"vlan"> {
  const losesVlan = buildLosesVlan(change, change.intent.invariants);
  return (use) => {
    if (!losesVlan(use)) return null;
    const { host, bridge, vlan } = use;
    const [name, what] = vlan === null ? [bridge, bridge] : [`${bridge}.${vlan}`, `VLAN ${vlan}`];
    const why = `A guest on \`${host}:${bridge}\` no longer reaches ${vlan === null ? "the network" : what}.`;
    return { name: `${host}-${name}`, effect: "cuts-off", what, why };
  };
}

function judgeName(
  { before, after }: JudgedChange,
  { host, name }: Extract<Use, { kind: "name" }>,
): Harmed | null {
  const kept = fixedAddresses(after.snapshot.hosts.get(host)).map(({ ip }) => ip);
  const [old] = nodeAddressesIn(before, host).filter((ip) => !kept.includes(ip));
  if (old === undefined) return null;
  const why = `Nodes join the cluster by the name \`${name}\`, and \`${host}\` gives up \`${formatIp(old)}\`. Point the DNS record at its new address while it has both.`;
  return { name, effect: "cuts-off", what: name, why };
}
