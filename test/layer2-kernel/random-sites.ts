import { type RandomSource, randomSource } from "../lab/random-source.js";

type End = readonly [host: string, link: string];
type Command = readonly [host: string, line: string];

/** Sites that share their hosts and nothing else: each has its own links, cables and subnets. */
export interface Sites {
  readonly cables: (readonly [End, End])[];
  /** The arguments of `ip`, then of `bridge`; then of `ip` again, once the bonds have settled. */
  readonly links: Command[];
  readonly vlans: Command[];
  readonly failures: Command[];
  readonly cells: {
    readonly from: string;
    readonly owner: string;
    readonly to: string;
    readonly size: number;
  }[];
}

const SWITCHES = ["sw1", "sw2"];
const TAGS = [20, 30];
const LACP = "802.3ad lacp_rate fast";

/** A host's bond mode, and that of the switch or null for separate ports. */
type Modes = readonly [own: string, far: string | null];
const MATCHING: readonly Modes[] = [
  ["active-backup", null],
  ["active-backup", null],
  [LACP, LACP],
  [LACP, LACP],
  ["balance-xor", "balance-xor"],
  ["balance-rr", "balance-xor"],
  ["balance-tlb", null],
  ["balance-alb", null],
];
const MISMATCHED: readonly Modes[] = [
  ["active-backup", LACP],
  ["active-backup", "active-backup"],
  ["active-backup", "balance-xor"],
  [LACP, null],
  [LACP, "active-backup"],
  [`${LACP} min_links 2`, null],
  ["balance-xor", LACP],
  ["balance-rr", null],
];

/** Each site has two switches, two hypervisors with two guests each, two nodes, three VLANs and some faults. */
export function randomSites(seed: number, count: number): Sites {
  const sites: Sites = { cables: [], links: [], vlans: [], failures: [], cells: [] };
  const random = randomSource(seed);
  for (let number = 1; number <= count; number++) new Site(sites, random, number).draw();
  return sites;
}

class Site {
  readonly #sites: Sites;
  readonly #random: RandomSource;
  readonly #number: number;
  readonly #mtu: number;
  readonly #bridge: string;
  readonly #addresses: { readonly host: string; readonly vlan: number; readonly ip: string }[] = [];
  #names = 0;

  constructor(sites: Sites, random: RandomSource, number: number) {
    this.#sites = sites;
    this.#random = random;
    this.#number = number;
    this.#mtu = random.pick([1500, 9000]);
    this.#bridge = `br-${number}`;
  }

