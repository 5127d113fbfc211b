import type { HostId } from "#model/index.js";
import type { PreflightContext, PreflightRule } from "./check.js";
import { addressChangesOf, askAll, changedHosts, failed } from "./finding.js";
import { say } from "./messages.js";
import { findLostProxies } from "./proxy-commands.js";

/**
 * Prints the addresses on which this session's server listens, except loopback; nothing at a console or without `ss`. Pointsman under
 * sudo on the host itself has no `SSH_CONNECTION`, so any session at the usual port stands for the operator's.
 */
const SCRIPT = `set -- \${SSH_CONNECTION:-}
[ $# = 4 ] || [ -n "$(ss -Htn state established 'sport = :22' 2>/dev/null)" ] || exit 0
ss -Hltn "sport = :\${4:-22}" 2>/dev/null | awk '{ sub(/:[0-9]+$/, "", $4); print $4 }' | tr -d '[]' | grep -v -e '^127\\.' -e '^::1$' || :`;

/** No SSH server listens only on addresses that the change takes away (`ListenAddress`, sshd_config(5)), and no proxy command needs one. */
export const sshAddress: PreflightRule = {
  name: "ssh-address",
  appliesTo: ["proved", "guarded", "rollback"],
  look: async (context) => {
    const goingOf = new Map(changedHosts(context).map((host) => [host, addressesThatGo(context, host)]));
    const going = [...goingOf].flatMap(([host, own]) => own.map((address) => [address, host] as const));
    const ofServers = await askAll(context, {
      hosts: [...new Set(going.map(([, host]) => host))],
      script: SCRIPT,
      what: "which addresses sshd listens on",
      kind: "loses an address",
      well: say.sshAddressWell,
      judge: ({ stdout }, host) => {
        const received = stdout.split("\n").filter((line) => line !== "");
        const isShutOut =
          received.length > 0 && received.every((address) => goingOf.get(host)?.includes(address));
        return isShutOut ? [failed(say.sshAddress(received), say.sshAddressHint)] : [];
      },
    });
    return [...ofServers, ...(await findLostProxies(context, new Map(going)))];
  },
};

/** An address that is added again, for example with a new prefix length, does not count. */
function addressesThatGo(context: PreflightContext, host: HostId): readonly string[] {
  const { added, removed } = addressChangesOf(context, host);
  const bare = (cidr: string): string => cidr.replace(/\/.*/, "");
  const count = (cidrs: readonly string[], address: string): number =>
    cidrs.filter((cidr) => bare(cidr) === address).length;
  return [...new Set(removed.map(bare))].filter((address) => count(removed, address) > count(added, address));
}
