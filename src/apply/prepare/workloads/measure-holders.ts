import { type AddressAnswer, askAddresses, type SessionOf } from "#hosts/probe/index.js";
import { addTo, cached, groupBy, type HostId } from "#model/index.js";
import { formatIp, isIPv6 } from "#model/ip/index.js";
import { type BalancedService, nameObject } from "#model/pools/index.js";
import {
  type Cell,
  type CellReading,
  countHolders,
  isUnanswered,
  OVER,
  readNamedTarget,
} from "#model/probes/index.js";
import { askBalanced } from "./ask-services.js";
import { say } from "./messages.js";

/** The addresses of a Service that gates test, the first of each family, by the subjects of their cells. */
export function nameAddresses({ object, assigned }: BalancedService): ReadonlyMap<string, string> {
  return new Map(
    assigned.toReversed().map((ip) => [nameObject(object) + (isIPv6(ip) ? OVER.ipv6 : ""), formatIp(ip)]),
  );
}

/**
 * Measures cells of addresses that move, each at the address of its path, in their order. A Service is looked up only if that fails: its
 * pool may have moved, or it may need no holder any more. Never throws.
 */
export async function measureHolders(
  sessionOf: SessionOf,
  cells: readonly Cell[],
): Promise<readonly CellReading[]> {
  const asked = new Map<string, ReturnType<typeof askBalanced>>();
  const followed = await Promise.all(
    (await measureOnce(sessionOf, cells)).map(async (reading) => {
      const { cell, observed } = reading;
      const { servers } = cell;
      if (observed === "delivered" || servers === undefined) return reading;
      const services = await cached(asked, `${servers}`, () => askBalanced(sessionOf, servers));
      return services === null ? reading : followService(reading, services);
    }),
  );
  const open = followed.flatMap(({ cell, observed, isGone }) =>
    observed === "delivered" || isGone || cell.path === undefined ? [] : cell,
  );
  // One lost request is no lost holder.
  const again = new Map((await measureOnce(sessionOf, open)).map((reading) => [reading.cell, reading]));
  return followed.map((reading) => again.get(reading.cell) ?? reading);
}

/** A failed reading with the address that its Service has now, or excused. */
function followService(reading: CellReading, services: readonly BalancedService[]): CellReading {
  const { path, ...cell } = reading.cell;
  const { kind, subject = "" } = readNamedTarget(cell.to) ?? {};
  const name = subject.replace(OVER.ipv6, "");
  const service = services.find(({ object }) => nameObject(object) === name);
  if (service === undefined || !isDue(service, kind === "learnt-route"))
    return { cell, observed: "not-measured", why: say.notServed, isGone: true };
  const address = nameAddresses(service).get(subject);
  if (address === undefined) return { cell, observed: "lost", why: say.noAddress(name) };
  if (address === path?.address) return reading;
  return { cell: { ...cell, path: { address } }, observed: "lost", why: reading.why };
}

/** A plan may switch a Service from one way of announcing it to the other, but not leave it with neither. */
function isDue({ object, isInLayer2, isRouted }: BalancedService, isByRoute: boolean): boolean {
  const isSwitched = isByRoute ? isInLayer2 && !isRouted : isRouted && !isInLayer2;
  return object.reported?.isReady !== false && !isSwitched;
}

async function measureOnce(sessionOf: SessionOf, cells: readonly Cell[]): Promise<readonly CellReading[]> {
  const questions = new Map<HostId, string[]>();
  for (const { from, asked = [from], path } of cells) {
    for (const host of asked)
      if (path && !questions.get(host)?.includes(path.address)) addTo(questions, host, path.address);
  }
  const answers = groupBy(await askAddresses(sessionOf, questions), ({ address }) => address);
  return cells.map((cell) => {
    const { from, asked = [from], path } = cell;
    const own = answers.get(path?.address ?? "")?.filter(({ observer }) => asked.includes(observer)) ?? [];
    const outcome = evaluate(cell, own);
    return { cell, ...outcome, ...(outcome.observed === "delivered" && path && { path }) };
  });
}

type Outcome = Omit<CellReading, "cell">;

const DELIVERED: Outcome = { observed: "delivered", why: "" };

function evaluate({ from, to, path }: Cell, answers: readonly AddressAnswer[]): Outcome {
  const { kind, subject = "" } = readNamedTarget(to) ?? {};
  const address = path?.address ?? "";
  const what = kind === "holder" ? `\`${address}\`` : say.ofService(address, subject.replace(OVER.ipv6, ""));
  const lost = (why: string): Outcome => ({ observed: "lost", why });
  const silent = answers.find(({ isReached }) => !isReached);
  const unreached =
    silent && ({ observed: "not-measured", why: `\`${silent.observer}\`: ${silent.why}` } as const);
  if (kind === "learnt-route")
    return answers.some(({ hasLearntRoute }) => hasLearntRoute)
      ? DELIVERED
      : (unreached ?? lost(say.noRoute(from, what)));
  const count = countHolders(answers);
  const [holder, second] = count.holders;
  if (second !== undefined) return lost(say.holders(what, count.holders));
  if (holder !== undefined) return isUnanswered(count) ? lost(say.muteHolder(what, holder)) : DELIVERED;
  if (isUnanswered(count)) return lost(say.noHolder(what));
  // A virtual IP is on an interface, so the candidates know by themselves.
  const unknown = { observed: "not-measured", why: say.noObserver, isGone: true } as const;
  return unreached ?? (kind === "holder" ? lost(say.noHolder(what)) : unknown);
}
