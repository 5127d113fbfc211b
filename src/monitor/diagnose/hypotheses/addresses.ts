import { findDuplicateAddresses, findOddLengths, isOfDelegation, type PlacedAddress } from "#checks/index.js";
import {
  type Address,
  addressesOfLink,
  addressText,
  type Group,
  grouped,
  type Host,
  type Link,
  linkOf,
  type Operation,
} from "#model/index.js";
import { broadcastOf, contains, formatIp, prefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { shellQuote } from "#model/text/index.js";
import { isSet } from "#simulate/live/index.js";
import type { SceneFact } from "../scene/fact.js";
import { dependsOn } from "../scene/flows.js";
import { termsOn } from "../scene/routers.js";
import { isRead, type Scene } from "../scene/scene.js";
import { type FixStep, type Hypothesis, type Suspect, some } from "./hypothesis.js";
import { findFailedAddresses, findSwitchedOff } from "./ipv6-addresses.js";

/** A wrong prefix length, a missing address, or a duplicate address. */
export const suspectAddresses: Suspect = (scene) => [
  ...scene.lans.flatMap((lan) => [
    ...findDuplicateAddresses(lan.filter(({ address }) => address.dad !== "failed")).map((all) =>
      double(scene, all),
    ),
    ...findFailedAddresses(scene, lan),
    ...findPrefixes(
      scene,
      lan.filter(({ address }) => address.origin === undefined),
    ),
  ]),
  ...scene.hosts.flatMap((host) => findGone(scene, host)),
];

function factOf({ host, address }: Pick<PlacedAddress, "host" | "address">): SceneFact {
  return [host.id, isRead(host) ? "ip address" : "configuration", addressText(address)];
}

function inFiles({ files }: Scene, { host, address }: PlacedAddress): Address | undefined {
  return files.get(host.id)?.addresses.find(({ ip, link }) => ip === address.ip && link === address.link);
}

function remove({ link, ip, length, peer }: Address): Operation {
  return { kind: "address-delete", link, ip, length, peer };
}

/** When an address was removed, the kernel also dropped the routes that used it. */
function routesOn({ files }: Scene, host: Host, link: string): readonly Operation[] {
  const routes = (files.get(host.id) ?? host).routes.filter(
    (route) => route.link === link && isSet(route) && route.protocol !== "ra",
  );
  return routes.map((route) => ({ kind: "route-replace", route }));
}

function findPrefixes(scene: Scene, lan: readonly PlacedAddress[]): readonly Hypothesis[] {
  // In a tie, the state does not show which length is intended.
  const outvoted = findOddLengths(lan.filter((placed) => !isOfDelegation(placed))).filter(
    ({ odd, usual }) => odd.length < usual.length || odd[0].address.length === scene.family.bits,
  );
  return lan.flatMap((placed) => {
    const { host, address } = placed;
    const stated = inFiles(scene, placed);
    if (!isRead(host)) return [];
    if (stated !== undefined && stated.length !== address.length)
      return otherPrefix(scene, placed, {
        length: stated.length,
        fact: [host.id, "configuration", addressText(stated)],
        isDrift: true,
      });
    const model = outvoted.find(({ odd }) => odd.includes(placed))?.usual[0];
    if (model === undefined) return [];
    const { ip, length } = model.address;
    const isVirtual =
      stated === undefined &&
      address.length === scene.family.bits &&
      addressesOfLink(host, address.link).length > 1;
    if (isVirtual || !contains(prefix(ip, length), address.ip)) return [];
    const found = otherPrefix(scene, placed, { length, fact: factOf(model), isDrift: false });
    const within = `${formatIp(address.ip)}/${scene.family.bits}`;
    return stated === undefined ? found : { ...found, changes: [{ hosts: host.id, within, prefix: length }] };
  });
}

/** The prefix length that an address should have, and the source of that value. */
interface RightLength {
  readonly length: number;
  readonly fact: SceneFact;
  readonly isDrift: boolean;
}

function otherPrefix(
  scene: Scene,
  placed: PlacedAddress,
  { length, fact, isDrift }: RightLength,
): Hypothesis {
  const { host, address } = placed;
  const right = { ...address, length, broadcast: address.broadcast && broadcastOf(address.ip, length) };
  const mistake =
    address.length < length
      ? "treats remote hosts as directly connected"
      : "treats directly connected hosts as remote";
  const swap = [{ kind: "address-add", address: right } as const, remove(address)];
  const operations = [
    // A link has an IPv6 address only once, whatever its length.
    ...(host.isIpv6View ? swap.reverse() : swap),
    ...routesOn(scene, host, address.link),
  ];
  return {
    class: "wrong-prefix-length",
    subject: `${address.length} ${length}`,
    hosts: [host.id],
    standing: isDrift ? "drift" : "oddity",
    summary: `\`${host.id}\` has ${addressText(address)}, but ${isDrift ? "its config files set" : "its neighbours use"} /${length}. It ${mistake}.`,
    evidence: [factOf(placed), fact],
    mend: [{ host: host.id, operations }],
  };
}

function double(scene: Scene, all: Group<PlacedAddress>): Hypothesis {
  const { ip, link } = all[0].address;
  const holders = grouped(all, ({ host }) => host).map(([first]) => first);
  const intruders = holders.filter((each) => inFiles(scene, each) === undefined);
  const moving = scene.moving.find((each) => each.ip === ip);
  // Deleting a primary address may take others with it.
  const isLoose =
    intruders.length === holders.length &&
    holders.every(({ address }) => address.length === scene.family.bits || address.isSecondary);
  const isVirtual = scene.virtualAddresses.has(ip) || isLoose;
  const isTold = !isVirtual && intruders.length === holders.length - 1;
  const ordered = [...new Set([...intruders, ...holders])].map(({ host }) => host.id);
  const owner = isTold ? ` The config files assign it to \`${ordered.at(-1)}\`.` : "";
  return {
    class: isVirtual ? "vip-on-two-hosts" : "duplicate-address",
    hosts: ordered,
    runOn: [all[0].host.id],
    standing: "fault",
    summary: `${some(ordered)} have ${isVirtual ? "the virtual IP " : ""}${formatIp(ip)} on the same segment. Traffic goes to whichever host answers ${termsOn(all[0].host).arp}.${owner}${moving?.isOfService && moving.program ? ` It is ${moving.use}.` : ""}`,
    evidence: holders.map(factOf),
    decide: [
      termsOn(all[0].host).solicit("-D -c 2", shellQuote(link), formatIp(ip)),
      "a reply from another host",
    ],
    shown: scene.answers.heard.some((heard) => heard.ip === ip && heard.macs.length > 1)
      ? "Both hosts replied to the same ARP request."
      : undefined,
    mayLose: (flow) => holders.some((holder) => dependsOn(flow, holder)),
    ...(isTold ? { mend: intruders.flatMap((intruder) => giveBack(scene, intruder)), disputed: ip } : {}),
    ...(isLoose && { manual: releaseInTurn(holders) }),
  };
}

/**
 * The state does not show which holder was elected, and no plan deletes an elected address. kube-vip puts its own back within 3 s
 * (pkg/arp/arp.go), and keepalived after a new election. Neither removes one from a host that is not the leader.
 */
function releaseInTurn(holders: readonly PlacedAddress[]): NonNullable<Hypothesis["manual"]> {
  return {
    summary:
      "Run one of these, wait 5 s, and look at `ip -br address` on each host. Stop as soon as only one has the address. The elected host puts it back by itself. If all do, they cannot reach each other or their Lease.",
    commands: holders.map(({ host, address: { ip, length, link } }) => ({
      host: host.id,
      command: `ip addr del ${formatIp(ip)}/${length} dev ${shellQuote(link)}`,
    })),
  };
}

/** Hosts that have learnt the intruder's MAC address keep sending to it after it releases the address. */
function giveBack({ neighboursOf }: Scene, { host, link, address }: PlacedAddress): readonly FixStep[] {
  const forgetting = neighboursOf(host, link.name).flatMap((other) =>
    other.host.neighbours
      .filter((entry) => entry.ip === address.ip && entry.mac === link.mac && entry.link === other.link.name)
      .map(
        (entry): FixStep => ({
          host: other.host.id,
          operations: [{ kind: "neighbour-delete", link: entry.link, ip: entry.ip }],
        }),
      ),
  );
  return [{ host: host.id, operations: [remove(address)] }, ...forgetting];
}

function findGone(scene: Scene, host: Host): readonly Hypothesis[] {
  const { addresses = [], links = [] } = scene.files.get(host.id) ?? {};
  // IPv6 addresses go with their link, which is the fault then.
  const isDead = ({ name }: Link): boolean =>
    host.isIpv6View === true && linkOf(host, name)?.hasCarrier === false;
  const own = new Set(links.flatMap((link) => (isClusterLink(link) || isDead(link) ? [] : link.name)));
  const gone = addresses.filter(
    ({ ip, link, scope }) =>
      scope === "global" && own.has(link) && !host.addresses.some((each) => each.ip === ip),
  );
  return gone.map((address) => {
    const held = host.addresses.filter(({ link, origin }) => link === address.link && origin !== "kernel");
    const off = findSwitchedOff(scene, host, address.link);
    return {
      class: "address-missing",
      subject: "address",
      hosts: [host.id],
      standing: "drift",
      summary: `\`${host.id}\` is missing its configured address ${addressText(address)}. The interface has ${held.length === 0 ? "no address" : some(held.map(addressText))}.${off ? ` ${off.why}` : ""}`,
      evidence: [
        [host.id, "configuration", addressText(address)],
        ...(off ? [off.fact] : []),
        ...held.map((each) => factOf({ host, address: each })),
      ],
      values: { ADDRESS: formatIp(address.ip) },
      mend: [
        {
          host: host.id,
          operations: [
            ...(off ? [off.operation] : []),
            { kind: "address-add", address },
            ...routesOn(scene, host, address.link),
          ],
        },
      ],
    };
  });
}
