import { readSnapshot } from "#formats/iproute2/index.js";
import { parseHost } from "#hosts/probe/index.js";
import {
  type Cluster,
  err,
  HOST_LIMITS,
  type HostId,
  ok,
  type Result,
  tellOwners,
  treeOf,
} from "#model/index.js";
import { type Lens, type NetworkSight, networkSightOf, type Sight } from "#monitor/watch/index.js";
import { say } from "./messages.js";

/** Values that count down between inspections: leases and bridge timers. */
const TIMERS = /"\w*(?:_timer|_life_time|expires)": *[\d.]+|(?:_timer|_lft|expires) +[\d.]+/g;

interface Known {
  readonly text: string;
  readonly lens: Lens;
  readonly network: NetworkSight;
}

/** Parses the output of `SCAN_SCRIPT`. A host's output is usually unchanged, and is then not parsed again. */
export class ScanReader {
  readonly #known = new Map<HostId, Known>();
  readonly #clusters: readonly Cluster[];

  constructor(clusters: readonly Cluster[]) {
    this.#clusters = clusters;
  }

  /** The error says in words what is missing or not understood. */
  read(host: HostId, lens: Lens, stdout: string): Result<Sight, string> {
    const { files, missing, isWhole } = parseHost(stdout);
    if (!isWhole) return err(say.notWhole);
    const needed = missing.filter((name) => !/^(?:fdb|proxy-neigh|rule6)\./.test(name));
    if (needed.length > 0) return err(say.unread(needed));
    const parts = [...files].filter(([name]) => name.includes(".") && !missing.includes(name));
    const network = this.#readNetwork(
      host,
      lens,
      parts.filter(([name]) => name !== HEALTH && name !== COMPONENTS),
    );
    if (!network.ok) return network;
    const [count = 0, limit = 0] = (files.get("connections") ?? "").split("\n").map(Number);
    const [health, stamps] = [files.get(HEALTH), files.get("stamps")];
    return ok({
      network: network.value,
      arp: parseArpTable(files.get("arp") ?? ""),
      ...(stamps !== undefined && { files: parseStamps(stamps) }),
      bootId: files.get("boot")?.trim() ?? "",
      // `parseHost` has written both.
      etcd: health === undefined ? null : JSON.parse(health),
      components: JSON.parse(files.get(COMPONENTS) ?? "[]"),
      connections: limit > 0 && count >= 0 ? { count, limit } : null,
    });
  }

  #readNetwork(
    host: HostId,
    lens: Lens,
    parts: readonly (readonly [string, string])[],
  ): Result<NetworkSight, string> {
    const text = parts.join().replace(TIMERS, "");
    const known = this.#known.get(host);
    if (known?.text === text && known.lens === lens) return ok(known.network);
    const files = parts.map(
      ([name, own]) => [`hosts/${host}/${name}`, own === "" && name.endsWith(".json") ? "[]" : own] as const,
    );
    const reading = readSnapshot(
      treeOf(new Map([["wiring.json", '{"segments": {}}'], ...files])),
      HOST_LIMITS,
    );
    if (!reading.ok) return err(reading.error[0]?.message ?? say.notWhole);
    const state = tellOwners(reading.value.snapshot, this.#clusters).hosts.get(host);
    if (state === undefined) return err(say.notWhole);
    const network = networkSightOf(state, lens);
    this.#known.set(host, { text, lens, network });
    return ok(network);
  }
}

const HEALTH = "etcd-health.json";
const COMPONENTS = "components.json";

/** Each line is a stamp, two spaces and a path, as `sha256sum` prints it. */
function parseStamps(text: string): NonNullable<Sight["files"]> {
  const rows = [...text.matchAll(/^(\S+) {2}(.+)$/gm)];
  return Object.fromEntries(rows.map(([, stamp = "", path = ""]) => [path, stamp]));
}

/** The entries of /proc/net/arp that are complete and not permanent: their flags are ATF_COM alone (arp(7)). */
function parseArpTable(text: string): Sight["arp"] {
  const rows = text.matchAll(/^(\S+) +0x1 +0x2 +(\S+)/gm);
  return new Map([...rows].map(([, address = "", mac = ""]) => [address, mac]));
}
