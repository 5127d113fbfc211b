import { err, ok, type Result } from "#model/index.js";
import { parseIPv6 } from "#model/ip/index.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import type { ClusterUnit } from "../terms/cluster-batch.js";

/** One entry of etcd's member list. */
export interface ListedMember {
  /** Whether it is the reporting host's own member. */
  readonly isOwn: boolean;
  readonly isLearner: boolean;
  /** The addresses or names in its URLs. */
  readonly peers: readonly string[];
  /** Empty if it has never started. */
  readonly clients: readonly string[];
}

/** The host program's report on the unit that runs a node. */
export interface NodeReport {
  /** As printed by `systemctl is-active`. */
  readonly state: string;
  /** The addresses that its files and flags state. */
  readonly nodeIps: readonly string[];
  /** null: no member of etcd answers there. */
  readonly etcd: { readonly hasLeader: boolean; readonly activePeers: number } | null;
  readonly members: readonly ListedMember[];
  /** Why the member list was not read, or null. */
  readonly trouble: string | null;
  /** Messages about its membership from the last seconds of its log. */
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
 * Parses the output of the `node` subcommand.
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
  return [...urls.matchAll(/\/\/\[?([^,\]]+)\]?:\d+/g)].map(
    ([, address = ""]) => parseIPv6(address) ?? address,
  );
}
