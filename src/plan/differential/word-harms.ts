import type { HostId } from "#model/index.js";
import { formatIp, formatPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type Caveat, describePlace, type LostUse } from "#plan/file/index.js";
import type { FileEvidence, UseEvidence, WayIn } from "#plan/uses/index.js";
import { nameOfFlow, nameOfLogin } from "#plan/uses/index.js";
import type { Harm, PacketClass, PacketLoss } from "./packet-class.js";

interface HarmFacts {
  readonly effect: NonNullable<Caveat["packets"]>[number]["effect"];
  readonly words: string;
  /** The model cannot tell, so the gates must. */
  readonly isDoubt?: true;
  /** Missing: `loss`. */
  readonly kind?: Caveat["kind"];
}

/** How each harm is stored and worded. */
export const HARMS: Readonly<Record<Harm["kind"], HarmFacts>> = {
  dropped: { effect: "lost", words: "will be lost" },
  taken: { effect: "lost", words: "will be lost" },
  "retired-router": { effect: "lost", words: "will be lost" },
  "on-link": { effect: "lost", words: "will be lost", kind: "outside" },
  "no-nic": { effect: "lost", words: "will be lost", kind: "cut-off" },
  "other-segment": { effect: "unsure", words: "may be lost", kind: "outside" },
  "other-router": { effect: "unsure", words: "may be lost" },
  "guessed-router": { effect: "unsure", words: "may be lost", isDoubt: true },
  "no-gateway": { effect: "unsure", words: "may be lost", isDoubt: true },
  "other-nic": { effect: "unsure", words: "may be lost", kind: "outside", isDoubt: true },
  "fewer-segments": { effect: "unsure", words: "may be lost", isDoubt: true },
  unmodelled: { effect: "unsure", words: "is not proved", isDoubt: true },
  "new-source": { effect: "new-source", words: "will get another source address" },
  "no-way-back": { effect: "unsure", words: "will get another source address, and may be lost" },
  "old-rules": { effect: "interrupted", words: "will be interrupted" },
  interrupted: { effect: "interrupted", words: "may be interrupted during the change" },
};

/** The cause of a harm, as the end of a sentence. */
export function explainHarm(harm: Harm): string {
  switch (harm.kind) {
    case "dropped":
    case "unmodelled":
      return harm.why();
    case "taken":
      return `it will end at \`${harm.host}\` instead of the machine that answers now`;
    case "on-link":
      return `\`${harm.host}\` will treat the addresses as on-link, but reaches them through a router now`;
    case "no-nic":
      return `no NIC of \`${harm.host}\` will carry the network`;
    case "other-segment":
      return `the network moves to another VLAN or segment on \`${harm.host}\``;
    case "other-nic":
      return `\`${harm.host}\` will use another NIC or VLAN tag, and the fleet file does not show where it leads`;
    case "fewer-segments":
      return `\`${harm.host}\` will no longer reach one of the segments that the machine may be on`;
    case "other-router":
    case "guessed-router":
      return `it will go to \`${harm.router}\`, which is not known to forward it`;
    case "retired-router":
      return `the old router \`${harm.router}\` stays in the subnet that the hosts leave`;
    case "no-gateway":
      return `machines that use \`${formatIp(harm.gateway)}\` as their gateway need another one`;
    case "new-source":
    case "no-way-back":
      return `new connections will come from \`${formatIp(harm.is)}\` instead of \`${formatIp(harm.was)}\``;
    case "old-rules":
      return "it needs the new firewall rules, which are loaded last";
    case "interrupted":
      return "no order of the commands was found that keeps it working";
  }
}

const ADVICE: Readonly<Partial<Record<Harm["kind"], string>>> = {
  "other-segment":
    "Machines and guests in it that are not in the fleet must move too, unless a bridge joins the two.",
  "retired-router": "Move what it still serves, such as DNS, DHCP or NTP, to the new router.",
  "other-nic": "Check the switch yourself.",
  "other-router":
    "If it does, list the network under the device's `routes` in the fleet file. A change file can also list it under `routers`.",
  "guessed-router":
    "Its own gateway does not show that. If it does, give it a default route out of an interface in the fleet file.",
  "new-source": "Check the servers and firewalls that admit the old one, such as NFS exports.",
  "no-way-back":
    "Check that the servers have a route to the new one, and that their firewalls and NFS exports admit it.",
  interrupted: "Split the change into smaller ones.",
};