  draw(): void {
    for (const host of SWITCHES) this.#ip(host, `link add ${this.#bridge} up type bridge vlan_filtering 1`);
    this.#trunk(this.#uplink("sw2", ["sw1"], MATCHING.slice(0, -2)));
    for (const host of ["n1", "n2"]) this.#node(this.#uplink(host));
    for (const host of ["pve1", "pve2"]) this.#hypervisor(this.#uplink(host));
    for (const { host: from, vlan } of this.#addresses)
      for (const { host: owner, ip: to } of this.#addresses.filter((a) => a.vlan === vlan && a.host !== from))
        for (const size of [84, this.#mtu]) this.#sites.cells.push({ from, owner, to, size });
  }

  #uplink(host: string, switches = SWITCHES, matching = MATCHING): End {
    const { chance, pick } = this.#random;
    const home = pick(switches);
    if (chance(0.25)) {
      const [near, far] = this.#cable(host, home);
      this.#trunk(far);
      return near;
    }
    const [own, other] = pick(chance(0.2) ? MISMATCHED : matching);
    const cables = [this.#cable(host, home), this.#cable(host, other === null ? pick(switches) : home)];
    const far = cables.map(([, end]) => end);
    for (const end of other === null ? far : [this.#bond(home, far, other)]) this.#trunk(end);
    const [failed, link] = pick(far);
    if (chance(0.25)) this.#sites.failures.push([failed, `link set ${link} down`]);
    return this.#bond(
      host,
      cables.map(([end]) => end),
      own,
    );
  }

  #bond(host: string, ports: readonly End[], mode: string): End {
    const { chance, pick, shuffled } = this.#random;
    const name = this.#name("bond");
    const monitor = chance(0.85) ? " miimon 100" : "";
    this.#ip(host, `link add ${name} up mtu ${this.#drawMtu()} type bond mode ${mode}${monitor}`);
    for (const [, port] of shuffled(ports))
      this.#ip(host, `link set ${port} down`, `link set ${port} master ${name}`);
    if (mode === "active-backup" && chance(0.4))
      this.#ip(host, `link set ${name} type bond primary ${pick(ports)[1]}`);
    return [host, name];
  }

  /** A port of the site's VLAN-aware bridge, which may lack a tag or have the wrong untagged VLAN. */
  #trunk(end: End, isolation = 0.06): void {
    const { chance, pick } = this.#random;
    this.#join(end, this.#bridge, isolation);
    for (const tag of TAGS)
      if (chance(0.93)) this.#sites.vlans.push([end[0], `vlan add dev ${end[1]} vid ${tag}`]);
    if (chance(0.03)) this.#access(end, pick(TAGS));
  }

  #access([host, link]: End, vlan: number): void {
    if (this.#random.chance(0.95)) this.#sites.vlans.push([host, `vlan del dev ${link} vid 1`]);
    this.#sites.vlans.push([host, `vlan add dev ${link} vid ${vlan} pvid untagged`]);
  }

  #node(end: End): void {
    this.#address(end, 1);
    for (const tag of TAGS) if (this.#random.chance(0.8)) this.#address(this.#vlan(end, tag), tag);
  }

  #hypervisor(uplink: End): void {
    const { chance, pick } = this.#random;
    const [host] = uplink;
    const isAware = chance(0.65);
    this.#ip(host, `link add ${this.#bridge} up type bridge vlan_filtering ${Number(isAware)}`);
    this.#trunk(uplink);
    this.#address([host, this.#bridge], 1);
    const bridges = new Map(TAGS.map((tag) => [tag, this.#network(uplink, tag, isAware)]));
    const isolation = pick([0, 0, 0.8]);
    for (const guest of ["a", "b"]) {
      const [nic, tap] = this.#cable(`${host}${guest}`, host, "tap");
      const vlan = pick([1, ...TAGS]);
      const bridge = bridges.get(vlan) ?? null;
      if (vlan === 1 || (bridge === null && !isAware)) {
        this.#trunk(tap, isolation);
        this.#node(nic);
      } else {
        this.#join(tap, bridge ?? this.#bridge, isolation);
        this.#access(tap, vlan);
        this.#address(nic, vlan);
      }
    }
  }

  /** A hypervisor's own VLAN interface: on its bridge, beside it, or in a bridge for that VLAN, which is returned. */
  #network(uplink: End, tag: number, isAware: boolean): string | null {
    const { chance } = this.#random;
    const [host] = uplink;
    if (!isAware && chance(0.6)) {
      const bridge = this.#name("br");
      this.#ip(host, `link add ${bridge} up type bridge`);
      this.#join(this.#vlan(uplink, tag), bridge, 0);
      this.#address([host, bridge], tag);
      return bridge;
    }
    if (chance(0.95)) this.#sites.vlans.push([host, `vlan add dev ${this.#bridge} vid ${tag} self`]);
    this.#address(this.#vlan(chance(0.2) ? uplink : [host, this.#bridge], tag), tag);
    return null;
  }

  #vlan([host, lower]: End, tag: number): End {
    const name = this.#name("vlan");
    const state = this.#random.chance(0.96) ? "up" : "down";
    this.#ip(host, `link add link ${lower} name ${name} ${state} type vlan id ${tag}`);
    if (this.#random.chance(0.03)) this.#ip(host, `link set ${name} mtu 1300`);
    return [host, name];
  }

  #join([host, link]: End, bridge: string, isolation: number): void {
    this.#ip(host, `link set ${link} master ${bridge}`);
    if (this.#random.chance(isolation)) this.#ip(host, `link set ${link} type bridge_slave isolated on`);
  }

  #cable(near: string, far: string, kind = "port"): readonly [End, End] {
    const ends = [
      [near, this.#name("eth")],
      [far, this.#name(kind)],
    ] as const;
    this.#sites.cables.push(ends);
    for (const [host, link] of ends) this.#ip(host, `link set ${link} up mtu ${this.#drawMtu()}`);
    return ends;
  }

  #address([host, link]: End, vlan: number): void {
    const ip = `10.${this.#number}.${vlan}.${this.#addresses.length + 1}`;
    this.#addresses.push({ host, vlan, ip });
    this.#ip(host, `address add ${ip}/24 dev ${link}`);
  }

  /** The kernel allows four bytes for a tag, so some faults are at that edge. */
  #drawMtu(): number {
    return this.#random.chance(0.95) ? this.#mtu : this.#random.pick([1400, this.#mtu - 4, this.#mtu - 5]);
  }

  #name(kind: string): string {
    return `${kind}${this.#names++}-${this.#number}`;
  }

  #ip(host: string, ...lines: readonly string[]): void {
    for (const line of lines) this.#sites.links.push([host, line]);
  }
}
