import { groupBy } from "#model/index.js";
import { covers, overlaps } from "#model/ip/index.js";
import { type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { targetOf } from "../paste/replies.js";
import type { PolicyFact, RouteFact } from "../paste/routes.js";
import { addressesIn, behind } from "../paste/words.js";
import { aside, named, naming } from "./naming.js";
import {
  by,
  byHost,
  distinct,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
  within,
} from "./rule.js";

/** A rule in front of `main` leads to a table with a default route. */
export const policyShadowsMain: PasteRule = (evidence) => {
  const tables = groupBy(evidence.routes, (route) => `${hostOf(route)} ${route.table}`);
  // The k3s unit only checks whether it is enabled.
  const agent = said(evidence, /nm-cloud-setup/)
    .filter(
      ({ text }) =>
        !/ExecStartPre|is-enabled|unit file state|not.found|could not be found|disabled|inactive/.test(text),
    )
    .slice(0, 1);
  // wg-quick lets `main` go first for all but its default route.
  const spared = new Map(
    evidence.policy
      .filter(({ line }) => line.text.includes("main suppress_prefixlength"))
      .map(({ line, priority }) => [line.piece, priority]),
  );
  const early = suspect(evidence.policy).filter(
    ({ line, priority, table, selector }) =>
      priority < (spared.get(line.piece) ?? 32_766) &&
      !/^(?:local|main|default|25[345])$/.test(table) &&
      /^(?:not .*|from \S+)$/.test(selector),
  );
  const shadows = distinct(early, (rule) => `${hostOf(rule)} ${rule.table}`)
    .slice(0, MAX_RULES)
    .flatMap((rule) => {
      const [own = [], main = []] = [rule.table, "main"].map((table) =>
        tables.get(`${hostOf(rule)} ${table}`),
      );
      return describeShadow(rule, { own, main, agent });
    });
  return [
    ...shadows,
    ...findHiddenNetworks(evidence),
    ...findDivertedNeighbours(evidence),
    ...findUnheardReplies(evidence),
  ];
};

/** Each is compared with the routes of its host. */
const MAX_RULES = 50;

interface Tables {
  readonly own: readonly RouteFact[];
  readonly main: readonly RouteFact[];
  /** The lines that mention `nm-cloud-setup`, which creates such rules. */
  readonly agent: readonly Line[];
}

function describeShadow(rule: PolicyFact, { own, main, agent }: Tables): readonly Suspicion[] {
  const pods = main.filter(({ link }) => /pods|tunnel/.test(kindOfLink(link))).slice(0, 6);
  const wide = own.filter(
    ({ to }) => to.length === 0 || pods.some((pod) => to.length < pod.to.length && covers(to, pod.to)),
  );
  const isHarmless = own.length > 0 ? wide.length === 0 : agent.length === 0 && rule.selector === "from all";
  if (isHarmless) return [];
  return [
    {
      basis: (wide.length > 0 && pods.length > 0) || agent.length > 0 ? "fault" : "sign",
      summary: `\`ip rule\` ${rule.priority} sends packets ${named(rule.selector)} to table ${named(rule.table)}${aside(wide.map(by("link")))} before \`main\`${agent.length > 0 ? ", as `nm-cloud-setup` does" : ""}. That table ${own.length > 0 ? "is" : "may be"} missing the routes to the pod network${naming(", such as", pods.map(by("to")))}.`,
      lines: [rule.line, ...linesOf([...wide, ...pods.slice(0, 2)]), ...agent],
    },
  ];
}

/** A VPN's table has a route for a network that the host is in itself, as when Tailscale accepts the routes of its own LAN. */
function findHiddenNetworks({ routes, networks, policy, failures }: Evidence): readonly Suspicion[] {
  const near = byHost(networks.filter(({ link }) => kindOfLink(link) !== "vpn"));
  const rules = groupBy(policy, (each) => `${hostOf(each)} ${each.table}`);
  return suspect(routes)
    .filter(({ table, to }) => !/^(?:local|main)$/.test(table) && to.length > 1)
    .slice(0, MAX_ROUTES)
    .flatMap((route) => {
      const rule = rules.get(`${hostOf(route)} ${route.table}`)?.slice(0, 1) ?? [];
      const hidden = (near.get(hostOf(route)) ?? [])
        .slice(0, MAX_RULES)
        .filter((each) => each.link !== route.link && overlaps(route.to, each.prefix));
      const isForAll =
        kindOfLink(route.link) === "vpn" ||
        rule.some(({ selector, priority }) => selector === "from all" && priority < 32_766);
      return given(isForAll ? hidden : [], (network) => ({
        basis: "fault",
        summary: `\`ip rule\`${rule.map(({ priority }) => ` ${priority}`).join("")} selects table ${named(route.table)} before \`main\`. Its route to ${named(route.to)} on ${named(route.link)} overrides the connected route ${named(network.prefix)} on ${named(network.link)}${naming(". This affects", within(route.to, failures).map(by("ip")))}.`,
        lines: linesOf([...rule, route, network]),
      }));
    });
}

const MAX_ROUTES = 500;

/** `ip route get` for an address in question resolves in another table, as with routes that a VPN accepts. */
function findDivertedNeighbours(evidence: Evidence): readonly Suspicion[] {
  return logged(evidence, /^[\d.]+ .*dev \S+ table (?!local|main)\S+ .*\buid \d/)
    .slice(-3)
    .map((line) => ({
      basis: "sign",
      summary: `\`ip rule\`${naming(
        "",
        evidence.policy
          .filter(({ table }) => table === behind("table", line.text))
          .slice(0, 1)
          .map(({ priority }) => String(priority)),
      )} sends packets for ${named(addressesIn(line.text)[0])} to table ${named(behind("table", line.text))} before \`main\`, so they leave through ${named(behind("dev", line.text))}.`,
      lines: [line],
    }));
}

/** The reply is in the capture, but `ping` did not receive it. */
function findUnheardReplies(evidence: Evidence): readonly Suspicion[] {
  const replies = groupBy(
    logged(evidence, /ICMP echo reply/),
    ({ piece, text }) => `${piece.host} ${/([\d.]+) > /.exec(text)?.[1]}`,
  );
  return logged(evidence, /100% packet loss/).flatMap((lost) =>
    given(replies.get(`${lost.piece.host} ${targetOf(lost)}`) ?? [], (reply) => ({
      basis: "sign",
      summary: `The reply from ${named(targetOf(lost) ?? "")} reaches the host, but \`ping\` does not receive it. Source validation fails if a policy rule selects a table with no route to the sender.`,
      lines: [lost, reply],
    })),
  );
}
