import { blindIpv6, sayOfRules } from "#formats/netfilter/index.js";
import { cutIssues, newDraft, startOf } from "#formats/reading/index.js";
import { parsePlainServer } from "#model/dns/index.js";
import {
  buildDns,
  type ConfigurationTree,
  type DnsConfiguration,
  distinctBy,
  emptyConfiguration,
  type HostConfiguration,
  type Issue,
  type RouterosNames,
  type RuleCommand,
  readDnsServers,
} from "#model/index.js";
import { convertAddresses } from "./addresses.js";
import { convertDhcpClients, convertDhcpServers } from "./dhcp.js";
import { type ExportDocument, isVersion6, listOf, readDocument } from "./document.js";
import { convertFirewall } from "./firewall.js";
import { findInterfaces } from "./interfaces.js";
import { convertLinks } from "./links.js";
import { say } from "./messages.js";
import type { RouterOsDevice } from "./router.js";
import { convertRoutes } from "./routes.js";
import { convertRules } from "./rules.js";
import { convertSettings, reportSettings } from "./settings.js";

/** Reads an export as the state that its router has after a boot. Never throws. */
export function readRouteros(tree: ConfigurationTree, path: string): HostConfiguration {
  const text = tree.read(path);
  const start = startOf(path);
  if (text === null) return { ...emptyConfiguration(), issues: [say.missingFile(start, path)] };
  const document = readDocument(text, path);
  const interfaces = findInterfaces(document, tree.host);
  const rules: RuleCommand[] = /^\/?ipv6[ /]firewall/m.test(text)
    ? [blindIpv6(sayOfRules.ofIpv6(start, "/ipv6 firewall"))]
    : [];
  const draft = { ...newDraft(document.issues), rules, dhcpReservations: [] };
  const router: RouterOsDevice = {
    document,
    draft,
    interfaces,
    masters: new Map(),
    addresses: [],
    tables: new Map(),
  };
  convertSettings(router);
  convertLinks(router, tree.host);
  convertAddresses(router);
  convertDhcpClients(router);
  convertRoutes(router);
  convertRules(router);
  convertDhcpServers(router);
  convertFirewall(router);
  reportSettings(router);
  const isWhole = ["ip address", "ip dhcp-client", "interface bridge"].some((menu) =>
    document.menus.has(menu),
  );
  if (!isWhole && draft.issues.length + draft.dynamicLinks.length === 0)
    draft.issues.push(say.partial(start));
  const routeros: RouterosNames = {
    major: isVersion6(document) ? 6 : 7,
    links: [...interfaces.values()].flatMap(({ link, name }) =>
      link === name ? [] : [[link, name] as const],
    ),
    tables: [...router.tables].map(([name, number]) => [String(number), name]),
  };
  return {
    ...emptyConfiguration(),
    ...draft,
    routeros,
    dns: readUpstream(document),
    issues: cutIssues(onceEach(draft.issues), say.tooMany),
  };
}

function readUpstream({ dns }: ExportDocument): readonly DnsConfiguration[] {
  const item = dns.findLast(({ values }) => values.has("servers"));
  if (item === undefined) return [];
  const words = listOf(item, "servers").map((value) => ({ value, source: item.source }));
  return [buildDns(item.source, { role: "upstream", ...readDnsServers(words, parsePlainServer) })];
}

/** A menu that is not modelled may have hundreds of entries. */
function onceEach(issues: readonly Issue[]): readonly Issue[] {
  const keyOf = ({ code, message, source }: Issue): string =>
    code.endsWith("-menu") ? message : `${source?.line} ${message}`;
  return distinctBy(issues, keyOf);
}
