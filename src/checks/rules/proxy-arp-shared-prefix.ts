import type { Host } from "#model/index.js";
import { contains, formatIp, prefix } from "#model/ip/index.js";
import { type CompiledLink, compileHost, lookupRoute, topologyOf } from "#simulate/dataplane/index.js";
import { addressesOf, allAddresses, type PlacedAddress } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A host with `proxy_arp` answers for addresses in its neighbours' subnet and attracts their traffic. It is an
 * error if the address's real owner receives the ARP request too, otherwise a warning.
 *
 * **Fix:** Bridge the segments or route between separate subnets, then turn off `proxy_arp`. If you need the proxy,
 * limit it with /32 routes.
 */
export const proxyArpSharedPrefix = defineRule({
  name: "proxy-arp-shared-prefix",
  harm: "breaks",
  title: "Proxy ARP answers inside a shared subnet",
  explanation:
    "With `proxy_arp`, a host answers ARP for every address that it routes through another interface. If the real owner receives the request too, the first reply wins, and several hosts may resolve to one MAC address.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return [...input.snapshot.hosts.values()].flatMap((host) =>
    compileHost(host)
      .links.filter((link) => link.isArpProxy && link.forwards && link.mediumId !== -1)
      .flatMap((link) => checkLink(input, host, link)),
  );
}

interface Answer {
  readonly target: PlacedAddress;
  /** Whether its owner receives the same request. */
  readonly isContested: boolean;
}

function checkLink(input: CheckInput, host: Host, link: CompiledLink): readonly Found[] {
  const segment = topologyOf(input.snapshot).neighboursOf(host, link.name);
  const askers = addressesOf(segment).filter((placed) => placed.host.id !== host.id);
  if (askers.length === 0) return [];
  const targets = allAddresses(input.snapshot).filter((placed) => placed.host.id !== host.id);
  const answers = targets.flatMap((target): readonly Answer[] => {
    const asker = askers.find(
      (one) =>
        one.host.id !== target.host.id &&
        contains(prefix(one.address.ip, one.address.length), target.address.ip),
    );
    if (asker === undefined || !isAnswered(host, link, asker, target)) return [];
    return [{ target, isContested: segment.some((member) => member.host.id === target.host.id) }];
  });
  return answers.length === 0 ? [] : [describe(host, link, answers)];
}

/** net/ipv4/arp.c, arp_process: a proxy answers for what it would forward to another link. */
function isAnswered(host: Host, link: CompiledLink, asker: PlacedAddress, target: PlacedAddress): boolean {
  const key = { source: asker.address.ip, destination: target.address.ip, incoming: link, outgoing: null };
  const found = lookupRoute(compileHost(host), key);
  return found.kind === "found" && found.route.type === "unicast" && found.route.link !== link.name;
}

function describe(host: Host, link: CompiledLink, answers: readonly Answer[]): Found {
  const contested = answers.some((answer) => answer.isContested);
  const count = answers.length === 1 ? "one address" : `${answers.length} addresses`;
  return {
    severity: contested ? "error" : "warning",
    subject: link.name,
    parts: answers.map(
      ({ target, isContested }) => `${host.id} ${formatIp(target.address.ip)} ${isContested}`,
    ),
    message: `\`${host.id}\` uses proxy ARP on \`${link.name}\` to answer for ${count} in its neighbours' subnet${contested ? ", competing with the real owners" : ""}.`,
    host: host.id,
    source: link.link.source,
    evidence: fewLines(
      answers.map(
        ({ target, isContested }) =>
          `\`${formatIp(target.address.ip)}\` (\`${target.host.id}\`)${isContested ? " is on the same segment: the first reply wins" : ""}`,
      ),
    ),
    wayOut: `Bridge the segments, or give each its own subnet and routes. Until then, keep proxy ARP enabled for \`${link.name}\` on \`${host.id}\`: hosts depend on it.`,
    advice: [
      {
        words: `Set \`net.ipv4.conf.all.proxy_arp=0\` and \`net.ipv4.conf.${link.name}.proxy_arp=0\` on \`${host.id}\`. This breaks no working flow.`,
        steps: [
          {
            host: host.id,
            operations: ["all", link.name].map((name) => ({
              kind: "sysctl",
              key: `conf.${name}.proxy_arp`,
              value: 0,
            })),
          },
        ],
      },
    ],
  };
}
