import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import { isLogLine, type Line } from "../paste/pieces.js";
import { APART, hostAddressesIn } from "../paste/words.js";
import { nameFirewall } from "./filters.js";
import { naming } from "./naming.js";
import { byHost, captured, gathered, given, linesOf, type PasteRule, within } from "./rule.js";

const TUNNEL_LINK = /flannel\.\d+|vxlan\.calico|cilium_vxlan/;
const VXLAN = /vxlan|flannel|canal|\bOTV\b|\b(?:8472|4789)\b/i;

/** flannel's other backends. */
export const NO_VXLAN = /host-gw|wireguard-native|flannel-wg|flannel-backend\W+none/;

/** The tunnel's packets leave one node and do not arrive. */
export const vxlanBlocked: PasteRule = (evidence) => {
  const port = /\b(?:8472|4789|8285|6081)\b/;
  const dropped = [
    ...logged(
      evidence,
      port,
      /DPT=(?:8472|4789|8285|6081)\b|dport \d+\b.*(?:DROP|REJECT|drop|reject)|unreachable|prohibited|\/udp (?:closed|filtered)/,
    ),
    ...said(evidence, /tcpdump/, /ICMP .*prohibited/).filter(({ piece }) =>
      piece.lines.slice(0, 20).some(({ text }) => port.test(text) || /OTV|VXLAN/.test(text)),
    ),
  ];
  const apart = said(evidence, VXLAN).length > 0 ? findApart(evidence) : [];
  const unlisted = findOpenPorts(evidence);
  const unopened = described(evidence, port, /\b(?:no|not|none|only|closed|blocked|missing)\b/i).filter(
    ({ text }) => !/\[none\]|no cksum|nolearning/.test(text),
  );
  const sent = said(evidence, /tcpdump|capture/i, VXLAN).filter(({ text }) =>
    / > |\b(?:leaves?|leaving|sent|goes out)\b/.test(text),
  );
  const senders = new Set(sent.map(({ piece }) => piece.host));
  const silent = findSilentCaptures(evidence).filter(({ piece }) => !senders.has(piece.host));
  const lost = sent.length > 0 && silent.length > 0 ? [...sent.slice(0, 2), ...silent] : [];
  const tunnelled = evidence.routes.filter(({ link }) => kindOfLink(link) === "tunnel").slice(0, 50);
  const unreached =
    unlisted.length === 0
      ? []
      : [
          ...findSilentCaptures(evidence),
          ...linesOf(tunnelled.flatMap(({ to }) => within(to, evidence.failures))),
        ];
  const lines = [...dropped, ...unopened, ...lost, ...unlisted, ...unreached];
  const usual =
    said(evidence, /calico/i).length > 0 && said(evidence, /flannel|canal/i).length === 0 ? "4789" : "8472";
  const number =
    [...lines, ...evidence.lines]
      .map(({ text }) => port.exec(text)?.[0])
      .find((each) => each !== undefined) ?? usual;
  const ends = gathered([...dropped, ...lost].slice(0, 1), hostAddressesIn).slice(0, 2);
  const isShown =
    dropped.length + lost.length > 0 || (apart.length + unreached.length > 0 && unlisted.length > 0);
  return given([...lines, ...apart], () => ({
    basis: isShown ? "fault" : "sign",
    summary: `VXLAN (UDP ${number})${lines.some(({ text }) => /IPv6|IP6/.test(text)) ? " over IPv6" : ""} ${isShown ? "is" : "may be"} blocked between the nodes${naming("", ends)}, by a host's firewall${nameFirewall(evidence)} or by a security group on the path. Pods can then reach only pods on the same node.`,
    lines: lines.length > 0 ? [...lines, ...apart] : apart,
  }));
};

