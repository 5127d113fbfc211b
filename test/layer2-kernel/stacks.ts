import type { ConfigFormat } from "#model/index.js";

/** One link of a stack. Its name starts with its kind. */
export interface Layer {
  readonly kind: string;
  readonly name: string;
  readonly mtu: number | null;
  readonly lower: string;
  readonly upper: string;
}

const SHAPES = ["eth vlan", "eth bond vlan", "eth bridge vlan", "eth bond bridge", "eth vlan bridge"];

/** Each shape from the NIC upwards, with 9000 on each subset of its links; and with 9000 on its top, 2000 below. */
export const STACKS: readonly (readonly Layer[])[] = SHAPES.flatMap((shape) => {
  const kinds = shape.split(" ");
  const subsets = Array.from({ length: 2 ** kinds.length - 1 }, (_, bits) =>
    kinds.map((_, place) => (((bits + 1) >> place) & 1 ? 9000 : null)),
  );
  return [...subsets, [...kinds.slice(1).map(() => 2000), 9000]].map((mtus) => ({ kinds, mtus }));
}).map(({ kinds, mtus }, number) => {
  const nameAt = (place: number): string => (kinds[place] ? `${kinds[place]}${number + 10}` : "");
  return kinds.map((kind, place) => ({
    kind,
    name: nameAt(place),
    mtu: mtus[place] ?? null,
    lower: nameAt(place - 1),
    upper: nameAt(place + 1),
  }));
});

/** A daemon, and its files for some links. */
export interface Daemon {
  readonly dialect: ConfigFormat;
  readonly entry: string;
  readonly files: (layers: readonly Layer[]) => Readonly<Record<string, string>>;
}

export const DAEMONS = {
  netplan: {
    dialect: "netplan",
    entry: "etc/netplan",
    files: (layers) => ({ "etc/netplan/a.yaml": netplan(layers) }),
  },
  ifupdown2: {
    dialect: "ifupdown",
    entry: "etc/network/interfaces",
    files: (layers) => ({ "etc/network/interfaces": layers.map(stanza).join("") }),
  },
  NetworkManager: {
    dialect: "networkmanager",
    entry: "etc/NetworkManager/system-connections",
    files: (layers) =>
      Object.fromEntries(
        layers.map((each) => [
          `etc/NetworkManager/system-connections/${each.name}.nmconnection`,
          keyfile(each),
        ]),
      ),
  },
} satisfies Record<string, Daemon>;

function netplan(layers: readonly Layer[]): string {
  const device = ({ kind, name, mtu, lower }: Layer): readonly [string, object] => {
    const own = { eth: {}, vlan: { id: 30, link: lower } }[kind] ?? { interfaces: [lower] };
    return [name, { ...own, ...(mtu && { mtu }), "link-local": [] }];
  };
  const of = (kind: string): object =>
    Object.fromEntries(layers.filter((each) => each.kind === kind).map(device));
  return JSON.stringify(
    {
      network: {
        version: 2,
        ethernets: of("eth"),
        bonds: of("bond"),
        bridges: of("bridge"),
        vlans: of("vlan"),
      },
    },
    null,
    1,
  );
}

function stanza({ kind, name, mtu, lower }: Layer): string {
  const own = {
    vlan: ` vlan-id 30\n vlan-raw-device ${lower}\n`,
    bond: ` bond-mode active-backup\n bond-slaves ${lower}\n`,
    bridge: ` bridge-ports ${lower}\n bridge-stp off\n`,
  }[kind];
  return `auto ${name}\niface ${name} inet manual\n${own ?? ""}${mtu ? ` mtu ${mtu}\n` : ""}`;
}

function keyfile({ kind, name, mtu, lower, upper }: Layer): string {
  const master = /^bond|^bridge/.exec(upper)?.[0];
  return [
    `[connection]\nid=${name}\ninterface-name=${name}\ntype=${kind === "eth" ? "ethernet" : kind}`,
    master ? `master=${upper}\nslave-type=${master}` : "[ipv4]\nmethod=disabled\n[ipv6]\nmethod=disabled",
    {
      vlan: `[vlan]\nid=30\nparent=${lower}`,
      bond: "[bond]\nmode=active-backup",
      bridge: "[bridge]\nstp=false",
    }[kind],
    mtu ? `[ethernet]\nmtu=${mtu}\n` : "",
  ].join("\n");
}

/** One line for each stack: what its files state, and the MTUs after a boot. */
export function tabulate(mtuOf: (link: string) => unknown): string {
  const lines = STACKS.map((stack) => {
    const stated = stack.map(({ kind, mtu }) => (mtu ? `${kind}=${mtu}` : kind));
    return `${stated.join(" ")}: ${stack.map(({ name }) => mtuOf(name) ?? "missing").join(" ")}\n`;
  });
  return lines.join("");
}
