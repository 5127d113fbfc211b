import { cached, type ServicePort } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { tryClass } from "./find-harm.js";
import { fromHost, fromOutside, sendTo } from "./list-classes.js";
import type { AddressClass, PacketLoss, PortClass } from "./packet-class.js";
import type { ComparedSides, HostPair } from "./sides.js";

/** All who may connect to a listener. */
interface Clients {
  readonly hosts: readonly HostPair[];
  readonly outside: readonly AddressClass[];
}

/**
 * Adds to each loss of ports the listeners that it closes. Nothing shows who their clients are, and rules are often narrowed on purpose,
 * so a listener counts as kept while any other machine reaches it.
 */
export function markClosedListeners(
  sides: ComparedSides,
  losses: readonly PacketLoss[],
  clients: Clients,
): readonly PacketLoss[] {
  const reached = new Map<string, boolean>();
  return losses.map((loss) => {
    const { harm, ports, owner, to, allowedBy } = loss;
    if (harm.kind !== "dropped" || ports === null || allowedBy !== null) return loss;
    const closes = sides.listeners
      .filter(({ host, address }) => host === owner && (address ?? to.sample) === to.sample)
      .filter(({ port }) => ports.some((each) => hasPort(each, port)))
      .filter(({ port }) => {
        const key = `${formatIp(to.sample)} ${port.protocol} ${port.number}`;
        return !cached(reached, key, () => isReached(sides, loss, port, clients));
      });
    return closes.length === 0 ? loss : { ...loss, closes };
  });
}

/** Whether a port is in a class. */
export function hasPort({ sample, ranges }: PortClass, { protocol, number }: ServicePort): boolean {
  return sample?.protocol === protocol && ranges.some(({ from, to }) => from <= number && number <= to);
}

function isReached(
  sides: ComparedSides,
  { owner, to }: PacketLoss,
  port: ServicePort,
  { hosts, outside }: Clients,
): boolean {
  const server = sides.hosts.find(({ id }) => id === owner);
  const origins = [
    ...hosts.filter((host) => host !== server).map((host) => fromHost(host)),
    ...outside.flatMap((others) => (server && fromOutside(sides, server, others, to.sample)) ?? []),
  ];
  return origins
    .flatMap((origin) => sendTo(sides, origin, [to]))
    .some((packets) => tryClass(sides, packets, port).result === "kept");
}