/** The lines in which the operator reports that pods on different nodes cannot reach each other. */
function findApart(evidence: Evidence): readonly Line[] {
  return described(
    evidence,
    APART,
    /\b(?:cannot|can'?t|not|no|fails?|only|times? out|broken|unreachable)\b/i,
  ).slice(0, 1);
}

function findSilentCaptures(evidence: Evidence): readonly Line[] {
  return said(
    evidence,
    /tcpdump|capture/i,
    /\bnothing\b|^0 packets captured|\bno (?:packets|traffic|output)\b|never (?:arrive|reach|show)|not arrive/i,
  );
}

/** A firewall port list that includes the API server's port but not the tunnel's. */
function findOpenPorts(evidence: Evidence): readonly Line[] {
  const lists = said(
    evidence,
    /firewall|\bufw\b| ALLOW |security.?group|allowed(?:TCP|UDP)Ports|-A INPUT .*-j (?:ACCEPT|REJECT|DROP)/i,
  )
    .filter(({ text }) => !/DPT=|KUBE-/.test(text))
    .map((line) => ({
      line,
    }));
  if (said(evidence, VXLAN).length === 0 || said(evidence, NO_VXLAN).length > 0) return [];
  return [...byHost(lists).values()].flatMap((own) =>
    own.some(({ line }) => /\b(?:8472|4789)\b.*udp|udp.*\b(?:8472|4789)\b/i.test(line.text))
      ? []
      : linesOf(own).filter(({ text }) => /\b(?:6443|10250|8472)\b/.test(text)),
  );
}

/** With NAT before the tunnel, some kernels and NICs send a wrong outer checksum. */
export const checksumOffload: PasteRule = (evidence) => {
  // A SYN is sent again after 1, 2, 4, 8, 16 and 32 s.
  const delayed = said(
    evidence,
    /curl|wget|connect|answer|\breal\b|delay|request|^#/i,
    /(?<![\d.])6[34](?:\.\d+)? ?s(?:ec\w*)?\b|\b1 ?m(?:in\w* (?:and )?)?0?3 ?[.s]|\b1:03\b/,
    // Not the age of a pod or an event.
    /^(?!\d+s |.*(?:\bover |\d\/\d .* )\d+s)/,
  ).filter((line) => !isLogLine(line));
  const bad = logged(
    evidence,
    /bad udp cksum|(?:Udp)?InCsumErrors:? [1-9]|(?:bad|incorrect|wrong|invalid) (?:UDP )?checksum/i,
  );
  const offloaded = logged(evidence, /tx-checksum-ip-generic:? on|vmxnet3|tx-udp_tnl\S* on/);
  const cured = described(
    evidence,
    /ethtool (?:-K|--offload)|offload/i,
    /\boff\b|disabl/i,
    /\b(?:fix|works|solve|helps|cure)/i,
  );
  const vxlan = said(evidence, VXLAN).slice(0, 1);
  const links = said(evidence, TUNNEL_LINK).flatMap(
    ({ text, piece }) => TUNNEL_LINK.exec(`${piece.command} ${text}`)?.[0] ?? [],
  );
  // The checksum is wrong only in packets changed by NAT, and ICMP checksums are not offloaded.
  const partly = described(
    evidence,
    /\b(?:ping|ICMP|pod IPs?)\b.{0,40}\b(?:works?|fine|ok)\b/i,
    /\b(?:service|cluster.?IP|TCP|UDP|DNS|curl)/i,
  );
  const hints = [...partly, ...(findApart(evidence).length > 0 ? offloaded : [])];
  // A sender's capture shows checksums that the NIC has yet to fill in.
  const isReceived =
    bad.some(({ text }) => !/bad udp cksum (?!0xffff)/.test(text)) &&
    findSilentCaptures(evidence).length === 0;
  const [port] = captured(bad, /[.:](8472|4789)\b/);
  return given(vxlan.length === 0 ? [] : [...delayed, ...bad, ...cured, ...hints], () => ({
    basis:
      isReceived || delayed.length + cured.length > 0 || (partly.length > 0 && offloaded.length > 0)
        ? "fault"
        : "sign",
    summary: `VXLAN packets${naming(" to UDP port", [port])} can leave with a bad UDP checksum if checksum offload (\`tx-checksum-ip-generic\`) is on for the tunnel interface${naming("", links)}${naming(" or for the NIC", captured(offloaded, /(vmxnet3|tx-udp_tnl[\w-]*)/))}. The receiver drops them${delayed.length > 0 ? ". A delay of 63 s matches six SYN retransmissions" : ""}.${bad.length > 0 && !isReceived ? " In a capture on the sender, bad checksums are normal." : ""}`,
    lines: [...delayed, ...bad.slice(0, 3), ...cured, ...partly, ...offloaded, ...vxlan],
  }));
};
