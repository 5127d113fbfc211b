/**
 * Config files that another program writes, such as Ansible, cloud-init or Proxmox VE.
 *
 * For: naming the owner of a changed file, and the values to set in its sources; noticing that those sources change.
 * Not for: rendering or editing those sources.
 * Law: a file has an owner only by a mark or by the fleet file, and the fleet file wins.
 */

export { findSourceCaveats, stopAtSources } from "./changed-sources.js";
export { findOldPeers, findOwnerCaveats } from "./find-owner-caveats.js";
export { findInputCaveats } from "./flake-inputs.js";
export { refuseUndoneAddresses } from "./undone-addresses.js";
