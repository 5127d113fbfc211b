import type { Flow, FlowKind, FoldedFlows } from "./fold.js";

/** The TCP ports that are asked about between the two ends of a flow. Must not tell hosts of one class apart. */
export type PortsOf = (flow: Flow) => readonly number[];

/** The same flows with connections to their ports besides, where those are asked about: rules may tell them from an echo. */
export function addPorts<D>(
  { kinds, kindOf }: FoldedFlows<D>,
  portsOf: PortsOf,
  demandOf: (flow: Flow) => D | null,
): FoldedFlows<D> {
  const twinsOf = (kind: FlowKind<D>): readonly FlowKind<D>[] =>
    (kind.flow.size === undefined ? portsOf(kind.flow) : []).flatMap((number) => {
      const port = { protocol: "tcp", number } as const;
      const flow = { ...kind.flow, port };
      const demand = demandOf(flow);
      return demand === null ? [] : [{ ...kind, flow, key: { ...kind.key, port }, demand }];
    });
  const twins = new Map(kinds.map((kind) => [kind, twinsOf(kind)]));
  return {
    kinds: [...kinds, ...[...twins.values()].flat()],
    kindOf: (flow) => {
      const kind = kindOf(flow);
      if (kind === null || flow.port === undefined) return kind;
      return twins.get(kind)?.find((twin) => twin.flow.port?.number === flow.port?.number) ?? null;
    },
  };
}

/** What the packets of a flow are, without its ends. */
export function packetsOf({ size, port }: Pick<Flow, "size" | "port">): Pick<Flow, "size" | "port"> {
  return { ...(size === undefined ? {} : { size }), ...(port === undefined ? {} : { port }) };
}

/** The same as words to put behind the destination; none for a small echo. */
export function describePackets({ size, port }: Pick<Flow, "size" | "port">): string {
  if (port !== undefined) return ` on ${port.protocol.toUpperCase()} port ${port.number}`;
  return size === undefined ? "" : " with full-size packets";
}
