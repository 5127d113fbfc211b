import { TOOL_PATH } from "#hosts/process/index.js";
import type { HostId } from "#model/index.js";
import type { HolderSighting } from "#model/probes/index.js";
import { inParallel } from "./in-parallel.js";
import { askAsRoot, type RootReading } from "./root-reading.js";
import type { SessionOf } from "./session.js";

/** What one host knows of an address. */
export interface AddressAnswer extends HolderSighting {
  readonly address: string;
  /** Whether it has a route to the address from a routing daemon, other than a default route. */
  readonly hasLearntRoute: boolean;
  /** False if the host did not run the script. */
  readonly isReached: boolean;
  /** Why it sent no request; empty if it did. */
  readonly why: string;
}

/**
 * The iputils and busybox arping(8) keep broadcasting with `-b`, and probe without a source address with `-D`, which lets a holder
 * detect a duplicate. Habets' arping always broadcasts and takes `-i`.
 */
const BY_ARPING = `
by_arping() {
  echo 'asked'
  case $(arping --help 2>&1) in
    *ThomasH*|*Habets*) arping -c 3 -w 3 -i "$link" "$address" ;;
    *) if [ -n "$held" ]; then arping -D -c 2 -w 2 -I "$link" "$address"
       else arping -b -c 3 -w 2 -I "$link" "$address"; fi ;;
  esac 2>&1
}`;

/**
 * A ping makes the kernel ask, if it has no entry. A stale one has carried no packet since it expired (arp(7)), and any other is left
 * alone. The new entry is removed, or it would answer the next time. With one hop to live, MetalLB's node does not forward the ping.
 */
const BY_KERNEL = `
entry() { ip $family neigh show to "$address" dev "$link"; }
forget() { ip $family neigh del "$address" dev "$link" || ip $family neigh flush to "$address" dev "$link"; } >/dev/null
by_kernel() {
  [ "$(id -u)" = 0 ] || { echo 'no-root'; return; }
  case $(entry) in *STALE*) forget ;; esac
  before=$(entry)
  case $before in *lladdr*) echo 'in-use'; return ;; esac
  ping -c 1 -W 1 -t 1 -I "$link" "$address" >/dev/null
  case $(entry) in
    *lladdr*) entry | sed 's/.*lladdr \\([^ ]*\\).*/resolved \\1/' ;;
    *INCOMPLETE*|*FAILED*) echo 'unresolved' ;;
    *) echo 'not-sent' ;;
  esac
  case $before in *INCOMPLETE*) ;; *) forget ;; esac
}`;

/** In IPVS mode, kube-proxy puts the address of every Service on `kube-ipvs0` of each node, and so hides the route to it. */
const ASK_SCRIPT = `
${TOOL_PATH}
${BY_ARPING}
${BY_KERNEL}
ask() {
  case $address in *:*) family=-6 ;; *) family=-4 ;; esac
  own=$(ip -o addr show to "$address") || { echo 'no-ip'; return; }
  held=$(printf '%s\\n' "$own" | sed -n '/ kube-ipvs0 /d; s/^[0-9]*: *\\([^ ]*\\) .*/\\1/p' | head -n 1)
  routes=$(ip $family route show match "$address" | grep '^[0-9a-f]*[.:]')
  printf '%s\\n' "$routes" | grep -qE ' proto (bird|zebra|bgp|11|12|186)( |$)' && echo 'learnt-route'
  link=$held
  if [ -n "$held" ]; then
    echo 'holder'
    [ "$held" != lo ] || return
  else
    if [ -n "$own" ]; then route=$(printf '%s\\n' "$routes" | grep ' proto kernel ')
    else route=$(ip route get "$address"); fi
    case $route in '') echo 'no-route'; return ;; *" via "*) echo 'off-link'; return ;; esac
    link=$(printf '%s\\n' "$route" | sed -n 's/.* dev \\([^ ]*\\).*/\\1/p' | head -n 1)
  fi
  if [ $family = -4 ] && command -v arping >/dev/null; then by_arping
  elif [ -z "$held" ] && [ "$means" = any ]; then by_kernel
  else echo 'no-arping'; fi
}
means=$1; shift
ip -o link show | sed -n 's/.* link.ether \\([^ ]*\\).*/own \\1/p'
for address do ask 2>/dev/null </dev/null | sed "s/^/$address /" & done
wait
`;