/** What avoids a harm; empty if its cause says so. */
export function adviseOn(harm: Harm): string {
  if (harm.kind === "on-link" && harm.gateway !== null)
    return `To keep them, add a route to them via \`${formatIp(harm.gateway)}\`.`;
  return ADVICE[harm.kind] ?? "";
}

const USES: Readonly<Record<Exclude<UseEvidence["kind"], "file">, string>> = {
  connection: "This traffic is in use now",
  dns: "Name resolution needs this traffic",
  cluster: "The cluster needs this traffic",
  probe: "The gates test this traffic",
  ping: "The hosts ping each other",
  login: "SSH logins need this traffic",
  quorum: "Corosync or Ceph needs this traffic",
  tunnel: "A WireGuard tunnel needs this traffic",
};

const WAYS_IN: Readonly<Record<WayIn, string>> = {
  login: "Pointsman logs in this way",
  session: "The SSH session in which Pointsman runs comes this way",
  recorded: "An SSH login comes this way now",
};

/** Why some packets matter, and their ends. */
export function describeUse(loss: PacketLoss): string {
  const { host, from, to, use } = loss;
  if (use === undefined) return "";
  const { evidence, port, wayIn } = use;
  if (evidence.kind === "file" && use.isTold)
    return `DHCP clients get the DNS server \`${formatIp(to.sample)}\` by ${describePlace(storeEvidence(evidence), fewQuoted)}`;
  if (evidence.kind === "file")
    return `\`${nameNamed(loss)}\` is ${clientsOf(loss) ? "among the clients" : "named"} in ${describePlace(storeEvidence(evidence), fewQuoted)}`;
  const sender =
    from?.kind === "others" ? formatIp(from.sample) : `${from === null ? "" : "a pod of "}${host}`;
  return `${wayIn ? WAYS_IN[wayIn] : USES[evidence.kind]}: ${sender} to ${formatIp(to.sample)}${port ? `, ${port.protocol === "udp" ? "UDP " : ""}port ${port.number}` : ""}`;
}

/** The host whose invariant would allow a loss. */
export function nearHostOf({ from, owner, host }: Pick<PacketLoss, "from" | "owner" | "host">): HostId {
  return (from?.kind === "others" && owner) || host;
}

/** The far end, as the host sees it. A connection from outside is turned around, because an invariant goes from a host. */
export function peerOf({ from, to }: PacketClass): Ip {
  return from?.kind === "others" ? from.sample : to.sample;
}

/** The name of a lost SSH login, whichever of its ends has reported it; null for other traffic. */
export function loginOf({ use, owner }: Pick<PacketLoss, "use" | "owner">): string | null {
  if (use?.wayIn === undefined || use.from.kind !== "address") return null;
  const isServer = use.evidence.kind === "connection" && use.evidence.direction === "in";
  const server = isServer ? use.host : (owner ?? use.host);
  return server && nameOfLogin(server, use.from.ip);
}

/** The name by which `--accept` allows the loss of traffic in use: in a plan, at pre-flight and in a gate. */
export function nameOfLoss(loss: PacketClass & Pick<PacketLoss, "owner" | "objection">): string {
  return loss.objection ?? loginOf(loss) ?? nameOfFlow(nearHostOf(loss), peerOf(loss));
}

/** The network of clients that the far end stands for, if any. */
export function clientsOf({ use }: PacketLoss): Prefix | undefined {
  return use?.from.kind === "address" ? use.from.among?.network : undefined;
}

/** The machine or network that a file names. */
export function nameNamed(loss: PacketLoss): string {
  const clients = clientsOf(loss);
  return clients === undefined ? formatIp(peerOf(loss)) : formatPrefix(clients);
}

/** A file as a plan stores it. */
export function storeEvidence({
  on,
  place,
  line,
  key,
}: FileEvidence): Pick<LostUse, "place" | "line" | "key" | "hosts"> {
  return {
    place,
    ...(line !== undefined && { line }),
    ...(key !== undefined && { key }),
    hosts: on === null ? [] : [on],
  };
}
