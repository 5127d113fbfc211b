/**
 * The inputs that were not read, and the names by which an operator accepts that.
 *
 * For: the commands that stop if they need such an input.
 * Not for: reading inputs (`formats`, `workspace`).
 * Law: an input has the same name in `check`, `plan` and `apply`.
 */

export {
  findUnlistedConnections,
  isUnparsedFirewall,
  type NamedInput,
  NOT_READ,
  nameNotRead,
} from "./missing-inputs.js";
