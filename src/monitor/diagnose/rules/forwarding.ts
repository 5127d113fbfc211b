import { contains } from "#model/ip/index.js";
import { type Evidence, logged, said, settingsOf } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { nameFirewall } from "./filters.js";
import { named, naming } from "./naming.js";
import { by, byHost, distinct, given, hostOf, linesOf, type PasteRule, type Suspicion } from "./rule.js";

/** Docker and ufw set the policy of FORWARD to DROP. */
export const forwardDrop: PasteRule = (evidence) => {
  const hostsOf = (lines: readonly Line[]): ReadonlySet<string> =>
    new Set(lines.map(({ piece }) => piece.host));
  const open = hostsOf(
    logged(evidence, /-A (?:FLANNEL-FWD|FORWARD) -[sd] \S+ .*-j ACCEPT|-A cali-FORWARD|-A CILIUM_FORWARD/),
  );
  // `iptables -L` and `nft` name the CNI's chain without its rules. It comes before the policy, but may come after a REJECT.
  const chained = hostsOf(logged(evidence, /FLANNEL-FWD|cali-FORWARD|CILIUM_FORWARD|flanneld forward/));
  const ends = [...logged(evidence, FORWARD_ENDS), ...findListedRejects(evidence)];
  const name = nameFirewall(evidence);
  const docker = hostsOf(said(evidence, /docker/i));
  const targets = evidence.failures.slice(0, 2).map(by("ip"));
  const bridges = distinct(evidence.networks.map(by("link")))
    .filter((link) => /pods|tunnel|docker/.test(kindOfLink(link)))
    .slice(0, 3);
  const forwarded = evidence.drops.filter(
    ({ link, onward, line }) => link !== "" && onward !== "" && !/INVALID| ACK /.test(line.text),
  );
  return [
    ...given(forwarded, ({ from, to, link, onward }) => ({
      basis: "fault",
      summary: `The FORWARD chain of the firewall${name} drops packets${naming(" from", [from])}${naming(" to", [to])} that come in on ${named(link)} and leave on ${named(onward)}.`,
      lines: linesOf(forwarded),
      against: "The firewall has logged the dropped packets.",
    })),
    ...ends
      .filter(
        ({ text, piece: { host } }) =>
          COUNTED.test(text) || !(open.has(host) || (chained.has(host) && !text.includes("REJECT"))),
      )
      .map(
        (line): Suspicion => ({
          // A counter of 0 shows that nothing gets that far, and ufw's default is on working nodes too.
          basis: /DROP 0 packets|\(routed\)/.test(line.text) ? "sign" : "fault",
          summary: `The FORWARD chain of the firewall${name} ends in ${line.text.includes("REJECT") ? "REJECT" : "DROP"}${docker.has(line.piece.host) && !line.text.includes("REJECT") ? ", which is Docker's default" : ""}. Forwarded traffic${naming(" to", targets)}${naming(" through", bridges)} is dropped unless an earlier rule accepts it.`,
          lines: [line],
          ...(COUNTED.test(line.text) ? { against: "The drop counter is not 0." } : {}),
        }),
      ),
    ...findSwitchedOff(evidence),
  ];
};

const FORWARD_ENDS =
  /^(?::FORWARD|-P FORWARD) DROP|Chain FORWARD \(policy DROP|hook forward .*policy drop|-A FORWARD -j REJECT|(?:deny|reject) \(routed\)|FORWARD_POLICY="?DROP|FORWARD.{0,30}policy.{0,12}DROP/i;
const COUNTED = /policy DROP [1-9]|DROP \[[1-9]|^\[[1-9]/;

/** The rules of `iptables -L` that refuse everything in FORWARD. */
function findListedRejects({ pieces }: Evidence): readonly Line[] {
  return pieces
    .flatMap(({ lines, isGood }) => {
      let chain = "";
      return lines.filter(({ text }) => {
        chain = /^Chain (\S+)/.exec(text)?.[1] ?? chain;
        return (
          !isGood &&
          chain === "FORWARD" &&
          /(?<!^0 0 )REJECT (?:all|0) -- (?:\S+ \S+ )?(anywhere|0\.0\.0\.0\/0) \1 reject-with/.test(text)
        );
      });
    })
    .slice(0, 20);
}

function findSwitchedOff(evidence: Evidence): readonly Suspicion[] {
  const lines = [
    ...linesOf(settingsOf(evidence, /(?:ip_forward|ipv4\.conf\.all\.forwarding)$/, /^0$/)),
    ...logged(evidence, /IPv4 forwarding is disabled|ip_forward contents are not set/),
  ];
  const summary = "`net.ipv4.ip_forward` is 0, so the host does not forward packets.";
  const tables = byHost(evidence.routes.filter(({ table }) => table === "main"));
  const lost = evidence.failures.flatMap((failure) => {
    const fitting = (tables.get(hostOf(failure)) ?? []).filter(({ to }) => contains(to, failure.ip));
    const [route] = fitting.sort(
      (one, other) => other.to.length - one.to.length || one.metric - other.metric,
    );
    return route?.via == null ? [] : [{ failure, route }];
  });
  return lines.slice(0, 20).map((line): Suspicion => {
    const { host, command } = line.piece;
    const own = new Set(evidence.networks.flatMap((each) => (hostOf(each) === host ? (each.own ?? []) : [])));
    const sent = lost.find(
      ({ failure, route }) =>
        hostOf(route) !== host && route.via !== null && own.has(route.via) && !own.has(failure.ip),
    );
    if (sent === undefined)
      return { basis: mayHavePods(evidence, line) ? "fault" : "sign", summary, lines: [line] };
    const { failure, route } = sent;
    return {
      // A file shows the desired value, which may differ from the kernel's.
      basis: /^sysctl (?!-p|--system)|\/proc\/sys\//.test(command) ? "proof" : "fault",
      hosts: [host],
      summary: `${summary} ${named(hostOf(route))} uses it as its gateway (${named(route.via)}) and cannot reach ${named(failure.ip)}.`,
      lines: [line, route.line, failure.line],
      against: `${named(hostOf(route))} routes traffic through this host.`,
      command: "sysctl net.ipv4.ip_forward",
    };
  });
}

/** False if the paste shows a host's links and none belongs to a pod network. */
export function mayHavePods({ links }: Evidence, { piece }: Line): boolean {
  const own = links.filter((each) => hostOf(each) === piece.host);
  return own.length === 0 || own.some(({ link }) => /pods|tunnel/.test(kindOfLink(link)));
}
