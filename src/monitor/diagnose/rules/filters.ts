import { contains, formatIp } from "#model/ip/index.js";
import { described, type Evidence, findSilentPeers, logged, said } from "../paste/evidence.js";
import type { DropFact } from "../paste/firewalls.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { APART, addressesIn, prefixesIn } from "../paste/words.js";
import { namedAll, naming } from "./naming.js";
import { isOfService, rangesOf } from "./ranges.js";
import { by, captured, gathered, given, linesOf, type PasteRule, type Suspicion } from "./rule.js";

/** The ports of the API server, the RKE2 and MicroK8s supervisors, etcd, the kubelet, BGP, Typha, Cilium health, Weave and MetalLB. */
const PORTS = "6443|16443|9345|25000|2379|2380|10250|179|5473|4240|6783|7946";
const CLUSTER_PORT = new RegExp(`^(?:${PORTS})$`);
const DIALS_CLUSTER = new RegExp(`(?::|port )(?:${PORTS})\\b`);

/** A connection from the pod network that k3s or flannel has by default. */
const FROM_POD = /\b(10\.(?:42|244)\.\d+\.\d+):\d+->/;

/** Pods speak to their node through its INPUT chain. */
export const firewallDropsPods: PasteRule = (evidence) => {
  const ranges = [
    ...rangesOf(evidence, "pods"),
    ...evidence.networks.filter(({ link }) => kindOfLink(link) === "pods"),
  ]
    .slice(0, 3)
    .map(by("prefix"));
  const dropped = evidence.drops.filter(
    ({ link, from }) =>
      /pods|tunnel/.test(kindOfLink(link)) ||
      addressesIn(from).some((ip) => ranges.some((each) => contains(each, ip))),
  );
  const unopened = described(
    evidence,
    /firewall|\bufw\b|nixos-fw|INPUT/i,
    /\b(?:no|not|without)\b.{0,30}(?:accept|allow|trust|rule)/i,
  ).filter(({ text }) => prefixesIn(text).length > 0 || /cni0|\bpods?\b/.test(text));
  // If a pod cannot reach the API Service, port 6443 may be the cause instead, unless that port is open or on the pod's own node.
  const isApiOpen =
    isListed(evidence, "6443") ||
    described(evidence, /single.node|one (?:\S+ ){0,2}(?:node|machine)|microk8s/i).length > 0;
  const complaints = said(
    evidence,
    /\bpods?\b|coredns|kubectl exec|kube-controllers|metrics-server/i,
    /no route to host|host is unreachable|i\/o timeout|deadline exceeded|trouble connecting|can(?:not|'t) (?:reach|connect)/i,
  )
    .concat(logged(evidence, FROM_POD, /no route to host/i))
    .filter(
      ({ text }) =>
        !DIALS_CLUSTER.test(text) &&
        !(text.startsWith("#") && APART.test(text)) &&
        (isApiOpen || !/:443\b/.test(text)),
    );
  const closed = complaints.length > 0 ? evidence.firewalls.slice(0, 4) : [];
  const isRejected = complaints.some(({ text }) => /no route|unreachable/i.test(text));
  const lines = [...linesOf(dropped), ...unopened, ...closed];
  const lost = evidence.failures.filter(({ line }) => complaints.includes(line));
  return given(lines, () => ({
    basis: dropped.length + unopened.length > 0 || isRejected || isApiOpen ? "fault" : "sign",
    summary: `The host's firewall${nameFirewall(evidence)} ${isRejected ? "rejects" : "does not accept"} traffic of the pod network${naming("", [...gathered(unopened, prefixesIn), ...ranges])}${naming(" from", [...dropped.map(by("from")), ...captured(complaints, FROM_POD)])}${naming(
      " on",
      dropped.flatMap(({ link, onward }) => [link, onward]),
    )}${naming(" to", [...dropped.map(endOf), ...lost.map(by("ip"))].slice(0, 2))}${naming(". Its INPUT chain ends in", captured(closed, /INPUT (?:-j |\(policy )?(REJECT|DROP)/))}.`,
    lines: [...lines, ...complaints.slice(0, 3)],
  }));
};

/** firewalld rejects with "host prohibited", which programs report as "no route to host". */
export const firewallDropsPorts: PasteRule = (evidence) => {
  // Traffic from unrelated hosts is dropped on purpose.
  const near = evidence.networks.slice(0, 100).map(by("prefix"));
  const dropped = evidence.drops.filter(
    ({ port, from }) =>
      CLUSTER_PORT.test(port) &&
      addressesIn(from).some((ip) => near.length === 0 || near.some((each) => contains(each, ip))),
  );
  const rejected = logged(
    evidence,
    /^(?!ssh: ).*(?:(?:dial tcp|connect|:\d+).*no route to host|admin(?:istratively)? prohibited)/i,
  );
  const { firewalls } = evidence;
  const silent =
    firewalls.length > 0
      ? [
          ...said(
            evidence,
            DIALS_CLUSTER,
            /time.?out(?!=)|timed out|deadline exceeded|Failed to request cluster/i,
            /^(?!.*127\.0\.0\.1)/,
          ),
          ...logged(evidence, /BGP not established/),
          ...(isListed(evidence, "6443") ? [] : logged(evidence, /failed to get CA certs/)),
        ]
      : [];
  const unanswered = [...rejected, ...silent, ...findSilentPeers(evidence)];
  const failed = [...linesOf(dropped), ...unanswered];
  const ends = [...dropped.map(endOf), ...unanswered.flatMap(contactedBy)];
  const pinged = logged(evidence, /bytes from [\d.]+:/).filter(({ text }) =>
    ends.some((end) => text.includes(` ${end.split(":")[0]}:`)),
  );
  const lists = said(evidence, /\bufw\b|firewall-cmd/, /\bALLOW\b|^ports:/);
  const isClosed =
    firewalls.length > 0 && !isListed(evidence, "6443") && said(evidence, /k3s|rke2|kube/i).length > 0;
  return [
    ...given(failed, () => ({
      basis: dropped.length + firewalls.length + pinged.length > 0 ? "fault" : "sign",
      summary: `A host's firewall${nameFirewall(evidence)} blocks cluster traffic${naming(" to", ends)}${naming(" from", dropped.map(by("from")))}.${rejected.length > 0 ? " A REJECT rule causes an immediate `no route to host`." : ""}`,
      lines: [...failed.slice(0, 4), ...firewalls, ...pinged.slice(0, 1)],
      ...fromClient(evidence, dropped[0], unanswered),
    })),
    ...findUnsent(evidence),
    ...given(isClosed ? lists : [], () => ({
      basis: "sign",
      summary: `The host's firewall${nameFirewall(evidence)} is active and does not allow the API server port, 6443.`,
      lines: [...firewalls, ...lists],
    })),
  ];
};

/** A blocked port is tested from the host that tried to connect. A Service is not: it answers no ping, and a node's own packets take another path than a pod's. */
function fromClient(
  evidence: Evidence,
  drop: DropFact | undefined,
  failures: readonly Line[],
): Pick<Suspicion, "runOn" | "values" | "command" | "shows"> {
  if (drop !== undefined) return { runOn: [drop.from], values: { ADDRESS: drop.to, PORT: drop.port } };
  const first = failures.slice(0, 1);
  const [address, port] = first.flatMap(contactedBy)[0]?.split(":") ?? [];
  if (addressesIn(address ?? "").some((ip) => isOfService(evidence, ip)))
    return {
      command: "iptables-save -c; nft list ruleset",
      shows:
        "a counter on a REJECT or DROP rule that rises while the pod retries, on its node or on the one behind the Service",
    };
  return { runOn: first.map(({ piece }) => piece.host), values: { ADDRESS: address, PORT: port } };
}

function isListed(evidence: Evidence, port: string): boolean {
  return (
    said(evidence, /\bufw\b|firewall|-j ACCEPT/, new RegExp(`\\b${port}(?:/tcp| .*(?:ALLOW|ACCEPT))`))
      .length > 0
  );
}

function endOf({ to, port }: DropFact): string {
  return port === "" ? to : `${to}:${port}`;
}

function contactedBy({ text, piece }: Line): readonly string[] {
  if (text.includes("failed to get CA certs")) return ["SERVER:6443"];
  if (/BGP not established|\| *start *\|/.test(text))
    return addressesIn(text).map((ip) => `${formatIp(ip)}:179`);
  const [, host, port] =
    /((?:\d+\.){3}\d+|(?<=\/\/|to )[a-z][\w.-]*)(?::| port | )(\d{2,5})\b(?!\S*@)/.exec(
      `${text} ${piece.command}`,
    ) ?? [];
  return host === undefined ? [] : [`${host}:${port}`];
}

/** The programs that manage the firewall, in brackets; empty if the paste names none. */
export function nameFirewall(evidence: Evidence): string {
  const names = {
    firewalld: /firewalld|firewall-cmd|FINAL_REJECT|filter_(?:IN|FWD)_/i,
    ufw: /\bufw\b/i,
    "nixos-fw": /nixos/i,
  };
  const found = Object.entries(names).flatMap(([name, pattern]) =>
    said(evidence, pattern).length > 0 ? [name] : [],
  );
  return found.length === 0 ? "" : ` (${namedAll(found)})`;
}

/** If netfilter drops an outgoing packet, the sender gets EPERM. */
function findUnsent(evidence: Evidence): readonly Suspicion[] {
  return given(
    logged(evidence, /\b(?:send(?:msg|to)|write)(?: failed)?: operation not permitted/i, /ping|udp|send/i),
    (line) => ({
      basis: "sign",
      summary: `The host's own firewall${nameFirewall(evidence)} drops outgoing packets${naming(" to", [...addressesIn(line.piece.command), ...addressesIn(line.text)].slice(-1))}, so the sender gets \`Operation not permitted\`. A full conntrack table has the same effect.`,
      lines: [line, ...evidence.firewalls],
    }),
  );
}
