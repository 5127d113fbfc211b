import { type Host, type Link, linkOf, portsOfLink } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A port of a bond is down or has no carrier, or the config files list a port that the running bond lacks.
 * Traffic still passes, so nothing else shows it until the last port fails. A bond with only one port is not reported.
 *
 * **Fix:** Check the cable, or bring the port up. If it is down after each boot under ifupdown2, see
 * [`hwaddress` on a bond](formats.md#ifupdown).
 */
export const bondNotRedundant = defineRule({
  name: "bond-not-redundant",
  title: "A bond cannot use one of its ports",
  explanation:
    "A bond works for as long as one port does. So no ping shows that it has lost another, until the last one fails too.",
  check,
});

function check({ snapshot, booted }: CheckInput): readonly Found[] {
  return [...snapshot.hosts.values()].flatMap((host) =>
    host.links
      .filter(({ type, isUp }) => type.kind === "bond" && isUp)
      .flatMap((bond) => checkBond(host, bond, booted?.hosts.get(host.id))),
  );
}

function checkBond(host: Host, bond: Link, booted: Host | undefined): readonly Found[] {
  const stated = booted === undefined ? [] : portsOfLink(booted, bond.name);
  const names = [...new Set([...portsOfLink(host, bond.name), ...stated].map(({ name }) => name))];
  if (names.length < 2) return [];
  const lost = names.flatMap((name) => findFault(name, linkOf(host, name), bond) ?? []);
  return lost.map(({ port, state, wayOut }) => ({
    severity: "warning",
    subject: port,
    message: `\`${bond.name}\` on \`${host.id}\` can use ${names.length - lost.length} of its ${names.length} ports, because \`${port}\` ${state}.`,
    host: host.id,
    source: (booted && linkOf(booted, bond.name)?.source) ?? bond.source,
    evidence: [],
    wayOut,
  }));
}

interface PortFault {
  readonly port: string;
  readonly state: string;
  readonly wayOut: string;
}

function findFault(port: string, link: Link | null, bond: Link): PortFault | null {
  if (link === null)
    return {
      port,
      state: "does not exist",
      wayOut: "Look for the NIC in `journalctl -k`. It may have another name.",
    };
  if (link.master !== bond.name)
    return {
      port,
      state: "is not in the bond",
      wayOut: "Look in the log of the last boot for why it did not join.",
    };
  if (!link.isUp)
    return {
      port,
      state: "is down",
      wayOut: `Unless that is intended, run \`ip link set dev ${shellQuote(port)} up\`.`,
    };
  if (!link.hasCarrier)
    return { port, state: "has no carrier", wayOut: "Check its cable and its switch port." };
  return null;
}
