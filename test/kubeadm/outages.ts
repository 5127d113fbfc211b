import type { Gap } from "#plan/file/index.js";

/** One line of a client's log. */
export interface LoggedRequest {
  readonly client: string;
  /** A kind of `client.py`, or a URL. */
  readonly target: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly isAnswered: boolean;
}

/** Requests of one client to one target that were lost in a row, or nearly so. */
export interface Outage {
  readonly client: string;
  readonly target: string;
  readonly startMs: number;
  readonly seconds: number;
  readonly lost: number;
}

/** A client sends this often. */
const TICK_MS = 250;
/** Only some requests of a pod go to the node that is cut off, so losses this close belong together. */
const APART_MS = 2500;

/** Parses `/var/log/requests.log`. */
export function parseRequests(client: string, log: string): readonly LoggedRequest[] {
  return Array.from(log.matchAll(/^(\d+) (\S+) (\d+) (\S+)$/gm), ([, start, target = "", took, result]) => ({
    client,
    target,
    startMs: Number(start),
    endMs: Number(start) + Number(took),
    isAnswered: result === "ok",
  }));
}

/** Joins the calls to an address in 10.10.0.0/16 and to its twin in 10.20.0.0/16: one answer is enough. */
export function joinTwins(requests: readonly LoggedRequest[]): readonly LoggedRequest[] {
  const answersOfTwins = requests.filter(
    ({ target, isAnswered }) => isAnswered && target.includes("//10.20."),
  );
  return requests
    .filter(({ target }) => !target.includes("//10.20."))
    .map((request) => {
      const twin = answersOfTwins.find(
        ({ target, startMs }) =>
          target === request.target.replace("//10.10.", "//10.20.") &&
          Math.abs(startMs - request.startMs) < TICK_MS / 2,
      );
      return twin && !request.isAnswered ? { ...twin, target: request.target } : request;
    });
}

/** An outage lasts from its first lost request to the first answer after its last. */
export function findOutages(requests: readonly LoggedRequest[]): readonly Outage[] {
  return listSeries(requests).flatMap((series) => {
    const lost = series.filter(({ isAnswered }) => !isAnswered);
    const firsts = lost.filter(({ startMs }, index) => startMs - (lost[index - 1]?.startMs ?? 0) > APART_MS);
    return firsts.map(({ client, target, startMs }, index) => {
      const next = firsts[index + 1]?.startMs ?? Number.POSITIVE_INFINITY;
      const own = lost.filter((each) => each.startMs >= startMs && each.startMs < next);
      const last = own.at(-1)?.startMs ?? startMs;
      const answers = series.filter((each) => each.isAnswered && each.startMs > last);
      const endMs = answers.length === 0 ? last + TICK_MS : Math.min(...answers.map((each) => each.endMs));
      return { client, target, startMs, seconds: (endMs - startMs) / 1000, lost: own.length };
    });
  });
}

/** The longest time in seconds in which a target gave no answer, even if TCP's retries then saved each request. */
export function findLongestSilence(requests: readonly LoggedRequest[], target: string): number {
  const ends = requests
    .filter((each) => each.target === target && each.isAnswered)
    .map(({ endMs }) => endMs)
    .sort((a, b) => a - b);
  return Math.max(0, ...ends.map((endMs, index) => endMs - (ends[index - 1] ?? endMs))) / 1000;
}

/** Whether a gap is about the outage's target, and is long enough. A tick is allowed at each end. */
export function isDeclared(outage: Outage, gap: Gap): boolean {
  if (!isAbout(gap, outage)) return false;
  if (gap.kind === "open-connections") return outage.lost <= 2;
  return gap.seconds === null || outage.seconds <= gap.seconds + (2 * TICK_MS) / 1000;
}

/** Two losses that a plan states in its verdict and as caveats, but not as gaps: they have no phase, and no stated length. */
export function listGapsOfCaveats(caveats: readonly { readonly kind: string }[]): readonly Gap[] {
  const rest = { kind: "interruption", phase: null, message: "" } as const;
  return Object.entries({ "api-away": 60, "pod-gap": 1 })
    .filter(([cause]) => caveats.some(({ kind }) => kind === cause))
    .map(([cause, seconds]) => ({ ...rest, hosts: [], addresses: [], cause, seconds }));
}

/** Pods call no address that moves, and only their calls to the API leave the pod network. A target also stands for its twin. */
function isAbout({ kind, cause, addresses }: Gap, { target }: Outage): boolean {
  const isOfApi = target === "api" || target.includes(":6443");
  if (kind === "open-connections" || cause === "api-away") return isOfApi;
  if (cause.startsWith("pod-network") || addresses.length === 0) return true;
  return addresses.some((address) => target.includes(`//${address.replace(/^10\.20\./, "10.10.")}`));
}

function listSeries(requests: readonly LoggedRequest[]): readonly (readonly LoggedRequest[])[] {
  const nameOf = ({ client, target }: LoggedRequest): string => `${client} ${target}`;
  const inOrder = requests.toSorted((a, b) => a.startMs - b.startMs);
  return Array.from(new Set(inOrder.map(nameOf)), (name) => inOrder.filter((each) => nameOf(each) === name));
}
