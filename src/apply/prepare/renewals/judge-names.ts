import type { MeasureCells } from "#apply/engine/index.js";
import type { HostId } from "#model/index.js";
import { isPublicIp, parseIp } from "#model/ip/index.js";
import type { Told } from "#plan/file/index.js";
import { withPort } from "../gate-probes/list-tests.js";
import type { HeldName } from "./held-names.js";
import { say } from "./messages.js";

/** A name of a host's files, with its addresses before the run and now. */
export interface LookedUpName {
  readonly host: HostId;
  readonly held: HeldName;
  readonly before: readonly string[];
  readonly now: readonly string[];
}

/** Why the name no longer leads to its server, or null. `planned` is what the plan says that this host will be told. */
export async function judgeName(
  measure: MeasureCells,
  { host, held, before, now }: LookedUpName,
  planned: readonly Told[],
): Promise<string | null> {
  if (now.length === 0) return say.nameGone(held);
  const added = now.filter((address) => !before.includes(address));
  // A client tries each address, and many public names take turns with theirs.
  if (added.length < now.length) return null;
  const stated = planned
    .filter(({ kind, name }) => kind === "record" && name === held.name)
    .flatMap(({ after }) => after);
  if (stated.length > 0 && !now.some((address) => stated.includes(address)))
    return say.notAsPlanned(say.record(held.name), now, stated);
  const answers = async (addresses: readonly string[], port: number | null): Promise<boolean> => {
    const targets = addresses.map((address) => (port === null ? address : withPort(address, port)));
    const readings = await measure(targets.map((to) => ({ from: host, to, expected: "any" })));
    return readings.some(({ observed }) => observed === "delivered");
  };
  const { port } = held;
  // A pool of time servers gives other addresses each time, and nothing here could test them.
  if (port === null && [...before, ...now].every(isPublic)) return null;
  if (port !== null && (await answers(now, port))) return null;
  // The port is often a guess, such as 2049 for a mount. Its silence counts only if the old address answers on it.
  // Otherwise a ping of the new address decides.
  const isDead = (port !== null && (await answers(before, port))) || !(await answers(now, null));
  return isDead ? say.nameDead(held, now, before) : null;
}

function isPublic(address: string): boolean {
  const ip = parseIp(address);
  return ip !== null && isPublicIp(ip);
}
