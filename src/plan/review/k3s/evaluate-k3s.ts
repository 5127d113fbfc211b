import { type K3sOpaque, opaqueSetting } from "#model/index.js";
import { contains, parseIp, parseIpPrefix } from "#model/ip/index.js";
import {
  about,
  type NetworkEnds,
  type PlanOutcome,
  type RefusedOutcome,
  refused,
  type UnknownOutcome,
  unproved,
} from "#plan/planner/index.js";
import { findUnprovedSettings } from "../caveats/k3s-settings.js";
import { findRestarted } from "../caveats/restarts.js";
import { addressesOf, findRemoved, type K3sMember, membersOf } from "./members.js";
import { doubt, refusal, type Stale } from "./messages.js";
import { findUnreadSettings, findUnstatedIpv6 } from "./unread-settings.js";

/** Names the unread k3s settings that the change depends on; null if there are none. */
export function findUnreadK3s(outcome: PlanOutcome, ends: NetworkEnds): UnknownOutcome | null {
  if (outcome.kind !== "proved" && outcome.kind !== "unknown") return null;
  const doubts = findUnreadSettings(ends, outcome.kind === "proved" ? outcome.change.changes : []);
  if (doubts.length === 0) return null;
  const why = joinDoubts(doubts);
  return outcome.kind === "unknown" ? { ...outcome, why: `${why} ${outcome.why}` } : unproved(why);
}

/** Names the unmodelled k3s settings that a proved change alters, and the IPv6 addresses that k3s may have chosen. */
export function findK3sDoubts(outcome: PlanOutcome, ends: NetworkEnds): readonly UnknownOutcome[] {
  if (outcome.kind !== "proved") return [];
  const restarted = findRestarted(outcome.change.changes);
  const changed = findUnprovedSettings(ends, restarted);
  const settings = changed.map((name) => name.replace(/^-+/, ""));
  return [
    ...findUnstatedIpv6(ends, restarted),
    ...(changed.length === 0 ? [] : [about(settings, unproved(doubt.changed(changed)))]),
  ];
}

/** The first reasons, and how many more there are. */
function joinDoubts([first = "", ...rest]: readonly string[]): string {
  const more = rest.length > 2 ? [`And ${rest.length - 2} more of this kind.`] : [];
  return [first, ...rest.slice(0, 2), ...more].join(" ");
}

/** Explains the refusal of a target that removes an address which k3s settings still use; otherwise null. */
export function findStaleAddresses(ends: NetworkEnds): RefusedOutcome | null {
  const hosts = [...ends.after.snapshot.hosts.keys()];
  const kept = new Set(hosts.flatMap((host) => addressesOf(ends.after, host)));
  const gone = new Set(hosts.flatMap((host) => findRemoved(ends, host)).filter((each) => !kept.has(each)));
  const stale = membersOf(ends.after).flatMap((member): readonly Stale[] => {
    const own = findRemoved(ends, member.host);
    return settingsOf(member).flatMap(({ name, addresses, source }) =>
      addresses
        .filter((address) => gone.has(address) || (OWN_ADDRESS.test(name) && own.includes(address)))
        .map((address) => ({ host: member.host, name, address, source: ends.after.placeOf(source) })),
    );
  });
  const subjects = stale.map(({ host, name }) => `${host}:${name.replace(/^-+/, "")}`);
  const lines = stale.map(({ source }) => `${source.file}:${source.line}`);
  return stale.length === 0 ? null : about(subjects, { ...refused(refusal.stale(stale)), lines });
}

/** kube-proxy opens node ports only on addresses in the networks of `nodeport-addresses`. */
export function findClosedNodePorts(ends: NetworkEnds): readonly RefusedOutcome[] {
  return membersOf(ends.after).flatMap(({ host, k3s }) => {
    const networks = (k3s.otherSettings ?? [])
      .flatMap(({ value }) => /^-*nodeport-addresses=(.*)/.exec(value)?.[1]?.split(",") ?? [])
      .flatMap((text) => parseIpPrefix(text) ?? []);
    const isOpen = (address: string): boolean => {
      const ip = parseIp(address);
      return ip !== null && !address.startsWith("127.") && networks.some((each) => contains(each, ip));
    };
    const kept = addressesOf(ends.after, host).filter(isOpen);
    const isLast = (old: string): boolean => !kept.some((other) => other.includes(":") === old.includes(":"));
    const isClosed = findRemoved(ends, host).filter(isOpen).some(isLast);
    return isClosed ? about([host], refused(refusal.nodePorts(host))) : [];
  });
}

/** These need the address on the host itself: it does not help that another host takes it over. */
const OWN_ADDRESS = /node-ip|bind-address|listen-/;

/** The IPv4 addresses of `node-ip` and `server` are in the model, and have checks of their own. In `tls-san` and as a node's name an old one does no harm. */
function settingsOf({ k3s }: K3sMember): readonly K3sOpaque[] {
  const { otherSettings = [], dualStack = [], opaque = [], server, serverSource = k3s.source } = k3s;
  const modelled = [...dualStack, { key: "server", value: server ?? "", source: serverSource }];
  const reduce = ({ key, value, source }: (typeof modelled)[number]): K3sOpaque =>
    opaqueSetting(`--${key}`, value, source);
  const ofIpv6 = modelled
    .map(reduce)
    .map((each) => ({ ...each, addresses: each.addresses.filter((address) => address.includes(":")) }));
  return [...ofIpv6, ...otherSettings.map(reduce), ...opaque.filter(({ name }) => !/node.name$/i.test(name))];
}
