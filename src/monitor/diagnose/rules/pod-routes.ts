import { type Group, grouped } from "#model/index.js";
import { commonLength, contains, covers, isLinkLocalIp, overlaps, prefix } from "#model/ip/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import { isWhole } from "../paste/pieces.js";
import type { RouteFact } from "../paste/routes.js";
import { APART, addressesIn, behind, hostAddressesIn, prefixesIn } from "../paste/words.js";
import { named, namedAll, naming } from "./naming.js";
import { rangesOf } from "./ranges.js";
import {
  by,
  byHost,
  captured,
  distinct,
  gathered,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  within,
} from "./rule.js";
import { NO_VXLAN } from "./tunnels.js";

/** A link that goes down takes its routes along, and flannel does not notice. */
export const cniRoutesMissing: PasteRule = (evidence) => {
  const tables = grouped(
    evidence.routes.filter(({ table }) => table === "main"),
    ({ line }) => line.piece,
  ).filter(([{ line }]) => !/\||dev |match/.test(line.piece.command));
  const ranges = evidence.networks.filter(
    ({ link, prefix }) => kindOfLink(link) === "pods" && prefix.length < 32 && !isLinkLocalIp(prefix.address),
  );
  const addresses = byHost(evidence.addresses);
  const known = distinct(tables.flatMap(toPods), ({ to }) => named(to));
  const desired = distinct(
    [...known, ...ranges.map((each) => ({ ...each, to: each.prefix, via: null }))],
    ({ to }) => named(to),
  );
  const ofCluster = (table: readonly RouteFact[]): boolean =>
    table.some(({ link }) => /pods|tunnel/.test(kindOfLink(link)));
  const members = new Set(tables.filter(ofCluster).map(([first]) => hostOf(first)));
  const compared = tables
    .filter(([first]) => !first.line.piece.isGood && members.has(hostOf(first)))
    .slice(0, MAX_TABLES)
    .flatMap((table) => {
      const held = new Set(table.map(({ to }) => named(to)));
      const discarded = new Set(captured(table[0].line.piece.lines, /^blackhole (\S+)/).map(named));
      const wide = table
        // A cloud's router may carry the traffic between pods.
        .filter(
          ({ link, to, via }) =>
            (/pods|tunnel/.test(kindOfLink(link)) || via !== null) && to.length > 0 && to.length <= 16,
        )
        .slice(0, 8);
      // A node's own range has a route only once it has a pod, and with Calico one to `blackhole`.
      const own = new Set([
        ...(addresses.get(hostOf(table[0])) ?? []).map(({ cidr }) => cidr.address),
        ...table.map(by("source")),
      ]);
      const lacking = desired.filter(
        ({ to, via }) =>
          !held.has(named(to)) &&
          !discarded.has(named(to)) &&
          (via === null || !own.has(via)) &&
          !wide.some((each) => contains(each.to, to.address)),
      );
      // With Canal, or before the first pod, the one range that flannel's tunnel does not lead to is the node's own.
      const hasOwn =
        discarded.size > 0 || table.some(({ link, to }) => kindOfLink(link) === "pods" && to.length < 32);
      const isOwn =
        !hasOwn && lacking.length === 1 && table.some(({ link }) => kindOfLink(link) === "tunnel");
      return given(isOwn ? [] : lacking, () => ({
        basis: "fault",
        summary: `${named(hostOf(table[0]))} is missing the routes to the pods in ${namedAll(lacking.map(by("to")))}${naming(", via", lacking.map(by("via")))}${naming(" on", lacking.map(by("link")))}. ${NOT_PUT_BACK}`,
        lines: linesOf([...lacking, ...table]),
        hosts: [hostOf(table[0])],
      }));
    });
  return [
    ...compared,
    ...(compared.length > 0 ? [] : findLoneTables(tables, evidence)),
    ...findRefusedRoutes(evidence),
    ...findStrayPods(evidence),
  ];
};

const NOT_PUT_BACK =
  "Either the CNI has not added them, or their interface went down: flannel restores them only at startup.";

