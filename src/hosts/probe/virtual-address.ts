import type { HostId } from "#model/index.js";
import { askHost } from "./ask-host.js";
import { inParallel } from "./in-parallel.js";
import { TOOL_PATH } from "./ping-script.js";
import type { SessionOf } from "./session.js";

/** The replies that one host receives for an address. */
export type AddressAnswer =
  | {
      readonly kind: "heard";
      readonly observer: HostId;
      /** Whether the observer has the address itself. */
      readonly isHolder: boolean;
      /** The distinct MAC addresses of other hosts that replied, in lower case; empty if none did. */
      readonly macs: readonly string[];
    }
  | { readonly kind: "not-measured"; readonly observer: HostId; readonly why: string };

/**
 * The iputils and busybox arping(8) keep broadcasting with `-b`, and probe without a source address with `-D`, which lets a holder
 * detect a duplicate. Habets' arping always broadcasts and takes `-i`.
 */
const ASK_SCRIPT = `
${TOOL_PATH}
address=$1
held=$(ip -o addr show to "$address" 2>/dev/null) || { echo 'no-ip'; exit 0; }
case $address in *:*) if [ -n "$held" ]; then echo 'holder'; else echo 'no-arp'; fi; exit 0 ;; esac
link=$(printf '%s\\n' "$held" | sed -n 's/^[0-9]*: *\\([^ ]*\\) .*/\\1/p' | head -n 1)
if [ -n "$link" ]; then
  echo 'holder'
  [ "$link" != lo ] || exit 0
else
  route=$(ip route get "$address" 2>/dev/null) || { echo 'no-route'; exit 0; }
  case $route in *" via "*) echo 'off-link'; exit 0 ;; esac
  link=$(printf '%s\\n' "$route" | sed -n 's/.* dev \\([^ ]*\\).*/\\1/p' | head -n 1)
fi
command -v arping >/dev/null 2>&1 || { echo 'no-arping'; exit 0; }
echo 'asked'
case $(arping --help 2>&1) in
  *ThomasH*|*Habets*) arping -c 3 -w 3 -i "$link" "$address" 2>&1 </dev/null ;;
  *) if [ -n "$held" ]; then arping -D -c 2 -w 2 -I "$link" "$address" 2>&1 </dev/null
     else arping -b -c 3 -w 2 -I "$link" "$address" 2>&1 </dev/null; fi ;;
esac
exit 0
`;

const ASKING_MS = 15_000;

/**
 * Sends ARP requests for an address from each observer, and collects the distinct MAC addresses that reply. Never throws. An observer
 * that holds the address checks whether another host has it too.
 */
export async function askVirtualAddress(
  sessionOf: SessionOf,
  address: string,
  observers: readonly HostId[],
): Promise<readonly AddressAnswer[]> {
  return inParallel(observers, 8, async (observer) => {
    const answer = await askHost(sessionOf, observer, {
      script: ASK_SCRIPT,
      words: [address],
      timeoutMs: ASKING_MS,
    });
    return answer.ok
      ? parseAddressAnswer(observer, answer.value.stdout)
      : { kind: "not-measured", observer, why: answer.error.why };
  });
}

const ANSWERED = /\breply from\b.*\[([0-9a-f:]{17})\]|\bbytes from ([0-9a-f:]{17})\b/i;

/** Parses a host's output. A `Sent ... probe` line shows that arping was able to send. */
export function parseAddressAnswer(observer: HostId, stdout: string): AddressAnswer {
  const lines = stdout.split("\n").map((line) => line.trim());
  const isHolder = lines.includes("holder");
  const macs = lines.flatMap((line) => {
    const match = ANSWERED.exec(line);
    return match === null ? [] : [(match[1] ?? match[2] ?? "").toLowerCase()];
  });
  const hasAsked = /\bSent \d+ prob|\bpackets transmitted\b/i.test(stdout);
  if (hasAsked || macs.length > 0) return { kind: "heard", observer, isHolder, macs: [...new Set(macs)] };
  if (isHolder && !lines.includes("asked") && !lines.includes("no-arping"))
    return { kind: "heard", observer, isHolder, macs: [] };
  return { kind: "not-measured", observer, why: whyNotHeard(lines) };
}

function whyNotHeard(lines: readonly string[]): string {
  if (lines.includes("no-arping")) return "the host has no arping";
  if (lines.includes("no-arp")) return "the host does not have it, and ARP cannot ask for an IPv6 address";
  if (lines.includes("no-ip")) return "`ip addr` failed on the host";
  if (lines.includes("no-route")) return "the host has no route to the address";
  if (lines.includes("off-link")) return "the address is not on the host's segment, so ARP cannot reach it";
  const words = lines
    .slice(lines.indexOf("asked") + 1)
    .find((line) => line !== "" && !line.startsWith("ARPING"));
  return `arping failed: ${words ?? "no output"}`;
}
