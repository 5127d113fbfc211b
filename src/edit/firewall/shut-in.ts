import { applyOperation, type Host, type HostId, isMereDoubt, leasesOf, operation } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { buildSnapshotWorld, judgeFlow, type World } from "#simulate/dataplane/index.js";

/** 203.0.113.77, of a network for documentation (RFC 5737): it stands for the internet. */
export const OUTSIDE = ipv4(0xcb00714d);

/** 198.18.0.1 and its neighbour (RFC 2544) stand for the lease of an uplink. */
const [ROUTER, LEASED] = [ipv4(0xc6120001), ipv4(0xc6120002)];

/** The hosts whose echo to the outside a rule drops in the other network, and none in their own. */
export function findShutIn(own: Network, other: Network): readonly HostId[] {
  const [first, second] = [buildWorld(own), buildWorld(other)];
  return first.hosts.flatMap(({ id }, host) =>
    isDropped(second, host) && !isDropped(first, host) ? id : [],
  );
}

function buildWorld({ snapshot }: Network): World {
  const hosts = new Map([...snapshot.hosts].map(([id, host]) => [id, withUplink(host)]));
  return buildSnapshotWorld({ ...snapshot, hosts });
}

/** Without a route a packet never comes to the rules that forward it. */
function withUplink(host: Host): Host {
  const lease = leasesOf(host).find(({ kind }) => kind !== "wired");
  const way = lease?.routes.find((route) => route.destination.length === 0 && !isMereDoubt(route));
  if (lease === undefined || way === undefined) return host;
  const { link } = lease;
  const address = operation.address({ link, ip: LEASED, length: 30 });
  const added = applyOperation(host, { kind: "address-add", address });
  const route = operation.route({ ...way, link, gateway: ROUTER });
  const routed = added.ok ? applyOperation(added.value, { kind: "route-append", route }) : added;
  if (!routed.ok) return host;
  return { ...routed.value, unmodelled: host.unmodelled.filter((issue) => issue.lease?.link !== link) };
}

function isDropped(world: World, host: number): boolean {
  const { hops } = judgeFlow(world, { host, to: OUTSIDE }, true);
  return hops.some(({ decision, filter }) => decision === "drop" && filter !== undefined);
}
