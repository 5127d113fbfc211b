import type { HostId } from "#model/index.js";
import type { PreflightContext, PreflightRule } from "./check.js";
import { addressChangesOf, askAll, changedHosts, failed, nameOf, unanswered } from "./finding.js";
import { say } from "./messages.js";
import { findLostProxies } from "./proxy-commands.js";

const NO_TOOL = 9;
const WHAT = "which addresses sshd listens on";

/**
 * Prints the addresses on which this session's server listens, except loopback; nothing at a console. Pointsman under sudo on the host
 * itself has no `SSH_CONNECTION`, so any session at the usual port stands for the operator's. busybox has only `netstat`.
 */
const SCRIPT = `set -- \${SSH_CONNECTION:-}
[ $# = 4 ] || [ -n "$(ss -Htn state established 'sport = :22' 2>/dev/null)" ] || exit 0
sockets=$(ss -Hltn "sport = :\${4:-22}" 2>/dev/null || netstat -ltn 2>/dev/null) || exit ${NO_TOOL}
printf '%s\\n' "$sockets" | awk -v port=":\${4:-22}$" 'sub(port, "", $4) { print $4 }' | tr -d '[]' | grep -v -e '^127\\.' -e '^::1$' || :`;

/**
 * @preflight `ssh-address`: No removed address is needed by sshd's `ListenAddress` (`ssh-address:HOST`) or by a
 * `ProxyCommand` (`proxy-ADDRESS`).
 */
export const sshAddress: PreflightRule = {
  name: "ssh-address",
  appliesTo: ["proved", "guarded", "rollback"],
  look: async (context) => {
    const goingOf = new Map(changedHosts(context).map((host) => [host, addressesThatGo(context, host)]));
    const going = [...goingOf].flatMap(([host, own]) => own.map((address) => [address, host] as const));
    const ofServers = await askAll(context, {
      hosts: [...new Set(going.map(([, host]) => host))],
      script: SCRIPT,
      what: WHAT,
      neededBy: "ssh-address",
      kind: "loses an address",
      well: say.sshAddressWell,
      judge: ({ stdout, code }, host) => {
        if (code === NO_TOOL)
          return [
            { ...unanswered("ssh-address", host, say.notRead(WHAT, "`ss` and `netstat` fail")), hint: "" },
          ];
        const received = stdout.split("\n").filter((line) => line !== "");
        const isShutOut =
          received.length > 0 && received.every((address) => goingOf.get(host)?.includes(address));
        return isShutOut
          ? [failed(say.sshAddress(received), say.sshAddressHint, nameOf("ssh-address", host))]
          : [];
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
