import { fixedAddresses, groupBy, grouped, hostId, isContainerNetworkLink } from "#model/index.js";
import { formatIp, type Ip, isLoopbackIp, parseIp, wideBitsOf } from "#model/ip/index.js";
import type { Block, Box } from "../document/page.js";
import { folded, someOf, table, value } from "../document/words.js";
import { groupHosts, type HostGroup, placesOf } from "../flows/hosts.js";
import type { Story } from "./story.js";

const MAX_BOXES = 12;
const MAX_SEGMENTS = 6;

/** The hosts on their segments with the path of the failing flow, and the same data as tables. */
export function buildTopology(story: Story): readonly Block[] {
  const { hosts, way, cause } = story;
  if (hosts.snapshot === null && way === null) return [];
  const onWay = way === null ? [] : [...way.steps.flatMap(({ from, to }) => [from, to ?? from]), way.flow.to];
  const notable = [...onWay, ...(cause?.hosts ?? []).filter((host) => hosts.names.includes(host))];
  const names = [...new Set([...notable, ...hosts.names])];
  const few = story.changing.length <= MAX_BOXES / 2 ? story.changing : [];
  const groups = groupHosts(names, { notable: [...notable, ...few], most: MAX_BOXES, roleOf: hosts.roleOf });
  const places = placesOf(groups);
  const segments = hosts.snapshot?.segments ?? [];
  const drawn = segments
    .map(({ id, ports }) => ({ id, plugged: new Set(ports.map(({ host }) => places.get(host))) }))
    .sort((a, b) => b.plugged.size - a.plugged.size)
    .slice(0, MAX_SEGMENTS);
  const boxes = groups.map(
    (group, place): Box => ({
      name: group.name,
      text: describeGroup(group, story),
      ...partOf(group, story),
      plugs: drawn.flatMap(({ plugged }, at) => (plugged.has(place) ? [at] : [])),
    }),
  );
  const steps = (way?.steps ?? []).map((step) => ({
    ...step,
    from: places.get(step.from) ?? 0,
    to: step.to === null ? null : (places.get(step.to) ?? null),
  }));
  const rest =
    segments.length > drawn.length ? ` Only ${drawn.length} of ${segments.length} segments are shown.` : "";
  const text = `${way?.text ?? "Hosts and network segments."}${rest}`;
  return [{ kind: "topology", text, segments: drawn.map(({ id }) => id), boxes, steps }, ...listHosts(story)];
}

function describeGroup({ hosts: names }: HostGroup, story: Story): string {
  const [first = ""] = names;
  if (names.length > 1) return `${names.slice(0, 2).join(", ")}${names.length > 2 ? ", …" : ""}`;
  const [shown] = addressesOf(first, story);
  return [story.hosts.roleOf(first), ...(shown === undefined ? [] : [shown])].join(" · ");
}

/** Pod addresses come last. Otherwise the nearest to the failing flow comes first. */
function addressesOf(host: string, { hosts, way }: Story): readonly string[] {
  const target = parseIp(way?.flow.address ?? "");
  const distance = (ip: Ip): number => (target === null ? 0 : Number(wideBitsOf(ip) ^ wideBitsOf(target)));
  const addresses = fixedAddresses(hosts.snapshot?.hosts.get(hostId(host)));
  const isOfPods = (link: string): number => Number(isContainerNetworkLink(link));
  return addresses
    .filter(({ ip }) => !isLoopbackIp(ip))
    .sort((a, b) => isOfPods(a.link) - isOfPods(b.link) || distance(a.ip) - distance(b.ip))
    .map(({ ip, length }) => `${formatIp(ip)}/${length}`);
}

function partOf({ hosts }: HostGroup, { way, cause, changing }: Story): Pick<Box, "label" | "tone"> {
  const members = new Set(hosts);
  const has = (names: readonly string[] = []): boolean => names.some((name) => members.has(name));
  if (has(cause?.hosts))
    return { label: cause?.sure === "certain" ? "cause" : `${cause?.sure} cause`, tone: "bad" };
  if (way !== null && members.has(way.flow.to)) return { label: "no reply", tone: "open" };
  if (way !== null && members.has(way.flow.from)) return { label: "sender", tone: "plain" };
  if (has(way?.failsAt))
    return { label: way?.failsAt.length === 1 ? "fails here" : "in the loop", tone: "plain" };
  if (way !== null || !has(changing)) return { label: "", tone: "plain" };
  const count = changing.filter((host) => members.has(host)).length;
  return { label: count === hosts.length ? "in the plan" : `${count} in the plan`, tone: "good" };
}

function listHosts(story: Story): readonly Block[] {
  const { snapshot, names, roleOf } = story.hosts;
  if (snapshot === null) return [];
  const ports = snapshot.segments.flatMap(({ id, ports: all }) => all.map(({ host }) => ({ id, host })));
  const plugs = groupBy(ports, ({ host }): string => host);
  const segmentsOf = (host: string): string => someOf([...new Set(plugs.get(host)?.map(({ id }) => id))]);
  const rows =
    names.length <= 2 * MAX_BOXES
      ? names.map((host) => [value(host), roleOf(host), someOf(addressesOf(host, story)), segmentsOf(host)])
      : grouped(names, (host) => `${roleOf(host)} ${segmentsOf(host)}`).map((alike) => {
          const [first] = alike;
          const addresses = alike.flatMap((host) => addressesOf(host, story).slice(0, 1));
          return [someOf(alike, 2), roleOf(first), someOf(addresses, 2), segmentsOf(first)];
        });
  return folded("Hosts and addresses", table(["hosts", "role", "addresses", "segments"], rows));
}
