import { fixedAddresses, grouped, type HostId } from "#model/index.js";
import {
  contains,
  covers,
  formatIp,
  formatPrefix,
  hostPrefix,
  type Ip,
  type Prefix,
} from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type Caveat, describePlace, nameLostUse } from "#plan/file/index.js";
import { buildFateOfVip, type FlowUse, type NetworkUse, type Use } from "#plan/uses/index.js";
import { nodeAddressesIn } from "#simulate/boot/index.js";
import { isInClass } from "./class-extent.js";
import { buildFindNarrowed, buildLosesVlan } from "./compare-frames.js";
import { isCertainLoss } from "./describe-losses.js";
import { findEndedAddresses } from "./ended-addresses.js";
import { judgeForwards } from "./ended-forwards.js";
import { findCovers } from "./find-covers.js";
import { type Harmed, isFreed, type Judge, type JudgedChange } from "./judge.js";
import { judgeAddresses, judgeGrownRange, judgeLeasable, judgeRanges } from "./judge-addresses.js";
import { judgeAdvertisements } from "./judge-advertisements.js";
import { judgeAnswers } from "./judge-answers.js";
import { judgeExports } from "./judge-exports.js";
import { judgeInternet } from "./judge-internet.js";
import { judgeLeases, judgeOffers, judgeQueries } from "./judge-leases.js";
import { judgeLookup } from "./judge-lookups.js";
import { judgeResolvers } from "./judge-resolvers.js";
import { judgeBridgeSizes, judgeSizes } from "./judge-sizes.js";
import { judgeTunnels } from "./judge-tunnels.js";
import { isInternet } from "./negligible.js";
import type { AddressClass, PacketLoss } from "./packet-class.js";
import { HARMS, storeEvidence } from "./word-harms.js";

/**
 * One caveat for each address, listener, network, VLAN and name in use that the change harms, and for each client that a list no longer admits.
 * What becomes of the packets of flows is described with all other packets.
 */
export function describeHarmedUses(change: JudgedChange, uses: readonly Use[]): readonly Caveat[] {
  const judge = buildJudge(change, uses);
  const harmed = uses.flatMap((use) => [judge(use) ?? []].flat().map((harm) => ({ harm, use })));
  const isCertain = ({ harm }: (typeof harmed)[number]): number => Number(harm.effect !== "may-cut-off");
  const worstFirst = harmed.toSorted((a, b) => isCertain(b) - isCertain(a));
  return grouped(worstFirst, ({ harm }) => harm.name).map((same) => {
    const [
      {
        harm: { why, at, ...harm },
        use,
      },
    ] = same;
    const alike = same.flatMap((each) => (each.harm.effect === harm.effect ? each.use : []));
    const { rest, ...place } = at ? { ...at, rest: "" } : placeAll(use, alike);
    const source = use.evidence.kind === "file" ? ` It is named in ${describePlace(place, fewQuoted)}.` : "";
    return {
      kind: "loss",
      message: why + rest + source,
      notCovered: nameLostUse(harm),
      uses: [{ ...harm, ...place }],
    };
  });
}

/** The files of several hosts may name a flow that is lost under one name. `rest` is a sentence about the other hosts, or empty. */
function placeAll(
  use: Use,
  alike: readonly Use[],
): ReturnType<typeof storeEvidence> & { readonly rest: string } {
  const first = placeUse(use);
  const others = [use, ...alike].filter(({ kind, evidence }) => kind === "flow" && evidence.kind === "file");
  if (others[0] !== use) return { ...first, rest: "" };
  const here = others.map(placeUse).filter(({ place, line }) => place === first.place && line === first.line);
  const more = [...new Set(others.flatMap(({ host }) => (host === null || host === use.host ? [] : host)))];
  return {
    ...first,
    hosts: [...new Set(here.flatMap(({ hosts }) => hosts))],
    rest: more.length === 0 ? "" : ` The same goes for ${fewQuoted(more)}.`,
  };
}

/** A socket is named by its port, as the scan of a host does. */
function placeUse(use: Use): ReturnType<typeof storeEvidence> {
  const { host, evidence } = use;
  if (evidence.kind === "file") return storeEvidence(evidence);
  const hosts = host === null ? [] : [host];
  if (evidence.kind === "bridge") return { place: evidence.link, hosts };
  const port = "port" in use ? use.port : undefined;
  return { place: `${port?.protocol} port ${port?.number}`, hosts };
}

