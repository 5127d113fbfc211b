import { distinctBy, grouped } from "#model/index.js";
import { formatIp, formatPrefix, type Ip } from "#model/ip/index.js";
import { fewQuoted, list } from "#model/text/index.js";
import type { Caveat, Told } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { OfferUse, Use } from "#plan/uses/index.js";
import { comparePrefixes } from "./advertised-prefixes.js";

const SUBJECTS = {
  router: "the router",
  dns: "the DNS servers",
  search: "the search domains",
  prefix: "addresses from",
} as const;

/** The records that one sentence names. */
const SHOWN = 3;

/** Says which hosts get another option, prefix or answer, harmful or not. A gate takes any other difference for a fault. */
export function describeTold(ends: NetworkEnds, uses: readonly Use[]): readonly Caveat[] {
  const options = uses.flatMap((use) => (use.kind === "offer" ? describeOffer(use) : []));
  const heard = uses.flatMap((use) =>
    use.kind === "advertisement" ? use.routers.map((router) => ({ router, host: use.host })) : [],
  );
  const prefixes = grouped(heard, ({ router }) => `${router.host} ${router.link}`).flatMap((same) => {
    const [{ router }] = same;
    const { before, after } = comparePrefixes(ends, router);
    const hosts = same.map(({ host }) => host);
    const told = compare("prefix", router.host, hosts, [before.map(formatPrefix), after.map(formatPrefix)]);
    return describe(`The hosts on \`${router.host}:${router.link}\``, "with the next advertisement", told);
  });
  return [...options, ...prefixes, ...describeRecords(uses)];
}

function describeOffer({ host, before, after, clients }: OfferUse): readonly Caveat[] {
  if (after === null) return [];
  const texts = (addresses: readonly Ip[] | undefined) => addresses?.map(formatIp);
  return describe(`The DHCP clients on \`${host}:${after.own.link}\``, "when they renew their leases", [
    ...compare("router", host, clients, [texts(before.routers), texts(after.routers)]),
    ...compare("dns", host, clients, [texts(before.servers), texts(after.servers)]),
    ...compare("search", host, clients, [before.search, after.search]),
  ]);
}

type Option = Told & { readonly kind: keyof typeof SUBJECTS };

function compare(
  kind: Option["kind"],
  server: string,
  hosts: readonly string[],
  [before, after]: readonly (readonly string[] | undefined)[],
): readonly Option[] {
  if (before === undefined || after === undefined || before.join() === after.join()) return [];
  return [{ kind, server, before: [...before], after: [...after], hosts: [...hosts] }];
}

function describe(who: string, when: string, told: readonly Option[]): readonly Caveat[] {
  const hosts = told[0]?.hosts;
  if (hosts === undefined) return [];
  const changes = told.map((each) => `${SUBJECTS[each.kind]} ${describeValues(each)}`);
  const among = hosts.length === 0 ? "" : `, such as ${fewQuoted(hosts)},`;
  const message = `${who}${among} will get ${list(changes)} ${when}.`;
  return [{ kind: "request", message, told: [...told] }];
}

function describeValues({ before, after }: Told): string {
  const name = (values: readonly string[]): string => (values.length === 0 ? "none" : fewQuoted(values));
  return `${name(after)} (now: ${name(before)})`;
}

function describeRecords(uses: readonly Use[]): readonly Caveat[] {
  const records = uses.flatMap((use): readonly Told[] => {
    if (use.kind !== "answer" || use.told !== "record" || use.old.length === 0) return [];
    const { host: server, name, old, addresses, need } = use;
    const hosts = need === undefined ? [] : [need.host];
    return [
      { kind: "record", server, name, before: old.map(formatIp), after: addresses.map(formatIp), hosts },
    ];
  });
  const told = distinctBy(records, ({ server, name }) => `${server} ${name}`);
  if (told.length === 0) return [];
  const changes = told.map((each) => `for \`${each.name}\` ${describeValues(each)}`);
  const servers = fewQuoted([...new Set(told.map(({ server }) => server))]);
  const message = `The answers of ${servers} change: ${list([...new Set(changes)], SHOWN)}.`;
  return [{ kind: "request", message, told: [...told] }];
}
