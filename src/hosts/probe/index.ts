/**
 * What is measured on hosts: who reaches whom, and who answers for an address.
 *
 * For: gates, watches and `verify`; readings from the hosts' own view by echo requests and TCP connections, and expected against observed,
 * cell by cell.
 * Not for: opening connections (`hosts/transport`), deciding what is expected (`plan/proof`), or what follows from a disagreement (`apply/engine`).
 * Law: never throws and always ends; what could not be measured says why and is never taken for lost or delivered;
 * a lost answer is asked for once more; a reply from another address than the one that was asked is none; no word of a fleet becomes shell text.
 *
 * Folders:
 * - `state`: prints the network state of a host.
 */

export { askArpPrograms } from "./arp-programs.js";
export type { NoAnswer, ScriptAnswer, ScriptQuestion } from "./ask-host.js";
export { askHost } from "./ask-host.js";
export type { CellComparison } from "./compare-cells.js";
export { compareCells } from "./compare-cells.js";
export { CONNECT_SCRIPT } from "./connect-script.js";
export { inParallel } from "./in-parallel.js";
export type { MeasureOptions } from "./measure-cells.js";
export { measureCells } from "./measure-cells.js";
export { measurePairs, rememberRefusals } from "./measure-pairs.js";
export { TOOL_PATH } from "./ping-script.js";
export type { ProbeSession, SessionOf } from "./session.js";
export type { HostFiles, UnreadRules } from "./state/parse-host.js";
export { parseHost } from "./state/parse-host.js";
export { COLLECT_SCRIPT } from "./state/script.js";
export type { AddressAnswer } from "./virtual-address.js";
export { askVirtualAddress } from "./virtual-address.js";
