import { groupBy, grouped, isCniLink } from "#model/index.js";
import { described, type Evidence, logged, said, settingsOf } from "../paste/evidence.js";
import type { Line } from "../paste/pieces.js";
import { namedAll, naming } from "./naming.js";
import { by, byHost, given, linesOf, type PasteRule } from "./rule.js";

/** networkd.conf(5), `ManageForeignRoutes` and `ManageForeignRoutingPolicyRules`. */
export const networkdFlushed: PasteRule = (evidence) => {
  const removed = said(
    evidence,
    /networkd/,
    /Remov\w+ (?:foreign )?(?:route|routing policy rule|rule|address)|Forgetting foreign|deleted ip rules/i,
  );
  const restarts = logged(evidence, RESTART);
  const isRestarted = restarts.length > 0 || evidence.pieces.some(({ command }) => RESTART.test(command));
  const gone = [
    ...findGone(evidence),
    ...logged(evidence, /^Deleted /),
    ...described(
      evidence,
      /\b(?:routes?|rules?|address|VIP)\b.*\b(?:gone|disappear\w*|vanish\w*|removed|deleted|missing|lost|flushed|wiped)\b|\b(?:remov|delet|flush|wip|los)es\b.{0,30}\b(?:routes?|rules?|address|VIP)\b/i,
    ),
  ];
  const manages = linesOf(settingsOf(evidence, /^ManageForeign/, /yes|true/));
  const mentions = said(evidence, /networkd/).filter(({ piece }) => piece.isTold);
  const lines = [...removed, ...(isRestarted || mentions.length > 0 ? gone : [])];
  return given([...lines, ...(isRestarted ? manages : [])], () => ({
    basis: lines.length > 0 ? "fault" : "sign",
    summary: `\`systemd-networkd\` removes routes, rules and addresses that are not in its config files when it restarts or reconfigures an interface (\`ManageForeignRoutes\`, \`ManageForeignRoutingPolicyRules\`, \`KeepConfiguration\`)${naming(
      ". Removed:",
      lines.flatMap(({ text }) => text.match(/(?:\d+\.){3}\d+(?:\/\d+)?|lookup \S+|(?<=dev )\S+/g) ?? []),
    )}.`,
    lines: [...lines, ...restarts, ...mentions, ...manages],
    hosts: [...lines, ...manages].map(({ piece }) => piece.host),
  }));
};

const RESTART =
  /(?:restart|reload|upgrad|updat)\w* .{0,20}networkd|networkd.{0,60}(?:restart|reload|upgrad|Reconfigur|Enumeration completed|Lost carrier)|netplan apply|networkctl (?:reload|reconfigure)|St(?:opp|art)\w+ .*Network (?:Service|Configuration)/i;

/** The routes, rules and addresses in a host's earlier output that are missing from the last output of the same command. */
function findGone({ routes, policy, addresses, pieces, lines }: Evidence): readonly Line[] {
  const others = lines.filter(({ text }) =>
    /^(?:local [\d.]+|[\da-f:/]+:[\da-f:/]+) (?:via|dev) (?!.*expires)/.test(text),
  );
  const facts = groupBy([...linesOf([...routes, ...policy, ...addresses]), ...others], by("piece"));
  return grouped(
    pieces,
    ({ host, command }) =>
      `${host} ${command.replace(/ *[(#].*| (?:show|list)$/, "").replace(/^(ip (?:ru|r|a))\w*/, "$1")}`,
  ).flatMap(([first, ...later]) => {
    const last = later.at(-1);
    const kept = new Set(last?.lines.map(by("text")));
    return last === undefined ? [] : (facts.get(first) ?? []).filter(({ text }) => !kept.has(text));
  });
}

