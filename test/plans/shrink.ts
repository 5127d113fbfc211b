import { type Case, type Host, isIPv6, type Site } from "./case.js";

/** Takes parts of a case away for as long as it still shows the fault, and for at most this many tries. */
export async function shrinkCase(
  start: Case,
  stillShows: (smaller: Case) => Promise<boolean>,
  tries: number,
): Promise<void> {
  let smallest = start;
  let left = tries;
  for (const shrink of stepsFor(start)) {
    const smaller = shrink(smallest);
    if (JSON.stringify(smaller) === JSON.stringify(smallest)) continue;
    if (left-- <= 0) break;
    if (await stillShows(smaller)) smallest = smaller;
  }
}

type Step = (each: Case) => Case;

/** Large parts first. A step that changes the site drops the change file, which may refer to the removed part. */
function stepsFor({ before }: Case): readonly Step[] {
  const names = before.hosts.map(({ name }) => name).reverse();
  const unused = ({ links }: Host, port: string): boolean => !links.some(({ name }) => name === port);
  return [
    ...names.map((name) => both((site) => withoutHost(site, name))),
    both(({ cluster: _, ...site }) => site),
    eachHost((host) => ({ ...host, links: host.links.filter(({ network }) => network !== "storage") })),
    eachHost((host) => ({
      ...host,
      links: host.links.map((link) => ({
        ...link,
        addresses: link.addresses.filter((each) => !isIPv6(each)),
      })),
    })),
    eachHost(({ firewall: _, ...host }) => host),
    eachHost((host) => ({ ...host, guests: [] })),
    eachHost((host) => ({ ...host, guests: host.guests.slice(0, 1) })),
    ...names.map((name): Step => {
      const old = (each: Case, host: Host): Host =>
        each.before.hosts.find((own) => own.name === name) ?? host;
      return ({ entries: _, ...each }) => ({
        ...each,
        after: {
          ...each.after,
          hosts: each.after.hosts.map((host) => (host.name === name ? old(each, host) : host)),
        },
      });
    }),
    (each) => {
      const isUsed = (name: string, port: string): boolean =>
        [...each.before.hosts, ...each.after.hosts].some((host) => host.name === name && !unused(host, port));
      return eachHost((host) => ({
        ...host,
        ports: host.ports.filter(({ name }) => isUsed(host.name, name)),
      }))(each);
    },
  ];
}

function both(shrink: (site: Site) => Site): Step {
  return ({ entries: _, ...each }) => ({ ...each, before: shrink(each.before), after: shrink(each.after) });
}

function eachHost(shrink: (host: Host) => Host): Step {
  return both((site) => ({ ...site, hosts: site.hosts.map(shrink) }));
}

/** Without the router, hosts have no routes. */
function withoutHost({ operator, ...site }: Site, name: string): Site {
  const hosts = site.hosts
    .filter((host) => host.name !== name)
    .map((host) =>
      name === "gw" ? { ...host, links: host.links.map((link) => ({ ...link, routes: [] })) } : host,
    );
  return { ...site, hosts, ...(operator === undefined || operator === name ? {} : { operator }) };
}
