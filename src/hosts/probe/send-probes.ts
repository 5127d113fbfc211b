import { grouped, type HostId, ok } from "#model/index.js";
import type { ProbePath } from "#model/probes/index.js";
import { askConnects } from "./ask-connects.js";
import { askName } from "./ask-dns.js";
import { askPings, SMALL_PING } from "./ask-pings.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/** One probe from a host or from one of its pods. */
export interface PathProbe {
  /** `closed-port`: a refusal shows that TCP arrives, and no program sees the attempt. */
  readonly by: "ping" | "tcp" | "closed-port" | "dns";
  readonly path: ProbePath;
}

type Readings = ReadonlyMap<string, PairReading>;

const DISCARD_PORT = 9;

/** The cluster's DNS answers for it without an upstream server. */
const API_NAME = "kubernetes.default.svc.cluster.local";

/** Sends each probe once, all at the same moment, with one command for those that differ only in their destination. Never throws. */
export async function sendProbes<T extends PathProbe>(
  sessionOf: SessionOf,
  host: HostId,
  probes: readonly T[],
): Promise<readonly (readonly [T, PairReading])[]> {
  const commandOf = ({ by, path }: T): string =>
    `${by === "closed-port" ? "tcp" : by} ${path.namespace} ${path.bytes}`;
  const sent = grouped(probes, commandOf).map(async (same) => {
    const readings = await send(sessionOf, host, same[0], [...new Set(same.map(destinationOf))]);
    return same.flatMap((probe): (readonly [T, PairReading])[] => {
      const reading = readings.get(destinationOf(probe));
      const hasArrived = probe.by === "closed-port" && reading?.kind === "lost" && reading.isRefused;
      return reading === undefined ? [] : [[probe, hasArrived ? { kind: "delivered" } : reading]];
    });
  });
  return (await Promise.all(sent)).flat();
}

/** Neither bash nor nc takes an IPv6 address in brackets. */
function destinationOf({ by, path: { address, port = DISCARD_PORT } }: PathProbe): string {
  if (by === "ping" || by === "dns") return address;
  return `${address}:${port}`;
}

function send(
  sessions: SessionOf,
  host: HostId,
  { by, path: { namespace, bytes } }: PathProbe,
  addresses: readonly string[],
): Promise<Readings> {
  const sessionOf = namespace === undefined ? sessions : inPod(sessions, namespace);
  if (by === "dns") return askName(sessionOf, host, API_NAME, addresses);
  if (by !== "ping") return askConnects(sessionOf, host, { pairs: addresses, seconds: 1 });
  const manner = bytes === undefined ? SMALL_PING : { ...SMALL_PING, bytes, learnsMtu: true };
  return askPings(sessionOf, host, { addresses, manner });
}

/** Runs the host's own programs in a pod's network. */
function inPod(sessionOf: SessionOf, namespace: string): SessionOf {
  return async (host) => {
    const session = await sessionOf(host);
    if (!session.ok) return session;
    return ok({
      close: () => session.value.close(),
      run: (command) =>
        session.value.run({
          ...command,
          words: ["nsenter", `--net=/run/netns/${namespace}`, ...command.words],
        }),
    });
  };
}
