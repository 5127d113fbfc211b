import type { PlacedAddress } from "#checks/index.js";
import {
  type Group,
  groupBy,
  grouped,
  type Host,
  type LinkName,
  linkSysctl,
  linkSysctlKey,
  type Operation,
  readSysctl,
} from "#model/index.js";
import { formatIp, type Mac } from "#model/ip/index.js";
import { shellQuote } from "#model/text/index.js";
import { answerArp, compileHost } from "#simulate/dataplane/index.js";
import type { SceneFact } from "../scene/fact.js";
import { dependsOn } from "../scene/flows.js";
import { termsOn } from "../scene/routers.js";
import { isRead, type Scene } from "../scene/scene.js";
import { findAnsweringUnit } from "./answering-unit.js";
import { type Astray, findAstray, forget } from "./astray.js";
import { fixed, type Hypothesis, type Suspect, some } from "./hypothesis.js";
import { findClones } from "./links.js";

/** Other hosts answering for an address, and wrong neighbour entries. */
export const suspectArp: Suspect = (scene) =>
  scene.lans.flatMap((lan) => [...findClones(lan), ...explain(scene, lan)]);

function hasMac({ links }: Host, mac: Mac): boolean {
  return links.some((link) => link.mac === mac);
}

function explain(scene: Scene, lan: readonly PlacedAddress[]): readonly Hypothesis[] {
  const all = findAstray(scene, lan);
  const isPinned = ({ entry }: Astray): boolean => entry?.state === "permanent" || entry?.state === "noarp";
  const learnt = groupBy(
    all.filter((each) => !isPinned(each)),
    ({ mac }) => mac,
  );
  const proxies = findProxies(lan);
  const ofProxies = new Set(proxies.map(({ link }) => link.mac));
  return [
    ...proxies.map((proxy) => proxying(scene, proxy, (proxy.link.mac && learnt.get(proxy.link.mac)) ?? [])),
    ...grouped(all.filter(isPinned), ({ holder }) => holder).map(foreign),
    ...[...learnt].flatMap(([mac, astray]) => (ofProxies.has(mac) ? [] : explainLearnt(scene, lan, astray))),
  ];
}

function explainLearnt(scene: Scene, lan: readonly PlacedAddress[], astray: Group<Astray>): Hypothesis {
  const [{ mac, owner }] = astray;
  const other = lan.find(({ host }) => isRead(host) && hasMac(host, mac))?.host;
  const owners = new Set(astray.map((each) => each.owner.host));
  const isHeard = astray.some(({ entry }) => entry === null);
  if (owners.size > 1 || (isHeard && other !== undefined)) return answering(scene, other, astray);
  if (isHeard) return stranger(astray);
  return other === undefined || scene.virtualAddresses.has(owner.address.ip)
    ? stale(scene, astray)
    : foreign(astray);
}

function factOf({ holder, owner, mac, entry }: Astray): SceneFact {
  const ip = formatIp(owner.address.ip);
  return entry === null
    ? [holder.id, `arping ${ip}`, `reply from ${mac}`]
    : [
        holder.id,
        `${termsOn(holder).ip} neigh`,
        `${ip} dev ${entry.link} lladdr ${mac} ${entry.state.toUpperCase()}`,
      ];
}

function evidenceOf(astray: readonly Astray[]): readonly SceneFact[] {
  const owners = grouped(astray, ({ owner }) => owner).flatMap(([{ owner }]) =>
    isRead(owner.host) ? owner : [],
  );
  return [
    ...astray.slice(0, 5).map(factOf),
    ...owners.map(({ host, link }): SceneFact => [host.id, "ip link", `${link.name} has MAC ${link.mac}`]),
  ];
}

/** Caches change during measurement, so any flow of the hosts being answered for may be affected. */
function hits(astray: readonly Astray[]): NonNullable<Hypothesis["mayLose"]> {
  const owners = [...new Set(astray.map(({ owner }) => owner))];
  return (flow) => owners.some((owner) => dependsOn(flow, owner));
}

function shownBy(astray: readonly Astray[]): string | undefined {
  const heard = astray.find(({ entry }) => entry === null);
  return (
    heard &&
    `\`${heard.holder.id}\` sent a new ARP request for ${formatIp(heard.owner.address.ip)}, and ${heard.mac} replied.`
  );
}

function addressesText(astray: readonly Astray[]): string {
  return some(astray.map(({ owner }) => formatIp(owner.address.ip)));
}

