import { askHost, inParallel } from "#hosts/probe/index.js";
import { err, type HostId, ok, type Result } from "#model/index.js";
import type { PreflightContext, PreflightFinding } from "./check.js";
import { failed, unanswered } from "./finding.js";
import { say } from "./messages.js";

const LOGIN_MS = 20_000;

/**
 * A failure for each host whose `ProxyCommand` needs an address that goes. `going` has those addresses, each with its host. A command
 * that names no address is judged by the one from which its login arrives.
 */
export async function findLostProxies(
  context: PreflightContext,
  going: ReadonlyMap<string, HostId>,
): Promise<readonly PreflightFinding[]> {
  const { proxyOf, program, thisMachine } = context;
  if (proxyOf === undefined || going.size === 0) return [];
  const found = await inParallel(program.hosts, 32, async (host) => {
    const proxy = await proxyOf(host);
    if (proxy === null) return [];
    const isNamed = proxy.addresses.length > 0;
    const needed = isNamed ? ok(proxy.addresses) : await askSource(context, host);
    if (!needed.ok)
      return [unanswered("ssh-address", host, say.notRead("where its login comes from", needed.error))];
    return needed.value.flatMap((address) => {
      const via = going.get(address);
      if (via === undefined || (!isNamed && via === thisMachine)) return [];
      const detail = say.lostProxy(proxy.command, via, address);
      return { ...failed(detail, say.lostProxyHint(via), `proxy-${address}`), host };
    });
  });
  return found.flat();
}

async function askSource(
  { sessionOf }: PreflightContext,
  host: HostId,
): Promise<Result<readonly string[], string>> {
  const script = 'echo "$SSH_CONNECTION"';
  const answer = await askHost(sessionOf, host, { script, words: [], timeoutMs: LOGIN_MS });
  return answer.ok ? ok(answer.value.stdout.split(" ", 1)) : err(answer.error.why);
}
