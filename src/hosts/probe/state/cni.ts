import { z } from "zod";
import { tryParseJson } from "#model/index.js";

/** Prints the config that containerd and CRI-O use: the first by name. That of another plugin may hold a token, and stays on the host. */
export const CNI_SCRIPT = `
cni=$(LC_ALL=C ls -d /etc/cni/net.d/* 2>/dev/null | grep -E '[.](conf|conflist|json)$' | head -n 1)
if grep -qs '"type"[[:space:]]*:[[:space:]]*"bridge"' "$cni"; then show "$(cat "$cni")" 'raw cni'; fi`;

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
