/**
 * Measurements on hosts: reachability, and which host answers for an address.
 *
 * For: gates, watches and `verify`; readings taken from the hosts with pings, TCP connections and DNS queries, and comparing expected with observed,
 * cell by cell.
 * Not for: opening connections (`hosts/transport`), deciding what is expected (`plan/proof`), or acting on a mismatch (`apply/engine`).
 * Law: never throws and always terminates; a failed measurement has a reason and never counts as lost or delivered; a lost probe is
 * retried once; a reply from a different address does not count; no fleet value becomes shell text unquoted.
 *
 * Folders:
 * - `state`: prints the network state of a host.
 */

export { TOOL_PATH } from "#hosts/process/index.js";
export { askArpPrograms } from "./arp-programs.js";
export { askDnsServers, askRecords, askResolver, type HostResolver } from "./ask-dns.js";
export type { NoAnswer, ScriptAnswer, ScriptQuestion } from "./ask-host.js";
export { askHost, giveUpOnSilence } from "./ask-host.js";
export { askIpv6 } from "./ask-ipv6.js";
export { askPings, SMALL_PING } from "./ask-pings.js";
export { askSwitchPorts, nameNeighbour } from "./ask-switch.js";
export type { CellComparison } from "./compare-cells.js";
export { compareCells } from "./compare-cells.js";
export { CONNECT_SCRIPT } from "./connect-script.js";
export { findPods, type NodePods, type RunningPod } from "./find-pods.js";
export { inParallel } from "./in-parallel.js";
export { joinCommands } from "./join-commands.js";
export { askKubeVips, KUBE_VIPS_READING } from "./kube-vip-manifests.js";
export type { MeasureOptions } from "./measure-cells.js";
export { measureCells } from "./measure-cells.js";
export { measurePairs, rememberRefusals } from "./measure-pairs.js";
export { withNodeTools } from "./node-tools.js";
export { askAsRoot, type RootReading, renderReading } from "./root-reading.js";
export { type PathProbe, sendProbes } from "./send-probes.js";
export type { ProbeSession, SessionOf } from "./session.js";
export { askComponents, COMPONENTS_READING } from "./state/ask-components.js";
export { COMPONENTS_SCRIPT } from "./state/components.js";
export type { HostFiles, UnreadRules } from "./state/parse-host.js";
export { parseHost } from "./state/parse-host.js";
export { readCollectScript } from "./state/script.js";
export type { AddressAnswer } from "./virtual-address.js";
export { askAddresses, HOLDERS_READING } from "./virtual-address.js";
