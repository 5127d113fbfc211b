import { TOOL_PATH } from "#hosts/process/index.js";
import { grouped, type HostId } from "#model/index.js";
import type { ArpProgram } from "#model/probes/index.js";
import { askHost } from "./ask-host.js";
import type { SessionOf } from "./session.js";

/**
 * Prints a paragraph of `KEY=VALUE` lines for each process with a packet socket that receives ARP (ETH_P_ARP or ETH_P_ALL; packet(7)),
 * and for each program known by name to announce addresses. Only root sees the sockets of other users.
 */
const PROGRAMS_SCRIPT = `
${TOOL_PATH}
{ cat /proc/net/packet; ls -l /proc/[0-9]*/fd; } 2>/dev/null | awk '
  NF == 9 && $4 ~ /^(0806|0003)$/ { sockets["socket:[" $9 "]"] = $4 }
  /^.proc.*:$/ { split($0, path, "/") }
  $NF in sockets { print path[3], sockets[$NF] }' | sort -u | while read -r pid protocol; do
  group=$(grep -E '^0::/.|:name=systemd:' "/proc/$pid/cgroup" | head -n 1)
  printf '\\nName=%s\\nProtocol=%s\\nGroup=%s\\n' "$(head -n 1 "/proc/$pid/comm")" "$protocol" "$group"
  case $group in *:/system.slice/*.service)
    systemctl show -p Id,UnitFileState,WantedBy,TriggeredBy,RequiredBy,BoundBy,ConsistsOf -- "\${group##*/}" </dev/null ;;
  esac
done 2>/dev/null
for name in $(cat /proc/[0-9]*/comm 2>/dev/null | grep -xE 'speaker|kube-vip|keepalived|parprouted|farpd|ucarp'); do
  printf '\\nName=%s\\n' "$name"
done
exit 0
`;

/** These only listen, for example for duplicates of the host's own address. */
const LISTENERS =
  /^(?:systemd-network|NetworkManager|netifd|u?dhc|arping|arpwatch|tcpdump|dumpcap|lldpd|wpa_supplicant|hostapd)/;

/** The programs on a host that may answer ARP; empty if the host does not report them. */
export async function askArpPrograms(sessionOf: SessionOf, host: HostId): Promise<readonly ArpProgram[]> {
  const answer = await askHost(sessionOf, host, { script: PROGRAMS_SCRIPT, words: [], timeoutMs: 20_000 });
  const all = (answer.ok ? answer.value.stdout.split("\n\n") : [])
    .map((paragraph) => parseProgram(host, paragraph))
    .filter(({ name }) => name !== "" && !LISTENERS.test(name));
  const withSocket = new Set(all.flatMap(({ name, socket }) => (socket === undefined ? [] : name)));
  const telling = all.filter(({ name, socket }) => socket !== undefined || !withSocket.has(name));
  return grouped(telling, (program) => JSON.stringify(program)).map(([first]) => first);
}

function parseProgram(host: HostId, paragraph: string): ArpProgram {
  const read = (key: string): string => new RegExp(`^${key}=(.*)$`, "m").exec(paragraph)?.[1] ?? "";
  const units = (...keys: readonly string[]): string[] =>
    keys.flatMap((key) => read(key).match(/\S+/g) ?? []);
  const unit = {
    name: read("Id"),
    startsAtBoot:
      read("UnitFileState") === "enabled" || units("WantedBy", "TriggeredBy", "RequiredBy").length > 0,
    dependents: units("RequiredBy", "BoundBy", "ConsistsOf"),
  };
  return {
    host,
    name: read("Name").replace(/[^\w.-]/g, "_"),
    ...(read("Protocol") === "" ? {} : { socket: read("Protocol") === "0806" ? "arp" : "all" }),
    ...(read("Group").includes("kubepods") ? { isInPod: true } : {}),
    ...(unit.name === "" ? {} : { unit }),
  };
}