function buildJudge(
  change: JudgedChange,
  uses: readonly Use[],
): (use: Use) => Harmed | readonly Harmed[] | null {
  const [client, address, vlan] = [judgeClients(change, uses), judgeAddresses(change), judgeVlans(change)];
  const [ended, listener, leased] = [judgeEnded(change), judgeListeners(change), judgeRanges(change)];
  const [mtu, resolver, leasable] = [judgeMtus(change), judgeResolvers(change), judgeLeasable(change, uses)];
  const [tunnel, mount, answer] = [judgeTunnels(change), judgeExports(change), judgeAnswers(change, uses)];
  const [lease, query, size] = [judgeLeases(change), judgeQueries(change), judgeSizes(change)];
  const [forward, offer, internet] = [judgeForwards(change), judgeOffers(change), judgeInternet(change)];
  const [advertisement, bridge] = [judgeAdvertisements(change), judgeBridgeSizes(change)];
  return (use) => {
    switch (use.kind) {
      case "flow":
        return (
          client(use) ??
          tunnel(use) ??
          mount(use) ??
          query(use) ??
          size(use) ??
          (use.evidence.kind === "connection" ? ended(listEnds(use)) : null)
        );
      case "address":
        return address(use) ?? leased(use) ?? ended([use.ip]) ?? forward(use);
      case "listener": {
        // Its clients, if any are known, are uses of their own.
        const harm = ended([use.address ?? []].flat());
        return listener(use) ?? (harm && { ...harm, effect: "may-cut-off" }) ?? forward(use);
      }
      case "mutual":
        return null;
      case "range":
        return leasable(use);
      case "lease":
        return lease(use);
      case "offer":
        return [offer(use) ?? [], judgeGrownRange(change, use)].flat();
      case "advertisement":
        return advertisement(use);
      case "lookup":
        return judgeLookup(use);
      case "internet":
        return internet(use);
      case "network":
        return [judgeNetwork(change, use) ?? [], bridge(use) ?? []].flat();
      case "vlan":
        return vlan(use);
      case "mtu":
        return mtu(use);
      case "resolver":
        return resolver(use);
      case "answer":
        return answer(use);
      case "name":
        return judgeName(change, use);
    }
  };
}

function listEnds({ from, to }: FlowUse): readonly Ip[] {
  return [from, to].flatMap((end) => (end.kind === "address" ? end.ip : []));
}

/** Whether one of the addresses of a use ends without a simulated loss: one from router advertisements, or a virtual IP. */
function judgeEnded(change: JudgedChange): (addresses: readonly Ip[]) => Harmed | null {
  const [advertised, fateOf] = [findEndedAddresses(change), buildFateOfVip(change)];
  return (addresses) => {
    const ip = addresses.find((each) => advertised.has(each) || fateOf(each) === "deleted");
    if (ip === undefined) return null;
    const what = formatIp(ip);
    const why = advertised.has(ip)
      ? `${advertised.get(ip)}, but that address is in use. To keep it, add it as a static address.`
      : `The change deletes the virtual IP \`${what}\` without a replacement, but that address is in use.`;
    return { name: what, effect: "cuts-off", what, why };
  };
}

function judgeListeners({ losses }: JudgedChange): Judge<"listener"> {
  const closed = new Map(losses.flatMap(({ closes = [], to }) => closes.map((use) => [use, to] as const)));
  return (use) => {
    const at = closed.get(use);
    if (at === undefined) return null;
    const { protocol, number } = use.port;
    const address = `\`${formatIp(at.sample)}\``;
    const why = `A program on \`${use.host}\` listens on ${protocol}/${number}, and no other machine will reach it at ${address}.`;
    const name = `${use.host}-${protocol}-${number}`;
    return { name, effect: "may-cut-off", what: `the program that listens at ${address}`, why };
  };
}

