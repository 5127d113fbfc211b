import { contains } from "#model/ip/index.js";
import { described, type Evidence, logged, said, settingsOf } from "../paste/evidence.js";
import { kindOfLink, type NetworkFact } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { behind } from "../paste/words.js";
import { named, namedAll, naming } from "./naming.js";
import { by, byHost, captured, given, linesOf, type PasteRule, suspect } from "./rule.js";

/** The kernel accepts a gateway only if it is in one of the link's networks, or with `onlink`. */
export const gatewayNotOnLink: PasteRule = (evidence) => {
  if (settingsOf(evidence, /on-?link$/i, /yes|true/i).length > 0) return [];
  // The kernel has accepted the gateway of a listed route. A file can also make one a neighbour without `onlink`.
  const accepted = new Set(evidence.routes.map(by("via")));
  const isReached =
    logged(
      evidence,
      /^(?:pointopoint |Peer=|scope: link|Scope=link|dhcp4: (?:true|yes)|DHCP=(?:yes|ipv4))|\badd .* onlink\b/,
    ).length > 0;
  const networks = byHost(
    [...evidence.networks, ...evidence.declared].filter(({ link }) => !/docker|local/.test(kindOfLink(link))),
  );
  const refused = [
    ...logged(
      evidence,
      /Nexthop has invalid gateway|Could not set (?:\w+ )?route.*(?:unreachable|No route)|SIOCADDRT: (?:Network is|No such process)/i,
    ),
    ...said(
      evidence,
      /\br\w* (?:add|replace) .*\b(?:via|gw) /,
      /RTNETLINK answers: (?:Network is|No route|No such process)/,
    ),
    // The pod network sets the routes of its tunnel itself, so one that is added by hand is an attempt at a cure.
  ].filter(({ piece }) => kindOfLink(behind("dev", piece.command) ?? "") !== "tunnel");
  const unreachable = logged(evidence, /network is unreachable/i).slice(0, 3);
  const outside = [...byHost(suspect(evidence.gateways))].slice(0, 50).flatMap(([host, gateways]) => {
    const own: readonly NetworkFact[] = networks.get(host) ?? [];
    return given(
      own.length === 0 || (isReached && refused.length === 0)
        ? []
        : gateways
            .slice(0, 8)
            .filter(({ ip }) => !accepted.has(ip) && !own.some((each) => contains(each.prefix, ip))),
      (gateway) => ({
        basis: "fault",
        summary: `The gateway ${named(gateway.ip)} is outside ${namedAll(own.map(by("prefix")))}${naming(" on", own.map(by("link")))}. The route is not marked \`onlink\` (\`on-link\`, \`GatewayOnLink\`), so the kernel rejects it.`,
        lines: [gateway.line, ...linesOf(own), ...refused, ...unreachable],
        values: { GATEWAY: gateway.ip },
        runOn: [host],
      }),
    );
  });
  const asked = [...refused, ...said(evidence, /gateway|via/i)]
    .map(({ text, piece }) => `${text} ${piece.command}`)
    .join(" ");
  return [
    ...outside,
    ...given(refused, () => ({
      basis: "sign",
      summary: `The kernel rejects a route because it cannot reach the gateway${naming("", /(?:via|gw|gateway\d?)\W+([\da-f]*[.:][\da-f.:]+[\da-f])/i.exec(asked)?.slice(1) ?? [])} directly${naming(" on", captured(refused, /(\S+): Could not set/).concat(behind("dev", asked) ?? []))}. The interface is down or has no address in that subnet, and the route is not marked \`onlink\` (\`on-link\`, \`GatewayOnLink\`).`,
      lines: refused,
    })),
  ];
};

/** With forwarding on, router advertisements are accepted only if `accept_ra` is 2: ip-sysctl.rst. */
export const advertisementsIgnored: PasteRule = (evidence) => {
  const forwarding = [
    ...linesOf(settingsOf(evidence, /ipv6\.conf\..*forwarding$/, /^1$/)),
    ...logged(evidence, /IPv6.?forwarding|IPForward/i, /\b(?:on|enabl\w+|yes|true)\b/i),
    ...logged(evidence, /ipv6\/conf\/all\/forwarding' to 1/),
  ];
  const accepting = settingsOf(evidence, /conf\.(?!lo\.|default\.).*accept_ra$|^accept_ra$/);
  const lost = [
    ...said(
      evidence,
      /ipv6|ip -6|ping6|ping -6|\[[\da-f:]+\]:\d/i,
      /network is unreachable|proto ra .*expires/i,
    ),
    ...described(
      evidence,
      /ipv6|ip -6/i,
      /no default|default (?:route|gateway)|SLAAC|disappear|\blos[et]s?\b|\bgone\b/i,
    ),
    ...findTablesWithoutRouter(evidence),
    ...logged(evidence, /RA routes without accept_ra|Unable to find default v6 route/),
  ];
  // Docker, libvirt and every CNI turn it on for a network with IPv6.
  const routers =
    lost.length > 0 ? described(evidence, /docker|libvirt|lxd|podman|k3s|kube|cni|wireguard|forward/i) : [];
  const heard = evidence.lines.filter(({ text }) => /^default via fe80.* proto ra/.test(text));
  const plain = accepting.filter(({ value }) => value === "1");
  if (
    accepting.some(
      ({ key, value }) =>
        (value === "2" && (!key.includes(".all.") || plain.length === 0)) ||
        (value === "0" && !key.includes(".all.") && plain.every((each) => each.key.includes(".all."))),
    ) ||
    forwarding.length + routers.length === 0
  )
    return [];
  return given([...linesOf(plain), ...lost], () => ({
    basis: lost.length > 0 && forwarding.length > 0 ? "fault" : "sign",
    summary: `With IPv6 \`forwarding\` on, the kernel ignores router advertisements unless \`accept_ra\` is 2${naming(", and it is 1 in", plain.map(by("key")))}. The IPv6 default route${naming(" on", captured(heard, /dev (\S+)/))}${naming(" via", captured(heard, /via (\S+)/))} then expires.${plain.length + heard.length > 0 ? "" : " The host may also never have had one."}`,
    lines: [...[...forwarding, ...routers].slice(0, 2), ...linesOf(plain).slice(0, 3), ...lost],
  }));
};

function findTablesWithoutRouter({ pieces }: Evidence): readonly Line[] {
  return pieces
    .filter(({ command, isGood }) => !isGood && /^ip -6 r\w*(?: show| list)?(?: \(.*)?$/.test(command))
    .flatMap(({ lines }) => (lines.some(({ text }) => text.startsWith("default")) ? [] : lines.slice(0, 1)));
}
