/**
 * Network files in formats that have no reader: `dhcpcd.conf`, and the `ifcfg` files of Red Hat and SUSE.
 *
 * For: telling whether such a file sets an address or a route, so that its host is unknown instead of wrongly simulated.
 * Not for: what it sets, or editing it.
 * Law: no value of a file is returned, but the name of an interface.
 */

export { findUnsupportedSetting, isUnsupportedFile, readUnsupported } from "./read.js";