/** An export or allow-list admits a host by an address from which that host no longer sends. */
function judgeClients({ losses }: JudgedChange, uses: readonly Use[]): Judge<"flow"> {
  const sources = losses.flatMap(({ harm, host, owner, allowedBy }) =>
    "was" in harm && allowedBy === null ? { ...harm, host, owner } : [],
  );
  const admits = (use: Use, ip: Ip, place: string): boolean => {
    if (use.kind !== "flow" || use.from.kind !== "address") return false;
    const isOfFile = use.evidence.kind === "file" && use.evidence.place === place;
    return isOfFile && (use.from.among ? contains(use.from.among.network, ip) : use.from.ip === ip);
  };
  return (use) => {
    if (use.evidence.kind !== "file") return null;
    const { place } = use.evidence;
    const moved = sources.find(
      ({ was, is, owner }) =>
        owner === use.host &&
        admits(use, was, place) &&
        !uses.some((other) => other.host === use.host && admits(other, is, place)),
    );
    if (moved === undefined) return null;
    const name = formatIp(moved.was);
    const what = `\`${moved.host}\` from \`${use.host}\`, which admits its old source address \`${name}\``;
    const why = `\`${use.host}\` admits \`${name}\`, but \`${moved.host}\` will connect from \`${formatIp(moved.is)}\`. Add that address first.`;
    return { name, effect: "cuts-off", what, why };
  };
}

function judgeNetwork(change: JudgedChange, use: NetworkUse): Harmed | null {
  const { host, network, members } = use;
  const name = `${host}-${formatPrefix(network)}`;
  const parts = members?.map(hostPrefix) ?? [network];
  const harms = parts.flatMap((part) => judgePart(change, use, part) ?? []);
  const worst = harms.find(({ effect }) => effect === "cuts-off") ?? harms[0];
  return worst === undefined ? null : { ...worst, name };
}

/** `part` is the whole network, or one of its members. */
function judgePart(change: JudgedChange, use: NetworkUse, part: Prefix): Omit<Harmed, "name"> | null {
  const { host, members } = use;
  const what = members === undefined ? formatPrefix(part) : formatIp(part.address);
  const cover = findCovers(change, use).find(
    (to) => (covers(part, to) || covers(to, part)) && !isFreed(change.intent, host, to.address),
  );
  if (cover !== undefined) {
    const why = `The new route of \`${host}\` to \`${formatPrefix(cover)}\` covers addresses of its containers, guests or tunnel in \`${formatPrefix(use.network)}\`.`;
    return { effect: "cuts-off", what, why };
  }
  const isIn = (end: AddressClass): boolean =>
    members === undefined ? contains(part, end.sample) : isInClass(end, part.address);
  const losses = listOwnLosses(change, host, isIn);
  if (losses.length === 0) return null;
  const isTunnel = use.evidence.kind === "file" && use.evidence.key === "AllowedIPs";
  const subject = `The ${isTunnel ? "WireGuard peers" : "containers or guests"} of \`${host}\` ${members === undefined ? "in" : "at"} \`${what}\``;
  if (!losses.some((loss) => isCertainLoss(loss) && !isOfUnusedRange(loss)))
    return { effect: "may-cut-off", what, why: `${subject} may lose traffic that their host keeps.` };
  return {
    effect: "cuts-off",
    what,
    why: `${subject} lose their host, or traffic that it keeps.`,
  };
}

/** Containers are taken to need the fleet and the internet. That they need another range takes a connection or a file. */
function isOfUnusedRange(loss: PacketLoss): boolean {
  return loss.from !== null && loss.to.kind === "others" && !isInternet(loss.to, loss);
}

/** Whatever their host loses itself is lost to them too, and is no harm to their network as such. */
function listOwnLosses(
  { losses }: JudgedChange,
  host: HostId,
  isIn: (end: AddressClass) => boolean,
): readonly PacketLoss[] {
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
  return whole.filter(({ from, to }) => (from === null ? isIn(to) : isIn(from) && !ofHost.has(to.sample)));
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

/** A bridge drops a frame that is too large without telling its sender: `is_skb_forwardable` in net/core/dev.c. */
function judgeMtus(change: JudgedChange): Judge<"mtu"> {
  const findNarrowed = buildFindNarrowed(change, change.intent.invariants);
  return (use) => {
    const limit = findNarrowed(use);
    if (limit === null) return null;
    const { host, guest, bridge, mtu } = use;
    const why = `Guest \`${guest}\` has MTU ${mtu}, but \`${host}:${bridge}\` or its uplink will carry only ${limit}. Larger packets are dropped without notice. Lower the guest's MTU first.`;
    const what = `large packets of guest \`${guest}\`, which has MTU ${mtu}`;
    return { name: `${host}-${guest}-${bridge}-mtu`, effect: "cuts-off", what, why };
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