/** Takes the means, and then the addresses. */
export const HOLDERS_READING: RootReading = {
  name: "holders",
  script: () => ASK_SCRIPT,
  takes: { characters: "0-9a-z.:", most: 10_000 },
};

const ASKING_MS = 15_000;
const HOSTS_AT_ONCE = 16;

/**
 * Has each observer send fresh ARP or neighbour requests for its addresses, all at once, and collects the MAC addresses that reply. An
 * observer that holds one checks whether another host has it too. Never throws.
 *
 * @param means `any`: a host without arping lets its kernel ask, unless it uses the address. That shows only one reply.
 */
export async function askAddresses(
  sessionOf: SessionOf,
  questions: ReadonlyMap<HostId, readonly string[]>,
  means: "arping" | "any" = "any",
): Promise<readonly AddressAnswer[]> {
  const all = await inParallel([...questions], HOSTS_AT_ONCE, async ([observer, addresses]) => {
    const words = [means, ...addresses];
    const answer = await askAsRoot(sessionOf, observer, HOLDERS_READING, { words, timeoutMs: ASKING_MS });
    return addresses.map((address) =>
      answer.ok
        ? parseAddressAnswer(observer, address, answer.value.stdout)
        : { ...parseAddressAnswer(observer, address, ""), isReached: false, why: answer.error.why },
    );
  });
  return all.flat();
}

const ANSWERED = /\breply from\b.*\[([0-9a-f:]{17})\]|(?:\bbytes from|^resolved) ([0-9a-f:]{17})\b/i;

/** Shows that a request was sent. */
const SENT = /^Sent \d+ prob|\bpackets transmitted\b|^unresolved$/i;

/** Parses the lines of a host's output that are about one address. */
export function parseAddressAnswer(observer: HostId, address: string, stdout: string): AddressAnswer {
  const behind = (word: string): readonly string[] =>
    stdout.split("\n").flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length).trim() : []));
  const lines = behind(address);
  const macs = lines.flatMap((line) => {
    const match = ANSWERED.exec(line);
    return match === null ? [] : [(match[1] ?? match[2] ?? "").toLowerCase()];
  });
  const hasAsked = macs.length > 0 || lines.some((line) => SENT.test(line));
  return {
    observer,
    address,
    isHolder: lines.includes("holder"),
    macs: hasAsked ? [...new Set(macs)] : null,
    ownMacs: behind("own"),
    hasLearntRoute: lines.includes("learnt-route"),
    isReached: true,
    why: hasAsked ? "" : whyNotAsked(lines),
  };
}

const OBSTACLES: ReadonlyMap<string, string> = new Map([
  ["no-arping", "the host has no arping"],
  ["in-use", "the host has no arping, and uses its ARP entry"],
  ["no-root", "the host has no arping, and the login is not root"],
  ["not-sent", "the host has no arping, and could not send a ping"],
  ["no-ip", "`ip addr` failed on the host"],
  ["no-route", "the host has no route to the address"],
  ["off-link", "the address is not on the host's segment, so ARP cannot reach it"],
]);

function whyNotAsked(lines: readonly string[]): string {
  const [known] = lines.flatMap((line) => OBSTACLES.get(line) ?? []);
  if (known !== undefined) return known;
  if (!lines.includes("asked")) return "the host sent no request";
  const words = lines
    .slice(lines.indexOf("asked") + 1)
    .find((line) => line !== "" && !line.startsWith("ARPING"));
  return `arping failed: ${words ?? "no output"}`;
}
