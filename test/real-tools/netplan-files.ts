import { stringify } from "yaml";
import type { Random } from "../lab-operations/random-operations.js";
import { choose } from "./netplan-mutations.js";
import type { Trial } from "./trial.js";

type Keys = Record<string, unknown>;

/** Chooses for one host; NetworkManager is given nothing that netplan cannot write for it. */
interface Dice {
  readonly random: Random;
  readonly isManaged: boolean;
}

/** The files of a host with three ports: some are matched, one may be in a bridge, and a second file may add to them. */
export function randomNetplan(random: Random, renderer: "networkd" | "NetworkManager"): Omit<Trial, "name"> {
  const dice = { random, isManaged: renderer === "NetworkManager" };
  const match = choose(random, [
    { name: "ens*" },
    { name: "ens3" },
    { name: "e?s[0-9]" },
    ...(dice.isManaged ? [] : [{ driver: "ve*" }]),
  ]);
  const hasBridge = random() < 0.35;
  const first = {
    version: 2,
    renderer,
    ethernets: {
      eth0: linkKeys(dice, 0),
      eth1: hasBridge && random() < 0.8 ? maybe(dice, 0.3, { mtu: 9000 }) : linkKeys(dice, 1),
      ...maybe(dice, 0.6, {
        [choose(random, ["lan", "wan", "ens3"].slice(0, "driver" in match ? 2 : 3))]: {
          match,
          ...linkKeys(dice, 2),
        },
      }),
    },
    ...(hasBridge
      ? { bridges: { br0: { interfaces: ["eth1"], parameters: { stp: false }, ...linkKeys(dice, 3) } } }
      : {}),
    ...maybe(dice, dice.isManaged ? 0 : 0.15, {
      tunnels: { vx0: { mode: "vxlan", id: 7, link: "eth0", port: 4789, addresses: ["10.4.0.2/24"] } },
    }),
  };
  const { gateway4: _, ...more } = linkKeys(dice, 0);
  const networks = random() < 0.3 ? [first, { ethernets: { eth0: more } }] : [first];
  const files = networks.map((network, index) => [`etc/netplan/${index}.yaml`, stringify({ network })]);
  return { files: Object.fromEntries(files), ports: ["eth0", "eth1", "ens3"] };
}

function maybe({ random }: Dice, chance: number, keys: Keys): Keys {
  return random() < chance ? keys : {};
}

function some<T>({ random }: Dice, most: number, make: () => T): readonly T[] {
  return Array.from({ length: Math.floor(random() * (most + 1)) }, make);
}

function linkKeys(dice: Dice, net: number): Keys {
  const { random, isManaged } = dice;
  const address = (): unknown => {
    const text = `10.${net}.${choose(random, [0, 0, 1])}.${choose(random, ["2/24", "3/24", "4/25", "6/32", "8/31"])}`;
    return !isManaged && random() < 0.2
      ? { [text]: choose(random, [{ lifetime: 0 }, { lifetime: "forever" }]) }
      : text;
  };
  // Without an address NetworkManager probes for a link-local one, for longer than a trial waits.
  const isNumbered = random() < 0.75 || isManaged;
  return {
    addresses: [...(isNumbered ? [`10.${net}.0.9/24`] : []), ...some(dice, 2, address)],
    routes: some(dice, 2, () => routeKeys(dice, net)),
    ...maybe(dice, 0.2, { gateway4: `10.${net}.0.1` }),
    ...maybe(dice, 0.25, { mtu: choose(random, [0, 1000, 1400, 9000]) }),
    ...maybe(dice, 0.1, { macaddress: `02:00:00:00:07:0${net}` }),
    ...maybe(dice, 0.1, { "link-local": [] }),
    ...maybe(dice, isManaged ? 0 : isNumbered ? 0.1 : 0.4, { dhcp4: true }),
    ...maybe(dice, 0.06, { "activation-mode": isManaged ? "manual" : choose(random, ["manual", "off"]) }),
    ...maybe(dice, 0.2, {
      "routing-policy": [
        {
          [choose(random, ["from", "to"])]: choose(random, [`10.${net}.0.0/24`, `10.${net}.0.9`]),
          ...maybe(dice, 0.8, { table: 7 }),
          ...maybe(dice, 0.2, { mark: 5 }),
          // Without one, the order in which links come up decides.
          priority: 100 + Math.floor(random() * 1000),
        },
      ],
    }),
  };
}

function routeKeys(dice: Dice, net: number): Keys {
  const { random, isManaged } = dice;
  const to = choose(random, [`172.16.${net}.0/24`, `172.17.${net}.9`, `172.18.${net}.9/24`]);
  const via = `10.${net}.0.${choose(random, [1, 1, 254])}`;
  const kinds: readonly Keys[] = [
    { to, via },
    { to: choose(random, ["default", "0.0.0.0/0"]), via, metric: 10 + net },
    { to, via: `192.0.2.${net + 1}`, ...maybe(dice, 0.7, { "on-link": true }) },
    { to, ...maybe(dice, 0.5, { scope: "link" }) },
    { to, via, from: `10.${net}.0.9` },
    ...(isManaged
      ? []
      : [{ to, type: choose(random, ["blackhole", "unreachable", "prohibit", "throw", "local"]) }]),
    ...(random() < 0.3
      ? [
          { to, via: `${via}/24` },
          { to, via, scope: choose(random, ["link", "global"]) },
        ]
      : []),
  ];
  return {
    ...choose(random, kinds),
    ...maybe(dice, 0.2, { metric: 50 + net }),
    ...maybe(dice, 0.2, { table: 7 }),
  };
}
