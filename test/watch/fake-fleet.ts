import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { err, type Fleet, type Host, type HostId, hostId, ok, tellOwners } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  type BaselinePair,
  buildBaseline,
  type Lens,
  type NetworkSight,
  networkSightOf,
  pairId,
  type Shard,
  type Sight,
} from "#monitor/watch/index.js";
import { loadFleet } from "#workspace/index.js";
import { buildHost, buildSnapshot, type HostSketch } from "../builders/fleet-builder.js";
import { VirtualClock } from "../rollout/virtual-clock.js";

export const VIP = "10.0.0.100";
export const START_MS = Date.UTC(2026, 0, 1);
const HEALTHY = { hasLeader: true, isLeader: false, activePeers: 2 };
const isServer = (host: string): boolean => Number(host.slice(1)) <= 3;

/** Hosts `h1` to `hN` on one segment in virtual time: three servers with a virtual address on `h1`, and agents. Tests set their faults. */
export class FakeFleet {
  readonly time = new VirtualClock();
  readonly folder = mkdtempSync(join(tmpdir(), "pointsman-fake-"));
  readonly source = { kind: "fleet", file: join(this.folder, "pointsman.yaml"), tree: null } as const;
  readonly hosts: readonly HostId[];
  /** Hosts that have no power, and those that take a session and never answer. */
  readonly down = new Set<string>();
  readonly stuck = new Set<string>();
  /** Probes that are lost, as `h1 10.0.0.2 ping`. */
  readonly lost = new Set<string>();
  /** Overrides for what a host reports besides its network. */
  readonly says = new Map<string, Partial<Sight>>();
  probes = 0;
  /** How a lost probe waits. */
  wait = (ms: number): Promise<unknown> => this.time.sleep(ms);
  readonly #fleet: Fleet;
  readonly #sketches = new Map<string, HostSketch>();
  readonly #sights = new Map<string, NetworkSight>();

  readonly clock = {
    nowMs: (): number => START_MS + this.time.monotonicMs(),
    monotonicMs: (): number => this.time.monotonicMs(),
    sleep: (ms: number, signal: AbortSignal): Promise<void> =>
      new Promise((resolve) => {
        const end = (): void => {
          signal.removeEventListener("abort", end);
          resolve();
        };
        signal.addEventListener("abort", end);
        this.time.at(this.time.monotonicMs() + ms, end);
      }),
  };

  constructor(size: number) {
    this.hosts = Array.from({ length: size }, (_, index) => hostId(`h${index + 1}`));
    const members = (hosts: readonly string[]) => hosts.map((host) => ({ host }));
    const fleet = {
      version: 1,
      name: "fake",
      hosts: Object.fromEntries(
        this.hosts.map((host) => [host, { role: "node", os: "debian", ssh: this.addressOf(host) }]),
      ),
      clusters: {
        home: { servers: members(this.hosts.slice(0, 3)), agents: members(this.hosts.slice(3)), vip: VIP },
      },
    };
    writeFileSync(this.source.file, JSON.stringify(fleet));
    const loaded = loadFleet(this.source.file);
    if (!loaded.ok) throw new Error(loaded.error.message);
    this.#fleet = loaded.value.fleet;
    for (const host of this.hosts) this.set(host, {});
  }

  addressOf(host: string): string {
    const number = Number(host.slice(1));
    return this.hosts.length > 100 ? `10.0.${1 + (number >> 7)}.${1 + (number & 127)}` : `10.0.0.${number}`;
  }

  /** Gives a host its usual state, but for these parts. */
  set(
    host: string,
    { eth0 = {}, ...rest }: HostSketch & { eth0?: NonNullable<HostSketch["links"]>[string] },
  ): void {
    const addresses = [
      `${this.addressOf(host)}/${this.hosts.length > 100 ? 16 : 24}`,
      ...(host === "h1" ? [`${VIP}/32`] : []),
    ];
    const links = { eth0: { on: "lan", addresses, ...eth0 }, ...rest.links };
    this.#sketches.set(host, { routes: ["default via 10.0.0.254 dev eth0"], ...rest, links });
    this.#sights.delete(host);
  }

  /** The state of a host as it is set. */
  stateOf(host: string): Host {
    return buildHost(host, this.#sketches.get(host) ?? {});
  }

  /** Lets so much time pass. */
  async pass(ms: number): Promise<void> {
    let isOver = false;
    this.time.at(this.time.monotonicMs() + ms, () => {
      isOver = true;
    });
    await this.time.run(() => isOver, Number.POSITIVE_INFINITY);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  readonly fleet = (): Fleet => this.#fleet;
  readonly reload = (): void => {};
  readonly close = async (): Promise<void> => {};
  readonly open = async (host: HostId): Promise<string | null> => (this.down.has(host) ? "no route" : null);

  readonly look = async (host: HostId, lens: Lens) => {
    if (this.stuck.has(host)) return this.time.sleep(17_500).then(() => err("no answer within 15 s"));
    const network = this.#sights.get(host) ?? networkSightOf(this.#told(host), lens);
    this.#sights.set(host, network);
    const etcd = isServer(host) ? HEALTHY : null;
    return ok({
      network,
      arp: new Map(),
      bootId: "first",
      etcd,
      connections: { count: 10, limit: 1000 },
      ...this.says.get(host),
    });
  };

  /** A loss takes as long as `measurePairs` waits for it. */
  readonly measure = async (pairs: readonly BaselinePair[]) => {
    this.probes += pairs.length;
    const isLost = (pair: BaselinePair): boolean =>
      this.down.has(pair.target) ||
      (formatIp(pair.to) === VIP && this.down.has("h1")) ||
      (this.lost.size > 0 && this.lost.has(pairId(pair)));
    const readings = pairs.map((pair) =>
      isLost(pair)
        ? { ...pair, observed: "lost" as const, why: "no reply" }
        : { ...pair, observed: "delivered" as const, why: "" },
    );
    const loss = readings.find(({ observed }) => observed === "lost");
    if (loss !== undefined) await this.wait(loss.probe.kind === "tcp" ? 5000 : 1600);
    return readings;
  };

  readonly read = async (hosts: readonly HostId[], shard?: Shard) => {
    const awake = hosts.filter((host) => !this.down.has(host));
    const built = buildSnapshot(
      Object.fromEntries(
        [...this.#sketches].filter(([host]) =>
          shard === undefined ? !this.down.has(host) : awake.includes(hostId(host)),
        ),
      ),
    );
    const states = [...built.hosts].map(
      ([id, host]) => [id, isServer(id) ? { ...host, etcdHealth: HEALTHY } : host] as const,
    );
    const snapshot = { ...built, hosts: new Map(states) };
    const files = { configurations: new Map(), tree: null, issues: [], damage: [], assumptions: [] };
    return ok(
      buildBaseline(
        { ...files, snapshot, fleet: this.#fleet, placeOf: (source) => source },
        awake,
        this.clock.nowMs(),
        shard,
      ),
    );
  };

  #told(host: HostId): Host {
    const state = this.stateOf(host);
    return (
      tellOwners({ hosts: new Map([[host, state]]), segments: [] }, this.#fleet.clusters).hosts.get(host) ??
      state
    );
  }
}
