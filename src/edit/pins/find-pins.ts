import {
  type NamingLine,
  type PinKind,
  type ScannedPlace,
  scanText,
  sourceOfNamed,
} from "#formats/pins/index.js";
import { type ConfigurationTree, cached, type HostId } from "#model/index.js";
import { formatIp, parseIp } from "#model/ip/index.js";
import type { ChangedFile, Pin } from "#plan/file/index.js";
import type { Losses } from "./losses.js";
import { sourceOf } from "./scan-in-tree.js";

/** The scanned locations on one host, or in the config directory. */
export interface Searched {
  readonly host: HostId | null;
  readonly found: readonly ScannedPlace[];
}

/** What the plan does to addresses and files. */
export interface Changed {
  readonly losses: Losses;
  readonly files: readonly (Pick<ChangedFile, "host" | "path" | "at"> &
    Partial<Pick<ChangedFile, "dialect">>)[];
  /** Has the new texts of the files. */
  readonly tree: ConfigurationTree | null;
}

/** These answer ARP or need an on-link neighbour: a subnet that remains only behind a router is of no use to them. */
const ON_LINK: ReadonlySet<PinKind> = new Set(["keepalived", "kube-vip", "metallb", "bgp-peer"]);

/** The keys whose values must stay in a subnet of their host when it shrinks. The checks cover the pools of load balancers. */
const IN_SUBNET =
  /^(?:virtual_ipaddress(?:_excluded)?|vip_address|dhcp-range|dhcp-host|range6?|fixed-address6?|neighbor|peerAddress|peerIP)$/;

/** The settings that refer to lost addresses, by kind; a setting that is identical on several hosts is listed once. */
export function findPins(
  searched: readonly Searched[],
  changed: Changed,
): ReadonlyMap<PinKind, readonly Pin[]> {
  const pins = new Map<PinKind, Map<string, Pin>>();
  for (const { host, place, named, lost } of findLostLines(searched, changed)) {
    const { kind, line, key } = named;
    const at = { ...(line !== undefined && { line }), ...(key !== undefined && { key }) };
    const ofKind = cached(pins, kind, () => new Map<string, Pin>());
    const { hosts } = cached(ofKind, `${place} ${at.line} ${at.key} ${lost}`, () => ({
      ...{ hosts: [], place, ...at },
      names: [...new Set(lost)].map((word) => withSuccessor(word, changed.losses)),
    }));
    if (host !== null && hosts.at(-1) !== host) hosts.push(host);
  }
  return new Map([...pins].map(([kind, ofKind]) => [kind, [...ofKind.values()]]));
}

interface LostLine {
  readonly host: HostId | null;
  readonly place: string;
  readonly named: NamingLine;
  readonly lost: readonly string[];
}

function* findLostLines(searched: readonly Searched[], changed: Changed): Generator<LostLine> {
  const edits = indexEdits(changed);
  const places = searched.flatMap(({ host, found }) =>
    found.map((one) => ({ ...one, host: one.isOfCluster === true ? null : host })),
  );
  for (const { host, place, lines } of places) {
    const isKept = edits(host, { place, lines });
    for (const named of lines) {
      const lost = findLost(named, host, place, changed.losses).filter((word) =>
        isKept(named.key ?? "", word),
      );
      if (lost.length > 0) yield { host, place, named, lost };
    }
  }
}

function findLost(
  { kind, key = "", addresses }: NamingLine,
  host: HostId | null,
  place: string,
  losses: Losses,
): readonly string[] {
  const needsSubnet = IN_SUBNET.test(key) || (kind === "kube-vip" && key === "address");
  return addresses.filter(
    (word) =>
      (ON_LINK.has(kind) ? losses.isLeft(word, host) : losses.isLost(word)) ||
      (needsSubnet && losses.isCutOff(word, host, place)),
  );
}

type IsKept = (key: string, word: string) => boolean;

/** In a file that the plan writes, only references that remain in the new text are left to the operator. */
function indexEdits({ files, tree }: Changed): (host: HostId | null, scanned: ScannedPlace) => IsKept {
  const byPlace = new Map(
    files.flatMap((file) => [
      [`${null} ${file.path}`, file] as const,
      [`${file.host} ${file.at}`, file] as const,
    ]),
  );
  return (host, scanned) => {
    const file = byPlace.get(`${host} ${scanned.place}`);
    if (file === undefined) return () => true;
    const source =
      (host === null ? undefined : sourceOfNamed(scanned)) ?? sourceOf(scanned.place, file.dialect === "k3s");
    if (source === undefined) return () => true;
    // Edited rules keep the old address on purpose, and have caveats of their own.
    if (source.kind === "firewall") return () => false;
    const named = scanText(tree?.read(file.path) ?? "", source);
    return (key, word) => named.some((each) => each.key === key && each.addresses.includes(word));
  };
}

function withSuccessor(word: string, { moves }: Losses): Pin["names"][number] {
  const ip = parseIp(word);
  const next = ip === null ? null : (moves.get(ip)?.to ?? null);
  return next === null ? { old: word } : { old: word, new: formatIp(next) };
}
