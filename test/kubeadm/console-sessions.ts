import type { SessionOf } from "#hosts/probe/index.js";
import { ok } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import type { KubeadmSite } from "./cluster.js";

/** Sessions at the hosts' consoles. `prefix` goes before each command. */
export function consoleSessions(site: KubeadmSite, prefix = ""): SessionOf {
  return async (host) =>
    ok({
      close: async () => {},
      run: async ({ words }) => {
        const place = [...site.nodes, "gw", "gw2"].includes(host) ? host : "operator";
        const { code, stdout, stderr } = await site.attempt(place, prefix + words.map(shellQuote).join(" "));
        return { kind: "ended", code: code ?? 1, stdout, stderr };
      },
    });
}
