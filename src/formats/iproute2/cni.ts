import { z } from "zod";
import { tryParseJson } from "#model/index.js";

const plugin = z.object({
  type: z.literal("bridge"),
  bridge: z.string().default("cni0"),
  mtu: z.int().optional(),
});
const list = z.object({ plugins: z.tuple([plugin], z.unknown()) }).transform(({ plugins }) => plugins[0]);

/** The bridge and MTU of a CNI config in which the plugin `bridge` alone decides the MTU of pods; otherwise null. */
export function parsePlainBridge(text: string): { readonly bridge: string; readonly mtu?: number } | null {
  const first = list.or(plugin).safeParse(tryParseJson(text)).data;
  const mtus = text.match(/"mtu"/gi)?.length ?? 0;
  if (first === undefined || mtus !== (first.mtu === undefined ? 0 : 1)) return null;
  return { bridge: first.bridge, ...(first.mtu ? { mtu: first.mtu } : {}) };
}
