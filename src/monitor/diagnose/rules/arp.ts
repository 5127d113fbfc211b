import { type Group, groupBy } from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { described, type Evidence, logged, said, settingsOf } from "../paste/evidence.js";
import { kindOfLink, type LinkFact, type NetworkFact } from "../paste/links.js";
import type { NeighbourFact } from "../paste/neighbours.js";
import type { Line } from "../paste/pieces.js";
import { addressesIn, hostAddressesIn, macsIn } from "../paste/words.js";
import { aside, named, namedAll, naming } from "./naming.js";
import {
  by,
  conflicts,
  distinct,
  gathered,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

/** One MAC address answers for other hosts. */
export const hostAnswersForOthers: PasteRule = (evidence) => {
  const cached = findRealNeighbours(evidence).filter(
    ({ mac, link }) => mac !== null && kindOfLink(link) === "wire",
  );
  const harm = [...linesOf(evidence.redirects), ...logged(evidence, /Time to live exceeded/)].slice(0, 2);
  const holders = new Map(evidence.addresses.map((each) => [each.cidr.address, hostOf(each)]));
  return conflicts(cached, by("mac"), by("ip")).flatMap((entries) => {
    const owner = evidence.links.find(({ mac }) => mac === entries[0].mac);
    const hosts = new Set([
      ...entries.flatMap(({ ip }) => holders.get(ip) ?? []),
      ...(owner === undefined ? [] : [hostOf(owner)]),
    ]);
    // A holder of virtual addresses answers for several too: those are on no other host.
    const isKnown = owner !== undefined && entries.some(({ ip }) => holders.get(ip) === hostOf(owner));
    return hosts.size > 1 || (harm.length > 0 && !isKnown)
      ? [describeAnswers(evidence, { entries, owner, harm })]
      : [];
  });
};

/** Excludes entries with a gateway's MAC address, because a cloud network answers for every host. */
export function findRealNeighbours({ neighbours, routes }: Evidence): readonly NeighbourFact[] {
  const gateways = new Set(routes.filter(({ to }) => to.length === 0).map(by("via")));
  const fabric = new Set(neighbours.filter(({ ip }) => gateways.has(ip)).map(by("mac")));
  return suspect(neighbours).filter(({ ip, mac }) => gateways.has(ip) || !fabric.has(mac));
}

interface Answers {
  readonly entries: Group<NeighbourFact>;
  readonly owner: LinkFact | undefined;
  readonly harm: readonly Line[];
}

function describeAnswers(evidence: Evidence, { entries, owner, harm }: Answers): Suspicion {
  const host = owner?.line.piece.host;
  const proxy = settingsOf(evidence, /proxy_arp$/, /^1$/).filter((each) => hostOf(each) === host);
  const means =
    proxy.length > 0
      ? "`proxy_arp` is enabled on it."
      : "The replies may come from MetalLB (if its pool covers the nodes), kube-vip, keepalived or `proxy_arp`.";
  const own = new Set([
    ...evidence.addresses.filter((each) => hostOf(each) === host).map(({ cidr }) => cidr.address),
    ...evidence.nodes.filter(({ name }) => name === host).map(by("ip")),
  ]);
  const addresses = entries.map(by("ip"));
  const [held, foreign] = [addresses.filter((ip) => own.has(ip)), addresses.filter((ip) => !own.has(ip))];
  const besides = own.size === 0 ? ", of which one may be its own" : naming(" besides its own", held);
  const who = `${named(host) || "One host"} (${named(entries[0].mac)})`;
  return {
    basis: "fault",
    summary: `${who} answers ARP for ${namedAll(foreign)}${besides}. As a result, it receives other hosts' traffic. ${means}`,
    lines: [...linesOf([...entries, ...(owner === undefined ? [] : [owner]), ...proxy]), ...harm],
    hosts: host === undefined ? [] : [host],
    // Without a name, the host is known only by its MAC address.
    runOn: [host ?? String(entries[0].mac)],
    against: `VXLAN frames are encapsulated in UDP, so they never reach the router's ARP cache${naming(". The MAC address belongs to", [owner?.link])}.`,
  };
}

/** Linux answers ARP for any of its addresses on any link: ip-sysctl.rst, `arp_ignore`. */
export const arpFlux: PasteRule = (evidence) => {
  const isGuarded = settingsOf(evidence, /arp_(?:ignore|filter)$/, /^[12]$/).length > 0;
  const wired = suspect(evidence.wired).filter(({ link, prefix }) => link !== "" && prefix.length < 31);
  const twice = conflicts(wired, (each) => `${hostOf(each)} ${named(each.prefix)}`, by("link"));
  const links = groupBy(evidence.links, by("mac"));
  return [
    ...findCompetingAnswers(evidence)
      .filter((answers) => areOfOneHost(answers, evidence))
      .map(
        (answers): Suspicion => ({
          basis: "fault",
          summary: `ARP for ${named(answers[0].ip)} is answered by ${namedAll(answers.map(by("mac")))}. These seem to be interfaces of one host on the same segment${aside([...answers.map(({ mac }) => links.get(mac)?.[0].link), ...twice.flat().map(by("link"))])}. They all answer ARP unless \`arp_ignore\` is set.`,
          lines: linesOf([...answers, ...twice.flat()]),
          // The host that printed the replies has only asked.
          hosts: [...answers.flatMap(({ mac }) => links.get(mac) ?? []), ...twice.flat()].map(hostOf),
          against: "The MAC addresses belong to one machine, or are nearly consecutive.",
        }),
      ),
    ...(isGuarded ? [] : twice).map((own) => describeFlux(own, evidence)),
    ...(isGuarded ? [] : findToldFlux(evidence)),
  ];
};

/** The operator states that two links share a segment, or only that there are two links while one MAC address answers for both. */
function findToldFlux(evidence: Evidence): readonly Suspicion[] {
  const twoLinks = described(
    evidence,
    /\b(?:both|two|second)\b.{0,20}\b(?:interface|NIC|link|adapter|port)s?\b|\b(?:wi-?fi|wireless|wlan\d?)\b.{0,40}\b(?:ethernet|wired|eth\d)\b|\b(?:ethernet|wired|eth\d)\b.{0,40}\b(?:wi-?fi|wireless|wlan\d?)\b/i,
  );
  const told = new Set(gathered(twoLinks, hostAddressesIn));
  const entries = suspect([...evidence.neighbours, ...evidence.masked]).filter(({ mac }) => mac !== null);
  const shared = conflicts(entries, by("mac"), by("ip"));
  const crossed = shared
    .filter((all) => all.some(({ ip }) => told.has(ip)))
    .slice(0, 1)
    .flat();
  return given(
    twoLinks.filter(
      ({ text }) => crossed.length > 0 || /\bsame (?:subnet|network|segment|V?LAN|switch)/i.test(text),
    ),
    (line) => ({
      basis: "sign",
      summary: `Two interfaces of one host${aside([...told, ...crossed.map(by("ip"))])} are in the same subnet. Each answers ARP for the other's address${aside(crossed.map(by("mac")))}, unless \`arp_ignore\` is set.`,
      lines: [line, ...linesOf(shared.flat())],
      hosts: [line.piece.host],
    }),
  );
}

/** It is harmful if a neighbour has one MAC address for both links' addresses, or if the host receives its own claim to one. */
function describeFlux(links: Group<NetworkFact>, evidence: Evidence): Suspicion {
  const host = hostOf(links[0]);
  const macs = new Map(
    evidence.links
      .filter((each) => hostOf(each) === host && each.mac !== null)
      .map(({ mac, link }) => [mac, link]),
  );
  const owners = new Map(links.map(({ own, link }) => [own, link]));
  const entries = evidence.neighbours.filter(({ ip, mac }) => mac !== null && owners.has(ip));
  const crossed = [
    ...entries.filter(({ ip, mac }) => macs.has(mac) && macs.get(mac) !== owners.get(ip)),
    ...conflicts(entries, by("mac"), by("ip")).flat(),
  ];
  const claims = logged(evidence, /conflict|claims|DAD detected/i).filter(({ text }) =>
    macsIn(text).some((mac) => macs.has(mac)),
  );
  return {
    basis: crossed.length + claims.length > 0 ? "fault" : "sign",
    summary: `${namedAll(links.map(by("link")))} on ${named(host)} are in the same subnet ${named(links[0].prefix)}${aside(links.map(by("own")))}. Each answers ARP for the other's address${naming(" with", [...crossed.map(by("mac")), ...gathered(claims, macsIn)])} unless \`arp_ignore\` is set. Replies leave through the first interface.`,
    lines: [...linesOf([...links, ...crossed]), ...claims],
    hosts: [host],
  };
}

/** The replies for each address that several MAC addresses claim. */
export function findCompetingAnswers({
  neighbours,
}: Evidence): readonly (readonly [NeighbourFact, ...NeighbourFact[]])[] {
  return conflicts(suspect(neighbours).filter(by("isAnswer")), by("ip"), by("mac"));
}

/** Based on the hosts' own links, or else on vendors numbering the ports of one NIC consecutively. */
export function areOfOneHost(answers: readonly NeighbourFact[], { links }: Evidence): boolean {
  const macs = new Set(answers.map(by("mac")));
  const owners = distinct(
    links.filter(({ mac }) => macs.has(mac)),
    by("mac"),
  );
  if (owners.length === macs.size) return distinct(owners, hostOf).length === 1;
  const numbers = answers
    .map(({ mac }) => Number.parseInt((mac ?? "").replaceAll(":", ""), 16))
    .sort((a, b) => a - b);
  return (numbers.at(-1) ?? 0) - (numbers[0] ?? 0) <= 10;
}

/** kube-proxy's mode `ipvs` puts every Service's address on each node. */
export const arpAnsweredByAll: PasteRule = (evidence) => {
  const lax = [
    ...logged(evidence, /strict.?ARP\W+(?:is )?(?:false|off|not)/i),
    ...linesOf(settingsOf(evidence, /all\.arp_ignore$/, /^0$/)),
  ];
  // kube-proxy's file has the section `ipvs:` in every mode.
  const ipvs = said(evidence, /ipvs(?!:$)/i);
  const dummies = new Set(
    evidence.addresses.filter(({ link }) => kindOfLink(link) === "local").map(({ cidr }) => cidr.address),
  );
  const answers = findCompetingAnswers(evidence).filter(
    (all) => all.length > 2 || ipvs.length > 0 || dummies.has(all[0].ip),
  );
  const near = evidence.wired.slice(0, 20);
  const exposed = [...dummies].filter((ip) => near.some((each) => contains(each.prefix, ip)));
  const told = [
    ...described(
      evidence,
      /\b(?:all|every|each|several|multiple)\b.{0,30}\b(?:answer|repl|respond)\w* .{0,20}\bARP/i,
    ),
    ...described(evidence, /conflict|duplicate|\bMACs?\b/i).filter(({ text }) =>
      addressesIn(text).some((ip) => dummies.has(ip)),
    ),
  ];
  const signs = [...(ipvs.length + exposed.length > 0 ? lax : []), ...linesOf(answers.flat()), ...told];
  return given(signs, () => ({
    basis: answers.length > 0 || (lax.length > 0 && told.length + exposed.length > 0) ? "fault" : "sign",
    summary: `Every node answers ARP${naming(" for", [...answers.flat().map(by("ip")), ...exposed, ...gathered(told, hostAddressesIn)])}${aside(answers.flat().map(by("mac")))}. In \`ipvs\` mode, kube-proxy adds Service addresses to \`kube-ipvs0\`. Without \`strictARP\` (\`arp_ignore\`), the kernel answers for them on every interface.`,
    lines: [...signs, ...ipvs.slice(0, 2)],
  }));
};
