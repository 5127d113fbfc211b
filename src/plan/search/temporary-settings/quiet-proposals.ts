import { type Host, type LinkName, linkSysctlKey, type Operation } from "#model/index.js";
import { isIPv6 } from "#model/ip/index.js";
import type { TemporaryProposal } from "../phases/temporary-setting.js";
import { hostsOf, type Propose } from "./ask.js";
import { forwards } from "./surroundings.js";

/** Routers on the path send no redirects; hosts accept none. */
export const proposeSilentRedirects: Propose = (ask) =>
  hostsOf(ask).flatMap((host) => {
    const links = linksOf(ask.around.endsOf(host));
    // IPv6 has no such sysctl for routers.
    const isRouter = forwards(ask.around.endsOf(host)) && !isIPv6(ask.walk.flow.to);
    return [
      ...(isRouter ? [silence(host, links, "send_redirects", "ICMP redirects are not sent")] : []),
      silence(host, links, "accept_redirects", "ICMP redirects are ignored"),
    ];
  });

/** `conf.all` and the link's own value are combined (OR for sending; AND or OR for accepting), so all are cleared. */
function silence(
  host: TemporaryProposal["host"],
  links: readonly LinkName[],
  name: string,
  why: string,
): TemporaryProposal {
  const make = [`conf.all.${name}`, ...links.map((link) => linkSysctlKey(link, name))].map(
    (key): Operation => ({ kind: "sysctl", key, value: 0 }),
  );
  return { kind: "silent-redirects", host, make, why, shape: name };
}

/** Makes strict source validation on the path loose. The larger of `conf.all` and the link's own value applies. */
export const proposeLooseFilter: Propose = (ask) =>
  hostsOf(ask).flatMap((host) => {
    const ends = ask.around.endsOf(host);
    const isStrict = ends.some(({ sysctls }) =>
      [...sysctls].some(([key, value]) => key.endsWith(".rp_filter") && value === 1),
    );
    if (!isStrict) return [];
    return linksOf(ends).map(
      (link): TemporaryProposal => ({
        kind: "loose-filter",
        host,
        make: [{ kind: "sysctl", key: linkSysctlKey(link, "rp_filter"), value: 2 }],
        why: `\`${link}\` accepts packets whose return route uses a different interface`,
        shape: ask.around.placeOf(host, link),
      }),
    );
  });

function linksOf(ends: readonly Host[]): readonly LinkName[] {
  const names = ends.flatMap(({ links }) =>
    links.flatMap(({ name, type }) => (type.kind === "loopback" ? [] : [name])),
  );
  return [...new Set(names)];
}