function ask(
  { holder, via, owner }: Pick<Astray, "holder" | "via" | "owner">,
  shows: string,
): Pick<Hypothesis, "decide" | "runOn"> {
  return {
    runOn: [holder.id],
    decide: [termsOn(holder).solicit("-b -c 3", shellQuote(via), formatIp(owner.address.ip)), shows],
  };
}

interface Proxy extends PlacedAddress {
  readonly answered: Group<PlacedAddress>;
  /** A third host, which sees the replies of both the proxy and the first owner. */
  readonly asker: PlacedAddress;
}

/** Hosts whose kernel answers for an address whose owner receives the same request. */
function findProxies(lan: readonly PlacedAddress[]): readonly Proxy[] {
  return grouped(lan, ({ link }) => link).flatMap(([placed]) => {
    const state = compileHost(placed.host);
    const link = state.linkByName.get(placed.link.name);
    if (link === undefined || !state.mayAnswerForOthers) return [];
    const others = lan.filter(({ host }) => host !== placed.host);
    const [first, ...more] = others.filter(({ host, address }) => {
      const sender = others.find((each) => each.host !== host)?.address.ip;
      return sender !== undefined && answerArp(state, { link, sender, target: address.ip }) === "proxy";
    });
    const third = others.filter(({ host }) => host !== first?.host);
    const asker = third.find(({ host }) => isRead(host)) ?? third[0];
    return first === undefined || asker === undefined
      ? []
      : [{ ...placed, asker, answered: [first, ...more] }];
  });
}

function proxySettings({ sysctls }: Host, link: LinkName): readonly string[] {
  return ["proxy_arp", "proxy_arp_pvlan"].flatMap((key) => [
    ...(readSysctl(sysctls, `conf.all.${key}`) === 0 ? [] : [`conf.all.${key}`]),
    ...(linkSysctl(sysctls, link, key) === 0 ? [] : [linkSysctlKey(link, key)]),
  ]);
}

function proxying(
  { answers }: Scene,
  { host, link, answered, asker }: Proxy,
  astray: readonly Astray[],
): Hypothesis {
  const keys = proxySettings(host, link.name);
  const entries = host.neighbours.filter((entry) => entry.isProxy && entry.link === link.name);
  const operations: readonly Operation[] = [
    ...keys.map((key) => ({ kind: "sysctl", key, value: 0 }) as const),
    ...entries.map(({ ip }) => ({ kind: "neighbour-delete", link: link.name, ip, isProxy: true }) as const),
  ];
  return {
    class: "host-answers-for-others",
    hosts: [host.id],
    standing: "fault",
    summary: `Proxy ${termsOn(host).arp} is enabled for \`${link.name}\` on \`${host.id}\`. It answers for ${some(answered.map(({ address }) => formatIp(address.ip)))} with ${link.mac}, competing with the real owners.`,
    evidence: [
      ...keys.map((key): SceneFact => [host.id, "sysctl", `net.ipv4.${key} = 1`]),
      ...entries.map(
        ({ ip }): SceneFact => [
          host.id,
          `${termsOn(host).ip} neigh show proxy`,
          `${formatIp(ip)} dev ${link.name} proxy`,
        ],
      ),
      ...evidenceOf(astray),
    ],
    rival: `The switch isolates its ports, and the hosts need proxy ${termsOn(host).arp} to reach each other.`,
    subject: "proxy",
    ...ask(
      { holder: asker.host, via: asker.link.name, owner: answered[0] },
      `replies from both the owner and ${link.mac}`,
    ),
    shown: answers.heard.some(({ macs }) => link.mac !== null && macs.includes(link.mac) && macs.length > 1)
      ? "The owners also reply, so proxy ARP is not needed."
      : undefined,
    mend: [{ host: host.id, operations }, ...forget(astray)],
    mayLose: (flow) => answered.some((owner) => dependsOn(flow, owner)),
  };
}

function answering(scene: Scene, other: Host | undefined, astray: Group<Astray>): Hypothesis {
  const [{ mac }] = astray;
  const programs = scene.answers.programs.filter(({ host }) => host === other?.id);
  const by =
    programs.length === 0
      ? "a program such as MetalLB's speaker, kube-vip or keepalived"
      : some(programs.map(({ name }) => name));
  const who = other === undefined ? "A machine outside the fleet" : `\`${other.id}\``;
  return {
    class: "host-answers-for-others",
    hosts: other === undefined ? [] : [other.id],
    standing: "fault",
    summary: `${who} (${mac}) answers ${termsOn(astray[0].holder).arp} for other hosts' addresses: ${addressesText(astray)}.${other === undefined ? "" : ` Its kernel does not proxy them, so the replies come from ${by}.`}`,
    evidence: [
      ...programs.map(
        ({ host, name, unit }): SceneFact => [
          host,
          "ss -0p; ps -e",
          unit === undefined ? name : `${name} in ${unit.name}`,
        ],
      ),
      ...evidenceOf(astray),
    ],
    rival: `The machine has stopped answering, and the ${termsOn(astray[0].holder).arp} entries are just stale.`,
    ...ask(astray[0], `a reply from ${mac}`),
    takeOut: (snapshot) => fixed(snapshot, { mend: forget(astray) }),
    ...endReplies(scene, other, astray),
    shown: shownBy(astray),
    mayLose: hits(astray),
  };
}

