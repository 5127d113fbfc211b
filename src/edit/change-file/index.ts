/**
 * From a change file to edited configuration files.
 *
 * For: each host's desired configuration, the edits that it needs, and the routers that a change file declares.
 * Not for: the syntax of an edit (`formats`), or writing files.
 * Law: edited files are read again, and must mean the change and nothing else.
 */

export { editFleet } from "./edit.js";
export type { HostRefusal } from "./edit-hosts.js";
export type { EditedFleet, EditResult, FileEdit } from "./edit-result.js";
export type { FileInPlace, SourceFile, SourceFiles } from "./granting.js";
export { invertPlan } from "./invert-plan.js";
export type { ConfigurationEdit } from "./listed-edits.js";
export { findFormerNodes, type ListedNodes } from "./listed-nodes.js";
export { matchHosts } from "./select-hosts.js";
