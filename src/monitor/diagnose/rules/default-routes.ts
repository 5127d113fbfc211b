import { type Group, grouped, hasRole } from "#model/index.js";
import { contains, type Ip, isLinkLocalIp, isLoopbackIp, parseIPv4, prefix } from "#model/ip/index.js";
import { type AddressFact, type Evidence, logged } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import { isUnowned, isWhole, type Line } from "../paste/pieces.js";
import type { RouteFact } from "../paste/routes.js";
import { behind } from "../paste/words.js";
import { named, namedAll, naming } from "./naming.js";
import {
  by,
  byHost,
  captured,
  conflicts,
  distinct,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

/** Kubernetes says this only if there is a default route: apimachinery, `chooseHostInterfaceFromRoute`. */
const NO_ADDRESS = /select an IP from default routes/i;

/** Kubernetes needs one even without an uplink: for the node's address, and for Services before they are translated. */
export const noDefaultRoute: PasteRule = (evidence) => {
  const complaints = logged(
    evidence,
    /\bno default (?:route|gateway)|(?:unable to|cannot|could not|couldn't|failed to) (?:find|get|determine) (?:a |the )?default (?:route|interface|gateway)|select an IP from default routes|default (?:route|gateway) not found/i,
    /^(?!.*\bI?P?v6\b)/i,
  );
  const routed = distinct(defaults(evidence), hostOf);
  const answered = new Set(routed.flatMap((route) => about(route, complaints, evidence)));
  const unanswered = complaints.filter((line) => !answered.has(line));
  const unreachable = logged(evidence, /network is unreachable/i, /^(?!.*\[[\da-f:]+\]:\d)/);
  const lost = evidence.failures.filter(({ line }) => unreachable.includes(line));
  const tables = grouped(suspect(evidence.routes), ({ line }) => line.piece).filter(
    (routes) =>
      isWhole(routes[0].line.piece, "route") &&
      routes.every(({ to, table }) => to.length > 0 || table !== "main") &&
      !routes[0].line.piece.lines.some(({ text }) => /^default (?!.* table )/.test(text)),
  );
  const summary = (host: string, routes: readonly RouteFact[] = []): string =>
    `${named(host)} has no default route${naming(", so it cannot reach", lost.map(by("ip")))}${naming(". It only has routes on", routes.map(by("link")))}. Kubernetes needs a default route to detect the node IP and to route Service traffic.`;
  const found: readonly Suspicion[] = [
    ...tables.map(
      (routes): Suspicion => ({
        basis: complaints.length + unreachable.length > 0 ? "fault" : "sign",
        summary: summary(hostOf(routes[0]), routes),
        lines: [...complaints.slice(0, 2), ...unreachable.slice(0, 1), ...linesOf(routes)],
        hosts: [hostOf(routes[0])],
      }),
    ),
    ...given(unanswered, (line) => ({
      basis: "fault",
      summary: NO_ADDRESS.test(line.text)
        ? `${named(line.piece.host)} has no default route through an interface that is up and has a global address, so Kubernetes cannot detect the node IP.`
        : summary(line.piece.host),
      lines: unanswered,
    })),
    ...findLateRoute(complaints, evidence),
    ...given(evidence.routes.length === 0 ? lost : [], (first) => ({
      basis: "sign",
      summary: summary(hostOf(first)),
      lines: [first.line],
    })),
  ];
  const events = listCarrierEvents(evidence);
  return found.map((each) => withLostCarrier(each, events));
};

/** The lines that speak of the host with this route. Prose names no host, so it counts only if no other host has routes. */
function about(route: Way, lines: readonly Line[], { routes }: Evidence): readonly Line[] {
  const host = hostOf(route);
  const isAlone = lines.some(isUnowned) && suspect(routes).every((each) => hostOf(each) === host);
  return lines.filter((line) => line.piece.host === host || (isAlone && isUnowned(line)));
}

/** A program has missed a default route that the paste shows, and nothing is wrong with that route now. */
function findLateRoute(complaints: readonly Line[], evidence: Evidence): readonly Suspicion[] {
  if (complaints.length === 0) return [];
  const faulty = unusableSource(evidence).flatMap(({ basis, lines }) => (basis === "sign" ? [] : lines));
  const late = [...byHost(defaults(evidence)).values()]
    .filter((routes) => !routes.some(({ line }) => faulty.includes(line)))
    .flatMap(([route]) => about(route, complaints, evidence).map((line) => ({ line, route })));
  return given(late, ({ line, route }) => ({
    basis: "fault",
    summary: `${named(hostOf(route))} had no usable default route when this was logged, although the paste shows one${naming(" on", [route.link])}. The route may have come after the program started, or have been gone for a time.`,
    lines: [line, route.line],
    hosts: [hostOf(route)],
    command: "journalctl --grep 'INTERFACE|default route'",
    shows: "that the interface got its address or its route only after the complaint",
    values: { INTERFACE: route.link },
  }));
}

/** A line in which an interface loses its carrier or gets it back. */
interface CarrierEvent {
  readonly line: Line;
  readonly link: string;
  readonly isLost: boolean;
}

/** As NetworkManager, networkd and the kernel's drivers log it. */
const CARRIER =
  /([\w.-]{1,15})\)?: (?:(state change: activated -> unavailable \(reason 'carrier-changed'|Lost carrier|(?:NIC )?Link is Down)|carrier: link connected|Gained carrier|(?:NIC )?Link is Up)/;

function listCarrierEvents(evidence: Evidence): readonly CarrierEvent[] {
  return logged(evidence, CARRIER).flatMap((line) => {
    const [, link = "", loss] = CARRIER.exec(line.text) ?? [];
    return kindOfLink(link) === "wire" ? { line, link, isLost: loss !== undefined } : [];
  });
}

/** The route comes back with the carrier, so only the log can confirm this, and the routing table cannot. */
function withLostCarrier(suspicion: Suspicion, events: readonly CarrierEvent[]): Suspicion {
  const [missed] = suspicion.lines;
  const earlier = events.filter(
    ({ line: { piece, number } }) =>
      piece.host === missed?.piece.host && (piece !== missed.piece || number < missed.number),
  );
  const lost = distinct(earlier.toReversed(), by("link")).find(by("isLost"));
  if (lost === undefined) return suspicion;
  return {
    ...suspicion,
    summary: `${named(lost.link)} lost its carrier, which removes its routes: check the cable and the switch port. ${suspicion.summary}`,
    lines: [lost.line, ...suspicion.lines],
    command: "journalctl --grep 'INTERFACE.*(carrier|Link is)'",
    shows: "that the interface had no carrier while the route was missing",
    values: { INTERFACE: lost.link },
  };
}

/** Among routes with equal metrics, the kernel uses the first: net/ipv4/fib_trie.c. */
export const defaultRouteTie: PasteRule = (evidence) => [
  ...grouped(defaults(evidence), ({ line }) => line.piece)
    .flatMap((own) => conflicts(own, by("metric"), ({ link, via }) => `${link} ${via}`))
    .map(
      (routes): Suspicion => ({
        // A rule for each source address makes the order harmless.
        basis: evidence.policy.some(({ selector }) => /^from \d/.test(selector)) ? "sign" : "fault",
        summary: `${namedAll(routes.map(by("link")))} each have a default route with metric ${routes[0].metric}${naming(", via", routes.map(by("via")))}${naming(", from", routes.map(by("source")))}. The kernel uses the first one, currently ${named(routes[0].link)}, even for replies from the other interface's address.`,
        lines: linesOf(routes),
        values: { ADDRESS: routes[1].source },
      }),
    ),
  ...conflicts(
    logged(evidence, /^default via [\da-f]+:\S+ dev .*metric/),
    ({ text, piece }) => `${piece.host} ${behind("metric", text)}`,
    ({ text }) => behind("dev", text),
  ).map(
    (lines): Suspicion => ({
      basis: "sign",
      summary: `${namedAll(captured(lines, /dev (\S+)/))} each have an IPv6 default route with metric ${behind("metric", lines[0].text)}, so packets may leave through an interface that does not have their source address.`,
      lines,
    }),
  ),
  ...given(
    logged(evidence, /^nexthop via /).filter(({ piece }) =>
      /^default (?!via|dev)/.test(piece.lines[0]?.text ?? ""),
    ),
    ({ piece }) => ({
      basis: "sign",
      summary: `A multipath default route uses ${namedAll(captured(piece.lines.slice(1, 3), /dev (\S+)/))}, so packets may leave through an interface that does not have their source address.`,
      lines: piece.lines.slice(0, 3),
    }),
  ),
  ...given(logged(evidence, /Conflicting default route declarations/), (line) => ({
    basis: "fault",
    summary: `netplan has default routes with the same metric${naming(" on", line.text.match(/(?<=(?:declared|also) in )[\w.-]+/g) ?? [])}. Whichever comes first is used.`,
    lines: [line],
  })),
];

/** The default route exists, but packets using it have a source address that gets no replies. */
export const unusableSource: PasteRule = (evidence) => {
  const addresses = byHost(suspect(evidence.addresses));
  const shown = new Set(
    evidence.links
      .filter(({ line }) => /^(?:ip (?:-[^6 ]+ )*a|ifconfig)/.test(line.piece.command))
      .map((each) => `${hostOf(each)} ${each.link}`),
  );
  const looked = byHost(
    logged(evidence, /^[\d.]+ via \S+ dev \S+ src [\d.]+/).flatMap((line) => {
      const [via = null, source = null] = ["via", "src"].map((key) =>
        parseIPv4(behind(key, line.text) ?? ""),
      );
      return isWhole(line.piece, "route")
        ? []
        : [{ line, via, source, link: behind("dev", line.text) ?? "" }];
    }),
  );
  const refusals = logged(evidence, NO_ADDRESS);
  const usual = byHost(defaults(evidence).toSorted((a, b) => a.metric - b.metric));
  return [...new Map<string, Group<Way>>([...looked, ...usual])].flatMap(([host, [route, next]]) => {
    const held = addresses.get(host) ?? [];
    const own = held.filter(({ link }) => link === route.link);
    const chosen = (looked.get(host) ?? []).filter(({ link }) => link === route.link);
    const refused = about(route, refusals, evidence).slice(0, 1);
    // A dummy default route is harmless with `node-ip`, so its subnet's route counts only if Kubernetes has refused it.
    const subnets = (refused.length === 0 ? [] : evidence.networks).filter(
      (each) => hostOf(each) === host && each.link === route.link && each.own !== null,
    );
    // The kernel prefers an address in the gateway's subnet: net/ipv4/devinet.c, `inet_select_addr`.
    const first =
      own.find(({ cidr }) => route.via !== null && contains(prefix(cidr.address, cidr.length), route.via)) ??
      own[0];
    const source = chosen[0]?.source ?? route.source ?? first?.cidr.address ?? subnets[0]?.own ?? undefined;
    const holder = held.find(({ cidr }) => cidr.address === source);
    // People hide public addresses.
    const isHidden = evidence.links.some(
      ({ line, cidr }) =>
        cidr === null &&
        line.piece.host === host &&
        /^inet |\/\d\d?(?: |$)/.test(line.text.replace(/\S*:\S*/g, "")),
    );
    const isBare = source === undefined && shown.has(`${host} ${route.link}`) && !isHidden;
    const why = isBare
      ? "that interface has no IPv4 address"
      : whyUnusable(route, source, holder?.link ?? "");
    const doubt = why ?? whyDoubtful(route, { source, next, own });
    return given(doubt === null ? [] : [doubt], () => ({
      basis: why === null ? "sign" : "fault",
      summary: `The default route on ${named(host)} uses ${named(route.link)}${naming(" via", [route.via])}, but ${doubt}. ${refused.length === 0 ? "Replies cannot come back" : "Kubernetes cannot take its node IP from there"}${naming(". This route takes precedence over the one on", usual.has(host) ? [next?.link] : [])}.`,
      lines: [
        ...refused,
        ...linesOf([route, ...chosen, ...(holder === undefined ? own : [holder]), ...subnets]),
      ],
      hosts: [host],
      ...(refused.length === 0 ? {} : { shows: "a `src` address that is link-local or belongs to no NIC" }),
    }));
  });
};

/** A default route, or what `ip route get` prints. */
type Way = Pick<RouteFact, "line" | "via" | "link" | "source">;

function whyUnusable({ line, link: own }: Way, source: Ip | undefined, link: string): string | null {
  const isLocal = source !== undefined && (isLinkLocalIp(source) || isLoopbackIp(source));
  if (isLocal || /docker|pods|tunnel/.test(kindOfLink(link)) || hasRole(link, "service"))
    return `the source address is ${named(source)}${naming(" from", [link])}`;
  if (/docker|pods/.test(kindOfLink(own))) return "that is a container interface without a LAN address";
  return /\blinkdown\b/.test(line.text) ? "that interface has no carrier" : null;
}

interface Around {
  readonly source: Ip | undefined;
  /** The default route that comes second. */
  readonly next: Way | undefined;
  /** The addresses of the route's link. */
  readonly own: readonly AddressFact[];
}

function whyDoubtful({ via, link }: Way, { source, next, own }: Around): string | null {
  if (via === null) return next?.via && kindOfLink(link) === "wire" ? "it has no gateway" : null;
  const near = own
    .filter(({ cidr }) => contains(prefix(cidr.address, cidr.length), via))
    .map(({ cidr }) => cidr.address);
  return source === undefined || near.length === 0 || near.includes(source)
    ? null
    : `the source address is ${named(source)} instead of ${named(near[0])}, which is in the gateway's subnet`;
}

/** Cilium's is in a table of its own, which a listing without its command does not show. */
function defaults({ routes }: Evidence): readonly RouteFact[] {
  return suspect(routes).filter(
    ({ to, table, link }) => to.length === 0 && table === "main" && link !== "cilium_host",
  );
}
