import { TOOL_PATH } from "#hosts/process/index.js";
import type { HostId } from "#model/index.js";
import { type NamedTarget, nameTarget } from "#model/probes/index.js";
import { askHost } from "./ask-host.js";
import { HEADER_BYTES, STARTING_MS } from "./ask-pings.js";
import { say } from "./messages.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/**
 * Exits 0 if the address `$2` answers on the interface `$1`. A bound socket needs no route, and an ARP reply counts, because it passes
 * firewalls and `rp_filter`. The kernel renews an entry 5 s after its next use (arp(7)).
 *
 * With a payload size in `$3`, it fails only if a small ping is answered and a large one is not.
 */
const NEIGHBOUR = `
${TOOL_PATH}
link=$1; to=$2
send() {
  if command -v ping; then ping -c 1 -W 1 -I "$link" -s "$1" "$to"; else fping -r 0 -t 1000 -I "$link" -b "$1" "$to"; fi
} >/dev/null 2>&1 </dev/null
if [ -n "$3" ]; then ! send 56 || send "$3"; exit; fi
for attempt in 1 2 3 4 5 6 7 8; do
  send 56 && exit 0
  case $(ip neigh show dev "$link" | grep "^$to ") in *REACHABLE*) exit 0 ;; *DELAY* | *PROBE*) ;; *) break ;; esac
done
exit 1
`;

/** Exits 0 if each port of the bond `$1` that has a carrier hears a partner: its state lacks the bit Defaulted; IEEE 802.1AX, 6.4.2.3. */
const LACP = `
${TOOL_PATH}
ip -d -o link show master "$1" | awk '
  /LOWER_UP/ { for (i = 1; i < NF; i++) if ($i == "ad_actor_oper_port_state") { ports++; alone += int($(i + 1) / 64) % 2 } }
  END { exit !ports || alone }'
`;

/** The `to` of a cell whose address must answer on one interface, with packets of that length if given. */
export function nameNeighbour(address: string, link: string, bytes: number | null = null): string {
  return nameTarget("neighbour", `${address}%${link}${bytes === null ? "" : ` (${bytes} B)`}`);
}

function neighbourWords(subject: string): readonly string[] {
  const [, address = "", link = "", bytes] = /^([\d.]+)%(\S+)(?: \((\d+) B\))?$/.exec(subject) ?? [];
  return [link, address, bytes === undefined ? "" : String(Number(bytes) - HEADER_BYTES)];
}

/** Measures the targets of one host's cells that test its switch ports, by their keys. Never throws. */
export async function askSwitch(
  sessionOf: SessionOf,
  host: HostId,
  targets: ReadonlyMap<string, NamedTarget>,
): Promise<ReadonlyMap<string, PairReading>> {
  const readings = new Map<string, PairReading>();
  for (const [key, { kind, subject }] of targets) {
    const question =
      kind === "lacp"
        ? { script: LACP, words: [subject] }
        : { script: NEIGHBOUR, words: neighbourWords(subject) };
    const answer = await askHost(sessionOf, host, { ...question, timeoutMs: 2 * STARTING_MS });
    if (!answer.ok) readings.set(key, { kind: "not-measured", ...answer.error });
    else
      readings.set(key, answer.value.code === 0 ? { kind: "delivered" } : { kind: "lost", why: say.noReply });
  }
  return readings;
}

/** Prints a line for each NIC in the arguments: the switch and port that lldpd, or else systemd-networkd, has heard there. */
const LLDP = `
${TOOL_PATH}
for nic do
  name=$(lldpctl -f keyvalue "$nic" 2>/dev/null | awk '
    { value = substr($0, index($0, "=") + 1) }
    /^[^=]*\\.via=/ { heard++ }
    /^[^=]*\\.chassis\\.name=/ { chassis = value }
    /^[^=]*\\.port\\.(ifname|local|descr)=/ && port == "" { port = value }
    END { if (heard == 1 && port != "") print chassis, port }')
  [ -n "$name" ] || name=$(networkctl status -n 0 --no-pager "$nic" 2>/dev/null | sed -n 's/^ *Connected To: \\(.*\\) on port /\\1 /p')
  printf '%s\\n' "$name" | head -n 1
done </dev/null
`;

/** What LLDP calls the switch port of each NIC; empty if unknown. Anyone on the wire can send it, so only plain characters are kept. */
export async function askSwitchPorts(
  sessionOf: SessionOf,
  host: HostId,
  nics: readonly string[],
): Promise<readonly string[]> {
  const answer = await askHost(sessionOf, host, { script: LLDP, words: nics, timeoutMs: STARTING_MS });
  const lines = answer.ok ? answer.value.stdout.split("\n") : [];
  return nics.map((_, index) =>
    (lines[index] ?? "")
      .replace(/[^\w ./:#()-]/g, "")
      .trim()
      .slice(0, 80),
  );
}
