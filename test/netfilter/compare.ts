import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { z } from "zod";
import { readSnapshot } from "#formats/iproute2/index.js";
import { parseHost, readCollectScript } from "#hosts/probe/index.js";
import { hostId, type Snapshot, snapshotIn } from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import {
  buildChooser,
  type FlowKey,
  type FlowOutcome,
  isOpen,
  startWalk,
  topologyOf,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { ip } from "../builders/fleet-builder.js";
import { PORTS, type Row, type RowFlow } from "./row.js";
import { toIpv6 } from "./to-ipv6.js";

/** One flow according to kernel and simulator: its verdict, and the request's endpoints as the receiver saw them. */
export interface Compared {
  readonly flow: RowFlow;
  readonly kernel: string;
  readonly simulator: readonly string[];
  /** `among`: the simulator has several outcomes, and the kernel's is one of them. `open`: it says that anything may happen. */
  readonly result: "same" | "among" | "open" | "differs";
}

/** The result for one row. */
export interface Comparison {
  readonly flows: readonly Compared[];
  /** Lines that the tools did not load. */
  readonly refused: readonly string[];
}

const KERNEL = fileURLToPath(new URL("kernel.py", import.meta.url));
const answerSchema = z.object({
  states: z.record(z.string(), z.string()),
  refused: z.array(z.string()),
  seen: z.array(z.string()),
});

/** Builds the row, collects its hosts as `collect` does, and asks kernel and simulator. `patience`: seconds to wait for each packet. */
export async function compareRow(row: Row, patience = 0): Promise<Comparison> {
  const running = promisify(execFile)("python3", ["-B", KERNEL], { maxBuffer: 2 ** 26, timeout: 240_000 });
  running.child.stdin?.end(JSON.stringify({ row, patience, ports: PORTS, script: readCollectScript() }));
  const { states, refused, seen } = answerSchema.parse(JSON.parse((await running).stdout));
  const snapshot = snapshotOf(row, states);
  const flows = row.flows.map((flow, index) => {
    const { world } = topologyOf(snapshotIn(snapshot, familyOf(ip(flow.to))));
    return compareFlow(world, keyOf(row, world, flow), flow, seen[index] ?? "");
  });
  return { refused, flows };
}

/** The flow as the simulator is asked for it. */
function keyOf(row: Row, world: World, { from, to, protocol, port }: RowFlow): FlowKey {
  const pod = row.hosts.find(({ name }) => name === from)?.pod;
  return {
    host: world.indexOf.get(hostId(pod?.node ?? from)) ?? -1,
    to: ip(to),
    ...(protocol === "icmp" ? {} : { port: { protocol, number: port } }),
    ...(pod === undefined ? {} : { pod: ip(to.includes(":") ? toIpv6(pod.address) : pod.address) }),
  };
}

function snapshotOf(row: Row, states: Readonly<Record<string, string>>): Snapshot {
  const cables = row.cables.filter((ends) => ends.every(({ host }) => host in states));
  const segments = Object.fromEntries(
    cables.map((ends, index) => [`s${index}`, ends.map(({ host, link }) => [host, link])]),
  );
  const files = new Map([["wiring.json", JSON.stringify({ segments })]]);
  for (const [host, printed] of Object.entries(states)) {
    for (const [name, text] of parseHost(printed).files) files.set(`hosts/${host}/${name}`, text);
  }
  const reading = readSnapshot({ read: (path) => files.get(path) ?? null, list: () => [...files.keys()] });
  if (!reading.ok) throw new Error(JSON.stringify(reading.error));
  return reading.value.snapshot;
}

function compareFlow(world: World, key: FlowKey, flow: RowFlow, kernel: string): Compared {
  const outcomes = new Set<string>();
  const chooser = buildChooser();
  do outcomes.add(describe(flow, walkFlow(startWalk(world, chooser, false), key)));
  while (chooser.advance());
  const found = outcomes.size === 1 ? "same" : "among";
  const missed = outcomes.has("unknown") ? "open" : "differs";
  return { flow, kernel, simulator: [...outcomes], result: outcomes.has(kernel) ? found : missed };
}

/** A listener never sees an incomplete handshake. */
function describe({ protocol }: RowFlow, { verdict, accepted, questions }: FlowOutcome): string {
  if (verdict === "unknown" || questions.some(isOpen)) return "unknown";
  if (accepted === null || (protocol === "tcp" && verdict !== "delivered")) return "lost";
  const port = protocol === "icmp" ? "" : `:${accepted.header?.destinationPort}`;
  return `${verdict === "delivered" ? verdict : "lost-reply"} ${formatIp(accepted.source)} > ${formatIp(accepted.destination)}${port}`;
}
