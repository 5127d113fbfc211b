import { startOf } from "#formats/reading/index.js";
import { type FdbEntry, type Host, hostId, type Link, linkName, operation } from "#model/index.js";
import { entryCounter, linkCounter } from "./limits.js";
import { say } from "./messages.js";
import { parsePlainAddresses } from "./plain-address.js";
import { findPairs, readLink, surroundingsOf } from "./read-link.js";
import { readList } from "./read-list.js";
import { readFdb } from "./read-neighbour.js";
import { readPacketFilter } from "./read-packet-filter.js";
import { readPortVlans } from "./read-port-vlans.js";
import { readRouteros } from "./read-routeros.js";
import { type ReadLinks, readStacks } from "./read-stacks.js";
import { readWireguard } from "./read-wireguard.js";
import { type FolderReading, readJson } from "./reading.js";
import {
  cniSchema,
  componentsSchema,
  dnsSchema,
  electedSchema,
  etcdHealthSchema,
  etcdSchema,
  fdbSchema,
  flannelSchema,
  linkSchema,
  listeningSchema,
  ownersSchema,
  podNetworkSchema,
  resolverSchema,
  withoutEmpty,
} from "./schema.js";
import { readTraffic } from "./traffic.js";

const LINKS = { kind: "addr", schema: withoutEmpty(linkSchema), parsePlain: parsePlainAddresses };
const FDB = { kind: "fdb", schema: withoutEmpty(fdbSchema), parsePlain: null };

/** Reads one host's directory. `wired` names its links that wiring.json plugs in. Missing data is unknown, not empty. */
export function readHost(reading: FolderReading, name: string, wired: ReadonlySet<string>): Host {
  const folder = `hosts/${name}`;
  const given = readLinks(reading, folder, wired);
  const { links, raw } = given;
  const stacks = readStacks(reading, folder, given);
  const fdb = readFdbFile(reading, folder, links);
  const dns = readJson(reading, `${folder}/dns.json`, dnsSchema);
  return {
    id: hostId(name),
    ...stacks,
    links: readPortVlans(reading, folder, stacks.links),
    fdb,
    ...readClusterFiles(reading, folder),
    ...readPacketFilter(reading, folder, raw, stacks.ipv6),
    ...readWireguard(reading, folder),
    ...readOwners(reading, folder),
    ...(dns && { dnsServers: dns.servers }),
    ...readTraffic(reading, folder),
    ...readRouteros(reading, folder, links),
    unmodelled: reading.unmodelled,
  };
}

function readLinks(reading: FolderReading, folder: string, wired: ReadonlySet<string>): ReadLinks {
  const { file, elements, isMissing } = readList(reading, folder, LINKS, {
    convert: (_, batch) => batch,
    count: linkCounter(reading.limits),
  });
  if (isMissing) reading.unmodelled.push(say.missingFile(folder, "addr"));
  const source = startOf(file);
  if (elements === null) return { links: [...wired].map(unknownLink), source, raw: [] };
  const seen = new Set<string>();
  for (const { ifname, linkinfo } of elements) {
    if (seen.has(ifname)) reading.errors.push(say.duplicateLink(source, ifname));
    seen.add(ifname);
    const df = linkinfo?.info_kind === "vxlan" ? linkinfo.info_data?.df : undefined;
    if (df !== undefined && df !== "unset") reading.notes.push(say.tunnelDf(source, ifname, df));
  }
  reading.inner.push(...findPairs(hostId(folder.slice("hosts/".length)), elements, wired));
  const surroundings = surroundingsOf(elements, wired);
  return {
    links: elements.map((raw) => readLink(raw, surroundings, source)),
    source,
    raw: elements,
  };
}

/** A link known only from the wiring: all traffic that reaches it is unknown. */
function unknownLink(name: string): Link {
  const type = { kind: "other", name: "unknown" } as const;
  return operation.link({ name: linkName(name), type, isUp: true, hasCarrier: true });
}

function readFdbFile(reading: FolderReading, folder: string, links: readonly Link[]): readonly FdbEntry[] {
  const { elements, isMissing } = readList(reading, folder, FDB, {
    convert: readFdb,
    count: entryCounter(reading.limits),
  });
  const isNeeded = links.some(({ type }) => type.kind === "bridge" || type.kind === "vxlan");
  if (isMissing && isNeeded) reading.unmodelled.push(say.missingFile(folder, "fdb"));
  return elements ?? [];
}

/** The cluster ports that the host listens on, and the address and health of its etcd member. Each file is optional. */
function readClusterFiles(
  reading: FolderReading,
  folder: string,
): Pick<Host, "listening" | "components" | "cni" | "flannel" | "etcdPeer" | "etcdHealth" | "resolver"> {
  const listening = readJson(reading, `${folder}/listening.json`, listeningSchema);
  const components = readJson(reading, `${folder}/components.json`, componentsSchema);
  const cni = readJson(reading, `${folder}/cni.json`, cniSchema);
  const flannel = readJson(reading, `${folder}/flannel.json`, flannelSchema);
  const etcd = readJson(reading, `${folder}/etcd.json`, etcdSchema);
  const resolver = readJson(reading, `${folder}/resolver.json`, resolverSchema);
  const etcdHealth = readJson(reading, `${folder}/etcd-health.json`, etcdHealthSchema);
  return {
    ...(listening && { listening: listening.tcp }),
    ...(components && { components }),
    ...(cni && { cni }),
    ...(flannel && { flannel }),
    ...(etcd && { etcdPeer: etcd.peer }),
    ...(resolver && { resolver }),
    ...(etcdHealth && { etcdHealth }),
  };
}

/** The software that manages parts of this host's network. The files are optional. */
function readOwners(reading: FolderReading, folder: string): Pick<Host, "owners" | "elected" | "podNetwork"> {
  const owners = readJson(reading, `${folder}/owners.json`, ownersSchema);
  const elected = readJson(reading, `${folder}/elected.json`, electedSchema);
  const podNetwork = readJson(reading, `${folder}/pod-network.json`, podNetworkSchema);
  return { ...(owners && { owners }), ...(elected && { elected }), ...(podNetwork && { podNetwork }) };
}
