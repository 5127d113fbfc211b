import { isDeepStrictEqual } from "node:util";
import type { Host, Segment, StagedHost } from "#model/index.js";
import { buildWorld, type World } from "#simulate/dataplane/index.js";
import { filtersOf } from "./firewall-builder.js";
import { buildHost, buildSnapshot, type HostSketch, ip, type LinkSketch } from "./fleet-builder.js";

/** A row `a`, `r`, `s`, `b` over the networks 10.0.1, 10.0.2 and 10.0.3. `x` is an idle router on the first. */
const ROW: Readonly<Record<string, HostSketch>> = {
  a: { links: { e1: on(1, 1) }, routes: ["default via 10.0.1.2"] },
  r: { links: { e1: on(1, 2), e2: on(2, 1) }, routes: ["default via 10.0.2.2"], sysctls: { ip_forward: 1 } },
  s: { links: { e2: on(2, 2), e3: on(3, 1) }, routes: ["default via 10.0.2.1"], sysctls: { ip_forward: 1 } },
  b: { links: { e3: on(3, 2) }, routes: ["default via 10.0.3.1"] },
  x: { links: { e1: on(1, 3) }, routes: ["default via 10.0.1.2"], sysctls: { ip_forward: 1 } },
};
const USUAL = buildSnapshot(ROW);

/** The ping from `a` to `b`. */
export const A_TO_B = { host: 0, to: ip("10.0.3.2") };

interface Variant {
  readonly hosts: readonly StagedHost[];
  readonly segments: readonly Segment[];
  readonly world: World;
}

/**
 * The row with some changes, as in `r: - | mtu e2 1400; b: route blackhole A, icmp_echo_ignore_all 1`. Bars separate stages, `-` is the
 * usual one, and `A` and `B` are the addresses of the ends. Stages share their unchanged parts, as those of a plan do.
 */
export function vary(text: string, { remembers = false } = {}): Variant {
  const changes = text
    .replace(/(?<!-)\bA\b/g, "10.0.1.1/32")
    .replace(/\bB\b/g, "10.0.3.2/32")
    .split("; ");
  const hosts = [...USUAL.hosts.values()].map((usual, index) => {
    const own = changes.find((change) => change.startsWith(`${usual.id}: `))?.slice(3) ?? "-";
    const stages = own.split(" | ").map((stage) => (stage === "-" ? usual : buildStage(usual, index, stage)));
    const operations = stages
      .slice(1)
      .map(() => ({ kind: "sysctl", key: "conf.all.log_martians", value: 0 }) as const);
    return { id: usual.id, stages, ...(remembers && { way: { operations, left: [], starts: [0] } }) };
  });
  const segments = [...USUAL.segments];
  return { hosts, segments, world: buildWorld(hosts, segments) };
}

/** The names of hosts, sorted and joined. */
export function namesOf(hosts: Iterable<number>): string {
  return [...hosts]
    .sort()
    .map((host) => Object.keys(ROW)[host])
    .join("");
}

function buildStage(usual: Host, index: number, text: string): Host {
  const edits = text.split(", ");
  const host = buildHost(usual.id, edits.reduce(edit, ROW[usual.id] ?? {}), index);
  const parts = new Map(Object.entries(host));
  const rules = edits.filter((line) => line.startsWith("-"));
  return {
    ...host,
    routes: host.routes.map((route) => usual.routes.find((old) => isDeepStrictEqual(old, route)) ?? route),
    ...Object.fromEntries(
      Object.entries(usual).filter(([key, part]) => isDeepStrictEqual(part, parts.get(key))),
    ),
    ...(rules.length > 0 && filtersOf(host, rules)),
    ...(edits.includes("cutover") && { isInCutover: true }),
  };
}

function edit(sketch: HostSketch, line: string): HostSketch {
  const [what = "", ...words] = line.split(" ");
  const [name = "", ...values] = words;
  const link = (part: LinkSketch) => ({
    ...sketch,
    links: { ...sketch.links, [name]: { ...sketch.links?.[name], ...part } },
  });
  if (what === "mtu") return link({ mtu: Number(values[0]) });
  if (what === "mac") return link({ mac: values.join() });
  if (what === "addresses") return link({ addresses: values });
  if (what === "down") return { ...link({ isUp: false }), routes: [] };
  if (what === "route") return { ...sketch, routes: [...(sketch.routes ?? []), words.join(" ")] };
  if (what === "neighbour") return { ...sketch, neighbours: [words.join(" ")] };
  return what.includes("_") ? { ...sketch, sysctls: { ...sketch.sysctls, [what]: Number(name) } } : sketch;
}

function on(network: number, host: number): LinkSketch {
  return { on: `n${network}`, addresses: [`10.0.${network}.${host}/24`] };
}
