import { stringify } from "yaml";
import { grouped, type HostId, type Invariant, type Snapshot, viewOf } from "#model/index.js";
import {
  commonLength,
  familyOf,
  formatIp,
  formatPrefix,
  hostPrefix,
  type Ip,
  type Prefix,
  parseIp,
  parseIpCidr,
  prefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import {
  type BrokenFlow,
  isOfCluster,
  type PlanIntent,
  type PlanOutcome,
  routeTo,
} from "#plan/planner/index.js";
import { compileHost } from "#simulate/dataplane/index.js";

/** Plans the same change with another intent. */
export type PlanAgain = (invariants: readonly Invariant[]) => PlanOutcome;

/** Fleet file lines that make a plan possible, and all the broken flows that they cover. */
export interface Freeing {
  readonly lines: string;
  readonly invariants: readonly Exemption[];
  readonly flows: readonly BrokenFlow[];
}

/** `isOfSample`: its address stands for all that a route leads to, as its reason says. */
type Exemption = Invariant & { readonly isOfSample?: true };

/** Flows are checked by kind, so exempting one may reveal the next of its kind. */
const MAX_ROUNDS = 8;
/** From this round on, whole networks are exempted instead of individual lost addresses. */
const EXACT_ROUNDS = 3;

/**
 * Invariants that exempt the flows blocking a target, as fleet file lines; null if they do not lead to a plan, or if the fleet requires
 * one of these flows.
 */
export function findFreeingInvariants(
  broken: readonly BrokenFlow[],
  { invariants }: Pick<PlanIntent, "invariants">,
  planAgain: PlanAgain,
  before: Snapshot,
): Freeing | null {
  const stated = new Set(invariants.map(({ why }) => why));
  let lost: readonly BrokenFlow[] = broken;
  for (let round = 1; round <= MAX_ROUNDS; round++) {
    // Exempting a prefix of length 0 would exempt everything.
    const isDesired = lost.some(({ to, why }) => to.endsWith("/0") || (why !== null && stated.has(why)));
    if (lost.length === 0 || isDesired || lost.some(isOfCluster)) return null;
    const freeing = invariantsFor(lost, round > EXACT_ROUNDS).map((each) =>
      explainSample(each, lost, before),
    );
    const outcome = planAgain([...freeing, ...invariants]);
    if (outcome.kind === "proved") return { lines: asLines(freeing), invariants: freeing, flows: lost };
    if (outcome.kind !== "refused" || outcome.broken.length === 0) return null;
    lost = [...lost, ...outcome.broken];
  }
  return null;
}

function invariantsFor(broken: readonly BrokenFlow[], isWide: boolean): readonly Invariant[] {
  const lost = broken.filter(({ guest }) => guest === undefined);
  const targets = new Map<HostId, Set<Ip>>();
  for (const { from, to } of lost) {
    const address = parseIp(to);
    if (address !== null) targets.set(from, (targets.get(from) ?? new Set()).add(address));
  }
  const outside = lost.flatMap(({ from, to }) => {
    const network = parseIp(to) === null ? parseIpCidr(to) : null;
    return network === null ? [] : [[from, prefix(network.address, network.length)] as const];
  });
  const inside = [...targets].flatMap(([host, addresses]) => {
    const networks = isWide
      ? grouped([...addresses], (ip) => familyOf(ip).name).map(smallestCover)
      : [...addresses].map(hostPrefix);
    return networks.map((network) => [host, network] as const);
  });
  const guests = new Map(
    broken.flatMap(({ from: of, guest: link }) =>
      link === undefined ? [] : [[`${of} ${link}`, { of, link }] as const],
    ),
  );
  return [
    ...[...guests.values()].map((guest) => free({ kind: "guests", ...guest }, { kind: "any" })),
    ...[...inside, ...outside].map(([host, network]) =>
      free({ kind: "host", host }, { kind: "prefix", prefix: network }),
    ),
  ];
}

function free(from: Invariant["from"], to: Invariant["to"]): Invariant {
  return { from, to, expect: "free", why: WHY, source: { file: "", line: 1, column: 1 } };
}

const WHY = "allowed to break in this change";

/**
 * The user will not recognise a sample address that Pointsman picked for a route, and the line stays in the fleet file, so its reason
 * explains the address.
 */
function explainSample(freeing: Invariant, lost: readonly BrokenFlow[], { hosts }: Snapshot): Exemption {
  const { from, to } = freeing;
  if (from.kind !== "host" || to.kind !== "prefix" || to.prefix.length !== familyOf(to.prefix.address).bits)
    return freeing;
  const sample = formatIp(to.prefix.address);
  const { outsideLoss } = lost.find((flow) => flow.from === from.host && flow.to === sample) ?? {};
  const host = outsideLoss === undefined ? undefined : hosts.get(from.host);
  const route =
    host === undefined
      ? null
      : routeTo(compileHost(viewOf(host, familyOf(to.prefix.address))), to.prefix.address);
  if (route === null) return freeing;
  const way =
    route.destination.length === 0 ? "default route" : `route to ${formatPrefix(route.destination)}`;
  return {
    ...freeing,
    isOfSample: true,
    why: `${from.host} may lose everything it reaches through its ${way}; ${sample} is a sample address`,
  };
}

function smallestCover(addresses: readonly Ip[]): Prefix {
  const [first = UNSPECIFIED] = addresses;
  const length = addresses.reduce<number>(
    (least, address) => Math.min(least, commonLength(address, first)),
    familyOf(first).bits,
  );
  return prefix(first, length);
}

/** The `invariants` key with one line per invariant, as in docs/fleet.md#invariants. */
function asLines(invariants: readonly Invariant[]): string {
  const lines = invariants.map(({ from, to, expect, why }) => {
    const flow = {
      from: nameSource(from),
      to: to.kind === "prefix" ? formatPrefix(to.prefix) : "any",
    };
    const text = stringify({ flow, expect, why }, { collectionStyle: "flow", lineWidth: 0 }).trimEnd();
    return `  - ${text}`;
  });
  return ["invariants:", ...lines].join("\n");
}

function nameSource(from: Invariant["from"]): string {
  if (from.kind === "guests") return `${from.of}/${from.link}`;
  return from.kind === "host" ? from.host : "any";
}
