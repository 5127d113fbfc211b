import { TOOL_PATH } from "#hosts/process/index.js";
import type { HostId } from "#model/index.js";
import type { NamedTarget } from "#model/probes/index.js";
import { askHost } from "./ask-host.js";
import { STARTING_MS } from "./ask-pings.js";
import { say } from "./messages.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/** The kernel checks a stale entry 5 s after its next use, with three requests a second apart (arp(7)). This covers two next hops. */
const CHECK_SECONDS = 16;

/**
 * Exits 0 if the first default route has a next hop that exists, or needs none. Many gateways ignore pings, but all tell their MAC
 * address. An entry that the kernel is still checking may be that of a gateway that is gone.
 */
const SCRIPT = `
${TOOL_PATH}
ip "$1" route show | awk '
  /^[^ \\t]/ { first = $1 == "default" && !seen++ }
  first { for (i = 3; i <= NF; i++) if ($(i - 1) == "dev") { hops++; print $i, (/ via / ? $(i - 2) : "") } }
  # busybox does not show the next hops of a multipath route.
  END { if (seen && !hops) print "hidden" }' | {
  waited=0
  while read -r link gateway; do
    case $gateway in '') exit 0 ;; fe80:*) zone=%$link ;; *) zone= ;; esac
    ping -c 1 -W 1 "$gateway$zone" >/dev/null 2>&1 </dev/null && exit 0
    while :; do
      case $(ip neigh show dev "$link" | grep "^$gateway .*lladdr") in
        '' | *FAILED* | *INCOMPLETE*) break ;;
        *DELAY* | *PROBE*) [ $((waited += 1)) -le ${CHECK_SECONDS} ] && sleep 1 || break ;;
        *) exit 0 ;;
      esac
    done
  done
  exit 1
}
`;

/** Measures the gateway targets of one host's cells, by their keys, with the routes that the host has now. Never throws. */
export async function askGateways(
  sessionOf: SessionOf,
  host: HostId,
  targets: ReadonlyMap<string, NamedTarget>,
): Promise<ReadonlyMap<string, PairReading>> {
  const readings = new Map<string, PairReading>();
  for (const [to, { subject }] of targets) {
    const words = [subject === "IPv6" ? "-6" : "-4"];
    const answer = await askHost(sessionOf, host, {
      script: SCRIPT,
      words,
      timeoutMs: STARTING_MS + CHECK_SECONDS * 1000,
    });
    if (!answer.ok) readings.set(to, { kind: "not-measured", ...answer.error });
    else
      readings.set(to, answer.value.code === 0 ? { kind: "delivered" } : { kind: "lost", why: say.noReply });
  }
  return readings;
}
