import { type DhcpReservation, type HostId, isDevice } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A DHCP server reserves the address of a host for a machine with another name and MAC address, so both would
 * answer for it. It is only a warning if the host's MAC address is not known, but `plan` refuses to add such a
 * reservation even then.
 *
 * **Fix:** Reserve an unused address. If the reservation is for that host, give it the host's name, or state `macs` in
 * the fleet file.
 */
export const reservationOverStatic = defineRule({
  name: "reservation-over-static",
  title: "A host's address is reserved for another machine",
  explanation:
    "The DHCP server leases a reserved address to the machine that it is for, even if a host has it. Both then answer ARP for it, and the first reply wins.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return [...input.configurations].flatMap(([server, { dhcpReservations = [] }]) =>
    dhcpReservations.flatMap((reservation) => checkReservation(input, server, reservation)),
  );
}

function checkReservation(input: CheckInput, server: HostId, reservation: DhcpReservation): readonly Found[] {
  const { ip, macs, name, source } = reservation;
  const topology = topologyOf(input.snapshot);
  return topology.ownersOf(ip).flatMap((host): readonly Found[] => {
    const link = host.addresses.find((own) => own.ip === ip)?.link;
    if (link === undefined || !topology.neighboursOf(host, link).some((each) => each.host.id === server))
      return [];
    const isOwn =
      host.id === server ||
      host.links.some(({ mac }) => mac !== null && macs.includes(mac)) ||
      `${name}.`.toLowerCase().startsWith(`${host.id}.`.toLowerCase());
    // Files give an interface a placeholder for its MAC address, and `init` makes up the name of a device.
    const isStated = input.fleet?.hosts.find(({ id }) => id === host.id)?.macs.has(link) === true;
    const isCertain = macs.length > 0 && (isStated || (input.booted !== null && !isDevice(host)));
    if (isOwn || (!isCertain && (name === null || isDevice(host)))) return [];
    const subject = formatIp(ip);
    return [
      {
        severity: isCertain ? "error" : "warning",
        subject,
        message: `The DHCP server on \`${server}\` reserves \`${subject}\` for \`${name ?? macs[0]}\`, but \`${host.id}\` has that address.`,
        host: host.id,
        source,
        evidence: [`\`${host.id}\`: \`${subject}\` on \`${link}\``],
        wayOut: `Reserve an unused address. If the reservation is for \`${host.id}\`, give it that name, or state the host's \`macs\` in the fleet file.`,
      },
    ];
  });
}
