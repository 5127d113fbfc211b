import { err, ok, type Result } from "#model/index.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import type { ClusterUnit } from "../terms/cluster-turn.js";

/** One entry of etcd's member list. */
export interface ListedMember {
  /** It is the member of the host that tells. */
  readonly isOwn: boolean;
  readonly isLearner: boolean;
  /** The addresses or names in its URLs. */
  readonly peers: readonly string[];
  /** Empty where it has never started. */
  readonly clients: readonly string[];
}

/** What the host program says of the unit that runs a node. */
export interface NodeReport {
  /** As `systemctl is-active` has it. */
  readonly state: string;
  /** The IPv4 addresses that its files and flags state. */
  readonly nodeIps: readonly string[];
  /** null: no member of etcd answers there. */
  readonly etcd: { readonly hasLeader: boolean; readonly activePeers: number } | null;
  readonly members: readonly ListedMember[];
  /** Why the member list was not read, or null. */
  readonly trouble: string | null;
  /** What its log has said of its membership in the last seconds. */
  readonly complaints: readonly string[];
}

/** Asks a host about its node; changes nothing. The error says in words why there is no answer. */
export async function askNode(
  run: RunContext,
  { host, unit }: ClusterUnit,
): Promise<Result<NodeReport, string>> {
  const reply = await speakTo(run, host).client.look(["node", unit]);
  return reply.kind === "done" ? ok(parseNodeReport(reply.value)) : err(reply.why);
}

/**
 * Reads the answer of the verb `node`.
 *
 * @example parseNodeReport("unit active\netcd 1 2\n").etcd // { hasLeader: true, activePeers: 2 }
 */
export function parseNodeReport(stdout: string): NodeReport {
  const lines = stdout.split("\n");
  const behind = (key: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${key} `) ? [line.slice(key.length + 1)] : []));
  const [leader, peers] = behind("etcd")[0]?.split(" ") ?? [];
  return {
    state: behind("unit")[0] || "unknown",
    nodeIps: behind("node-ip"),
    etcd: leader === undefined ? null : { hasLeader: leader === "1", activePeers: Number(peers) },
    members: behind("member").map(parseMember),
    trouble: behind("trouble")[0] ?? null,
    complaints: behind("said"),
  };
}

function parseMember(line: string): ListedMember {
  const [whose, vote, peers = "", clients = ""] = line.split(" ");
  return {
    isOwn: whose === "self",
    isLearner: vote === "learner",
    peers: addressesIn(peers),
    clients: addressesIn(clients),
  };
}

function addressesIn(urls: string): readonly string[] {
  return [...urls.matchAll(/\/\/([^,]+):\d+/g)].map(([, address = ""]) => address);
}