/** A flush lasts only if the wrong replies have ended. */
function endReplies(
  { answers: { heard, programs }, nodes }: Scene,
  other: Host | undefined,
  astray: Group<Astray>,
): Pick<Hypothesis, "mend" | "stop" | "advice"> {
  // The observer gets a guarded step, which a node is likelier to accept than a router or the operator's machine.
  const rank = (each: Astray): number => 2 * Number(nodes.has(each.holder.id)) + Number(each.entry === null);
  const { holder, via, owner, mac, entry } = astray.reduce((best, each) =>
    rank(each) > rank(best) ? each : best,
  );
  const wasAsked = (each: Astray): boolean =>
    heard.some(({ ip, observer }) => ip === each.owner.address.ip && observer !== other?.id);
  if (astray.every((each) => each.entry !== null && wasAsked(each))) return { mend: forget(astray) };
  if (other === undefined)
    return {
      advice: `Find the switch port of ${mac} and stop its replies, then run \`pointsman diagnose\` again.`,
    };
  const unit = findAnsweringUnit(programs.filter(({ host }) => host === other.id));
  if (!unit.ok) return { advice: unit.error };
  const { name, startsAtBoot } = unit.value;
  const observer = { host: holder.id, link: via, ip: owner.address.ip, hasArping: entry === null };
  return { mend: forget(astray), stop: { host: other.id, unit: name, startsAtBoot, mac, observer } };
}

function stranger(astray: Group<Astray>): Hypothesis {
  const [{ mac, owner }] = astray;
  return {
    class: "duplicate-address",
    hosts: [owner.host.id],
    standing: "fault",
    summary: `A machine outside the fleet (${mac}) answers ARP for ${addressesText(astray)}, which belongs to \`${owner.host.id}\`.`,
    evidence: evidenceOf(astray),
    rival: "The ARP entries are left over from a machine that used to have the address.",
    decide: [
      `arping -D -c 2 -I ${shellQuote(owner.link.name)} ${formatIp(owner.address.ip)}`,
      `a reply from ${mac} (look up its port on the switch)`,
    ],
    shown: shownBy(astray),
    mayLose: hits(astray),
  };
}

function foreign(astray: Group<Astray>): Hypothesis {
  const [{ mac, owner, entry, holder, via }] = astray;
  const holders = [...new Set(astray.map(({ holder }) => holder.id))];
  return {
    class: "foreign-neighbour",
    hosts: holders,
    standing: "fault",
    summary: `The ${entry?.state === "permanent" ? "permanent " : ""}${termsOn(owner.host).arp} entry for ${formatIp(owner.address.ip)} on ${some(holders)} points to ${mac} instead of \`${owner.host.id}\`.`,
    evidence: evidenceOf(astray),
    subject: formatIp(owner.address.ip),
    runOn: [holder.id],
    values: { INTERFACE: via, ADDRESS: formatIp(owner.address.ip), HOST: owner.host.id },
    mend: forget(astray),
  };
}

function stale({ virtualAddresses }: Scene, astray: Group<Astray>): Hypothesis {
  const [{ mac, owner }] = astray;
  const holders = astray.map(({ holder }) => holder.id);
  const isVirtual = virtualAddresses.has(owner.address.ip);
  return {
    class: isVirtual ? "stale-neighbour-after-failover" : "mac-moved",
    hosts: [...new Set([owner.host.id, ...holders])],
    standing: "fault",
    summary: `${formatIp(owner.address.ip)} is now at ${owner.link.mac} (\`${owner.host.id}\`), but the ${termsOn(owner.host).arp} entry on ${some(holders)} still points to ${mac}. Packets are lost until the entry is refreshed.`,
    evidence: evidenceOf(astray),
    rival: `A second machine (${mac}) has the same IP address.`,
    ...ask(astray[0], `replies from ${owner.link.mac} only`),
    mend: forget(astray),
  };
}
