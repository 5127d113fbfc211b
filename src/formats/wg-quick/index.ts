/**
 * The files of wg-quick, in a host's `etc/wireguard`.
 *
 * For: the names and addresses of its interfaces, so that checks know them without a snapshot.
 * Not for: peers, routes and the traffic in a tunnel, or editing. So a change of these files is always guarded, never proved.
 * Law: no text of a file is returned, only parsed addresses. A line that wg-quick rejects is an error.
 */

export { readWgQuick } from "./read.js";
