import { askIpv6, inParallel, measurePairs, type SessionOf } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import type { MeasuredPair, Measurement } from "#model/probes/index.js";
import {
  type ExpectedPair,
  expectIpv6,
  expectPairs,
  type VerifyScope,
  withDuplicatesLost,
} from "#monitor/verify/index.js";

type Pairs = readonly (ExpectedPair & MeasuredPair)[];

/** Probes all pairs of both families. The measurement is stored with a snapshot, and so holds only its addresses. */
export async function measureScope(
  sessionOf: SessionOf,
  scope: VerifyScope,
): Promise<{ readonly ipv4: Pairs; readonly ipv6: Pairs; readonly measurement: Measurement }> {
  const ipv4 = await measurePairs(sessionOf, expectPairs(scope));
  const at = new Date().toISOString().replace(/\.\d+Z$/, "Z");
  const ipv6 = await measureIpv6(sessionOf, scope, ipv4);
  const ofSnapshot = (pairs: Pairs): Pairs => pairs.filter(({ to }) => scope.missing?.has(to) !== true);
  const measurement = { at, pairs: ofSnapshot(ipv4), ...(ipv6.length > 0 && { ipv6: ofSnapshot(ipv6) }) };
  return { ipv4, ipv6, measurement };
}

/** No file has the addresses that routers hand out, so the hosts are asked for theirs. */
async function measureIpv6(sessionOf: SessionOf, scope: VerifyScope, ipv4: Pairs): Promise<Pairs> {
  const asked = await inParallel(listAwake(ipv4, scope.senders), 32, async (host) => {
    const addresses = await askIpv6(sessionOf, host);
    return addresses === null ? [] : [[host, addresses] as const];
  });
  const now = new Map(asked.flat());
  let working: ReadonlySet<string> | undefined;
  const expected = expectIpv6({
    ...scope,
    now,
    reaches: (from, to) => {
      working ??= listAnswered(ipv4);
      return working.has(`${from} ${to}`);
    },
  });
  return withDuplicatesLost(await measurePairs(sessionOf, expected), now);
}

function listAnswered(pairs: Pairs): ReadonlySet<string> {
  const answered = pairs.filter(({ probe, observed }) => probe.kind === "echo" && observed === "delivered");
  return new Set(answered.map(({ from, to }) => `${from} ${to}`));
}

/** A host that could measure nothing is not waited for again. One without IPv4 has not been tried yet. */
export function listAwake(pairs: readonly MeasuredPair[], senders: readonly HostId[]): readonly HostId[] {
  const isAwake = new Map<HostId, boolean>();
  for (const { from, observed } of pairs)
    if (isAwake.get(from) !== true) isAwake.set(from, observed !== "not-measured");
  return senders.filter((host) => isAwake.get(host) ?? true);
}
