import { isDeepStrictEqual } from "node:util";
import { DEFAULT_RULES, type Host, linkName, type Segment, type StagedHost } from "#model/index.js";
import { buildWorld, type CompiledHost, narrow, type World } from "#simulate/dataplane/index.js";
import { filtersOf } from "./firewall-builder.js";
import {
  buildHost,
  buildSnapshot,
  flannelType,
  type HostSketch,
  ip,
  type LinkSketch,
} from "./fleet-builder.js";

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
    const stages: Host[] = [];
    for (const stage of own.split(" | "))
      stages.push(stage === "-" ? usual : share(buildStage(usual, index, stage), [usual, ...stages]));
    const operations = stages
      .slice(1)
      .map(() => ({ kind: "sysctl", key: "conf.all.log_martians", value: 0 }) as const);
    return { id: usual.id, stages, ...(remembers && { way: { operations, left: [], starts: [0] } }) };
  });
  const segments = [...USUAL.segments];
  return { hosts, segments, world: buildWorld(hosts, segments) };
}

/** The variant with each host in this stage, or in its last one. */
export function inStage({ hosts: all, segments }: Variant, stage: number): Variant {
  const hosts = all.map((host) => {
    const own = Math.min(stage, host.stages.length - 1);
    return narrow(host, own, own);
  });
  return { hosts, segments, world: buildWorld(hosts, segments) };
}

/** The stages of the first host that the text names. */
export function stagesOf(text: string): readonly CompiledHost[] {
  return present(vary(text).world.hosts.find(({ id }) => text.startsWith(id))).stages;
}

/** So many usual stages. */
export function usualStages(count: number): string {
  return new Array(count).fill("-").join(" | ");
}

/** The value, or an error if it is missing. */
export function present<T>(value: T | null | undefined): T {
  if (value == null) throw new Error("a value that the test needs is missing");
  return value;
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
  const rules = edits.filter((line) => line.startsWith("-"));
  return {
    ...host,
    ...(rules.length > 0 && filtersOf(host, rules)),
    ...(edits.includes("filter") && { filter: { issue: ISSUE, seesBridged: false } }),
    ...(edits.includes("cutover") && { isInCutover: true }),
  };
}

function share(host: Host, earlier: readonly Host[]): Host {
  const parts = new Map(Object.entries(host));
  const routes = earlier.flatMap((stage) => stage.routes);
  return {
    ...host,
    routes: host.routes.map((route) => routes.find((old) => isDeepStrictEqual(old, route)) ?? route),
    ...Object.fromEntries(
      earlier.flatMap(Object.entries).filter(([key, part]) => isDeepStrictEqual(part, parts.get(key))),
    ),
  };
}

const ISSUE = { code: "test", severity: "unmodelled", message: "unread", source: null, hint: "" } as const;

/** Edits without arguments. */
const TRAITS: Readonly<Record<string, HostSketch>> = {
  unmodelled: { unmodelled: [ISSUE], sysctls: { ip_forward: 1 } },
  "unmodelled forwarding": { unmodelled: [{ ...ISSUE, concerns: "forwarding" }] },
  "unmodelled sizes": { unmodelled: [{ ...ISSUE, concerns: "sizes" }] },
  lease: {
    unmodelled: [{ ...ISSUE, concerns: "lease", lease: { link: linkName("e1"), kind: "wired", routes: [] } }],
  },
  "marks use table 7": {
    rules: [
      ...DEFAULT_RULES,
      {
        ...present(DEFAULT_RULES[0]),
        priority: 7,
        mark: { value: 1, mask: 1 },
        action: { kind: "lookup", table: 7, suppressPrefixLength: null },
      },
    ],
  },
};

function edit(sketch: HostSketch, line: string): HostSketch {
  const [what = "", ...words] = line.split(" ");
  const [name = "", ...values] = words;
  const link = (part: LinkSketch) => ({
    ...sketch,
    links: { ...sketch.links, [name]: { ...sketch.links?.[name], ...part } },
  });
  if (line in TRAITS) return { ...sketch, ...TRAITS[line] };
  if (what === "vxlan") return link({ type: flannelType("10.0.1.1", "e1") });
  if (what === "tun") return link({ type: { kind: "other", name: "tun" } });
  if (what === "vrf") return link({ type: { kind: "vrf", table: 7 } });
  if (what === "bridge") return link({ type: { kind: "bridge", isVlanAware: false } });
  if (what === "master") return link({ master: values.join() });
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
