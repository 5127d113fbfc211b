import { hostId, linkName, linkOf, type Snapshot } from "#model/index.js";
import type { GuardedGap, GuardedStep } from "#plan/file/index.js";

/** wg-quick is back at once, but a peer repeats its handshake only after KEEPALIVE_TIMEOUT + REKEY_TIMEOUT; WireGuard paper, 6.5. */
const HANDSHAKE_SECONDS = 15;

/** A restart of wg-quick deletes the interface, with the sessions of all its peers. */
export function findTunnelGaps(step: GuardedStep, before: Snapshot): readonly GuardedGap[] {
  const host = before.hosts.get(hostId(step.host));
  return step.files.flatMap(({ at, source, before: digest }): readonly GuardedGap[] => {
    const [, name] = /^\/etc\/wireguard\/(.+)\.conf$/.exec(at) ?? [];
    if (name === undefined || source === null || host === undefined) return [];
    const exists = typeof digest === "string" || linkOf(host, linkName(name)) !== null;
    const restarts = step.activations.some(
      ({ variant, save = "" }) => variant === "wg-restart" && save.includes(at),
    );
    if (!exists || !restarts) return [];
    return [
      {
        kind: "interruption",
        cause: "tunnel-restarts",
        hosts: [host.id],
        addresses: [],
        seconds: HANDSHAKE_SECONDS,
        message: `All traffic through \`${name}\` on \`${host.id}\` stops for about ${HANDSHAKE_SECONDS} s while wg-quick restarts it, and again in a rollback. A peer without \`Endpoint\` is reachable only once it sends again.`,
      },
    ];
  });
}
