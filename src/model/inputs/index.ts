/**
 * The inputs that were not read, and the names by which an operator accepts that. It reads nothing itself.
 *
 * Law: an input has the same name in `check`, `plan` and `apply`.
 */

export {
  findUnlistedConnections,
  isUnparsedFirewall,
  type NamedInput,
  NOT_READ,
  nameNotRead,
} from "./missing-inputs.js";
