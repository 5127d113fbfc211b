import { groupBy } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { type Evidence, logged, said, settingsOf } from "../paste/evidence.js";
import { kindOfLink, type LinkFact } from "../paste/links.js";
import type { NeighbourFact } from "../paste/neighbours.js";
import type { Line } from "../paste/pieces.js";
import { behind, macsIn } from "../paste/words.js";
import { findToldVips } from "./holders.js";
import { aside, named, namedAll, naming } from "./naming.js";
import { GUEST_NAT } from "./nodes.js";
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
  withAddress,
} from "./rule.js";

/** flannel writes permanent entries from each node's annotation, and never compares them with the link. */
export const vtepMismatch: PasteRule = (evidence) => {
  const entries = latest(evidence.neighbours.filter(isOfTunnel), ({ ip }) => ip);
  const byAddress = groupBy(
    distinct(entries, ({ ip, mac }) => `${ip} ${mac}`),
    by("ip"),
  );
  const ends = latest(evidence.links.filter(isOfTunnel), by("link"));
  const addresses = new Map(
    evidence.addresses.map((each) => [`${hostOf(each)} ${each.link}`, each.cidr.address]),
  );
  const annotations = logged(evidence, /VtepMAC|VXLANTunnelMACAddr/i).flatMap((line) =>
    macsIn(line.text).map((mac) => ({ line, mac })),
  );
  const published = new Set(annotations.map(by("mac")));
  const real = new Set(ends.map(by("mac")));
  const orphans = annotations.filter(({ mac }) => !real.has(mac));
  const wrong = ends.flatMap((end) => {
    const held = addresses.get(`${hostOf(end)} ${end.link}`);
    const cached = (held === undefined ? [] : (byAddress.get(held)?.slice(0, 4) ?? [])).filter(
      ({ mac }) => mac !== end.mac,
    );
    // flannel also logs the annotations of all other nodes.
    const isOwn = ({ line: { text, piece } }: { readonly line: Line }): boolean =>
      !text.includes("PublicIP") &&
      (ends.length === 1 || `${piece.command} ${text}`.split(/[\s",]+/).includes(hostOf(end)));
    const others = [...(end.mac !== null && published.has(end.mac) ? [] : orphans.filter(isOwn)), ...cached];
    return given(others, ({ mac }) => ({
      basis: cached.length > 0 ? "proof" : "fault",
      summary: `${named(end.link)} on ${named(hostOf(end))} has MAC ${named(end.mac)}${naming(" at", [held])}, but the cluster has recorded ${named(mac)}. The node drops frames sent to that address.`,
      lines: linesOf([end, ...others]),
      hosts: [hostOf(end)],
      values: { NODE: hostOf(end) },
      against: "A blocked port would not explain the different MAC addresses.",
    }));
  });
  return [
    ...wrong,
    ...findStaleForwarding(evidence, ends),
    ...conflicts(entries, by("ip"), by("mac")).map(
      (all): Suspicion => ({
        basis: "fault",
        summary: `The nodes have different MAC addresses for the VXLAN endpoint ${named(all[0].ip)}: ${namedAll(all.map(by("mac")))}. At most one is correct.`,
        lines: linesOf(all),
      }),
    ),
  ];
};

/** A node has a different MAC address in a peer's `bridge fdb` or flannel log, or in the single queried entry of any address family. */
function findStaleForwarding(evidence: Evidence, ends: readonly LinkFact[]): readonly Suspicion[] {
  const hosts = new Map([
    ...evidence.nodes.map(({ ip, name }) => [formatIp(ip), name] as const),
    ...evidence.addresses.map((each) => [formatIp(each.cidr.address), hostOf(each)] as const),
    ...logged(evidence, /^vxlan id /).map(
      ({ text, piece }) => [behind("local", text) ?? "", piece.host] as const,
    ),
  ]);
  const entries = said(
    evidence,
    /flannel|vxlan/,
    /^[\da-f:]{17} .*dst |lladdr .*PERMANENT|\[ether\] PERM|PublicIP: .*VtepMAC: |calling Add(?:FDB|ARP)/,
  ).flatMap((line) =>
    macsIn(line.text).map((mac) => ({
      line,
      mac,
      to: /(?:dst|PublicIP:|AddFDB:) ([\w.:-]*\w)/.exec(line.text)?.[1] ?? "",
    })),
  );
  const senders = new Set(entries.map(hostOf));
  const isOne =
    ends.filter((end) => !senders.has(hostOf(end))).length === 1 && distinct(entries, by("mac")).length === 1;
  return ends.slice(0, 50).flatMap((end) => {
    const own = entries.filter(
      (each) =>
        hostOf(each) !== hostOf(end) &&
        ((isOne && !hosts.has(each.to)) || (hosts.get(each.to) ?? each.to) === hostOf(end)),
    );
    return given(own.some(({ mac }) => mac === end.mac) ? [] : own, ({ mac, to, line }) => ({
      basis: isOne && !line.piece.command.includes("grep") && !hosts.has(to) ? "sign" : "fault",
      summary: `${named(end.link)} on ${named(hostOf(end))} has MAC ${named(end.mac)}, but ${named(line.piece.host)} sends its frames${naming(" for", [to])} to ${named(mac)}. The node discards them.`,
      lines: [end.line, line],
      hosts: [hostOf(end)],
      values: { NODE: hostOf(end) },
    }));
  });
}

function isOfTunnel({ link, mac }: LinkFact | NeighbourFact): boolean {
  return kindOfLink(link) === "tunnel" && mac !== null;
}

/** The latest observation of each item on each host. */
function latest<T extends LinkFact | NeighbourFact>(
  facts: readonly T[],
  keyOf: (fact: T) => unknown,
): readonly T[] {
  return [...new Map(suspect(facts).map((each) => [`${hostOf(each)} ${keyOf(each)}`, each])).values()];
}

const TUNNEL_SOURCE =
  /vxlan id \d+ local |Using interface with name|Using \S+ as external interface|public-ip"?[:=]|will be used by flannel/;
const NODE_IP = /node-ip|InternalIP|internal-ip| -i \d/;

/** flannel takes the first address of the default route's link, unless it is told another link. */
export const wrongTunnelSource: PasteRule = (evidence) => {
  const ends = withAddress(logged(evidence, TUNNEL_SOURCE)).map((end) => ({
    ...end,
    link: /(?:dev|with name|The interface) (\S+)/.exec(end.line.text)?.[1],
  }));
  const desired = byHost(withAddress(logged(evidence, NODE_IP), NODE_IP));
  // With these settings, the tunnel has another address than the node on purpose.
  const isChosen = logged(evidence, /flannel-(?:iface|external-ip)|public-ip-overwrite|vpn-auth/).length > 0;
  const shared = conflicts(ends, by("ip"), ({ line }) =>
    line.text.includes("public-ip") ? line : line.piece.host,
  );
  return [
    ...shared.map(
      (all): Suspicion => ({
        basis: "fault",
        summary: `flannel uses ${named(all[0].ip)}${aside(all.map(by("link")))} on several nodes. It picked the interface with the default route, such as a VM's NAT interface. Select the one that connects the nodes (\`--iface\`, \`flannel-iface\`).`,
        lines: linesOf(all),
      }),
    ),
    ...ends.slice(-50).flatMap((end) => {
      const own = [
        ...(desired.get(hostOf(end)) ?? []),
        ...evidence.nodes.filter(({ name }) => name === hostOf(end)),
      ];
      return given(own.some(({ ip }) => ip === end.ip) ? [] : own, (node) => ({
        basis: isChosen ? "sign" : "fault",
        summary: `flannel sends VXLAN from ${named(end.ip)}${naming(" on", [end.link])}, but the node's address is ${named(node.ip)}${naming(" on", [evidence.addresses.find(({ cidr }) => cidr.address === node.ip)?.link])} (\`flannel-iface\`).`,
        lines: [end.line, node.line],
      }));
    }),
    ...findUnfitEnds(evidence, ends),
    ...findOtherLink(evidence),
  ];
};

/** The tunnel's own address is a guest's NAT address, a virtual one or a container bridge's. */
function findUnfitEnds(
  evidence: Evidence,
  ends: readonly { line: Line; ip: Ip; link: string | undefined }[],
): readonly Suspicion[] {
  const sent = withAddress(
    said(evidence, /vxlan|flannel|\bOTV\b|\.(?:8472|4789):/i, /^[\da-f:]{17} .*dst | > \S+\.(?:8472|4789):/),
  ).map((end) => ({ ...end, link: undefined }));
  const addresses = byHost(evidence.addresses);
  const holders = groupBy(evidence.addresses, ({ cidr }) => cidr.address);
  const virtual = new Set(findToldVips(evidence));
  return distinct([...ends, ...sent], by("ip")).flatMap(({ line, ip, link }) => {
    const [holder] = holders.get(ip) ?? [];
    const others = (addresses.get(hostOf(holder ?? { line })) ?? [])
      .slice(0, 20)
      .filter((each) => kindOfLink(each.link) === "wire" && each.cidr.address !== ip);
    const isVirtual =
      holder !== undefined &&
      /secondary|\/32/.test(holder.line.text) &&
      others.some((each) => each.link === holder.link && each.cidr.length < 32);
    const isUnfit =
      ip === GUEST_NAT || isVirtual || virtual.has(ip) || kindOfLink(link ?? holder?.link ?? "") === "docker";
    return given(isUnfit ? [line] : [], () => ({
      basis: "fault",
      summary: `The VXLAN endpoint is ${named(ip)}${naming(" on", [link ?? holder?.link])}, which is not the node's address on the cluster network${aside(
        others.map(({ cidr }) => cidr.address),
      )}${naming(" on", others.map(by("link")))} (\`--iface\`, \`flannel-iface\`).`,
      lines: [line, ...linesOf(holder === undefined ? [] : [holder])],
    }));
  });
}

/** With an external address flannel announces that one, and leaves the source to the routes. */
function findOtherLink(evidence: Evidence): readonly Suspicion[] {
  if (settingsOf(evidence, /external-ip$/).length === 0) return [];
  const usual = groupBy(logged(evidence, /\d \(default route\)|^default .* src /), ({ piece }) => piece.host);
  return distinct(settingsOf(evidence, /^flannel-iface$/), hostOf).flatMap(({ line, value }) =>
    given(usual.get(line.piece.host) ?? [], (route) => ({
      basis: "sign",
      summary: `flannel is configured to use ${named(value)}${naming(" with", captured([line], /(?:node-ip| -i)\W+([\d.]+)/))}, but the default route has ${namedAll(captured([route], /((?<=src )\S+|\S+(?= \(default))/))}. If VXLAN packets use that source, the other nodes cannot reply.`,
      lines: [line, route],
    })),
  );
}
