import { PIN_KINDS, type PinKind, type Scan, type Scans } from "#formats/pins/index.js";
import { originalTree } from "#formats/secrets/index.js";
import {
  bareOperation,
  DISTRIBUTIONS,
  fixedAddresses,
  type Host,
  type HostId,
  hasNoLogin,
  holdsIp,
  listRemoteServers,
  networkOf,
} from "#model/index.js";
import { canonicalIps, contains, familyOf, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { listMovedSessions } from "#model/pools/index.js";
import type { Caveat, Pin } from "#plan/file/index.js";
import { findMovedVips } from "#plan/guarded/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { withoutKeptNeighbours } from "./bgp-neighbours.js";
import { findPins, type Searched } from "./find-pins.js";
import { isFollowing, listMovingNodes, type PinnedChange } from "./following-pins.js";
import { judgePin } from "./judge-pins.js";
import { findLosses, type Losses } from "./losses.js";
import { ADVICE, POD_ADVICE, say } from "./messages.js";
import { withoutMovedBalancers, withoutMovedVip } from "./moved-vip.js";
import { scanModules } from "./scan-modules.js";
import { scanTunnels } from "./scan-tunnels.js";
import { asLostUses, placeInTarget, placePin } from "./stale-pins.js";
import { withoutReplacedOptions } from "./written-by-nixos.js";
import { listNameFiles, listUndeployed, listZones } from "./written-files.js";

/**
 * One caveat for each kind of hard-coded address, and for anything not scanned. `openScans` is called only for a plan that removes an
 * address or narrows a subnet.
 */
export function findPinCaveats(
  change: PinnedChange,
  openScans: (network: Network) => Scans,
): readonly Caveat[] {
  const { before, after, outcome, files } = change;
  if (outcome.kind !== "proved" && outcome.kind !== "guarded") return [];
  const losses = findLosses(before, after);
  if (losses.moves.size === 0 && !losses.narrows) return [];
  const scans = openScans(before);
  const searched = listSearched(change, scans);
  const ofTarget = {
    host: null,
    found: [...findDnsServers(after), ...scanModules(after), ...scanTunnels(after)],
  };
  const named = [...searched, ofTarget];
  const changed = {
    losses,
    files: [...files, ...listZones(change), ...listNameFiles(change)],
    tree: after.tree && originalTree(after.tree),
  };
  const pins = findPins(named, changed);
  // The operator has to deploy each file of the config directory to its owner, but one that the target has fixed is no loss.
  const later = scans.tree === null ? named : [...listSearched(change, openScans(after)), ofTarget];
  const left = later === named ? pins : findPins(later, changed);
  const undeployed = listUndeployed(change, changed.files);
  const ofKinds = PIN_KINDS.flatMap((kind): readonly Caveat[] => {
    const { what, when, advice } = adviseOn(kind, change);
    const [now, stale] = [pins, left].map((found) =>
      (found.get(kind) ?? []).filter((pin) => !isFollowing(pin, kind, change, named)),
    );
    const places = now?.length
      ? now.map((pin) => placePin(pin, before))
      : (stale ?? []).map((pin) => placePin(pin, after));
    if (places.length === 0) return [];
    const isUndeployed = ({ place }: Pin): boolean => undeployed.includes(place);
    const judge = (pin: Pin, placed: Pin, found: readonly Searched[]) =>
      asLostUses(placed, (old) => judgePin({ pin, kind, old }, { ...change, losses, searched: found }));
    const uses = [
      ...(stale ?? [])
        .filter((pin) => !isUndeployed(pin))
        .flatMap((pin) => judge(pin, placeInTarget(pin, change), later)),
      ...(now ?? []).filter(isUndeployed).flatMap((pin) => judge(pin, placePin(pin, before), named)),
    ];
    const group = { kind, what, when, advice, places };
    return [
      {
        kind: "pins",
        message: say.pins(group),
        pins: group,
        notCovered: "hard-coded addresses",
        ...(uses.length > 0 && { uses }),
      },
    ];
  });
  if (losses.moves.size === 0) return ofKinds;
  const unread = searched.flatMap(({ host, unread }) => unread.map((place) => ({ ...place, host })));
  const notes = [
    ...(outcome.kind === "proved" && ofKinds.some((caveat) => caveat.pins?.when === "both-held")
      ? [tellWhen(outcome, losses)]
      : []),
    ...dnsServersLeftBehind(named, losses),
    ...(unread.length === 0 ? [] : [say.unread(unread)]),
    ...nameUnlooked(before, scans, losses),
    ...nameOlderScans(scans, losses),
  ];
  return [...ofKinds, ...notes.map((message) => ({ kind: "pins" as const, message }))];
}

function adviseOn(kind: PinKind, change: PinnedChange): (typeof ADVICE)[PinKind] {
  const [own, ofPods] = [ADVICE[kind], POD_ADVICE[kind]];
  const hasPods =
    kind !== "service" ||
    change.before.fleet?.clusters.some(({ distribution }) => DISTRIBUTIONS[distribution].hasServiceLb);
  if (ofPods === undefined || !hasPods || listMovingNodes(change).length > 0) return own;
  return { ...own, advice: `${own.advice} ${ofPods}` };
}

function listSearched(change: OpenedChange, { hosts, tree }: Scans) {
  const { snapshot, fleet } = change.before;
  const vips = findMovedVips(change).map(({ from }) => from);
  const sessions = listMovedSessions(snapshot.hosts, change.after.snapshot.hosts, fleet?.clusters ?? []);
  return [
    ...[...hosts].map(([host, scan]) => {
      const unmoved = withoutMovedVip(withoutMovedBalancers(scan, change), host, change);
      const open = withoutKeptNeighbours(unmoved, host, sessions);
      const left = withoutReplacedOptions(open, host, change);
      return { host, ...withoutUpdated(left, snapshot.hosts.get(host), vips) };
    }),
    ...(tree === null ? [] : [{ host: null, ...tree }]),
  ];
}

/** The places that `apply` updates on a kubeadm node; see host/lib/renumber.sh. */
const OF_KUBEADM = [
  /^\/etc\/kubernetes\/(?:kubelet|admin|super-admin|controller-manager|scheduler)\.conf$/,
  /^\/etc\/kubernetes\/manifests\/(?:etcd|kube-(?:apiserver|controller-manager|scheduler))\.yaml$/,
  /^\/(?:var\/lib\/kubelet\/kubeadm-flags\.env|etc\/(?:default|sysconfig)\/kubelet|root\/\.kube\/config)$/,
  /\bkube-(?:system\/(?:kube-proxy|kubeadm-config)|public\/cluster-info)$/,
];

function withoutUpdated(scan: Scan, host: Host | undefined, movedVips: readonly string[]): Scan {
  const moves = host?.owners?.moves;
  if (moves === undefined) return scan;
  const updated = new Set([
    ...[moves.own, moves.second ?? moves.own, ...moves.servers].map(({ oldIp }) => formatIp(oldIp)),
    ...movedVips,
  ]);
  const found = scan.found.map((one) =>
    OF_KUBEADM.some((pattern) => pattern.test(one.place))
      ? {
          ...one,
          lines: one.lines.map((line) => ({
            ...line,
            addresses: line.addresses.filter((word) => !updated.has(canonicalIps(word))),
          })),
        }
      : one,
  );
  return { ...scan, found };
}

/** Whether there is a gate at which every host has its new address, and none has given up its old one. */
function tellWhen(
  { change, phases }: Extract<PlanOutcome, { readonly kind: "proved" }>,
  { moves }: Losses,
): string {
  const operationsOf = new Map(
    change.changes.map(({ host, operations }) => [host, operations.map(bareOperation)]),
  );
  const young = new Set([...moves.values()].map(({ to }) => to));
  const done = phases.map(({ steps }) =>
    steps.flatMap(({ host, fromStage, toStage }) => operationsOf.get(host)?.slice(fromStage, toStage) ?? []),
  );
  const added = done.findLastIndex((all) =>
    all.some((one) => one.kind === "address-add" && young.has(one.address.ip)),
  );
  // A temporary setting may keep an address, with another prefix length.
  const stagesOf = new Map(change.changes.map(({ host, stages }) => [host, stages]));
  const deleted = phases.findIndex(({ steps }) =>
    steps.some(({ host, fromStage, toStage }) => {
      const [start, end] = [fromStage, toStage].map((stage) => stagesOf.get(host)?.[stage]);
      return end && fixedAddresses(start).some(({ ip }) => moves.has(ip) && !holdsIp(end, ip));
    }),
  );
  if (added === -1) return say.nothingAdded;
  return added < deleted ? say.bothHeld(added + 1, deleted + 1) : say.neverBoth;
}

/** A host's `resolv.conf` may show only a local forwarder, so its network files count too. */
function findDnsServers(network: Network): Searched["found"] {
  const servers = [...network.configurations.values()].flatMap(({ dns }) => listRemoteServers(dns));
  return servers.map(({ ip, source: { file, line } }) => ({
    place: file,
    lines: [{ kind: "resolver", line, addresses: [formatIp(ip)] }],
  }));
}

/** DNS servers that keep their address in a subnet which their clients leave: they answer only while that subnet is routed. */
function dnsServersLeftBehind(searched: readonly Searched[], { isLeft, isLost }: Losses): readonly string[] {
  const uses = searched.flatMap(({ host, found }) =>
    found.flatMap(({ place, lines }) =>
      lines
        .flatMap(({ kind, addresses }) => (kind === "resolver" ? addresses : []))
        .filter((word) => isLeft(word, host) && !isLost(word))
        .map((address) => ({ place, address })),
    ),
  );
  return uses.length === 0 ? [] : [say.nameServersLeftBehind(uses)];
}

function nameUnlooked(network: Network, { hosts, tree }: Scans, { moves }: Losses): readonly string[] {
  const { snapshot, fleet } = network;
  if (hosts.size === 0) return [say.nobodyLooked(tree !== null)];
  const devices = new Set(fleet?.hosts.filter(hasNoLogin).map(({ id }) => id));
  const others = [...snapshot.hosts.keys()].filter((id) => !hosts.has(id));
  const [ofDevices, ofHosts] = [
    others.filter((id) => devices.has(id)),
    others.filter((id) => !devices.has(id)),
  ];
  return [
    ...(ofHosts.length === 0 ? [] : [say.notLookedAt(ofHosts)]),
    ...(ofDevices.length > 0 && [...moves.keys()].some((ip) => mayBeReached(ip, network, devices))
      ? [say.devices(ofDevices)]
      : []),
  ];
}

/** No device reaches a subnet that has neither a device nor a router, such as a storage network. */
function mayBeReached(ip: Ip, { snapshot, fleet }: Network, devices: ReadonlySet<HostId>): boolean {
  const hosts = [...snapshot.hosts.values()];
  const isRouter = (id: HostId): boolean =>
    fleet?.hosts.some((host) => host.id === id && host.role === "router") === true;
  const doors = hosts.flatMap((host) => [
    ...(devices.has(host.id) || isRouter(host.id) ? fixedAddresses(host).map((own) => own.ip) : []),
    ...host.routes.flatMap(({ gateway }) => gateway ?? []),
  ]);
  const own = hosts.flatMap((host) => fixedAddresses(host)).find((each) => each.ip === ip);
  // A single address is in no subnet, and is reached by a route of its own.
  return (
    own === undefined ||
    own.length === familyOf(ip).bits ||
    doors.some((door) => contains(networkOf(own), door))
  );
}

function nameOlderScans({ hosts }: Scans, { moves }: Losses): readonly string[] {
  const older = [...hosts].flatMap(([host, { lacksIpv6 }]) => (lacksIpv6 ? host : []));
  return older.length > 0 && [...moves.keys()].some(isIPv6) ? [say.onlyIpv4(older)] : [];
}