/** A table has routes only for the node's own pods, while a pod outside that range fails or the paste mentions other nodes. */
function findLoneTables(tables: readonly Group<RouteFact>[], evidence: Evidence): readonly Suspicion[] {
  const others = [
    ...linesOf(distinct(evidence.nodes, by("name")).slice(1, 2)),
    ...described(evidence, APART).slice(0, 1),
    ...linesOf(evidence.routes.filter(({ link }) => kindOfLink(link) === "tunnel").slice(0, 1)),
  ];
  const tunnel = [...evidence.links, ...evidence.routes].find(
    ({ link }) => kindOfLink(link) === "tunnel",
  )?.link;
  return tables.slice(0, MAX_TABLES).flatMap((table) => {
    const { piece } = table[0].line;
    const [block] = captured(piece.lines, /^blackhole (\S+)/).flatMap(prefixesIn);
    const own =
      block ??
      table.find(({ link, to }) => kindOfLink(link) === "pods" && to.length > 16 && to.length < 32)?.to;
    if (
      own === undefined ||
      piece.isGood ||
      !isWhole(piece, "route") ||
      table.every(({ to }) => to.length > 0)
    )
      return [];
    const pool = prefix(own.address, 16);
    if (
      table.some(
        ({ to, link }) =>
          kindOfLink(link) === "tunnel" || (to.length > 0 && overlaps(pool, to) && !covers(own, to)),
      )
    )
      return [];
    const lost = within(pool, evidence.failures).filter(({ ip }) => !contains(own, ip));
    return given([...linesOf(lost), ...others], (sign) => ({
      basis: lost.length > 0 ? "fault" : "sign",
      summary: `${named(piece.host)} has a route to its own pods in ${named(own)}, but none to pods on other nodes${naming(" through", [tunnel])}${naming(", such as", lost.map(by("ip")))}. ${NOT_PUT_BACK}`,
      lines: [sign, ...linesOf(table)],
      hosts: [piece.host],
    }));
  });
}

/**
 * `ip route get` sends a pod address to a gateway that is not a node. That is correct only if the site routes pod traffic, as a cloud
 * may.
 */
function findStrayPods(evidence: Evidence): readonly Suspicion[] {
  const nodes = new Set([
    ...evidence.nodes.map(by("ip")),
    ...evidence.addresses.map(({ cidr }) => cidr.address),
  ]);
  const isByNodes = said(evidence, /host-?gw|proto bird/i).length > 0;
  const ranges = rangesOf(evidence, "pods");
  const told = [
    ...described(evidence, /\bpod(?:'s)? (?:IP|address|at|has)|\bveth|\bcali[\da-f]/i),
    ...logged(evidence, /\d\/\d+ Running /),
  ];
  return said(evidence, /^ip .*\bg(?:et)? \d/, /^[\d.]+ via [\d.]+ dev /)
    .slice(-50)
    .flatMap((line) => {
      const [pod, gateway] = addressesIn(line.text);
      const link = behind("dev", line.text) ?? "";
      if (
        pod === undefined ||
        gateway === undefined ||
        isByNodes ||
        nodes.has(gateway) ||
        kindOfLink(link) !== "wire"
      )
        return [];
      const mentions = told.filter(({ text }) => hostAddressesIn(text).includes(pod));
      return given(
        [...mentions, ...linesOf(ranges.filter((each) => contains(each.prefix, pod)))],
        (sign) => ({
          basis: "sign",
          summary: `${named(line.piece.host)} has no route to the pod ${named(pod)}${naming(" through", captured(mentions, /\b((?:veth|cali|eni|lxc)[\da-f]{4,})/))}, so it sends that traffic to the gateway ${named(gateway)} on ${named(link)}.`,
          lines: [line, sign],
          hosts: [line.piece.host],
        }),
      );
    });
}

function findRefusedRoutes(evidence: Evidence): readonly Suspicion[] {
  const isOtherCni = said(evidence, NO_VXLAN).length + said(evidence, /cilium/i).length > 0;
  const refused = logged(
    evidence,
    /failed to add (?:vxlanRoute|routes?\b.*vxlan)|Device "(?:flannel\.1|vxlan\.calico)" does not exist/i,
    /^(?!.*file exists)/,
  ).filter(({ text }) => !(isOtherCni && text.includes("flannel.1")));
  return given(refused, () => ({
    basis: "fault",
    summary: `The CNI has no routes through its tunnel${naming("", captured(refused, /(flannel\.1|vxlan\.calico)/))} to pods on other nodes${naming(" in", gathered(refused, prefixesIn))}.`,
    lines: refused,
  }));
}

/** Each table is compared with all pod ranges. */
const MAX_TABLES = 200;

/** Routes through a tunnel or, as with host-gw, through a gateway to a network that resembles the host's own pod network. */
export function toPods(table: readonly RouteFact[]): readonly RouteFact[] {
  const own = table.find(({ via, link }) => via === null && kindOfLink(link) === "pods")?.to;
  return table.filter(({ to, via, link, line }) => {
    const isAlike = own?.length === to.length && commonLength(own.address, to.address) >= 16;
    return (
      via !== null &&
      to.length > 0 &&
      (isAlike || kindOfLink(link) === "tunnel" || /cilium_host|proto bird/.test(line.text))
    );
  });
}
