import { distinctBy, fixedAddresses, type HostId, leasesOf, type Snapshot, viewOf } from "#model/index.js";
import { contains, covers, familyOf, formatIp, formatPrefix, type Ip, samePrefix } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type Caveat, describePlace, type LostUse } from "#plan/file/index.js";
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

/** One caveat for each address, network, VLAN and name in use that the change harms. Flows are judged with all other packets. */
export function describeHarmedUses(change: JudgedChange, uses: readonly Use[]): readonly Caveat[] {
  const judge = buildJudge(change);
  const harmed = uses.flatMap((use) => {
    const harm = judge(use);
    return harm === null || use.kind === "flow" ? [] : { harm, use };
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
        notCovered: `\`${harm.what}\``,
        uses: [{ ...harm, ...place }],
      };
    },
  );
}

function buildJudge(change: JudgedChange): (use: Use) => Harmed | null {
  const [address, vlan] = [judgeAddresses(change), judgeVlans(change)];
  return (use) => {
    switch (use.kind) {
      case "flow":
        return null;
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

function judgeNetwork(change: JudgedChange, use: Extract<Use, { kind: "network" }>): Harmed | null {
  const { host, network, evidence } = use;
  const what = formatPrefix(network);
  const cause = findCover(change, use) ?? findCut(change, use);
  if (cause === null) return null;
  const why = `The containers or guests of \`${host}\` in \`${what}\` ${cause}.`;
  const test = evidence.kind === "bridge" && { test: { host, link: evidence.link } };
  return { name: `${host}-${what}`, effect: "cuts-off", what, why, ...test };
}

/** Config files do not show the bridge that a container runtime makes, so no simulated packet meets it. */
function findCover(
  { before, after, intent }: JudgedChange,
  { host, network, evidence }: Extract<Use, { kind: "network" }>,
): string | null {
  const [old, next] = [before, after].map(({ snapshot }) => {
    const state = snapshot.hosts.get(host);
    return state
      ? viewOf(state, familyOf(network.address)).routes.filter(
          ({ type }) => type !== "local" && type !== "broadcast",
        )
      : [];
  });
  const cover = next?.find(
    ({ destination }) =>
      covers(network, destination) && !old?.some((route) => samePrefix(route.destination, destination)),
  );
  if (evidence.kind !== "file" || cover === undefined || isFreed(intent, host, cover.destination.address))
    return null;
  return `lose the addresses that the new route to \`${formatPrefix(cover.destination)}\` covers`;
}

/** Whatever their host loses itself is lost to them too, and is no harm to their network as such. */
function findCut(
  { losses }: JudgedChange,
  { host, network }: Extract<Use, { kind: "network" }>,
): string | null {
  const lost = losses.filter(
    ({ harm, hosts, ports, allowedBy, use }) =>
      HARMS[harm.kind].effect === "lost" &&
      ports === null &&
      allowedBy === null &&
      use === undefined &&
      hosts.includes(host),
  );
  const ofHost = lost.filter(({ from }) => from === null).map(({ to }) => to);
  if (ofHost.some(({ sample }) => contains(network, sample))) return "are no longer reached by it";
  const isCut = lost.some(
    ({ from, to }) =>
      from !== null && contains(network, from.sample) && !ofHost.some(({ sample }) => sample === to.sample),
  );
  return isCut ? "no longer reach what their host does" : null;
}

function judgeVlans(change: JudgedChange): Judge<"vlan"> {
  const losesVlan = buildLosesVlan(change, change.intent.invariants);
  return (use) => {
    if (!losesVlan(use)) return null;
    const { host, bridge, vlan } = use;
    const what = vlan === null ? bridge : `${bridge}.${vlan}`;
    const why = `A guest on \`${host}:${bridge}\` no longer reaches ${vlan === null ? "the network" : `VLAN ${vlan}`}.`;
    return { name: `${host}-${what}`, effect: "cuts-off", what, why };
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