/** NetworkManager takes over links unless told to ignore them: NetworkManager.conf(5), `unmanaged-devices`. */
export const managerTakesCni: PasteRule = (evidence) => {
  const link =
    /\b(?:flannel[.\w-]*|cni0|cali[\da-f]+|tunl0|vxlan[.\w-]+|cilium_\w+|lxc[\da-f]+|weave|kube-bridge|kube-ipvs0|nodelocaldns|antrea-\w+|eni[\da-f]{11}|veth\w+)/;
  // NetworkManager also "activates" a link that it only watches, with a profile of the link's own name.
  const managed = said(evidence, /NetworkManager|nmcli|\bdevice \(/i, link).filter(
    ({ text }) =>
      link.test(text) &&
      !/externally|'external'|connection-assumed|unmanaged(?: --|$|-devices)|-> unmanaged|^(\S+) \S+ connected \1$/.test(
        text,
      ),
  );
  const watched = new Set(logged(evidence, /'external'/, link).map(({ text }) => link.exec(text)?.[0]));
  const isWatched = (text: string): boolean =>
    watched.has(link.exec(text)?.[0]) && !/'managed'|dhcp/.test(text);
  const acting = managed.filter(
    ({ text }) =>
      !isWatched(text) &&
      /state change|dhcp|(?<!link |\S)(?:dis)?connect(?:ed|ing)|Activation: failed|Wired connection|\bmanag(?:es|ed|ing)\b/i.test(
        text,
      ),
  );
  const runs = described(evidence, /NetworkManager/)
    .filter(({ text }) => !/inactive|disabled|stopped|unmanaged/.test(text))
    .slice(0, 1);
  const harmed =
    runs.length > 0 ? described(evidence, link, /\b(?:down|los[et]s?|disappears?|removed|gone)\b/) : [];
  const lines = acting.length > 0 ? acting : [...harmed, ...runs];
  return given([...acting, ...harmed], () => ({
    basis: acting.length > 0 ? "fault" : "sign",
    summary: `NetworkManager manages ${namedAll(lines.flatMap(({ text }) => link.exec(text)?.[0] ?? []))}, which the CNI owns. It can remove addresses and routes from any interface that is not listed in \`unmanaged-devices\`.`,
    lines,
  }));
};

/** What dhcpcd logs when it configures an interface: src/dhcp.c, `dhcp_bind`, and src/ipv4ll.c. */
const CONFIGURED =
  /(?:^| )([\w.-]+): (using static address|leased \d|using IPv4LL address|adding default route)/;
/** flannel, pkg/ip/iface.go, `EnsureV4AddressOnLink`. */
const REFUSED = /interface ([\w.-]+): link has incompatible addresses/;

/** dhcpcd takes every interface unless told otherwise: dhcpcd.conf(5), `denyinterfaces`. */
export const dhcpTakesCni: PasteRule = (evidence) => {
  const acts = logged(evidence, CONFIGURED).flatMap((line) => {
    const [, link = "", act = ""] = CONFIGURED.exec(line.text) ?? [];
    return isCniLink(link) || /^veth[\da-f]{8}$/.test(link) ? { line, link, act } : [];
  });
  const refusals = logged(evidence, REFUSED).map((line) => ({
    line,
    link: REFUSED.exec(line.text)?.[1] ?? "",
    act: "",
  }));
  return [...byHost([...acts, ...refusals]).values()].flatMap((own) => {
    const isRefused = own.some(({ act }) => act === "");
    const isAddressed = own.some(({ act }) => /static|leased/.test(act));
    // Many working nodes have a link-local address on each interface.
    if (!isRefused && own.every(({ act }) => act.includes("IPv4LL"))) return [];
    const isSeen = own.some(({ act }) => act !== "");
    const links = namedAll(own.map(by("link")));
    return {
      basis: isAddressed || (isSeen && isRefused) ? "fault" : "sign",
      summary: isSeen
        ? `\`dhcpcd\` configures ${links}, which the CNI owns. It adds addresses and routes to any interface that is not listed in \`denyinterfaces\`.`
        : `flannel has found a foreign address on ${links}. A DHCP client such as \`dhcpcd\` may have added it.`,
      lines: linesOf(own),
    };
  });
};
