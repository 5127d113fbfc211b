import { contains, formatIp, isMulticastIp } from "#model/ip/index.js";
import { described, type Evidence, findSilentPeers, logged, said } from "../paste/evidence.js";
import { type DropFact, UFW_STATUS } from "../paste/firewalls.js";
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

/** A rule of ufw, firewalld or iptables that admits that network. */
const ADMITS_PODS =
  /(?:ALLOW (?:IN )?|^sources:.* |-A INPUT -s (?=.*ACCEPT))10\.(?:42|244)\.0\.0\/16|on cni0 ALLOW/;

/** Pods speak to their node through its INPUT chain. */
export const firewallDropsPods: PasteRule = (evidence) => {
  const ranges = [
    ...rangesOf(evidence, "pods"),
    ...evidence.networks.filter(({ link }) => kindOfLink(link) === "pods"),
  ]
    .slice(0, 3)
    .map(by("prefix"));
  const dropped = evidence.drops.filter(
    ({ link, from, to }) =>
      !addressesIn(to).some(isMulticastIp) &&
      (/pods|tunnel/.test(kindOfLink(link)) ||
        addressesIn(from).some((ip) => ranges.some((each) => contains(each, ip)))),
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
  const closed =
    complaints.length > 0 && logged(evidence, ADMITS_PODS).length === 0 ? evidence.firewalls.slice(0, 4) : [];
  const isRejected = complaints.some(({ text }) => /no route|unreachable/i.test(text));
  const lines = [...linesOf(dropped), ...unopened, ...closed];
  const lost = evidence.failures.filter(({ line }) => complaints.includes(line));
  return given(lines, () => ({
    basis: dropped.length + unopened.length > 0 || isRejected || isApiOpen ? "fault" : "sign",
    summary: `The host's firewall${nameFirewall(evidence)} ${dropped.length + unopened.length > 0 ? "" : "is active, and probably "}${isRejected ? "rejects" : "does not accept"} traffic of the pod network${naming("", [...gathered(unopened, prefixesIn), ...ranges])}${naming(" from", [...dropped.map(by("from")), ...captured(complaints, FROM_POD)])}${naming(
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
  // A host that does not answer ARP causes the same error.
  const absent = new Set<string | undefined>(
    evidence.neighbours.filter(({ mac }) => mac === null).map(({ ip }) => formatIp(ip)),
  );
  const ports = evidence.firewalls.length > 0 ? PORTS.split("|") : [];
  const open = new Set<string | undefined>(ports.filter((port) => isListed(evidence, port)));
  const rejected = logged(
    evidence,
    /^(?!ssh: ).*(?:(?:dial tcp|connect|:\d+).*no route to host|admin(?:istratively)? prohibited)/i,
  ).filter((line) => !contactedBy(line).some((end) => absent.has(end.split(":")[0])));
  const { firewalls } = evidence;
  const silent =
    firewalls.length > 0
      ? [
          ...said(
            evidence,
            DIALS_CLUSTER,
            /time.?out(?!=)|timed out|deadline exceeded|Failed to request cluster/i,
            /^(?!.*127\.0\.0\.1)/,
          ).filter((line) => !contactedBy(line).some((end) => open.has(end.split(":")[1]))),
          ...logged(evidence, /BGP not established/),
          ...(open.has("6443") ? [] : logged(evidence, /failed to get CA certs(?!.*(?:x509|no such host))/)),
        ]
      : [];
  const unanswered = [...rejected, ...silent, ...findSilentPeers(evidence)];
  const failed = [...linesOf(dropped), ...unanswered];
  const ends = [...dropped.map(endOf), ...unanswered.flatMap(contactedBy)];
  const pinged = logged(evidence, /bytes from [\d.]+:/).filter(({ text }) =>
    ends.some((end) => text.includes(` ${end.split(":")[0]}:`)),
  );
  const lists = firewalls.filter(({ text }) => /\bALLOW\b|^ports:/.test(text));
  const isClosed = !open.has("6443") && !lists.some(({ text }) => /^Anywhere .*ALLOW/.test(text));
  const isSeen = dropped.length + firewalls.length + pinged.length > 0;
  const isProhibited = rejected.some(({ text }) => /prohibited/i.test(text));
  return [
    ...given(failed, () => ({
      basis: isSeen ? "fault" : "sign",
      summary:
        isSeen || isProhibited
          ? `A host's firewall${nameFirewall(evidence)} ${dropped.length > 0 || isProhibited ? "blocks" : "probably blocks"} cluster traffic${naming(" to", ends)}${naming(" from", dropped.map(by("from")))}.${rejected.length > 0 ? " A REJECT rule causes an immediate `no route to host`." : ""}`
          : `Connections${naming(" to", ends)} fail. Either a firewall refuses them, or nothing answers at that address because its host or pod is down or has moved.`,
      lines: [...failed.slice(0, 4), ...firewalls, ...pinged.slice(0, 1)],
      ...fromClient(evidence, dropped[0], unanswered),
    })),
    ...findUnsent(evidence),
    ...given(isClosed ? lists : [], () => ({
      basis: "sign",
      summary: `The host's firewall${nameFirewall(evidence)} is active and does not list the API server's port, 6443. On a server, that keeps out other nodes and pods.`,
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
  const rule = new RegExp(`\\b${port}(?:/tcp|\\b.* (?:ALLOW|ACCEPT))`);
  return said(evidence, /\bufw\b|firewall|-j ACCEPT| ALLOW |^ports:/, rule).length > 0;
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
    ufw: new RegExp(`\\b(?:ufw|UFW)\\b|${UFW_STATUS.source}`),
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
      summary: `The host's own firewall${nameFirewall(evidence)} or a network policy drops outgoing packets${naming(" to", [...addressesIn(line.piece.command), ...addressesIn(line.text)].slice(-1))}, so the sender gets \`Operation not permitted\`. A full conntrack table has the same effect.`,
      lines: [line, ...evidence.firewalls],
    }),
  );
}
