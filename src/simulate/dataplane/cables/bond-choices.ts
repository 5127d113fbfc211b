import { attributeOf, type Link, linkOf, portsOfLink } from "#model/index.js";
import { BROADCAST_MAC, type Ip, type Mac } from "#model/ip/index.js";
import { describeBond, readBondEnd } from "../layer2/bond-ends.js";
import { chooseSlot, listSlots } from "../layer2/spread-frames.js";
import { bondOf, type CabledLink, type Cabling } from "./cabling.js";
import { eitherWay, everyWay, type FrameFate, NO_END, OPAQUE } from "./fate.js";

/** A frame at one point of its way. */
export interface CableFrame {
  readonly source: Mac;
  /** null stands for all frames of the source. */
  readonly destination: Mac | null;
  /** 0: untagged. */
  readonly tag: number;
  /** The sender that an ARP frame names. */
  readonly arp?: { readonly ip: Ip; readonly mac: Mac };
  /** An interface of this host has recognised the destination as its own: `PACKET_HOST`. */
  readonly isForHost?: boolean;
}

type Onward = (at: CabledLink, frame: CableFrame) => FrameFate;

/** Sends a frame on each port that a bond may choose for it. */
export function sendOnBond(cabling: Cabling, at: CabledLink, frame: CableFrame, send: Onward): FrameFate {
  const { ports, main } = readBondEnd(at.host, at.link);
  if (balancesLoad(at.link) && main === undefined) return OPAQUE;
  const slots = listSlots(at.host, at.link, cabling.bondPorts);
  const keepsMain = main && frame.arp && !balancesArp(at, frame.arp.mac, frame.arp.ip);
  const only = keepsMain ? main : chooseSlot(slots, frame.source, frame.destination);
  const chosen = only === undefined ? ports : [only];
  // The other ports send with their own address; bond_alb.c, bond_do_alb_xmit.
  const fates = chosen.map((link) =>
    send({ ...at, link }, main && link !== main && link.mac ? { ...frame, source: link.mac } : frame),
  );
  if (attributeOf(at.link, "bond.mode") === "broadcast") return everyWay(fates);
  return chooseCable(at, "sends", chosen, fates);
}

/** Passes a frame from a port up to its bond, if that listens there; bond_main.c, bond_handle_frame. */
export function receiveOnBond(at: CabledLink, port: Link, frame: CableFrame, receive: Onward): FrameFate {
  const { ports, main, usesAll } = readBondEnd(at.host, at.link);
  if (!ports.some(({ name }) => name === port.name)) return NO_END;
  if (balancesLoad(at.link) && main === undefined) return OPAQUE;
  if (main === undefined || main.name === port.name) {
    const fate = receive(at, { ...frame, isForHost: frame.destination === at.link.mac });
    return main || usesAll || ports.length === 1 ? fate : eitherWay([fate, NO_END]);
  }
  if (!isAlb(at.link) || frame.destination === BROADCAST_MAC) return NO_END;
  // Only the active port is made promiscuous, but not every NIC filters; bond_main.c, bond_set_promiscuity.
  if (!frame.isForHost) return eitherWay([receive(at, frame), NO_END]);
  const isBridged = at.link.master !== null && linkOf(at.host, at.link.master)?.type.kind === "bridge";
  return receive(at, isBridged ? { ...frame, destination: at.link.mac } : frame);
}

/** A `balance-alb` bond may at any time tell a neighbour to use another of its ports; bond_alb.c, rlb_update_client. */
export function sendToAliases(cabling: Cabling, mac: Mac, ip: Ip, send: (mac: Mac) => FrameFate): FrameFate {
  for (const at of cabling.byMac.get(mac) ?? []) {
    const bond = { ...at, link: bondOf(at) ?? at.link };
    if (!balancesArp(bond, mac, ip)) continue;
    const { ports } = readBondEnd(at.host, bond.link);
    const fates = ports.map((port) => send(port.mac ?? mac));
    const fate = chooseCable(bond, "expects", ports, fates);
    return ports.some((port) => port.mac === mac) ? fate : eitherWay([fate, send(mac)]);
  }
  return send(mac);
}

function chooseCable(
  { host, link }: CabledLink,
  verb: "sends" | "expects",
  ports: readonly Link[],
  fates: readonly FrameFate[],
): FrameFate {
  const fate = eitherWay(fates);
  const bad = ports.find((_, at) => fates[at]?.ends.length === 0);
  const good = ports.find((_, at) => fates[at]?.ends.length !== 0);
  if (bad === undefined || good === undefined) return fate;
  const blame = `${describeBond(host, link)} loses the frames that it ${verb} on cable \`${bad.name}\` instead of \`${good.name}\``;
  return { ...fate, blame };
}

/** `balance-alb` leaves the ARP frames of guests and bridges on its active port; bond_alb.c, rlb_arp_xmit. */
function balancesArp({ host, link }: CabledLink, mac: Mac, ip: Ip): boolean {
  if (!isAlb(link) || ![link, ...portsOfLink(host, link.name)].some((own) => own.mac === mac)) return false;
  const holders = host.addresses.filter((address) => address.ip === ip);
  return holders.length === 0 || holders.some((each) => linkOf(host, each.link)?.type.kind !== "bridge");
}

/** Whether each port of a bond has a MAC address of its own. */
export function balancesLoad(bond: Link): boolean {
  return isAlb(bond) || attributeOf(bond, "bond.mode") === "balance-tlb";
}

function isAlb(bond: Link): boolean {
  return attributeOf(bond, "bond.mode") === "balance-alb";
}
